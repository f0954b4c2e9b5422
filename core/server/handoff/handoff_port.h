// HandoffPort is the instance's end of the handoff sockets (docs/internals/formats/handoff.md). It
// receives clients from the proxy of this host, and returns them to the proxy when the process
// shuts down.
//
// An incoming client is served only after its acceptance has been sent to the proxy. If the client
// brings a session from another process, a worker restores that session before the reply is sent.
// An outgoing client belongs to this process until the proxy confirms that it has taken it.
//
// Call all methods except ReturnToProxy() on the main loop.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/cluster/topology/handoff.h"
#include "core/server/mysql/connection.h"

namespace sixfold::topology {
class InstanceStatusWriter;
}

namespace sixfold::server {

class ClientAcceptor;

class HandoffPort {
 public:
  HandoffPort(ClientAcceptor& acceptor, EventLoop& loop, topology::InstanceStatusWriter& status);
  ~HandoffPort();

  /// Listens for the proxy on the Unix socket at `path`. Returns an error if it cannot be bound.
  Status Listen(const std::string& path);
  bool has_proxy() const { return !proxies_.empty(); }

  /// Offers a client and the file with its session state to the proxy. Call it on the connection's
  /// event loop. Connection::CompleteHandoff() or Connection::CancelHandoff() is later called on
  /// that loop.
  void ReturnToProxy(Connection& connection, UniqueFd session);
  /// Closes the connections to the proxy. Clients that it has not taken yet stay in this process.
  void CancelPendingHandoffs();
  /// Asks the proxy to keep the clients that are returned from now on for the next process of this
  /// instance.
  void ReturnToSameInstance() { same_instance_ = true; }
  /// Returns the number of clients that the proxy has taken back.
  size_t returned() const { return returned_; }

 private:
  /// Holds a reply to the proxy and the client to serve once it has been sent. That is either the
  /// socket `client` or the connection `restored`.
  struct PendingAnswer {
    topology::HandoffReply reply;
    UniqueFd client;
    ClientOrigin origin;
    Connection* restored = nullptr;
  };
  struct Proxy {
    UniqueFd socket;
    EventLoop::Watch readable;
    EventLoop::Watch writable;  // Active while `answers` is not empty.
    /// Replies that wait for room in the socket. No message is read meanwhile.
    std::deque<PendingAnswer> answers;
    std::map<uint64_t, Connection*> offered;  // The offers that await a reply, by handoff ID.
  };
  struct OutgoingClient {
    Connection* connection;
    UniqueFd session;
  };

  // In the following methods, `id` is the key of a proxy in `proxies_`.
  void Accept();
  void Watch(uint64_t id);
  void Read(uint64_t id);
  void ReceiveClient(uint64_t id, topology::Handoff handoff);
  /// Starts restoring a migrated session. Returns false if its state cannot be read or decoded.
  bool ReceiveSession(uint64_t id, topology::Handoff& handoff, ClientOrigin origin);
  void Send(uint64_t id, PendingAnswer answer);
  void SendAnswers(uint64_t id);
  void FinishIncomingHandoff(PendingAnswer answer, bool sent);
  void OfferOutgoingClients();
  void OnReply(Proxy& proxy, const topology::HandoffReply& reply);
  void Close(uint64_t id);

  ClientAcceptor& acceptor_;
  EventLoop& loop_;
  topology::InstanceStatusWriter& status_;
  UniqueFd listener_;
  EventLoop::Watch accepting_;
  uint64_t next_proxy_ = 1;
  std::map<uint64_t, Proxy> proxies_;  // The last entry is the newest.
  uint64_t next_handoff_ = 1;
  bool same_instance_ = false;
  size_t returned_ = 0;
  std::deque<OutgoingClient> outgoing_;  // Clients that have not been offered yet.
};

}  // namespace sixfold::server

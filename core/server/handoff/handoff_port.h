// HandoffPort: this instance's end of the hand-off sockets (docs/formats/handoff.md): clients that
// the host's proxy brings, and those given back to it when the process ends.
//
// A client that comes is served once the proxy has been told so; one that comes with a session of
// another process is told about when that has been restored, by a worker. A client that goes stays
// this process's until the proxy has said that it took it. Everything at the main loop, but
// GiveBack().
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>

#include "core/base/disk/unique_fd.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/server/mysql/connection.h"
#include "core/topology/handoff.h"

namespace sixfold::topology {
class InstanceStatusWriter;
}

namespace sixfold::server {

class ClientAcceptor;

class HandoffPort {
 public:
  HandoffPort(ClientAcceptor& acceptor, EventLoop& loop, topology::InstanceStatusWriter& status);
  ~HandoffPort();

  Status Listen(const std::string& path);
  bool has_proxy() const { return !proxies_.empty(); }

  /// From the connection's loop: offers its client, with the file of its session, to the proxy. The
  /// connection then hears LetGo() or Stay() at its loop.
  void GiveBack(Connection& connection, UniqueFd session);
  /// Clients that the proxy has not taken by now stay. Ends the connections to it.
  void KeepTheRest();

 private:
  /// What is to be done once the reply is sent: serve `client`, or the connection that was
  /// restored.
  struct Answer {
    topology::HandoffReply reply;
    UniqueFd client;
    ClientOrigin origin;
    Connection* restored = nullptr;
  };
  struct Proxy {
    UniqueFd socket;
    EventLoop::Watch readable;
    EventLoop::Watch writable;   // while there are answers
    std::deque<Answer> answers;  // that found the socket full; nothing is read meanwhile
    std::map<uint64_t, Connection*> leaving;  // by id: offered and not answered yet
  };
  struct Departing {
    Connection* connection;
    UniqueFd session;
  };

  void Accept();
  void Watch(uint64_t id);
  void Read(uint64_t id);
  void Take(uint64_t id, topology::Handoff handoff);
  /// False: no session that this version knows.
  bool TakeSession(uint64_t id, topology::Handoff& handoff, ClientOrigin origin);
  void Send(uint64_t id, Answer answer);
  void SendAnswers(uint64_t id);
  void Settle(Answer answer, bool sent);
  void SendDeparting();
  void OnReply(Proxy& proxy, const topology::HandoffReply& reply);
  void Close(uint64_t id);

  ClientAcceptor& acceptor_;
  EventLoop& loop_;
  topology::InstanceStatusWriter& status_;
  UniqueFd listener_;
  EventLoop::Watch accepting_;
  uint64_t next_proxy_ = 1;
  std::map<uint64_t, Proxy> proxies_;  // the last one is the newest
  uint64_t next_handoff_ = 1;
  std::deque<Departing> departing_;  // not offered yet
};

}  // namespace sixfold::server

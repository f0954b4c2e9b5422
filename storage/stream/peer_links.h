// Manages a process's connections to storage daemons. Connections are opened on demand. A client
// puts a unique tag in each request, and receives the reply that has the same tag.
// Must be used only on the thread of the event loop.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/clock.h"
#include "core/base/net/network.h"
#include "core/base/uuid.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

class PeerLinks {
 public:
  struct Peer {
    std::string address;
    std::unique_ptr<Connection> connection;  // Null while disconnected.
    bool greeted = false;                    // The handshake is complete, so requests may be sent.
    HelloReply hello;
    bool awaits_hello = false;
    bool connecting = false;
    uint64_t retry_at_ms = 0;
  };
  /// Receives the replies to its requests.
  class Client {
   public:
    virtual ~Client() = default;
    /// Handles a reply. `body` is the whole message. Returns false if the tag is not this client's.
    virtual bool OnReply(Peer& peer, MessageType type, uint64_t tag, std::string_view body) = 0;
    /// Handles the loss of the connection to `peer`. Outstanding requests get no reply.
    virtual void OnDisconnect(Peer& peer) = 0;
  };

  /// `volume` returns the volume that peers must hold, or nil if it is not known yet.
  PeerLinks(Network& network, const Clock& clock, Hello hello, std::function<Uuid()> volume,
            const std::vector<std::string>& addresses);
  ~PeerLinks() { *alive_ = false; }

  /// Registers a client, which must stay alive as long as replies can arrive.
  void AddClient(Client& client) { clients_.push_back(&client); }
  /// Connects to the peers that are disconnected, at most twice a second. Call it repeatedly while
  /// connections are needed.
  void KeepConnected();
  /// Asks each connected peer for new reports of its copies, which replace Peer::hello.
  void RefreshReports();
  const std::vector<std::unique_ptr<Peer>>& peers() const { return peers_; }
  /// Returns the number of peers that can receive requests.
  size_t greeted() const;
  /// Returns the next peer that can receive requests, in round-robin order, or null if there is
  /// none. `turn` holds the caller's position in that order.
  Peer* Next(size_t* turn) const;
  /// Returns the daemon at `address` if it can receive requests. Otherwise starts to connect to it,
  /// and returns null. A daemon that is not one of peers() does not become one.
  Peer* Reach(const std::string& address);
  uint64_t NewTag() { return ++last_tag_; }
  /// Sends a request to `peer`, which must be connected.
  template <typename Message>
  static void SendRequest(Peer& peer, MessageType type, const Message& message) {
    peer.connection->Send(static_cast<uint16_t>(type), message.Encode());
  }

 private:
  void ConnectIfDue(Peer& peer);
  void OnMessage(Peer& peer, uint16_t type, std::string_view body);
  void OnHello(Peer& peer, std::string_view body);

  Network& network_;
  const Clock& clock_;
  const Hello hello_;
  const std::function<Uuid()> volume_;
  std::vector<std::unique_ptr<Peer>> peers_;
  std::vector<std::unique_ptr<Peer>> additional_nodes_;  // The others that Reach() has seen.
  std::vector<Client*> clients_;
  uint64_t last_tag_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage

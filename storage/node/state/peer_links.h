// This daemon's connections to those of the other AZs, made when somebody wants something of them.
// Whoever asks gives the question a tag, and gets the answer that has it. Home thread only.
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
    std::unique_ptr<Connection> connection;  // null: there is none
    bool greeted = false;                    // it can be asked
    HelloReply hello;
    bool awaits_hello = false;
    bool connecting = false;
    uint64_t retry_at_ms = 0;
  };
  class User {
   public:
    virtual ~User() = default;
    /// `body` is the whole answer. False: the tag is not one of this user's.
    virtual bool OnAnswer(Peer& peer, MessageType type, uint64_t tag, std::string_view body) = 0;
    /// What it was asked is not answered any more.
    virtual void OnGone(Peer& peer) = 0;
  };

  /// `volume`: what peers must hold; nil: not known yet.
  PeerLinks(Network& network, const Clock& clock, Hello hello, std::function<Uuid()> volume,
            const std::vector<std::string>& addresses);
  ~PeerLinks() { *alive_ = false; }

  void AddUser(User& user) { users_.push_back(&user); }
  /// Connects where there is no connection; again and again while somebody wants one.
  void KeepConnected();
  /// Asks each connected peer for new reports of its copies, which replace Peer::hello.
  void RefreshReports();
  const std::vector<std::unique_ptr<Peer>>& peers() const { return peers_; }
  size_t greeted() const;
  /// The next one that can be asked, in turn; null: none can.
  Peer* Next(size_t* turn) const;
  uint64_t NewTag() { return ++last_tag_; }
  template <typename Message>
  static void Ask(Peer& peer, MessageType type, const Message& message) {
    peer.connection->Send(static_cast<uint16_t>(type), message.Encode());
  }

 private:
  void Connect(Peer& peer);
  void OnMessage(Peer& peer, uint16_t type, std::string_view body);
  void OnHello(Peer& peer, std::string_view body);

  Network& network_;
  const Clock& clock_;
  const Hello hello_;
  const std::function<Uuid()> volume_;
  std::vector<std::unique_ptr<Peer>> peers_;
  std::vector<User*> users_;
  uint64_t last_tag_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage

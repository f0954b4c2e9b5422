// The writer's connection to one storage daemon. The link connects, sends a Hello, requests a
// promise, and reconnects whenever the connection breaks. With the promise, the daemon's copies
// commit to refusing epochs older than the writer's. It passes incoming messages to its owner.
//
//   kDown -> kGreeting (Hello sent) -> kGreeted -> kPromising -> kReady
//
// A link requests its first promise only when RequestPromise() is called. After that, it repeats
// the request on every reconnection. It must be used only on the thread of its loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/base/net/network.h"
#include "core/base/runtime/task_loop.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

struct ChangePlacement;

/// A self-reconnecting connection to one storage daemon, and the state of that daemon's copies.
class DaemonLink {
 public:
  enum class State { kDown, kGreeting, kGreeted, kPromising, kReady };

  /// Receives the state changes and the incoming messages of a link.
  class Owner {
   public:
    virtual ~Owner() = default;
    /// Called when the link enters kGreeted, kReady or kDown, when a slow copy has promised, and
    /// when it repeats its promise request after a reconnection.
    virtual void OnLinkChanged(DaemonLink& link) = 0;
    virtual void OnAck(DaemonLink& link, const Ack& ack) = 0;
    virtual void OnFetchReply(DaemonLink& link, const FetchReply& reply) = 0;
    virtual void OnGroupChangeRequest(const GroupChangeRequest& request) = 0;
    virtual void OnChangePlacement(const ChangePlacement& request) = 0;
    virtual void OnSpaceReport(const SpaceReport& report) = 0;
    /// Called with the reply to SendProbe(), and the time that was passed to it.
    virtual void OnProbeReply(DaemonLink& link, uint64_t sent_ms, const ProbeReply& reply) = 0;
  };

  /// The writer's view of one of the daemon's copies.
  struct Copy {
    CopyReport report;  // The copy's state at the time of its promise.
    /// The state in its last acknowledgement.
    AckState state = AckState::kFollowing;
    Lsn end;         // The end of the log that the copy has acknowledged.
    Lsn rewound_to;  // The start of the last gap for which batches were resent.
    /// The time at which they were resent.
    uint64_t rewound_ms = 0;
    /// True if the copy was following the log when the newest membership record was sent.
    bool was_sent_membership = false;
  };

  DaemonLink(TaskLoop& loop, Network& network, std::string address, std::string cluster_id,
             std::string sender, Owner& owner);
  ~DaemonLink() { *alive_ = false; }

  /// Starts connecting, unless the link is already connected or connecting.
  void Connect();
  /// Closes the connection, if there is one. The link reconnects shortly afterwards.
  void Break(const Status& why) {
    if (connection_ != nullptr) Disconnect(why);
  }
  /// Requests `promise` as soon as the daemon has been greeted, and again after each reconnection.
  void RequestPromise(const Promise& promise);
  /// Does nothing unless the daemon has been greeted and has answered the previous probe.
  void SendProbe(const Probe& probe, uint64_t now_ms);
  /// Sends a message whose body is `head` followed by `rest`. Drops it if there is no connection.
  void Send(MessageType type, std::string_view head, std::string_view rest = {});
  /// Sends a message like Send(), but may hold it back until the next Flush().
  void Enqueue(MessageType type, std::string_view head, std::string_view rest = {});
  /// Sends the messages that Enqueue() has held back.
  void Flush();

  State state() const { return state_; }
  /// Returns true once a connection attempt has succeeded, failed or timed out.
  bool tried() const { return tried_; }
  /// Returns true if the link is ready, but one of the copies has not answered yet.
  bool awaits_promise() const { return state_ == State::kReady && awaits_promise_; }
  const std::string& address() const { return address_; }
  /// Returns true if the daemon runs on this host. Other hosts are always reached through TLS.
  bool local() const { return !address_.starts_with("tls:"); }
  const std::string& az() const { return hello_.az; }
  const HelloReply& hello() const { return hello_; }
  const Status& down_reason() const { return down_reason_; }
  size_t queued_bytes() const { return connection_ == nullptr ? 0 : connection_->queued_bytes(); }
  std::map<CopyId, Copy>& copies() { return copies_; }

  /// The LSN from which the owner continues to send batches to this daemon; kMaxLsn if it has not
  /// chosen one. The link only resets it, when the connection is lost.
  Lsn cursor = kMaxLsn;
  /// The highest VDL that the owner has sent to this daemon.
  Lsn announced_vdl;

 private:
  void OnConnected(std::unique_ptr<Connection> connection);
  void OnMessage(uint16_t type, std::string_view body);
  Status Handle(MessageType type, std::string_view body);
  /// Treats a copy that does not answer in time like one that is offline.
  void LimitWaitForPromise();
  void Disconnect(const Status& why);

  TaskLoop& loop_;
  Network& network_;
  std::string address_;
  std::string cluster_id_;
  std::string sender_;
  Owner& owner_;
  State state_ = State::kDown;
  bool tried_ = false;
  bool connecting_ = false;
  bool awaits_promise_ = false;
  Promise promise_;
  HelloReply hello_;
  std::optional<uint64_t> probe_sent_ms_;  // Set while a probe is unanswered.
  std::map<CopyId, Copy> copies_;
  Status down_reason_;
  std::unique_ptr<Connection> connection_;
  TaskLoop::Timer retry_;
  TaskLoop::Timer greeting_timer_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage

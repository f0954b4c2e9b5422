// LockService holds the state that the coordinator's PeerSessions share: which peers are admitted,
// whether any session of the cluster uses a strong lock, and the announcements that wait for
// acknowledgement. It has no thread and never waits.
//
// Invariants:
//  1. A connection is admitted only when the earlier connections of its instance have ended and
//     their commits are decided. The welcome therefore settles every commit in doubt.
//  2. A strong lock is requested only after HoldStrongLock() and a completed Announce(). By then,
//     every weak lock that can still commit is in the LockTable.
//  3. The state in the messages of one connection is sampled in the order in which they are sent.
//
// Threads: all members of both classes are thread-safe.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/engine/txn/multi_writer/coordinated_volume.h"

namespace sixfold::txn {

class LockService;

/// Is the part of a peer's connection that other threads than its session's may use.
class PeerChannel {
 public:
  PeerChannel(const LockService& service, std::shared_ptr<MessageSink> sink)
      : service_(service), sink_(std::move(sink)) {}

  /// Adds the coordinator's state to `reply` and sends it.
  void Send(Reply reply);
  /// Returns the monotonic time of the last Send().
  uint64_t sent_ms() const { return sent_ms_.load(std::memory_order_relaxed); }
  /// Makes the session continue the request `call` of `owner`.
  void Resume(uint64_t owner, uint64_t call);
  /// Returns and forgets the arguments of Resume().
  std::vector<std::pair<uint64_t, uint64_t>> TakeResumed();
  /// Ends the connection. The session notices that, and is then closed by its thread.
  void Close() { sink_->Close(); }

 private:
  const LockService& service_;
  const std::shared_ptr<MessageSink> sink_;
  std::atomic<uint64_t> sent_ms_{0};
  Mutex send_mutex_;
  Mutex resumed_mutex_;
  std::vector<std::pair<uint64_t, uint64_t>> resumed_ ABSL_GUARDED_BY(resumed_mutex_);
};

class LockService {
 public:
  /// Has an effect for as long as a copy of it exists. It must not outlive the service.
  using Token = std::shared_ptr<const void>;

  LockService(LockTable& locks, CoordinatedVolume& volume, const Clock& clock)
      : locks_(locks), volume_(volume), clock_(clock) {}

  LockTable& locks() const { return locks_; }
  CoordinatedVolume& volume() const { return volume_; }
  const Clock& clock() const { return clock_; }
  CoordinatorState State() const;

  /// Registers a connection of `instance` and closes its earlier ones. The session and each of its
  /// undecided commits must hold the token.
  Token Register(std::string instance, std::shared_ptr<PeerChannel> channel);
  /// Sends `welcome` and returns true if invariant 1 allows that.
  bool TryAdmit(const PeerChannel& channel, const Reply& welcome);
  /// Records that the connection handles no more messages. Announcements no longer wait for it.
  void Unregister(const PeerChannel& channel);
  /// Returns the names of the admitted peers.
  std::vector<std::string> Peers() const;

  /// Makes the state say that a strong lock exists. The holder is a peer or a local session.
  Token HoldStrongLock(bool for_peer);
  bool peers_have_strong_locks() const { return peer_strong_locks_.load() != 0; }
  /// Sends the state to all peers. Calls `done`, on any thread and possibly at once, when each has
  /// acknowledged it or has been disconnected.
  void Announce(std::function<void()> done);
  void Acknowledge(const PeerChannel& channel, uint64_t announcement);

 private:
  struct Registration {
    std::string instance;
    std::shared_ptr<PeerChannel> channel;  // Null after Unregister().
    std::weak_ptr<const void> token;
    bool is_admitted = false;
    uint64_t acknowledged = 0;
  };

  /// Changes the registration of `channel`, and completes the announcements that no longer wait.
  void Update(const PeerChannel* channel, absl::FunctionRef<void(Registration&)> change);

  LockTable& locks_;
  CoordinatedVolume& volume_;
  const Clock& clock_;
  std::atomic<uint32_t> local_strong_locks_{0};
  std::atomic<uint32_t> peer_strong_locks_{0};

  mutable Mutex mutex_;
  std::list<Registration> registrations_ ABSL_GUARDED_BY(mutex_);  // Oldest first.
  uint64_t last_announcement_ ABSL_GUARDED_BY(mutex_) = 0;
  /// The callbacks of the incomplete announcements, which end with `last_announcement_`.
  std::deque<std::function<void()>> announcements_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn

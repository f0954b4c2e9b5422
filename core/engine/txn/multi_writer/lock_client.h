// LockClient is the state machine of a peer. It turns lock requests, queries and commits into
// messages, and matches the coordinator's replies to them. It has no thread and never waits.
//
//   disconnected --Connect()--> greeting --welcome--> connected
//         ^---------------Disconnect()-------------------'
//
// Invariants:
//  1. Locks end with their connection. An owner that needs them can neither lock nor commit again.
//  2. The peer grants weak locks itself only while the last message said that no strong lock
//     exists. When a message says otherwise, it sends them before anything else.
//  3. A commit carries the weak locks of its owner, so that they last until it is decided.
//  4. The epoch of the coordinator never decreases.
//
// A function that takes a callback returns false, without calling it, if there is no connection.
// Otherwise the callback receives exactly one reply other than ReplyCode::kWaiting. Callbacks run
// without the mutex, usually on the thread that calls Receive(), and must not block.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/engine/txn/multi_writer/client_owners.h"
#include "core/engine/txn/multi_writer/messages.h"
#include "core/engine/txn/multi_writer/multi_writer.h"
#include "core/engine/txn/multi_writer/pending_commits.h"

namespace sixfold::txn {

class LockClient {
 public:
  using Owner = std::shared_ptr<ClientOwner>;
  /// Receives the state in each message before the message takes effect. It runs under the mutex.
  using StateObserver = std::function<void(const CoordinatorState& state)>;

  LockClient(storage::VolumeReader& reader, const Clock& clock, const MultiWriterOptions& options,
             MultiWriterCounters& counters, StateObserver observer);

  // The connection.

  /// Greets the coordinator. There must be no other connection.
  void Connect(std::shared_ptr<MessageSink> sink);
  /// Handles bytes from the coordinator. After an error, the caller must call Disconnect().
  Status Receive(std::string_view bytes);
  /// Sends heartbeats and looks up commits. Call it every poll_interval_ms(), also while there is
  /// no connection. After an error, the caller must call Disconnect().
  Status Poll();
  uint64_t poll_interval_ms() const;
  /// Closes the connection, if there is one.
  void Disconnect();
  /// Looks up the commits in doubt after this instance has opened an epoch at `durable` itself.
  void EpochOpened(Lsn durable);
  /// Reports the commits in doubt as unknown, because the process ends.
  void AbandonCommits();
  bool has_commits_in_doubt() const;
  bool connected() const { return connected_.load(std::memory_order_acquire); }
  /// Returns true if some session of the cluster holds or requests a strong lock.
  bool has_strong_locks() const { return has_strong_locks_.load(std::memory_order_acquire); }

  // Locks.

  /// Returns the outcome of a request that needs no message, or else nullopt. The outcome is
  /// kDeadlock if the owner has lost its locks.
  std::optional<LockOutcome> AcquireLocally(const Owner& owner, const LockRequest& request);
  /// Sends the request, whose `call` and `owner` need not be set. Also returns false if the owner
  /// has lost its locks.
  bool Acquire(const Owner& owner, AcquireMessage request, ReplyCallback done);
  /// Makes the coordinator answer the owner's request now.
  void Cancel(const ClientOwner& owner);
  /// Reduces a record lock to `mode` or, if that is nullopt, undoes its last grant.
  void Lower(ClientOwner& owner, std::string_view key, std::optional<LockMode> mode);
  /// Releases the owner's locks. Returns false, and does not call `done`, if no row or strong lock
  /// is left to release.
  bool Release(ClientOwner& owner, ReplyCallback done);
  bool Holds(const ClientOwner& owner, std::string_view key, LockMode mode) const;
  bool IsLost(const ClientOwner& owner) const;
  /// Returns true if the owner has locks that it cannot continue without.
  bool NeedsLocks(const ClientOwner& owner) const;
  /// Returns the number that names the owner in a QueryMessage, or 0 if it has no locks.
  uint64_t NumberOf(const ClientOwner& owner) const;

  /// Makes all locks of this peer known to the coordinator, so that a following query of the lock
  /// table shows them. Returns the identities of their owners.
  std::map<uint64_t, OwnerIdentity> ReportAllLocks();

  // Other requests.

  /// Sends a query. If `done` is null, there is no reply.
  bool Query(QueryMessage query, ReplyCallback done);
  bool UseSequence(const SequenceRequest& request, ReplyCallback done);
  /// Commits the result of EncodeCommit() and ends the owner. Takes `*changes` only if it returns
  /// true. Also returns false if the owner has lost its locks. If the connection ends, `done` is
  /// called when the outcome has been looked up.
  bool Commit(const Owner& owner, std::string* changes, ReplyCallback done);

 private:
  struct Call {
    ReplyCallback done;
    Owner owner{};  // For a record lock, the owner whose cache receives it.
    std::string key{};
    LockMode mode = LockMode::kNone;
  };

  Status Handle(const Reply& reply, Completions* completions) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Status HandleWelcome(const Reply& welcome) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Status HandleAnswer(const Reply& reply, Completions* completions)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Returns an error if the coordinator is silent or has been replaced.
  Status CheckCoordinator(uint64_t now_ms) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Registers a call and returns its number.
  uint64_t AddCall(Call call) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Sends `out_`, followed by `tail`.
  void Flush(std::string tail = {}) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void LookUpCommits(uint64_t now_ms);

  storage::VolumeReader& reader_;
  const Clock& clock_;
  const std::string instance_;
  const uint64_t silence_ms_;
  MultiWriterCounters& counters_;
  const StateObserver observer_;
  // These two change only under the mutex.
  std::atomic<bool> connected_{false};
  std::atomic<bool> has_strong_locks_{false};

  /// Holds the state that ends with a connection.
  struct Connection {
    std::shared_ptr<MessageSink> sink;
    FrameBuffer frames{};
    uint64_t number = 0;  // From the welcome.
    uint64_t sent_ms = 0, received_ms = 0;
    std::map<uint64_t, Call> calls{};
  };

  mutable Mutex mutex_;
  Connection connection_ ABSL_GUARDED_BY(mutex_);
  std::string out_ ABSL_GUARDED_BY(mutex_);
  Epoch epoch_ ABSL_GUARDED_BY(mutex_);
  uint64_t last_call_ ABSL_GUARDED_BY(mutex_) = 0;
  ClientOwners owners_ ABSL_GUARDED_BY(mutex_);
  PendingCommits commits_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn

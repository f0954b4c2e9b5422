// PeerRequests makes the requests of a peer's sessions, and blocks their threads until the
// coordinator has answered. It applies their timeouts and KILL flags, and repeats a request on the
// next connection if that is safe.
//
// A function that returns an optional returns nullopt if the instance is not a peer, or stops being
// one during the wait. The functions throw the errors of CoordinatorLink::AwaitConnection().
//
// Threads: all members are thread-safe.
#pragma once

#include <absl/functional/function_ref.h>

#include <optional>

#include "core/engine/txn/multi_writer/coordinator_link.h"
#include "core/engine/txn/multi_writer/reply_waiter.h"

namespace sixfold::txn {

class PeerRequests {
 public:
  /// Holds the outcome of a lock request, and the LSN that a read of the locked rows needs.
  struct Grant {
    LockOutcome outcome;
    Lsn required{};
  };

  PeerRequests(LockClient& client, CoordinatorLink& link, const Clock& clock,
               MultiWriterCounters& counters)
      : client_(client), link_(link), clock_(clock), counters_(counters) {}

  /// Requests a lock. The outcome is kDeadlock if the owner has lost its locks.
  std::optional<Grant> Acquire(const LockClient::Owner& owner, uint64_t weight,
                               const LockRequest& request, const LockWaitOptions& wait_options);
  /// Releases the owner's locks. Waits briefly for the coordinator, so that the client's next
  /// statement on another writer finds them released. Does not throw.
  void Release(ClientOwner& owner);
  std::optional<Reply> Query(QueryMessage::Kind kind, uint64_t argument,
                             const std::atomic<int>* killed);
  std::optional<SequenceResult> UseSequence(const SequenceRequest& request);
  /// Returns an id from a range that the coordinator has reserved for this instance.
  std::optional<uint64_t> NewStoredId();

 private:
  /// Sends a request with `send` until it is answered.
  std::optional<Reply> Call(absl::FunctionRef<bool(ReplyCallback)> send,
                            const std::atomic<int>* killed);
  /// Waits for a reply. Throws ER_QUERY_INTERRUPTED (1317) if `killed` is set first.
  Reply Await(ReplyWaiter& waiter, const std::atomic<int>* killed);
  /// Waits for the outcome of a lock request. Returns nullopt if the connection ends first.
  std::optional<Grant> AwaitGrant(const ClientOwner& owner, ReplyWaiter& waiter,
                                  const LockWaitOptions& wait_options);
  /// Waits for the final reply to a request that waits for a lock. Cancels the request after a
  /// timeout or KILL, and then sets `*cancelled` to that outcome.
  Reply AwaitLock(const ClientOwner& owner, ReplyWaiter& waiter,
                  const LockWaitOptions& wait_options, std::optional<LockOutcome>* cancelled);
  void CountRequest(uint64_t began_ns);

  LockClient& client_;
  CoordinatorLink& link_;
  const Clock& clock_;
  MultiWriterCounters& counters_;
  Mutex ids_mutex_;
  uint64_t next_id_ ABSL_GUARDED_BY(ids_mutex_) = 0;
  uint64_t ids_end_ ABSL_GUARDED_BY(ids_mutex_) = 0;
};

}  // namespace sixfold::txn

// LockTable holds the locks of all running transactions on the writer, ordered by key.
//
// It provides the same kinds of locks as InnoDB:
//
//   record             one key, shared or exclusive; the key does not need to have a row
//   gap                an open interval between two keys; blocks only inserts into it
//   next-key           an interval and its records, closed at the scanned key
//   insert intention   requested together with the exclusive record lock on the new key, and
//                      then held as that record lock
//
// Intervals are stored as key bytes and are not attached to rows, so locks do not have to be
// inherited when rows are inserted or deleted. The intervals of one owner, index and mode are kept
// in key order and merged where they touch (see key_intervals.h). A scan of any length therefore
// holds one next-key interval and one gap, and a request takes logarithmic time for each owner of
// intervals in the index.
//
// A next-key request waits for the record locks that other owners hold inside its interval, because
// they may stand for uncommitted inserts and deletes. It also waits for their next-key locks that
// overlap it, because it locks every record in the interval, including rows that were committed
// after the requester last read the index. A gap lock never locks a record: gap locks of different
// owners are compatible, so a row that appears in a gap must be locked separately.
//
// Once an owner has many record locks, its further exclusive ones are stored in a compact set for
// each index (see exclusive_keys.h). They behave like any other record lock. Every request searches
// all such sets of its index, so an index has only a few; further owners use ordinary locks.
//
// Requests for one record are granted in arrival order, with two exceptions. For a row lock, a
// request overtakes the waiters that its owner's existing lock on the record blocks; an upgrade
// from shared to exclusive therefore goes first, as in InnoDB. For a metadata lock, only an upgrade
// to exclusive overtakes, and it overtakes all waiters, as in MySQL.
//
// A waiting request is attached to one owner that blocks it: the nearest waiter ahead of it, or
// else a holder. It is examined again only when that owner gives something up, so the cost of
// handing over a lock does not depend on the length of its queue.
//
// Whenever a request starts to wait while others may be waiting for its owner, the wait-for graph
// is searched for cycles. The owner with the lowest weight in a cycle becomes the deadlock victim.
//
// An owner keeps its locks until its commit is decided. Once the commit is submitted, a request
// for a row lock may be allowed to pass them. Its owner then depends on that commit (see
// core/engine/txn/overlay/README.md).
//
// Metadata locks are record locks under table id 0. A table's metadata lock also has intention
// modes: a transaction takes one before it locks or changes rows, whereas LOCK TABLES and DDL lock
// the whole table. The modes marked + are compatible:
//
//                  held:  IS  IX  S   X
//   requested IS          +   +   +   -
//   requested IX          +   +   -   -
//   requested S           +   -   +   -
//   requested X           -   -   -   -
//
// A session's LOCK TABLES locks have their own owner, which never waits at the same time as the
// session's transaction. For deadlock detection, waiting for that owner counts as waiting for the
// transaction.
//
// An owner (LockOwner) is the holder of a set of locks, usually one transaction. Its weight is the
// number of its changes plus the number of its locks.
//
// In a cluster with several writers, a LockRouter sees each request first (see lock_router.h).
//
// Threads: all members are thread-safe. One mutex guards everything, and is typically held for well
// under a microsecond. An owner requests one lock at a time.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/engine/txn/transaction.h"

namespace sixfold {
class Clock;
}

namespace sixfold::txn {

/// The result of a lock request.
enum class LockOutcome : uint8_t {
  kGranted,      // Granted without waiting.
  kAlreadyHeld,  // The owner already holds the lock in this mode or a stronger one.
  kWaited,       // Granted after a wait, so data read before the request may be stale.
  kTimeout,
  kDeadlock,
  kUnavailable,  // The lock conflicts, and the request used LockWait::kNoWait or kSkipLocked.
  kKilled,
};

/// Returns true if `outcome` means that the owner now holds the lock.
inline bool Holds(LockOutcome outcome) { return outcome <= LockOutcome::kWaited; }
/// Returns if the lock is held. Otherwise throws ER_LOCK_WAIT_TIMEOUT (1205), ER_LOCK_DEADLOCK
/// (1213) or ER_QUERY_INTERRUPTED (1317).
void RequireHeld(LockOutcome outcome);

/// Lets the requester of a lock release resources before it starts to wait.
class LockWaiter {
 public:
  virtual ~LockWaiter() = default;
  virtual void BeforeWait() = 0;
};

/// Controls whether and how long a lock request waits. All pointers may be null.
struct LockWaitOptions {
  LockWait wait = LockWait::kWait;
  uint64_t timeout_ms = 50'000;
  const std::atomic<int>* killed = nullptr;  // Ends the wait when it becomes nonzero.
  std::atomic<WaitFor>* waiting = nullptr;   // Set to `what` during the wait.
  /// Notified before the request starts to wait.
  LockWaiter* waiter = nullptr;
  uint64_t* waited_us = nullptr;  // Incremented by the duration of the wait.
  /// The reason for the wait that the process list shows.
  WaitFor what = WaitFor::kTableMetadata;
  /// If true, a request that would wait is not blocked by the row locks of submitted commits.
  bool passes_submitted = false;
  /// True if the owner will submit its commit or roll back without waiting for its client.
  bool holds_briefly = false;
};

/// Describes a request for any kind of lock. It does not own its bytes.
struct LockRequest {
  enum class Kind : uint8_t { kRecord, kInsert, kNextKey, kGap };

  Kind kind = Kind::kRecord;
  std::string_view prefix;  // The key prefix of the index.
  std::string_view low;     // The lower end of the interval, for kNextKey and kGap.
  std::string_view key;     // The record, or the upper end of the interval.
  LockMode mode = LockMode::kNone;
};

/// Returns true if a lock in the mode `held` makes a request for `wanted` unnecessary.
bool Covers(LockMode held, LockMode wanted);
/// Returns true if `prefix` is under table id 0, which holds metadata locks.
bool IsMetadataLockPrefix(std::string_view prefix);

class LockOwner;
class LockRouter;
struct OwnerRouting;

/// Describes a lock independently of the lock table, so that it can be displayed or persisted.
struct HeldLock {
  bool range = false;   // True for the interval (low, high), false for the record `low`.
  bool closed = false;  // True if the interval includes `high`.
  LockMode mode = LockMode::kNone;
  std::string index;  // The key prefix of the index.
  std::string low, high;
};

/// Describes a granted or waiting lock, for monitoring.
struct LockInfo {
  HeldLock lock;
  TxnId owner;
  ConnectionId connection;
  bool waiting = false;
  bool inserts = false;             // True if the request waits to insert the record `lock.low`.
  std::vector<TxnId> blocked_by{};  // The distinct owners that a waiting request waits for.
};

/// Describes a cycle of transactions. Each member waits for the next, and the last waits for the
/// first.
struct Deadlock {
  struct Member {
    LockInfo wanted;
    /// The lock that the previous member waits for. Its `index` is empty if this member is only
    /// ahead of the previous one in the wait queue.
    HeldLock held;
    uint64_t locks = 0;  // The total number of locks that the member holds.
    bool is_victim = false;
  };
  std::vector<Member> members;
};

class LockTable {
 public:
  /// `compact_after` is the number of record locks after which an owner uses compact sets.
  explicit LockTable(Clock& clock, size_t compact_after = 128);
  ~LockTable();
  LockTable(const LockTable&) = delete;
  LockTable& operator=(const LockTable&) = delete;

  /// Locks one key, whether or not a row has it. `mode` must not be kNone.
  LockOutcome LockRecord(LockOwner& owner, std::string_view key, LockMode mode,
                         const LockWaitOptions& wait_options);
  /// Locks a key that is about to be inserted in exclusive mode, after waiting for the gap locks
  /// that cover it. Returns kAlreadyHeld if the owner already had the record lock and did not wait.
  LockOutcome LockInsert(LockOwner& owner, std::string_view key,
                         const LockWaitOptions& wait_options);
  /// Locks the interval (low, high], including the record `high`, in the index with the key prefix
  /// `index_prefix`. An empty `low` means the start of the index.
  LockOutcome LockNextKey(LockOwner& owner, std::string_view index_prefix, std::string_view low,
                          std::string_view high, LockMode mode,
                          const LockWaitOptions& wait_options);
  /// Locks the interval (low, high) against inserts, after waiting for conflicting record locks
  /// inside it. An empty `high` means the end of the index. With mode kNone, it never waits.
  LockOutcome LockGap(LockOwner& owner, std::string_view index_prefix, std::string_view low,
                      std::string_view high, LockMode mode, const LockWaitOptions& wait_options);

  /// Requests a lock without blocking the thread, and bypasses the router. Returns nullopt if the
  /// request waits, in which case its bytes must stay valid until FinishWait(). `on_decided` is
  /// called when a waiting request is granted or loses a deadlock. It runs under the table's mutex,
  /// on any thread, and must only queue work.
  std::optional<LockOutcome> StartRequest(LockOwner& owner, const LockRequest& wanted,
                                          LockWait wait, std::function<void()> on_decided);
  /// Ends the wait that StartRequest() began. Returns kWaited or kDeadlock if the request has been
  /// decided. Otherwise withdraws it and returns kKilled.
  LockOutcome FinishWait(LockOwner& owner);

  /// Reduces the owner's lock on the record to `mode`. Does nothing if it has no record lock on
  /// `key`.
  void DowngradeRecord(LockOwner& owner, std::string_view key, LockMode mode);
  /// Releases the owner's record lock on `key`, if there is one.
  void UnlockRecord(LockOwner& owner, std::string_view key);
  /// Undoes the last grant on the record, for a row that did not match the WHERE condition under
  /// READ COMMITTED. A shared lock that the owner held before that grant remains.
  void UndoLastGrant(LockOwner& owner, std::string_view key);
  /// Releases all locks of `owner`, which must not be waiting.
  void ReleaseAll(LockOwner& owner);
  /// Records that the owner's commit was submitted as `number`, which must exceed the numbers of
  /// the commits that it has passed. The owner must request no more locks.
  void MarkSubmitted(LockOwner& owner, uint64_t number);

  /// Returns true if another request is waiting for one of the owner's record locks.
  bool HasWaiters(const LockOwner& owner) const;
  /// Returns true if a waiting request is attached to the owner. Unlike HasWaiters(), this takes
  /// constant time, and misses requests that are attached to another of their blockers.
  bool HasAttachedWaiters(const LockOwner& owner) const;

  /// Returns the locks that `owner` holds.
  std::vector<HeldLock> HeldBy(const LockOwner& owner) const;
  /// Returns a consistent snapshot of all granted and waiting locks.
  std::vector<LockInfo> All() const;
  /// Returns the connections that each waiting connection waits for: up to `limit` holders of a
  /// conflicting lock or, if there is none, the waiter ahead of it. An owner without a connection
  /// appears as connection 0. Unlike All(), this does not copy the granted locks.
  std::multimap<ConnectionId, ConnectionId> Blockers(size_t limit) const;
  /// Reinstates a lock of a prepared transaction during recovery. It does not check for conflicts
  /// and never waits.
  void Restore(LockOwner& owner, const HeldLock& held);

  /// Sets a function to call for every deadlock. It runs on the thread whose request completed the
  /// cycle, while most members are still waiting. Call this before the first lock request.
  void OnDeadlock(std::function<void(const Deadlock&)> observer) {
    deadlock_observer_ = std::move(observer);
  }

  /// Sets the router, which must outlive all owners. Call this before the first lock request.
  void set_router(LockRouter* router) { router_ = router; }

  /// The remaining functions are for tests and status variables.
  size_t held_locks() const;
  uint64_t waits() const { return waits_.load(std::memory_order_relaxed); }
  uint64_t deadlocks() const { return deadlocks_.load(std::memory_order_relaxed); }
  /// Returns true if `owner` holds a lock that covers the record in at least `mode`.
  bool HoldsRecord(LockOwner& owner, std::string_view key, LockMode mode) const;
  /// Returns the number of waiting requests.
  size_t waiting() const;

 private:
  friend class LockOwner;
  struct RecordLock;
  struct RecordQueue;
  struct RangeLocks;
  struct CompactLocks;
  struct IndexLocks;
  struct Request;
  using Queues = std::map<std::string, RecordQueue, std::less<>>;
  /// Holds waiting requests by their record or upper bound, and then in arrival order.
  using Waiters = std::multimap<std::string_view, Request*>;

  IndexLocks& IndexOf(std::string_view prefix) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  LockOutcome Acquire(LockOwner& owner, const LockRequest& wanted,
                      const LockWaitOptions& wait_options);
  /// Removes a request that has waited. Returns `undecided` unless it was granted or is a victim.
  LockOutcome EndWait(Request& request, LockOutcome undecided)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Releases the locks that `owner` holds in this table.
  void ReleaseLocal(LockOwner& owner);
  LockOutcome Wait(Request& request, LockOwner& blocker, const LockWaitOptions& wait_options)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Sleeps inside a BlockingScope while the request waits. Returns kWaited, kTimeout or kKilled.
  LockOutcome Sleep(Request& request, const LockWaitOptions& wait_options, uint64_t began_ms)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Enqueue(Request& request, LockOwner& blocker) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Dequeue(Request& request) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool HeldAlready(const Request& request) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Calls `visit` with each owner that blocks `request`. Stops and returns true as soon as `visit`
  /// returns true.
  template <typename Visit>
  bool AnyBlocker(const Request& request, Visit visit) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Works like AnyBlocker(), but visits only the owners of granted locks.
  template <typename Visit>
  bool AnyBlockingHolder(const Request& request, Visit visit) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Works like AnyBlocker(), but visits only the waiters ahead of `request`, nearest first.
  template <typename Visit>
  bool AnyBlockingWaiter(const Request& request, Visit visit) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Returns the owner to which a waiting request is attached, or null if it can be granted.
  LockOwner* NearestBlocker(const Request& request) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Grants the request. Returns false if the owner already held an equal or stronger record lock.
  bool Grant(Request& request) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Sets the owner's lock on the record to the mode that `mode_of` returns. kNone releases the
  /// lock.
  template <typename ModeOf>
  void LowerRecord(LockOwner& owner, std::string_view key, ModeOf mode_of);
  /// Adds or strengthens the owner's lock on the record. Returns false if that changed nothing.
  bool AddRecord(LockOwner& owner, IndexLocks& index, std::string_view key, LockMode mode)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Returns the compact set in which the lock of `request` should be stored, and creates it if
  /// necessary. Returns null if it must be an ordinary lock.
  CompactLocks* CompactLocksFor(const Request& request) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Returns the owner's range locks of this index, mode and kind, and creates them if necessary.
  RangeLocks& RangesOf(LockOwner& owner, IndexLocks& index, LockMode mode, bool gaps_only)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void RemoveRecord(RecordLock* lock) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Grants the requests that are attached to `owner`, or attaches them to their next blocker.
  void RecheckBlockedBy(LockOwner& owner) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Returns false if certainly no request waits for a lock of `owner`, which must be waiting.
  bool MayBlockOthers(const LockOwner& owner) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Chooses a victim in each cycle that `request` is part of, and returns the cycles.
  std::vector<Deadlock> BreakDeadlocks(Request& request) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Deadlock Describe(const std::vector<LockOwner*>& cycle, const LockOwner* victim) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Returns the lock of `holder` that blocks `request`, or an empty HeldLock if there is none.
  HeldLock FindBlockingLock(const Request& request, const LockOwner& holder) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  LockInfo DescribeRequest(const Request& request) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool FindCycle(LockOwner* from, LockOwner* target, std::vector<LockOwner*>* path) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  Clock& clock_;
  const size_t compact_after_;
  LockRouter* router_ = nullptr;
  mutable Mutex mutex_;
  std::unordered_map<std::string, std::unique_ptr<IndexLocks>, StringHash, StringEq> indexes_
      ABSL_GUARDED_BY(mutex_);
  size_t waiter_count_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t searches_ ABSL_GUARDED_BY(mutex_) = 0;  // The number of searches for a cycle so far.
  std::atomic<uint64_t> waits_{0};
  std::atomic<uint64_t> deadlocks_{0};
  std::function<void(const Deadlock&)> deadlock_observer_;
};

/// Holds the locks of one transaction. The LockTable's mutex guards its state, except for the
/// weight.
class LockOwner {
 public:
  /// `table_locks`, which may be null, is the owner of other locks of the same session, such as
  /// those of LOCK TABLES. It must not wait while this owner waits, and must exist until this
  /// owner's last wait has ended.
  explicit LockOwner(TxnId id, LockOwner* table_locks = nullptr)
      : id_(id), table_locks_(table_locks) {}
  ~LockOwner();
  LockOwner(const LockOwner&) = delete;
  LockOwner& operator=(const LockOwner&) = delete;

  TxnId id() const { return id_; }
  /// Sets the connection to report for this owner's locks. Call this before the first lock request.
  void set_connection(ConnectionId connection) {
    CHECK(!touched_);
    connection_ = connection;
  }
  /// Sets the number of changes that the transaction has made. The deadlock victim is the owner
  /// with the lowest sum of changes and locks.
  void set_weight(uint64_t weight) { weight_.store(weight, std::memory_order_relaxed); }
  /// Returns the highest submission number of the commits whose locks this owner has passed, or 0.
  /// Only the owner's thread may call it.
  uint64_t last_passed() const { return last_passed_; }

  // The remaining functions are for a LockRouter. Only the owner's thread may call them.

  uint64_t weight() const { return weight_.load(std::memory_order_relaxed); }
  /// Returns the constructor's argument. It is valid only while this owner requests a lock.
  const LockOwner* table_locks() const { return table_locks_; }
  /// Returns the router's state of this owner, or null.
  OwnerRouting* routing() const { return routing_.get(); }
  void set_routing(std::shared_ptr<OwnerRouting> routing) { routing_ = std::move(routing); }
  /// Returns the LSN that a view needs in order to show the rows that another instance has locked
  /// for this owner. It is 0 if there are none.
  Lsn required_lsn() const { return required_lsn_; }
  void set_required_lsn(Lsn lsn) { required_lsn_ = lsn; }

 private:
  friend class LockTable;

  /// Returns the number of record locks and intervals.
  size_t lock_count() const;

  const TxnId id_;
  ConnectionId connection_;
  LockOwner* const table_locks_;
  /// For an owner of table locks, the session's transaction while that is waiting.
  LockOwner* waiting_transaction_ = nullptr;
  std::atomic<uint64_t> weight_{0};
  bool touched_ = false;  // Used only by the owner's thread.
  LockTable::RecordLock* records_ = nullptr;
  std::vector<LockTable::RangeLocks*> ranges_;
  std::vector<LockTable::CompactLocks*> compact_;
  size_t record_count_ = 0;  // The number of locks in `records_`.
  LockTable::Request* waiting_ = nullptr;
  std::vector<LockTable::Request*> blocked_;  // The waiting requests that are attached to it.
  uint64_t last_search_ = 0;                  // The last search for a cycle that visited it.
  uint64_t submission_ = 0;                   // The number from MarkSubmitted(), or 0.
  uint64_t last_passed_ = 0;
  bool holds_briefly_ = false;  // False while it waits for an owner that does not.
  ConditionVariable wake_;
  std::shared_ptr<OwnerRouting> routing_;
  Lsn required_lsn_;
};

}  // namespace sixfold::txn

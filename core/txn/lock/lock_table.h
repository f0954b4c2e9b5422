// LockTable: the locks of all running transactions of this writer, ordered by key bytes.
//
// Kinds (InnoDB's):
//   record            one key, shared or exclusive; the key need not have a row
//   gap               an open interval between two keys; conflicts with nothing but inserts into it
//   next-key          an interval with its records, closed at the key scanned
//   insert intention  asked for together with the new key's exclusive record lock; held as that
//
// An interval is kept as bytes, not tied to rows, so rows that come and go inside it need no
// inheriting of locks. Intervals of one owner that touch and have the same mode become one, so a
// scan of any length holds one interval.
//
// A next-key request waits for the record locks other owners hold inside its interval: those are
// rows inserted or deleted and not yet committed. Requests for one record are granted in the order
// they came, except that an owner passes those who wait for what it has of the record itself: one
// that has it shared and wants it exclusive goes first, as in InnoDB. Of metadata locks only
// who has one and wants it exclusive passes, and passes all, as in MySQL.
// Whenever a request starts to wait the graph of who waits for whom is searched; of a cycle the
// owner with the least weight loses.
//
// Metadata locks are record locks under table id 0. A table's has intention modes, too: who changes
// rows or locks them intends so there, LOCK TABLES and DDL take the table as a whole.
//
//                    holds  IS  IX  S   X
//   asks IS                 +   +   +   -
//   asks IX                 +   +   -   -
//   asks S                  +   -   +   -
//   asks X                  -   -   -   -
//
// A session's table locks have an owner of their own, which never waits while a transaction of the
// session does; who waits for that owner waits for the transaction before it.
//
// Threads: all members thread-safe; one mutex guards everything (its sections take well under a
// microsecond). An owner asks for one lock at a time.
#pragma once

#include <atomic>
#include <cstdint>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/txn/transaction.h"

namespace sixfold {
class Clock;
}

namespace sixfold::txn {

enum class LockOutcome : uint8_t {
  kGranted,      // at once
  kAlreadyHeld,  // by this owner, in this mode or a stronger one
  kWaited,       // granted after a wait: what was read before is stale
  kTimeout,
  kDeadlock,
  kUnavailable,  // LockWait::kNoWait or kSkipLocked
  kKilled,
};

inline bool Holds(LockOutcome outcome) { return outcome <= LockOutcome::kWaited; }
/// Throws what it means that a lock was waited for in vain: 1205, 1213, 1317.
void RequireHeld(LockOutcome outcome);

/// Who asks for a lock may let go of something before it waits.
class LockWaiter {
 public:
  virtual ~LockWaiter() = default;
  virtual void BeforeWait() = 0;
};

/// How long a request may wait.
struct LockPatience {
  LockWait wait = LockWait::kWait;
  uint64_t timeout_ms = 50'000;
  const std::atomic<int>* killed = nullptr;
  std::atomic<WaitFor>* waiting = nullptr;  // holds `what` meanwhile
  LockWaiter* waiter = nullptr;
  uint64_t* waited_us = nullptr;  // grows by the time it took
  WaitFor what = WaitFor::kTableMetadata;
};

class LockOwner;

/// A lock as it can be kept beyond this process.
struct HeldLock {
  bool range = false;  // (low, high), with `closed` (low, high]; else the record `low`
  bool closed = false;
  LockMode mode = LockMode::kNone;
  std::string index;  // its prefix
  std::string low, high;
};

/// A lock for who wants to see them all: held, or waited for.
struct ShownLock {
  HeldLock lock;
  TxnId owner;
  ConnectionId connection;
  bool waiting = false;
  bool inserts = false;             // waits to insert the record `lock.low`
  std::vector<TxnId> blocked_by{};  // while it waits; each once
};

/// Transactions that wait for each other in a circle: each for the next one, the last for the
/// first.
struct Deadlock {
  struct Member {
    ShownLock wanted;
    HeldLock held;  // what the one before waits for; index "": the place ahead of it in a queue
    uint64_t locks = 0;  // on rows and gaps, all in all
    bool is_victim = false;
  };
  std::vector<Member> members;
};

class LockTable {
 public:
  explicit LockTable(Clock& clock);
  ~LockTable();
  LockTable(const LockTable&) = delete;
  LockTable& operator=(const LockTable&) = delete;

  LockOutcome LockRecord(LockOwner& owner, std::string_view key, LockMode mode,
                         const LockPatience& patience);
  /// Exclusive record lock for a key about to be inserted, and the intention for its gap;
  /// kAlreadyHeld where only the gap was to be looked at.
  LockOutcome LockInsert(LockOwner& owner, std::string_view key, const LockPatience& patience);
  /// (low, high]; an empty low is the index's start. The key `high` is locked as a record, too.
  /// `index_prefix` names the index.
  LockOutcome LockNextKey(LockOwner& owner, std::string_view index_prefix, std::string_view low,
                          std::string_view high, LockMode mode, const LockPatience& patience);
  /// (low, high), an empty high being the index's end: waits for others' uncommitted rows inside,
  /// then keeps inserts out. With mode kNone it never waits.
  LockOutcome LockGap(LockOwner& owner, std::string_view index_prefix, std::string_view low,
                      std::string_view high, LockMode mode, const LockPatience& patience);

  /// What is held exclusively of the record is held in `mode` from here on.
  void WeakenRecord(LockOwner& owner, std::string_view key, LockMode mode);
  void UnlockRecord(LockOwner& owner, std::string_view key);
  /// Undoes the last grant of the record (a row that did not match, under READ COMMITTED): what
  /// was held shared before stays so.
  void TakeBackRecord(LockOwner& owner, std::string_view key);
  void ReleaseAll(LockOwner& owner);

  /// Somebody waits for one of the owner's record locks.
  bool IsAwaited(const LockOwner& owner) const;

  std::vector<HeldLock> HeldBy(const LockOwner& owner) const;
  /// As of one moment.
  std::vector<ShownLock> All() const;
  /// Takes a lock again that was never given up: asks nobody, never waits.
  void Restore(LockOwner& owner, const HeldLock& held);

  /// Hears of every deadlock, on the thread of whoever closed the circle, while most of its members
  /// still wait. Set before the first lock.
  void OnDeadlock(std::function<void(const Deadlock&)> observer) {
    deadlock_observer_ = std::move(observer);
  }

  /// For tests and status.
  size_t held_locks() const;
  uint64_t waits() const { return waits_.load(std::memory_order_relaxed); }
  uint64_t deadlocks() const { return deadlocks_.load(std::memory_order_relaxed); }
  bool HoldsRecord(LockOwner& owner, std::string_view key, LockMode mode) const;
  size_t waiting() const;

 private:
  friend class LockOwner;
  struct RecordLock;
  struct RangeLock;
  struct IndexLocks;
  struct Request;
  using Queues = std::map<std::string, RecordLock*, std::less<>>;

  IndexLocks& IndexOf(std::string_view prefix) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  std::string PrefixOf(const IndexLocks& index, std::string_view key) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  LockOutcome Acquire(Request& request, const LockPatience& patience);
  LockOutcome Wait(Request& request, const LockPatience& patience)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool HeldAlready(const Request& request) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  template <typename Visit>
  bool AnyBlocker(const Request& request, Visit visit) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool Blocked(const Request& request) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// False: the owner held as much already.
  bool Grant(Request& request) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// `mode_of` says what the owner's lock of the record becomes; kNone: it goes.
  template <typename ModeOf>
  void LowerRecord(LockOwner& owner, std::string_view key, ModeOf mode_of);
  bool AddRecord(LockOwner& owner, IndexLocks& index, std::string_view key, LockMode mode)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void AddRange(LockOwner& owner, IndexLocks& index, std::string_view low, std::string_view high,
                bool closed, LockMode mode) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void RemoveRecord(RecordLock* lock) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void GrantWaiters(IndexLocks& index) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  std::vector<Deadlock> BreakDeadlocks(Request& request) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Deadlock Describe(const std::vector<LockOwner*>& circle, const LockOwner* victim) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// What of the holder's is in the way of the request.
  HeldLock InTheWay(const Request& request, const LockOwner& holder) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  ShownLock Show(const Request& request) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool FindCycle(LockOwner* from, LockOwner* target, std::vector<LockOwner*>* path,
                 std::vector<LockOwner*>* visited) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  Clock& clock_;
  mutable Mutex mutex_;
  std::unordered_map<std::string, std::unique_ptr<IndexLocks>, StringHash, StringEq> indexes_
      ABSL_GUARDED_BY(mutex_);
  std::atomic<uint64_t> waits_{0};
  std::atomic<uint64_t> deadlocks_{0};
  std::function<void(const Deadlock&)> deadlock_observer_;
};

/// What one transaction holds. Guarded by the table's mutex, but for the weight.
class LockOwner {
 public:
  /// `table_locks`: the owner of what the same session holds by LOCK TABLES, or holds besides; does
  /// not wait when this one does, and lasts until this one has waited for the last time.
  explicit LockOwner(TxnId id, LockOwner* table_locks = nullptr)
      : id_(id), table_locks_(table_locks) {}
  ~LockOwner();
  LockOwner(const LockOwner&) = delete;
  LockOwner& operator=(const LockOwner&) = delete;

  TxnId id() const { return id_; }
  /// Before the first lock.
  void set_connection(ConnectionId connection) {
    CHECK(!touched_);
    connection_ = connection;
  }
  /// Rows changed: what a deadlock's victim is chosen by.
  void set_weight(uint64_t weight) { weight_.store(weight, std::memory_order_relaxed); }
  /// True when it never asked for a lock: nothing to release.
  bool untouched() const { return !touched_; }

 private:
  friend class LockTable;

  const TxnId id_;
  ConnectionId connection_;
  LockOwner* const table_locks_;
  LockOwner* in_front_ = nullptr;  // of table locks: the session's transaction while it waits
  std::atomic<uint64_t> weight_{0};
  bool touched_ = false;  // by the owner's thread alone
  LockTable::RecordLock* records_ = nullptr;
  std::vector<LockTable::RangeLock*> ranges_;
  size_t record_count_ = 0;
  LockTable::Request* waiting_ = nullptr;
  ConditionVariable wake_;
};

}  // namespace sixfold::txn

#include "core/txn/lock/lock_table.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "core/base/blocking.h"
#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/work_monitor.h"
#include "core/txn/encoding/keyspace.h"
#include "core/txn/lock/exclusive_keys.h"
#include "core/txn/lock/key_intervals.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

/// The interval at which a waiter checks whether it was killed.
constexpr uint64_t kKillPollMs = 20;
constexpr size_t kMaxCompactSetsPerIndex = 4;

bool Conflict(LockMode a, LockMode b) {
  if (a == LockMode::kNone || b == LockMode::kNone) return false;
  if (a == LockMode::kExclusive || b == LockMode::kExclusive) return true;
  return (a == LockMode::kShared && b == LockMode::kIntendExclusive) ||
         (a == LockMode::kIntendExclusive && b == LockMode::kShared);
}

bool Covers(LockMode held, LockMode wanted) {
  return held == LockMode::kExclusive || held == wanted ||
         (wanted == LockMode::kIntendShared && held != LockMode::kNone);
}

/// Returns true if `prefix` is under table id 0, which holds metadata locks.
bool IsMetadataLockPrefix(std::string_view prefix) {
  uint64_t table = 1;
  return TakeOrderedVarint(&prefix, &table) && table == 0;
}

/// Returns the weakest mode that covers both `a` and `b`.
LockMode Join(LockMode a, LockMode b) {
  if (Covers(a, b)) return a;
  return Covers(b, a) ? b : LockMode::kExclusive;
}

}  // namespace

void RequireHeld(LockOutcome outcome) {
  switch (outcome) {
    case LockOutcome::kGranted:
    case LockOutcome::kAlreadyHeld:
    case LockOutcome::kWaited:
      return;
    case LockOutcome::kTimeout:
    case LockOutcome::kUnavailable:
      throw MakeError(ErrorCode::kLockWaitTimeout);
    case LockOutcome::kDeadlock:
      throw MakeError(ErrorCode::kLockDeadlock);
    case LockOutcome::kKilled:
      throw MakeError(ErrorCode::kQueryInterrupted);
  }
}

struct LockTable::RecordLock {
  LockOwner* owner;
  LockMode mode;
  IndexLocks* index;
  Queues::iterator queue;
  RecordLock* next_in_queue;
  RecordLock* next_of_owner;
  RecordLock* prev_of_owner;
  LockMode weaker = LockMode::kNone;  // The mode before the last upgrade.
};

/// Holds either the next-key locks or the gap locks of one owner in one index and mode. The mode of
/// a gap lock only records which record locks it has waited for.
struct LockTable::RangeLocks {
  LockOwner* owner;
  IndexLocks* index;
  LockMode mode;
  bool gaps_only;
  KeyIntervals intervals{};
  std::list<RangeLocks>::iterator self{};

  bool InGap(std::string_view key) const { return intervals.Find(key).has_value(); }
  bool HasRecord(std::string_view key) const { return !gaps_only && InGap(key); }
  HeldLock Describe(const KeyInterval& interval, std::string_view prefix) const {
    return {true,
            interval.closed,
            mode,
            std::string(prefix),
            std::string(interval.low),
            std::string(interval.high)};
  }
};

/// Holds exclusive record locks of one owner in one index. The owner has no RecordLock on these
/// keys.
struct LockTable::CompactLocks {
  CompactLocks(LockOwner* holder, IndexLocks* locked_index) : owner(holder), index(locked_index) {}

  LockOwner* const owner;
  IndexLocks* const index;
  ExclusiveKeys keys;
  std::list<CompactLocks>::iterator self;

  static HeldLock Describe(std::string_view key) {
    return {false, false, LockMode::kExclusive, std::string(IndexPrefixOf(key)), std::string(key),
            {}};
  }
};

struct LockTable::IndexLocks {
  std::string prefix;
  Queues queues;
  std::list<RangeLocks> ranges;
  std::list<CompactLocks> compact;
  std::list<Request*> waiters;  // oldest first

  /// Returns the compact set in which `owner` has locked `key`, or null.
  CompactLocks* CompactLocksWith(const LockOwner& owner, std::string_view key) {
    for (CompactLocks& locks : compact) {
      if (locks.owner == &owner && locks.keys.Contains(key)) return &locks;
    }
    return nullptr;
  }
};

struct LockTable::Request {
  enum class Kind : uint8_t { kRecord, kInsert, kNextKey, kGap };
  enum class State : uint8_t { kNew, kWaiting, kGranted, kVictim };

  Kind kind;
  LockOwner* owner;
  IndexLocks* index;
  std::string_view prefix;
  std::string_view low;  // kNextKey, kGap
  std::string_view key;  // the record, or the interval's upper end
  LockMode mode;
  State state = State::kNew;

  bool WantsRecord() const { return kind != Kind::kGap; }
  bool IsRange() const { return kind == Kind::kNextKey || kind == Kind::kGap; }

  /// Returns an interval of the owner that locks `record` in at least the requested mode.
  std::optional<KeyInterval> OwnRangeAround(std::string_view record) const {
    for (const RangeLocks& ranges : index->ranges) {
      if (ranges.owner != owner || ranges.gaps_only || !Covers(ranges.mode, mode)) continue;
      if (const auto found = ranges.intervals.Find(record)) return found;
    }
    return std::nullopt;
  }

  /// Returns an interval of `ranges`, which belong to another owner, that blocks this request.
  std::optional<KeyInterval> BlockingInterval(const RangeLocks& ranges) const {
    if (kind == Kind::kInsert) return ranges.intervals.Find(key);
    if (kind == Kind::kGap || ranges.gaps_only || !Conflict(ranges.mode, mode)) return std::nullopt;
    return kind == Kind::kNextKey ? ranges.intervals.FindOverlap(low, key)
                                  : ranges.intervals.Find(key);
  }

  /// Returns a key of `locks`, which belong to another owner, that blocks this request.
  std::optional<std::string_view> BlockingKey(const CompactLocks& locks) const {
    if (WantsRecord() && locks.keys.Contains(key)) return key;
    return IsRange() && mode != LockMode::kNone ? locks.keys.FirstBetween(low, key) : std::nullopt;
  }

  /// Calls `visit` with the owner of each conflicting record lock between `low` and `key`, until a
  /// call returns true. Skips the owner's own intervals, which cannot contain such a lock.
  template <typename Visit>
  bool AnyBlockerInside(Visit& visit) const {
    const Queues& queues = index->queues;
    auto it = queues.upper_bound(low);
    while (it != queues.end() && (key.empty() || key.compare(it->first) > 0)) {
      if (const std::optional<KeyInterval> own = OwnRangeAround(it->first)) {
        if (own->high.empty()) break;
        it = own->closed ? queues.upper_bound(own->high) : queues.lower_bound(own->high);
        continue;
      }
      for (const RecordLock* l = it->second; l != nullptr; l = l->next_in_queue) {
        if (l->owner != owner && Conflict(l->mode, mode) && visit(l->owner)) return true;
      }
      ++it;
    }
    return false;
  }
};

size_t LockOwner::lock_count() const {
  size_t count = record_count_;
  for (const LockTable::RangeLocks* ranges : ranges_) count += ranges->intervals.size();
  for (const LockTable::CompactLocks* locks : compact_) count += locks->keys.size();
  return count;
}

LockOwner::~LockOwner() {
  DCHECK(records_ == nullptr && ranges_.empty() && compact_.empty() && waiting_ == nullptr);
}

LockTable::LockTable(Clock& clock, size_t compact_after)
    : clock_(clock), compact_after_(compact_after) {}

LockTable::~LockTable() {
  for (auto& [prefix, index] : indexes_) {
    DCHECK(index->queues.empty() && index->ranges.empty() && index->waiters.empty());
  }
}

LockTable::IndexLocks& LockTable::IndexOf(std::string_view prefix) {
  auto it = indexes_.find(prefix);
  if (it == indexes_.end()) {
    it = indexes_.emplace(std::string(prefix), std::make_unique<IndexLocks>()).first;
    it->second->prefix = prefix;
  }
  return *it->second;
}

LockOutcome LockTable::LockRecord(LockOwner& owner, std::string_view key, LockMode mode,
                                  const LockWaitOptions& wait_options) {
  CHECK(mode != LockMode::kNone);
  Request request{Request::Kind::kRecord, &owner, nullptr, IndexPrefixOf(key), {}, key, mode};
  return Acquire(request, wait_options);
}

LockOutcome LockTable::LockInsert(LockOwner& owner, std::string_view key,
                                  const LockWaitOptions& wait_options) {
  Request request{Request::Kind::kInsert, &owner, nullptr, IndexPrefixOf(key), {}, key,
                  LockMode::kExclusive};
  return Acquire(request, wait_options);
}

LockOutcome LockTable::LockNextKey(LockOwner& owner, std::string_view index_prefix,
                                   std::string_view low, std::string_view high, LockMode mode,
                                   const LockWaitOptions& wait_options) {
  CHECK(mode != LockMode::kNone && !high.empty());
  Request request{Request::Kind::kNextKey, &owner, nullptr, index_prefix, low, high, mode};
  return Acquire(request, wait_options);
}

LockOutcome LockTable::LockGap(LockOwner& owner, std::string_view index_prefix,
                               std::string_view low, std::string_view high, LockMode mode,
                               const LockWaitOptions& wait_options) {
  Request request{Request::Kind::kGap, &owner, nullptr, index_prefix, low, high, mode};
  return Acquire(request, wait_options);
}

LockOutcome LockTable::Acquire(Request& request, const LockWaitOptions& wait_options) {
  request.owner->touched_ = true;
  MutexLock lock(mutex_);
  request.index = &IndexOf(request.prefix);
  if (HeldAlready(request)) return LockOutcome::kAlreadyHeld;
  if (!Blocked(request)) {
    return Grant(request) ? LockOutcome::kGranted : LockOutcome::kAlreadyHeld;
  }
  if (wait_options.wait != LockWait::kWait || wait_options.timeout_ms == 0) {
    return wait_options.wait == LockWait::kWait ? LockOutcome::kTimeout : LockOutcome::kUnavailable;
  }
  return Wait(request, wait_options);
}

LockOutcome LockTable::Wait(Request& request, const LockWaitOptions& wait_options) {
  CHECK(request.owner->waiting_ == nullptr, "an owner requests one lock at a time");
  waits_.fetch_add(1, std::memory_order_relaxed);
  request.state = Request::State::kWaiting;
  request.index->waiters.push_back(&request);
  request.owner->waiting_ = &request;
  if (request.owner->table_locks_ != nullptr) {
    request.owner->table_locks_->waiting_transaction_ = request.owner;
  }
  const std::vector<Deadlock> deadlocks = BreakDeadlocks(request);

  std::optional<BlockingScope> blocking;
  uint64_t began_ns = 0;
  {
    const MutexUnlock unlock(mutex_);
    if (deadlock_observer_)
      for (const Deadlock& deadlock : deadlocks) deadlock_observer_(deadlock);
    if (wait_options.waiter != nullptr) wait_options.waiter->BeforeWait();
    // Set this first, because the blocking hook reads it to learn the reason for the wait.
    if (wait_options.waiting != nullptr)
      wait_options.waiting->store(wait_options.what, std::memory_order_relaxed);
    blocking.emplace();
    began_ns = clock_.MonotonicNanos();
  }
  const uint64_t deadline_ms = began_ns / 1'000'000 + wait_options.timeout_ms;
  LockOutcome outcome = LockOutcome::kWaited;
  while (request.state == Request::State::kWaiting) {
    const uint64_t now_ms = clock_.MonotonicMillis();
    if (wait_options.killed != nullptr &&
        wait_options.killed->load(std::memory_order_relaxed) != 0) {
      outcome = LockOutcome::kKilled;
      break;
    }
    if (now_ms >= deadline_ms) {
      outcome = LockOutcome::kTimeout;
      break;
    }
    const uint64_t sleep_ms = std::min(deadline_ms - now_ms, kKillPollMs);
    request.owner->wake_.WaitFor(mutex_, static_cast<int64_t>(sleep_ms * 1000));
  }
  if (wait_options.waiting != nullptr)
    wait_options.waiting->store(WaitFor::kNothing, std::memory_order_relaxed);
  if (wait_options.waited_us != nullptr)
    *wait_options.waited_us += (clock_.MonotonicNanos() - began_ns) / 1'000;
  request.owner->waiting_ = nullptr;
  if (request.owner->table_locks_ != nullptr)
    request.owner->table_locks_->waiting_transaction_ = nullptr;
  if (request.state == Request::State::kGranted) return LockOutcome::kWaited;
  if (request.state == Request::State::kVictim) outcome = LockOutcome::kDeadlock;
  request.index->waiters.remove(&request);
  // Requests that were queued behind this one may now be grantable.
  GrantWaiters(*request.index);
  return outcome;
}

bool LockTable::HeldAlready(const Request& request) const {
  if (request.kind == Request::Kind::kInsert) return false;  // An insert must always check its gap.
  if (request.IsRange()) {
    const KeyInterval wanted{request.low, request.key, request.kind == Request::Kind::kNextKey};
    return std::ranges::any_of(request.index->ranges, [&](const RangeLocks& ranges) {
      return ranges.owner == request.owner && !(ranges.gaps_only && request.WantsRecord()) &&
             (request.mode == LockMode::kNone || Covers(ranges.mode, request.mode)) &&
             ranges.intervals.Covers(wanted);
    });
  }
  if (request.OwnRangeAround(request.key)) return true;
  if (request.index->CompactLocksWith(*request.owner, request.key) != nullptr) return true;
  const auto queue = request.index->queues.find(request.key);
  if (queue == request.index->queues.end()) return false;
  for (const RecordLock* l = queue->second; l != nullptr; l = l->next_in_queue) {
    if (l->owner == request.owner) return Covers(l->mode, request.mode);
  }
  return false;
}

/// Calls visit(owner) for each owner that blocks `request`, until a call returns true. Returns true
/// if one did.
template <typename Visit>
bool LockTable::AnyBlocker(const Request& request, Visit visit) const {
  const IndexLocks& index = *request.index;
  bool holds_record = false;        // The owner's own locks cover the request.
  LockMode held = LockMode::kNone;  // The owner's own mode on the record.
  const auto record_own = [&](LockMode mode) {
    holds_record |= Covers(mode, request.mode);
    held = held == LockMode::kNone ? mode : Join(held, mode);
  };
  const auto visit_queue = [&](const RecordLock* l) {
    for (; l != nullptr; l = l->next_in_queue) {
      if (l->owner == request.owner)
        record_own(l->mode);
      else if (Conflict(l->mode, request.mode) && visit(l->owner))
        return true;
    }
    return false;
  };
  if (request.WantsRecord()) {
    if (const auto queue = index.queues.find(request.key); queue != index.queues.end()) {
      if (visit_queue(queue->second)) return true;
    }
  }
  if (request.IsRange() && request.mode != LockMode::kNone && request.AnyBlockerInside(visit))
    return true;
  for (const CompactLocks& locks : index.compact) {
    if (locks.owner != request.owner) {
      if (request.BlockingKey(locks) && visit(locks.owner)) return true;
    } else if (!index.waiters.empty() && locks.keys.Contains(request.key)) {
      record_own(LockMode::kExclusive);
    }
  }
  for (const RangeLocks& ranges : index.ranges) {
    if (!request.WantsRecord()) break;
    if (ranges.owner == request.owner) {
      if (ranges.HasRecord(request.key)) record_own(ranges.mode);
      continue;
    }
    if (request.BlockingInterval(ranges) && visit(ranges.owner)) return true;
  }
  if (!request.WantsRecord() || holds_record) return false;
  const bool passes = !IsMetadataLockPrefix(request.prefix);
  if (!passes && held != LockMode::kNone && request.mode == LockMode::kExclusive) return false;
  for (const Request* ahead : index.waiters) {
    if (ahead == &request) break;
    if (ahead->owner == request.owner || !ahead->WantsRecord()) continue;
    if (ahead->state != Request::State::kWaiting || ahead->key != request.key) continue;
    if (passes && Conflict(held, ahead->mode)) continue;
    if (Conflict(ahead->mode, request.mode) && visit(ahead->owner)) return true;
  }
  return false;
}

bool LockTable::Blocked(const Request& request) const {
  return AnyBlocker(request, [](LockOwner*) { return true; });
}

bool LockTable::Grant(Request& request) {
  const UninterruptibleScope keeps_table_consistent;
  request.state = Request::State::kGranted;
  switch (request.kind) {
    case Request::Kind::kRecord:
    case Request::Kind::kInsert:
      if (CompactLocks* locks = CompactLocksFor(request)) return locks->keys.Add(request.key);
      return AddRecord(*request.owner, *request.index, request.key, request.mode);
    case Request::Kind::kNextKey:
    case Request::Kind::kGap:
      RangesOf(*request.owner, *request.index, request.mode, !request.WantsRecord())
          .intervals.Add({request.low, request.key, request.WantsRecord()});
      break;
  }
  return true;
}

bool LockTable::AddRecord(LockOwner& owner, IndexLocks& index, std::string_view key,
                          LockMode mode) {
  auto queue = index.queues.lower_bound(key);
  if (queue == index.queues.end() || queue->first != key) {
    queue = index.queues.emplace_hint(queue, std::string(key), nullptr);
  }
  for (RecordLock* l = queue->second; l != nullptr; l = l->next_in_queue) {
    if (l->owner != &owner) continue;
    const LockMode before = std::exchange(l->mode, Join(l->mode, mode));
    if (l->mode != before) l->weaker = before;
    return l->mode != before;
  }
  RecordLock* l =
      new RecordLock{&owner, mode, &index, queue, queue->second, owner.records_, nullptr};
  if (owner.records_ != nullptr) owner.records_->prev_of_owner = l;
  owner.records_ = l;
  ++owner.record_count_;
  queue->second = l;
  return true;
}

LockTable::CompactLocks* LockTable::CompactLocksFor(const Request& request) {
  LockOwner& owner = *request.owner;
  IndexLocks& index = *request.index;
  if (owner.record_count_ < compact_after_ && owner.compact_.empty()) return nullptr;
  if (request.mode != LockMode::kExclusive) return nullptr;
  if (const auto queue = index.queues.find(request.key); queue != index.queues.end()) {
    for (const RecordLock* l = queue->second; l != nullptr; l = l->next_in_queue) {
      if (l->owner == &owner) return nullptr;
    }
  }
  const auto own = std::ranges::find(index.compact, &owner, &CompactLocks::owner);
  if (own != index.compact.end()) {
    // A scan under READ COMMITTED unlocks the rows that do not match, and must not fill the set
    // with their keys. Only an insert can get here with a key that the set contains.
    return request.kind == Request::Kind::kRecord && own->keys.is_mostly_removed() ? nullptr
                                                                                   : &*own;
  }
  if (index.compact.size() == kMaxCompactSetsPerIndex || IsMetadataLockPrefix(index.prefix))
    return nullptr;
  const auto added = index.compact.emplace(own, &owner, &index);
  added->self = added;
  return owner.compact_.emplace_back(&*added);
}

LockTable::RangeLocks& LockTable::RangesOf(LockOwner& owner, IndexLocks& index, LockMode mode,
                                           bool gaps_only) {
  auto ranges = std::ranges::find_if(index.ranges, [&](const RangeLocks& other) {
    return other.owner == &owner && other.mode == mode && other.gaps_only == gaps_only;
  });
  if (ranges == index.ranges.end()) {
    ranges = index.ranges.insert(ranges, RangeLocks{&owner, &index, mode, gaps_only});
    ranges->self = ranges;
    owner.ranges_.push_back(&*ranges);
  }
  return *ranges;
}

void LockTable::RemoveRecord(RecordLock* lock) {
  RecordLock** link = &lock->queue->second;
  while (*link != lock) link = &(*link)->next_in_queue;
  *link = lock->next_in_queue;
  if (lock->queue->second == nullptr) lock->index->queues.erase(lock->queue);

  LockOwner& owner = *lock->owner;
  if (lock->prev_of_owner != nullptr)
    lock->prev_of_owner->next_of_owner = lock->next_of_owner;
  else
    owner.records_ = lock->next_of_owner;
  if (lock->next_of_owner != nullptr) lock->next_of_owner->prev_of_owner = lock->prev_of_owner;
  DCHECK(owner.record_count_ > 0);
  --owner.record_count_;
  delete lock;
}

void LockTable::GrantWaiters(IndexLocks& index) {
  for (auto it = index.waiters.begin(); it != index.waiters.end();) {
    Request& request = **it;
    if (request.state == Request::State::kWaiting && !Blocked(request)) {
      DCHECK(request.owner->waiting_ == &request);
      it = index.waiters.erase(it);
      Grant(request);
      request.owner->wake_.NotifyAll();
    } else {
      ++it;
    }
  }
}

std::vector<Deadlock> LockTable::BreakDeadlocks(Request& request) {
  std::vector<Deadlock> found;
  while (request.state == Request::State::kWaiting) {
    std::vector<LockOwner*> path{request.owner};
    std::vector<LockOwner*> visited;
    if (!FindCycle(request.owner, request.owner, &path, &visited)) break;
    deadlocks_.fetch_add(1, std::memory_order_relaxed);
    const auto weight = [](const LockOwner* o) {
      return o->weight_.load(std::memory_order_relaxed) + o->lock_count();
    };
    LockOwner* victim = request.owner;
    for (LockOwner* o : path) {
      if (weight(o) < weight(victim)) victim = o;
    }
    CHECK(victim->waiting_ != nullptr);
    found.push_back(Describe(path, victim));
    victim->waiting_->state = Request::State::kVictim;
    victim->wake_.NotifyAll();
  }
  return found;
}

Deadlock LockTable::Describe(const std::vector<LockOwner*>& cycle, const LockOwner* victim) const {
  Deadlock deadlock;
  const LockOwner* before = cycle.back();
  for (const LockOwner* member : cycle) {
    deadlock.members.push_back({DescribeRequest(*member->waiting_),
                                FindBlockingLock(*before->waiting_, *member), member->lock_count(),
                                member == victim});
    before = member;
  }
  return deadlock;
}

HeldLock LockTable::FindBlockingLock(const Request& request, const LockOwner& holder) const {
  const IndexLocks& index = *request.index;
  const std::string prefix(request.prefix);
  const auto belongs_to_holder = [&](const LockOwner* owner) {
    return owner == &holder || owner == holder.table_locks_;
  };
  const bool is_range = request.IsRange();
  auto it = is_range ? index.queues.upper_bound(request.low) : index.queues.find(request.key);
  for (; it != index.queues.end(); ++it) {
    if (is_range && !request.key.empty() && it->first > request.key) break;
    for (const RecordLock* l = it->second; l != nullptr; l = l->next_in_queue)
      if (belongs_to_holder(l->owner) && Conflict(l->mode, request.mode))
        return {false, false, l->mode, prefix, it->first, {}};
    if (!is_range) break;
  }
  for (const CompactLocks& locks : index.compact) {
    if (!belongs_to_holder(locks.owner)) continue;
    if (const auto key = request.BlockingKey(locks)) return CompactLocks::Describe(*key);
  }
  for (const RangeLocks& ranges : index.ranges) {
    if (!belongs_to_holder(ranges.owner)) continue;
    if (const auto found = request.BlockingInterval(ranges)) return ranges.Describe(*found, prefix);
  }
  return {};
}

bool LockTable::FindCycle(LockOwner* from, LockOwner* target, std::vector<LockOwner*>* path,
                          std::vector<LockOwner*>* visited) const {
  const Request* request = from->waiting_;
  if (request == nullptr || request->state != Request::State::kWaiting) return false;
  return AnyBlocker(*request, [&](LockOwner* blocker) {
    mutex_.AssertHeld();
    if (blocker->waiting_transaction_ != nullptr) blocker = blocker->waiting_transaction_;
    if (blocker == target) return true;
    if (std::find(visited->begin(), visited->end(), blocker) != visited->end()) return false;
    visited->push_back(blocker);
    path->push_back(blocker);
    if (FindCycle(blocker, target, path, visited)) return true;
    path->pop_back();
    return false;
  });
}

template <typename ModeOf>
void LockTable::LowerRecord(LockOwner& owner, std::string_view key, ModeOf mode_of) {
  MutexLock lock(mutex_);
  IndexLocks& index = IndexOf(IndexPrefixOf(key));
  if (CompactLocks* locks = index.CompactLocksWith(owner, key)) {
    locks->keys.Remove(key);
    AddRecord(owner, index, key, LockMode::kExclusive);
  }
  const auto queue = index.queues.find(key);
  if (queue == index.queues.end()) return;
  for (RecordLock* l = queue->second; l != nullptr; l = l->next_in_queue) {
    if (l->owner != &owner) continue;
    l->mode = mode_of(*l);
    if (l->mode == LockMode::kNone) RemoveRecord(l);
    if (!index.waiters.empty()) GrantWaiters(index);
    return;
  }
}

void LockTable::DowngradeRecord(LockOwner& owner, std::string_view key, LockMode mode) {
  LowerRecord(owner, key, [mode](const RecordLock&) { return mode; });
}

void LockTable::UnlockRecord(LockOwner& owner, std::string_view key) {
  DowngradeRecord(owner, key, LockMode::kNone);
}

void LockTable::UndoLastGrant(LockOwner& owner, std::string_view key) {
  LowerRecord(owner, key, [](const RecordLock& lock) { return lock.weaker; });
}

void LockTable::ReleaseAll(LockOwner& owner) {
  if (!owner.touched_) return;
  std::list<CompactLocks> released;  // It is freed after the mutex has been unlocked.
  MutexLock lock(mutex_);
  CHECK(owner.waiting_ == nullptr);
  std::vector<IndexLocks*> waited;
  const auto record_waiters = [&waited](IndexLocks* index) {
    if (!index->waiters.empty() && std::find(waited.begin(), waited.end(), index) == waited.end()) {
      waited.push_back(index);
    }
  };
  while (owner.records_ != nullptr) {
    record_waiters(owner.records_->index);
    RemoveRecord(owner.records_);
  }
  for (RangeLocks* ranges : owner.ranges_) {
    record_waiters(ranges->index);
    ranges->index->ranges.erase(ranges->self);
  }
  for (CompactLocks* locks : std::exchange(owner.compact_, {})) {
    record_waiters(locks->index);
    released.splice(released.end(), locks->index->compact, locks->self);
  }
  CHECK_EQ(owner.record_count_, size_t{0});
  owner.ranges_.clear();
  owner.touched_ = false;
  for (IndexLocks* index : waited) GrantWaiters(*index);
}

bool LockTable::HasWaiters(const LockOwner& owner) const {
  MutexLock lock(mutex_);
  const auto waits_for_owner = [&](const Request* request) {
    mutex_.AssertHeld();
    return request->state == Request::State::kWaiting &&
           AnyBlocker(*request, [&](const LockOwner* blocker) { return blocker == &owner; });
  };
  for (const RecordLock* l = owner.records_; l != nullptr; l = l->next_of_owner) {
    if (std::ranges::any_of(l->index->waiters, waits_for_owner)) return true;
  }
  return std::ranges::any_of(owner.compact_, [&](const CompactLocks* locks) {
    return std::ranges::any_of(locks->index->waiters, waits_for_owner);
  });
}

std::vector<HeldLock> LockTable::HeldBy(const LockOwner& owner) const {
  MutexLock lock(mutex_);
  std::vector<HeldLock> held;
  for (const RecordLock* l = owner.records_; l != nullptr; l = l->next_of_owner) {
    const std::string& key = l->queue->first;
    held.push_back({false, false, l->mode, std::string(IndexPrefixOf(key)), key, {}});
  }
  for (const CompactLocks* locks : owner.compact_)
    locks->keys.ForEach([&](std::string_view key) { held.push_back(CompactLocks::Describe(key)); });
  for (const RangeLocks* ranges : owner.ranges_) {
    ranges->intervals.ForEach([&](const KeyInterval& interval) {
      held.push_back(ranges->Describe(interval, ranges->index->prefix));
    });
  }
  return held;
}

std::vector<LockInfo> LockTable::All() const {
  MutexLock lock(mutex_);
  std::vector<LockInfo> all;
  for (const auto& [prefix, index] : indexes_) {
    for (const auto& [key, queue] : index->queues) {
      for (const RecordLock* l = queue; l != nullptr; l = l->next_in_queue)
        all.push_back(
            {{false, false, l->mode, prefix, key, {}}, l->owner->id_, l->owner->connection_});
    }
    for (const CompactLocks& locks : index->compact) {
      locks.keys.ForEach([&](std::string_view key) {
        all.push_back({CompactLocks::Describe(key), locks.owner->id_, locks.owner->connection_});
      });
    }
    for (const RangeLocks& ranges : index->ranges) {
      ranges.intervals.ForEach([&](const KeyInterval& interval) {
        all.push_back({ranges.Describe(interval, ranges.index->prefix), ranges.owner->id_,
                       ranges.owner->connection_});
      });
    }
    for (const Request* request : index->waiters)
      if (request->state == Request::State::kWaiting) all.push_back(DescribeRequest(*request));
  }
  return all;
}

LockInfo LockTable::DescribeRequest(const Request& request) const {
  const bool range = request.IsRange();
  LockInfo shown{{range, request.kind == Request::Kind::kNextKey, request.mode,
                  std::string(request.prefix), std::string(range ? request.low : request.key),
                  std::string(range ? request.key : std::string_view())},
                 request.owner->id_,
                 request.owner->connection_,
                 true,
                 request.kind == Request::Kind::kInsert};
  AnyBlocker(request, [&](const LockOwner* blocker) {
    const auto& known = shown.blocked_by;
    if (std::find(known.begin(), known.end(), blocker->id_) == known.end())
      shown.blocked_by.push_back(blocker->id_);
    return false;
  });
  return shown;
}

void LockTable::Restore(LockOwner& owner, const HeldLock& held) {
  owner.touched_ = true;
  MutexLock lock(mutex_);
  IndexLocks& index = IndexOf(held.index);
  if (held.range) {
    // Earlier releases merged a gap with the next-key locks before it, so any interval with a mode
    // may contain locked records.
    RangesOf(owner, index, held.mode, /*gaps_only=*/held.mode == LockMode::kNone)
        .intervals.Add({held.low, held.high, held.closed});
  } else {
    AddRecord(owner, index, held.low, held.mode);
  }
}

size_t LockTable::held_locks() const {
  MutexLock lock(mutex_);
  size_t count = 0;
  for (const auto& [prefix, index] : indexes_) {
    for (const auto& [key, queue] : index->queues) {
      for (const RecordLock* l = queue; l != nullptr; l = l->next_in_queue) ++count;
    }
    for (const RangeLocks& ranges : index->ranges) count += ranges.intervals.size();
    for (const CompactLocks& locks : index->compact) count += locks.keys.size();
  }
  return count;
}

bool LockTable::HoldsRecord(LockOwner& owner, std::string_view key, LockMode mode) const {
  MutexLock lock(mutex_);
  const auto index = indexes_.find(IndexPrefixOf(key));
  if (index == indexes_.end()) return false;
  Request request{Request::Kind::kRecord, &owner, index->second.get(), {}, {}, key, mode};
  return HeldAlready(request);
}

size_t LockTable::waiting() const {
  MutexLock lock(mutex_);
  size_t count = 0;
  for (const auto& [prefix, index] : indexes_) count += index->waiters.size();
  return count;
}

}  // namespace sixfold::txn

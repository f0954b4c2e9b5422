#include "core/engine/txn/lock/lock_table.h"

#include <algorithm>
#include <array>
#include <list>
#include <memory>
#include <optional>
#include <utility>

#include "core/base/blocking.h"
#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/os/spin_pause.h"
#include "core/base/work_monitor.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/lock/exclusive_keys.h"
#include "core/engine/txn/lock/key_intervals.h"
#include "core/engine/txn/lock/lock_router.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

/// The interval at which a waiter checks whether it was killed. It grows by this much again for
/// every kWaitersPerKillPoll waiters, which bounds the rate of these wake-ups.
constexpr uint64_t kKillPollMs = 20;
constexpr size_t kMaxCompactSetsPerIndex = 4;
constexpr size_t kWaitersPerKillPoll = 64;
/// The limits of a wait for an owner that holds its locks briefly: first spinning, then sleeping.
constexpr int kBriefWaitSpins = 500;
constexpr int64_t kBriefWaitUs = 500;
/// An owner with more record locks is never treated as brief, nor examined for waiters one by one.
constexpr size_t kFewLocks = 64;

bool Conflict(LockMode a, LockMode b) {
  if (a == LockMode::kNone || b == LockMode::kNone) return false;
  if (a == LockMode::kExclusive || b == LockMode::kExclusive) return true;
  return (a == LockMode::kShared && b == LockMode::kIntendExclusive) ||
         (a == LockMode::kIntendExclusive && b == LockMode::kShared);
}

/// Returns the weakest mode that covers both `a` and `b`.
LockMode Join(LockMode a, LockMode b) {
  if (Covers(a, b)) return a;
  return Covers(b, a) ? b : LockMode::kExclusive;
}

}  // namespace

bool Covers(LockMode held, LockMode wanted) {
  return held == LockMode::kExclusive || held == wanted ||
         (wanted == LockMode::kIntendShared && held != LockMode::kNone);
}

bool IsMetadataLockPrefix(std::string_view prefix) {
  uint64_t table = 1;
  return TakeOrderedVarint(&prefix, &table) && table == 0;
}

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
  RecordLock* prev_in_queue;
  RecordLock* next_of_owner;
  RecordLock* prev_of_owner;
  LockMode weaker = LockMode::kNone;  // The mode before the last upgrade.
};

/// Holds the granted locks of one key, newest first.
struct LockTable::RecordQueue {
  RecordLock* newest = nullptr;
  std::array<uint32_t, static_cast<size_t>(LockMode::kExclusive) + 1> counts{};  // By mode.

  uint32_t& count(LockMode mode) { return counts[static_cast<size_t>(mode)]; }
  void SetMode(RecordLock& lock, LockMode mode) {
    --count(lock.mode);
    lock.mode = mode;
    ++count(mode);
  }
  bool HasConflictWith(LockMode wanted) const {
    for (size_t mode = 0; mode < counts.size(); ++mode) {
      if (counts[mode] != 0 && Conflict(static_cast<LockMode>(mode), wanted)) return true;
    }
    return false;
  }
  /// Returns the owner's lock in this queue, or null. Either list can be long, so both are searched
  /// in step until the shorter one ends.
  RecordLock* Find(const LockOwner& owner) const {
    for (RecordLock *here = newest, *own = owner.records_; here != nullptr && own != nullptr;
         here = here->next_in_queue, own = own->next_of_owner) {
      if (here->owner == &owner) return here;
      if (&own->queue->second == this) return own;
    }
    return nullptr;
  }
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
  bool is_metadata = false;
  Queues queues;
  std::list<RangeLocks> ranges;
  std::list<CompactLocks> compact;
  Waiters waiters;
  size_t range_waiters = 0;  // The number of waiters that request an interval.

  /// Returns the compact set in which `owner` has locked `key`, or null.
  CompactLocks* CompactLocksWith(const LockOwner& owner, std::string_view key) {
    for (CompactLocks& locks : compact) {
      if (locks.owner == &owner && locks.keys.Contains(key)) return &locks;
    }
    return nullptr;
  }
};

struct LockTable::Request {
  using Kind = LockRequest::Kind;
  enum class State : uint8_t { kNew, kWaiting, kGranted, kVictim };

  Kind kind;
  LockOwner* owner;
  IndexLocks* index;
  std::string_view prefix;
  std::string_view low;  // kNextKey, kGap
  std::string_view key;  // the record, or the interval's upper end
  LockMode mode;
  std::atomic<State> state{State::kNew};  // A spinning waiter reads it without the mutex.
  bool passes_submitted = false;
  /// The highest submission number among the conflicting locks that the last check has passed.
  mutable uint64_t passed = 0;
  Waiters::iterator in_waiters{};
  LockOwner* blocker = nullptr;  // The owner whose `blocked_` list has this request, or null.

  /// Set for a request of StartRequest(), for which no thread sleeps.
  std::unique_ptr<std::function<void()>> on_decided{};

  void Wake() {
    if (on_decided != nullptr) return (*on_decided)();
    owner->wake_.NotifyAll();
  }

  bool waits() const { return state == State::kWaiting; }
  bool WantsRecord() const { return kind != Kind::kGap; }
  bool IsRange() const { return kind == Kind::kNextKey || kind == Kind::kGap; }

  /// Returns true if a conflicting lock of `holder` does not block this request.
  bool Passes(const LockOwner& holder) const {
    if (!passes_submitted || holder.submission_ == 0) return false;
    passed = std::max(passed, holder.submission_);
    return true;
  }

  /// Calls `visit` with the owner of each lock in `queue` that blocks this request, until a call
  /// returns true.
  template <typename Visit>
  bool AnyBlockerIn(const RecordQueue& queue, Visit& visit) const {
    if (!queue.HasConflictWith(mode)) return false;
    for (const RecordLock* l = queue.newest; l != nullptr; l = l->next_in_queue) {
      if (l->owner == owner || !Conflict(l->mode, mode)) continue;
      if (!Passes(*l->owner)) {
        if (visit(l->owner)) return true;
      } else if (l->mode == LockMode::kExclusive) {
        break;  // That owner has passed all older locks itself.
      }
    }
    return false;
  }

  /// Returns the mode in which the owner already holds the record, or kNone.
  LockMode OwnMode() const {
    if (index->CompactLocksWith(*owner, key) != nullptr) return LockMode::kExclusive;
    LockMode held = LockMode::kNone;
    if (const auto queue = index->queues.find(key); queue != index->queues.end()) {
      if (const RecordLock* own = queue->second.Find(*owner)) held = own->mode;
    }
    for (const RangeLocks& ranges : index->ranges) {
      if (ranges.owner != owner || !ranges.HasRecord(key)) continue;
      held = held == LockMode::kNone ? ranges.mode : Join(held, ranges.mode);
    }
    return held;
  }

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
      if (AnyBlockerIn(it->second, visit)) return true;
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
  DCHECK(records_ == nullptr && ranges_.empty() && compact_.empty());
  DCHECK(waiting_ == nullptr && blocked_.empty());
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
    it->second->is_metadata = IsMetadataLockPrefix(prefix);
  }
  return *it->second;
}

LockOutcome LockTable::LockRecord(LockOwner& owner, std::string_view key, LockMode mode,
                                  const LockWaitOptions& wait_options) {
  CHECK(mode != LockMode::kNone);
  return Acquire(owner, {Request::Kind::kRecord, IndexPrefixOf(key), {}, key, mode}, wait_options);
}

LockOutcome LockTable::LockInsert(LockOwner& owner, std::string_view key,
                                  const LockWaitOptions& wait_options) {
  return Acquire(owner, {Request::Kind::kInsert, IndexPrefixOf(key), {}, key, LockMode::kExclusive},
                 wait_options);
}

LockOutcome LockTable::LockNextKey(LockOwner& owner, std::string_view index_prefix,
                                   std::string_view low, std::string_view high, LockMode mode,
                                   const LockWaitOptions& wait_options) {
  CHECK(mode != LockMode::kNone && !high.empty());
  return Acquire(owner, {Request::Kind::kNextKey, index_prefix, low, high, mode}, wait_options);
}

LockOutcome LockTable::LockGap(LockOwner& owner, std::string_view index_prefix,
                               std::string_view low, std::string_view high, LockMode mode,
                               const LockWaitOptions& wait_options) {
  return Acquire(owner, {Request::Kind::kGap, index_prefix, low, high, mode}, wait_options);
}

LockOutcome LockTable::Acquire(LockOwner& owner, const LockRequest& wanted,
                               const LockWaitOptions& wait_options) {
  if (router_ != nullptr) {
    if (const auto outcome = router_->Route(owner, owner.connection_, wanted, wait_options))
      return *outcome;
  }
  Request request{wanted.kind, &owner, nullptr, wanted.prefix, wanted.low, wanted.key, wanted.mode};
  owner.touched_ = true;
  MutexLock lock(mutex_);
  request.index = &IndexOf(request.prefix);
  if (HeldAlready(request)) return LockOutcome::kAlreadyHeld;
  request.passes_submitted = wait_options.passes_submitted && !request.index->is_metadata &&
                             wait_options.wait == LockWait::kWait;
  request.owner->holds_briefly_ = wait_options.holds_briefly;
  LockOwner* const blocker = NearestBlocker(request);
  if (blocker == nullptr) return Grant(request) ? LockOutcome::kGranted : LockOutcome::kAlreadyHeld;
  if (wait_options.wait != LockWait::kWait || wait_options.timeout_ms == 0) {
    return wait_options.wait == LockWait::kWait ? LockOutcome::kTimeout : LockOutcome::kUnavailable;
  }
  return Wait(request, *blocker, wait_options);
}

LockOutcome LockTable::Wait(Request& request, LockOwner& blocker,
                            const LockWaitOptions& wait_options) {
  LockOwner& owner = *request.owner;
  const bool is_brief =
      request.passes_submitted && blocker.holds_briefly_ && blocker.record_count_ <= kFewLocks;
  owner.holds_briefly_ &= is_brief;
  Enqueue(request, blocker);
  const std::vector<Deadlock> deadlocks = BreakDeadlocks(request);
  uint64_t began_ns = 0;
  {
    const MutexUnlock unlock(mutex_);
    if (deadlock_observer_)
      for (const Deadlock& deadlock : deadlocks) deadlock_observer_(deadlock);
    if (wait_options.waiter != nullptr) wait_options.waiter->BeforeWait();
    began_ns = clock_.MonotonicNanos();
    for (int spin = 0; is_brief && spin < kBriefWaitSpins && request.waits(); ++spin) SpinPause();
  }
  // Telling the worker pool about a wait moves the thread's other sessions to a spare thread, where
  // they queue for the same row. That costs far more than a brief wait.
  if (is_brief && request.waits()) owner.wake_.WaitFor(mutex_, kBriefWaitUs);
  LockOutcome outcome = LockOutcome::kWaited;
  if (request.waits()) outcome = Sleep(request, wait_options, began_ns / 1'000'000);
  if (wait_options.waited_us != nullptr)
    *wait_options.waited_us += (clock_.MonotonicNanos() - began_ns) / 1'000;
  owner.holds_briefly_ = wait_options.holds_briefly;
  return EndWait(request, outcome);
}

std::optional<LockOutcome> LockTable::StartRequest(LockOwner& owner, const LockRequest& wanted,
                                                   LockWait wait,
                                                   std::function<void()> on_decided) {
  std::unique_ptr<Request> request(new Request{wanted.kind, &owner, nullptr, wanted.prefix,
                                               wanted.low, wanted.key, wanted.mode});
  owner.touched_ = true;
  MutexLock lock(mutex_);
  request->index = &IndexOf(request->prefix);
  if (HeldAlready(*request)) return LockOutcome::kAlreadyHeld;
  LockOwner* const blocker = NearestBlocker(*request);
  if (blocker == nullptr)
    return Grant(*request) ? LockOutcome::kGranted : LockOutcome::kAlreadyHeld;
  if (wait != LockWait::kWait) return LockOutcome::kUnavailable;
  request->on_decided = std::make_unique<std::function<void()>>(std::move(on_decided));
  Enqueue(*request, *blocker);
  const std::vector<Deadlock> deadlocks = BreakDeadlocks(*request.release());  // See FinishWait().
  lock.Unlock();
  if (deadlock_observer_)
    for (const Deadlock& deadlock : deadlocks) deadlock_observer_(deadlock);
  return std::nullopt;
}

LockOutcome LockTable::FinishWait(LockOwner& owner) {
  MutexLock lock(mutex_);
  CHECK(owner.waiting_ != nullptr && owner.waiting_->on_decided != nullptr);
  const std::unique_ptr<Request> request(owner.waiting_);
  return EndWait(*request, LockOutcome::kKilled);
}

LockOutcome LockTable::EndWait(Request& request, LockOutcome undecided) {
  LockOwner& owner = *request.owner;
  owner.waiting_ = nullptr;
  if (owner.table_locks_ != nullptr) owner.table_locks_->waiting_transaction_ = nullptr;
  if (request.state == Request::State::kGranted) return LockOutcome::kWaited;
  Dequeue(request);
  RecheckBlockedBy(owner);  // Requests that were queued behind this one may now be grantable.
  return request.state == Request::State::kVictim ? LockOutcome::kDeadlock : undecided;
}

LockOutcome LockTable::Sleep(Request& request, const LockWaitOptions& wait_options,
                             uint64_t began_ms) {
  std::optional<BlockingScope> blocking;
  {
    const MutexUnlock unlock(mutex_);
    // Set this first, because the blocking hook reads it to learn the reason for the wait.
    if (wait_options.waiting != nullptr)
      wait_options.waiting->store(wait_options.what, std::memory_order_relaxed);
    blocking.emplace();
  }
  const uint64_t deadline_ms = began_ms + wait_options.timeout_ms;
  LockOutcome outcome = LockOutcome::kWaited;
  while (request.waits() && outcome == LockOutcome::kWaited) {
    const uint64_t now_ms = clock_.MonotonicMillis();
    if (wait_options.killed != nullptr &&
        wait_options.killed->load(std::memory_order_relaxed) != 0) {
      outcome = LockOutcome::kKilled;
    } else if (now_ms >= deadline_ms) {
      outcome = LockOutcome::kTimeout;
    } else {
      const uint64_t poll_ms = kKillPollMs * (1 + waiter_count_ / kWaitersPerKillPoll);
      const uint64_t sleep_ms = std::min(deadline_ms - now_ms, poll_ms);
      request.owner->wake_.WaitFor(mutex_, static_cast<int64_t>(sleep_ms * 1000));
    }
  }
  if (wait_options.waiting != nullptr)
    wait_options.waiting->store(WaitFor::kNothing, std::memory_order_relaxed);
  const MutexUnlock unlock(mutex_);
  blocking.reset();
  return outcome;
}

void LockTable::Enqueue(Request& request, LockOwner& blocker) {
  const UninterruptibleScope keeps_table_consistent;
  LockOwner& owner = *request.owner;
  CHECK(owner.waiting_ == nullptr, "an owner requests one lock at a time");
  waits_.fetch_add(1, std::memory_order_relaxed);
  request.state = Request::State::kWaiting;
  request.in_waiters = request.index->waiters.emplace(request.key, &request);
  request.index->range_waiters += request.IsRange();
  ++waiter_count_;
  request.blocker = &blocker;
  blocker.blocked_.push_back(&request);
  owner.waiting_ = &request;
  if (owner.table_locks_ != nullptr) owner.table_locks_->waiting_transaction_ = &owner;
}

void LockTable::Dequeue(Request& request) {
  if (request.blocker != nullptr) std::erase(request.blocker->blocked_, &request);
  request.index->waiters.erase(request.in_waiters);
  request.index->range_waiters -= request.IsRange();
  --waiter_count_;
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
  const RecordLock* own = queue->second.Find(*request.owner);
  return own != nullptr && Covers(own->mode, request.mode);
}

template <typename Visit>
bool LockTable::AnyBlockingHolder(const Request& request, Visit visit) const {
  const IndexLocks& index = *request.index;
  request.passed = 0;
  if (request.WantsRecord()) {
    const auto queue = index.queues.find(request.key);
    if (queue != index.queues.end() && request.AnyBlockerIn(queue->second, visit)) return true;
  }
  if (request.IsRange() && request.mode != LockMode::kNone && request.AnyBlockerInside(visit))
    return true;
  for (const CompactLocks& locks : index.compact) {
    if (locks.owner == request.owner || !request.BlockingKey(locks)) continue;
    if (!request.Passes(*locks.owner) && visit(locks.owner)) return true;
  }
  if (!request.WantsRecord()) return false;
  return std::ranges::any_of(index.ranges, [&](const RangeLocks& ranges) {
    return ranges.owner != request.owner && request.BlockingInterval(ranges) &&
           !request.Passes(*ranges.owner) && visit(ranges.owner);
  });
}

template <typename Visit>
bool LockTable::AnyBlockingWaiter(const Request& request, Visit visit) const {
  const IndexLocks& index = *request.index;
  if (!request.WantsRecord() || index.waiters.empty()) return false;
  const auto first = index.waiters.lower_bound(request.key);
  auto behind = request.state == Request::State::kNew ? index.waiters.upper_bound(request.key)
                                                      : Waiters::const_iterator(request.in_waiters);
  if (behind == first) return false;
  const LockMode held = request.OwnMode();
  if (Covers(held, request.mode)) return false;
  if (index.is_metadata && held != LockMode::kNone && request.mode == LockMode::kExclusive)
    return false;
  while (behind != first) {
    const Request& ahead = *(--behind)->second;
    if (!ahead.waits() || !ahead.WantsRecord()) continue;
    if (!index.is_metadata && Conflict(held, ahead.mode)) continue;
    if (Conflict(ahead.mode, request.mode) && visit(ahead.owner)) return true;
  }
  return false;
}

template <typename Visit>
bool LockTable::AnyBlocker(const Request& request, Visit visit) const {
  return AnyBlockingHolder(request, visit) || AnyBlockingWaiter(request, visit);
}

LockOwner* LockTable::NearestBlocker(const Request& request) const {
  LockOwner* nearest = nullptr;
  const auto take = [&nearest](LockOwner* blocker) {
    nearest = blocker;
    return true;
  };
  if (!AnyBlockingWaiter(request, take)) AnyBlockingHolder(request, take);
  return nearest;
}

bool LockTable::Grant(Request& request) {
  const UninterruptibleScope keeps_table_consistent;
  request.state = Request::State::kGranted;
  request.owner->last_passed_ = std::max(request.owner->last_passed_, request.passed);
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
    queue = index.queues.emplace_hint(queue, std::string(key), RecordQueue());
  }
  RecordQueue& locks = queue->second;
  if (RecordLock* own = locks.Find(owner)) {
    if (Covers(own->mode, mode)) return false;
    own->weaker = own->mode;
    locks.SetMode(*own, Join(own->mode, mode));
    return true;
  }
  RecordLock* l =
      new RecordLock{&owner, mode, &index, queue, locks.newest, nullptr, owner.records_, nullptr};
  if (owner.records_ != nullptr) owner.records_->prev_of_owner = l;
  owner.records_ = l;
  ++owner.record_count_;
  if (locks.newest != nullptr) locks.newest->prev_in_queue = l;
  locks.newest = l;
  ++locks.count(mode);
  return true;
}

LockTable::CompactLocks* LockTable::CompactLocksFor(const Request& request) {
  LockOwner& owner = *request.owner;
  IndexLocks& index = *request.index;
  if (owner.record_count_ < compact_after_ && owner.compact_.empty()) return nullptr;
  if (request.mode != LockMode::kExclusive) return nullptr;
  const auto queue = index.queues.find(request.key);
  if (queue != index.queues.end() && queue->second.Find(owner) != nullptr) return nullptr;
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
  RecordQueue& locks = lock->queue->second;
  --locks.count(lock->mode);
  if (lock->prev_in_queue != nullptr)
    lock->prev_in_queue->next_in_queue = lock->next_in_queue;
  else
    locks.newest = lock->next_in_queue;
  if (lock->next_in_queue != nullptr) lock->next_in_queue->prev_in_queue = lock->prev_in_queue;
  if (locks.newest == nullptr) lock->index->queues.erase(lock->queue);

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

void LockTable::RecheckBlockedBy(LockOwner& owner) {
  if (owner.blocked_.empty()) return;
  const UninterruptibleScope keeps_table_consistent;
  for (Request* request : std::exchange(owner.blocked_, {})) {
    request->blocker = request->waits() ? NearestBlocker(*request) : nullptr;
    if (request->blocker != nullptr) {
      request->blocker->blocked_.push_back(request);
    } else if (request->waits()) {
      Dequeue(*request);
      Grant(*request);
      request->Wake();
    }
  }
}

bool LockTable::MayBlockOthers(const LockOwner& owner) const {
  if (owner.table_locks_ != nullptr || owner.record_count_ > kFewLocks || !owner.compact_.empty())
    return true;
  const auto has_other_waiters = [&owner](const IndexLocks& index) {
    return index.waiters.size() > (owner.waiting_->index == &index ? 1 : 0);
  };
  for (const RecordLock* l = owner.records_; l != nullptr; l = l->next_of_owner) {
    const IndexLocks& index = *l->index;
    if (!has_other_waiters(index)) continue;
    if (index.range_waiters > 0 || index.waiters.contains(l->queue->first)) return true;
  }
  return std::ranges::any_of(
      owner.ranges_, [&](const RangeLocks* ranges) { return has_other_waiters(*ranges->index); });
}

std::vector<Deadlock> LockTable::BreakDeadlocks(Request& request) {
  std::vector<Deadlock> found;
  // The request is the last in its queue, so a cycle must pass through a lock that its owner holds.
  if (!MayBlockOthers(*request.owner)) return found;
  while (request.waits()) {
    std::vector<LockOwner*> path{request.owner};
    ++searches_;
    if (!FindCycle(request.owner, request.owner, &path)) break;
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
    victim->waiting_->Wake();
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
    for (const RecordLock* l = it->second.newest; l != nullptr; l = l->next_in_queue)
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

bool LockTable::FindCycle(LockOwner* from, LockOwner* target, std::vector<LockOwner*>* path) const {
  const Request* request = from->waiting_;
  if (request == nullptr || request->state != Request::State::kWaiting) return false;
  return AnyBlocker(*request, [&](LockOwner* blocker) {
    mutex_.AssertHeld();
    if (blocker->waiting_transaction_ != nullptr) blocker = blocker->waiting_transaction_;
    if (blocker == target) return true;
    if (std::exchange(blocker->last_search_, searches_) == searches_) return false;
    path->push_back(blocker);
    if (FindCycle(blocker, target, path)) return true;
    path->pop_back();
    return false;
  });
}

template <typename ModeOf>
void LockTable::LowerRecord(LockOwner& owner, std::string_view key, ModeOf mode_of) {
  const UninterruptibleScope keeps_table_consistent;
  MutexLock lock(mutex_);
  IndexLocks& index = IndexOf(IndexPrefixOf(key));
  if (CompactLocks* locks = index.CompactLocksWith(owner, key)) {
    locks->keys.Remove(key);
    AddRecord(owner, index, key, LockMode::kExclusive);
  }
  const auto queue = index.queues.find(key);
  if (queue == index.queues.end()) return;
  RecordLock* const own = queue->second.Find(owner);
  if (own == nullptr) return;
  queue->second.SetMode(*own, mode_of(*own));
  if (own->mode == LockMode::kNone) RemoveRecord(own);
  RecheckBlockedBy(owner);
}

void LockTable::DowngradeRecord(LockOwner& owner, std::string_view key, LockMode mode) {
  if (owner.routing_ != nullptr) router_->Lower(owner, key, mode);
  if (owner.touched_) LowerRecord(owner, key, [mode](const RecordLock&) { return mode; });
}

void LockTable::UnlockRecord(LockOwner& owner, std::string_view key) {
  DowngradeRecord(owner, key, LockMode::kNone);
}

void LockTable::UndoLastGrant(LockOwner& owner, std::string_view key) {
  if (owner.routing_ != nullptr) router_->Lower(owner, key, std::nullopt);
  if (owner.touched_) LowerRecord(owner, key, [](const RecordLock& lock) { return lock.weaker; });
}

void LockTable::ReleaseAll(LockOwner& owner) {
  if (owner.touched_) ReleaseLocal(owner);
  if (owner.routing_ != nullptr) router_->Release(owner);
}

void LockTable::ReleaseLocal(LockOwner& owner) {
  std::list<CompactLocks> released;  // It is freed after the mutex has been unlocked.
  MutexLock lock(mutex_);
  CHECK(owner.waiting_ == nullptr);
  while (owner.records_ != nullptr) RemoveRecord(owner.records_);
  for (RangeLocks* ranges : owner.ranges_) ranges->index->ranges.erase(ranges->self);
  for (CompactLocks* locks : std::exchange(owner.compact_, {}))
    released.splice(released.end(), locks->index->compact, locks->self);
  CHECK_EQ(owner.record_count_, size_t{0});
  owner.ranges_.clear();
  owner.touched_ = false;
  RecheckBlockedBy(owner);
}

void LockTable::MarkSubmitted(LockOwner& owner, uint64_t number) {
  MutexLock lock(mutex_);
  CHECK(number != 0 && owner.waiting_ == nullptr);
  owner.submission_ = number;
  RecheckBlockedBy(owner);
}

bool LockTable::HasAttachedWaiters(const LockOwner& owner) const {
  MutexLock lock(mutex_);
  return !owner.blocked_.empty();
}

bool LockTable::HasWaiters(const LockOwner& owner) const {
  if (owner.routing_ != nullptr && router_->HasWaiters(owner)) return true;
  MutexLock lock(mutex_);
  const auto waits_for_owner = [&](const auto& waiter) {
    mutex_.AssertHeld();
    const Request& request = *waiter.second;
    return request.waits() &&
           AnyBlocker(request, [&](const LockOwner* blocker) { return blocker == &owner; });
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
      for (const RecordLock* l = queue.newest; l != nullptr; l = l->next_in_queue)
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
    for (const auto& [key, request] : index->waiters)
      if (request->state == Request::State::kWaiting) all.push_back(DescribeRequest(*request));
  }
  return all;
}

std::multimap<ConnectionId, ConnectionId> LockTable::Blockers(size_t limit) const {
  MutexLock lock(mutex_);
  std::multimap<ConnectionId, ConnectionId> blockers;
  for (const auto& [prefix, index] : indexes_) {
    for (const auto& [key, request] : index->waiters) {
      if (!request->waits()) continue;
      const ConnectionId waiter = request->owner->connection_;
      size_t holders = 0;
      AnyBlockingHolder(*request, [&](const LockOwner* holder) {
        blockers.emplace(waiter, holder->connection_);
        return ++holders >= limit;
      });
      if (holders == 0 && request->blocker != nullptr)
        blockers.emplace(waiter, request->blocker->connection_);
    }
  }
  return blockers;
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
    if (!std::ranges::contains(known, blocker->id_)) shown.blocked_by.push_back(blocker->id_);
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
      for (const RecordLock* l = queue.newest; l != nullptr; l = l->next_in_queue) ++count;
    }
    for (const RangeLocks& ranges : index->ranges) count += ranges.intervals.size();
    for (const CompactLocks& locks : index->compact) count += locks.keys.size();
  }
  return count;
}

bool LockTable::HoldsRecord(LockOwner& owner, std::string_view key, LockMode mode) const {
  if (owner.routing_ != nullptr && router_->HoldsRecord(owner, key, mode)) return true;
  MutexLock lock(mutex_);
  const auto index = indexes_.find(IndexPrefixOf(key));
  if (index == indexes_.end()) return false;
  Request request{Request::Kind::kRecord, &owner, index->second.get(), {}, {}, key, mode};
  return HeldAlready(request);
}

size_t LockTable::waiting() const {
  MutexLock lock(mutex_);
  return waiter_count_;
}

}  // namespace sixfold::txn

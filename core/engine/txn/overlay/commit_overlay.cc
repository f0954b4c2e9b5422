#include "core/engine/txn/overlay/commit_overlay.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>
#include <iterator>

#include "core/base/blocking.h"
#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/memory_account.h"

namespace sixfold::txn {
namespace {

constexpr int64_t kDependencyKillPollUs = 20'000;

size_t SizeOfChanges(std::span<const storage::Mutation> changes) {
  size_t bytes = 0;
  for (const storage::Mutation& change : changes) bytes += change.key.size() + change.value.size();
  return bytes;
}

bool FitsOverlay(std::span<const storage::Mutation> changes) {
  const auto reads_storage = [](const storage::Mutation& change) {
    return change.kind == storage::MutationKind::kMax;
  };
  return changes.size() <= CommitOverlay::kMaxCommitKeys &&
         SizeOfChanges(changes) <= CommitOverlay::kMaxCommitBytes &&
         std::ranges::none_of(changes, reads_storage);
}

bool IsBelowHigh(const OverlayRange& range, std::string_view key) {
  return range.high.empty() || (range.includes_high ? key <= range.high : key < range.high);
}

}  // namespace

OverlayCommit::OverlayCommit(std::span<const storage::Mutation> changes) {
  bytes_.reserve(SizeOfChanges(changes));  // The rows point into it, so it must not grow again.
  const auto copy = [this](std::string_view text) {
    bytes_.append(text);
    return std::string_view(bytes_).substr(bytes_.size() - text.size());
  };
  rows_.reserve(changes.size());
  for (const storage::Mutation& change : changes)
    rows_.push_back({{change.kind, copy(change.key), copy(change.value)}, this, {}});
}

// ---- the life of a commit ----

size_t CommitOverlay::MemoryOf(const OverlayCommit& commit) {
  constexpr size_t kIndexNodeBytes = 64;
  return sizeof(OverlayCommit) + commit.bytes_.size() +
         commit.rows_.size() * (sizeof(OverlayCommit::Row) + kIndexNodeBytes);
}

std::shared_ptr<OverlayCommit> CommitOverlay::Add(std::span<const storage::Mutation> changes,
                                                  const OverlayChain* depends_on) {
  if (!FitsOverlay(changes)) return nullptr;
  const SharedWorkScope for_instance;
  auto commit = std::make_shared<OverlayCommit>(changes);
  const Lsn applied = reader_.Progress().applied;
  MutexLock lock(mutex_);
  Trim(applied);
  if (chain_->broken() && undecided_ == 0) chain_ = std::make_shared<OverlayChain>();
  const bool may_join = !chain_->broken() && (depends_on == nullptr || depends_on == chain_.get());
  if (!may_join || bytes_ >= kMaxBytes) return nullptr;
  commit->chain_ = chain_;
  for (OverlayCommit::Row& row : commit->rows_) row.in_index = index_.emplace(row.change.key, &row);
  commits_.push_back(commit);
  bytes_ += MemoryOf(*commit);
  ++undecided_;
  return commit;
}

uint64_t CommitOverlay::MarkSubmitted(const std::shared_ptr<OverlayCommit>& commit) {
  const SharedWorkScope for_instance;
  MutexLock lock(mutex_);
  if (commit->state_ != OverlayCommit::State::kUndecided) return 0;
  submitted_.push_back(commit);
  commit->number_ = decided_up_to_.load() + submitted_.size();
  return commit->number_;
}

void CommitOverlay::Decide(OverlayCommit& commit, bool durable) {
  MutexLock lock(mutex_);
  DecideLocked(commit, durable);
}

void CommitOverlay::AbandonUndecided() {
  MutexLock lock(mutex_);
  for (const auto& commit : commits_) DecideLocked(*commit, /*durable=*/false);
}

void CommitOverlay::DecideLocked(OverlayCommit& commit, bool durable) {
  using State = OverlayCommit::State;
  if (commit.state_ != State::kUndecided) return;
  CHECK(!durable || commit.lsn() != Lsn());
  commit.state_ = durable ? State::kDurable : State::kAbandoned;
  --undecided_;
  if (!durable) {
    OverlayChain& chain = *commit.chain_;
    chain.Break();
    if (commit.number_ != 0 && !chain.AbandonedUpTo(commit.number_))
      chain.first_abandoned_.store(commit.number_);
  }
  for (; !submitted_.empty() && submitted_.front()->state_ != State::kUndecided;
       submitted_.pop_front()) {
    decided_up_to_.store(submitted_.front()->number_);
  }
  if (!DecidedUpTo(lowest_awaited_)) return;
  lowest_awaited_ = UINT64_MAX;
  decided_.NotifyAll();
}

void CommitOverlay::Trim(Lsn applied) {
  Lsn limit = applied;
  for (const Lsn pinned : pins_) limit = std::min(limit, pinned);
  for (; !commits_.empty(); commits_.pop_front()) {
    const OverlayCommit& commit = *commits_.front();
    if (!commit.abandoned()) {
      if (commit.state_ != OverlayCommit::State::kDurable || commit.lsn() > limit) return;
      trimmed_ = std::max(trimmed_, commit.lsn());
    }
    for (const OverlayCommit::Row& row : commit.rows_) index_.erase(row.in_index);
    bytes_ -= MemoryOf(commit);
  }
}

size_t CommitOverlay::commits() const {
  MutexLock lock(mutex_);
  return commits_.size();
}

// ---- dependencies ----

std::shared_ptr<const OverlayChain> CommitOverlay::chain() const {
  MutexLock lock(mutex_);
  return chain_;
}

LockOutcome CommitOverlay::WaitUntilDecided(uint64_t number, const LockWaitOptions& options) {
  if (options.waiter != nullptr) options.waiter->BeforeWait();
  if (options.waiting != nullptr) options.waiting->store(options.what, std::memory_order_relaxed);
  const uint64_t began_ns = clock_.MonotonicNanos();
  const absl::Cleanup record_end = [&] {
    if (options.waiting != nullptr)
      options.waiting->store(WaitFor::kNothing, std::memory_order_relaxed);
    if (options.waited_us != nullptr)
      *options.waited_us += (clock_.MonotonicNanos() - began_ns) / 1'000;
  };
  const BlockingScope blocking;
  MutexLock lock(mutex_);
  while (!DecidedUpTo(number)) {
    if (options.killed != nullptr && options.killed->load(std::memory_order_relaxed) != 0)
      return LockOutcome::kKilled;
    if ((clock_.MonotonicNanos() - began_ns) / 1'000'000 >= options.timeout_ms)
      return LockOutcome::kTimeout;
    lowest_awaited_ = std::min(lowest_awaited_, number);
    decided_.WaitFor(mutex_, kDependencyKillPollUs);
  }
  return LockOutcome::kWaited;
}

// ---- reading ----

Lsn CommitOverlay::Pin(Lsn applied) {
  MutexLock lock(mutex_);
  return pins_.emplace_back(std::max(applied, trimmed_));
}

void CommitOverlay::Unpin(Lsn pinned) {
  MutexLock lock(mutex_);
  const auto pin = std::ranges::find(pins_, pinned);
  CHECK(pin != pins_.end());
  *pin = pins_.back();
  pins_.pop_back();
}

std::optional<OverlayRow> CommitOverlay::Shown(Index::const_iterator begin,
                                               Index::const_iterator end, const OverlayScope& scope,
                                               Lsn pinned) {
  while (end != begin) {
    const OverlayCommit::Row& row = *(--end)->second;
    const OverlayCommit& commit = *row.commit;
    if (commit.abandoned()) continue;
    const Lsn lsn = commit.lsn();
    if (lsn != Lsn() && lsn <= pinned) break;  // Storage has this row or a newer one.
    if ((lsn != Lsn() && lsn <= scope.durable) ||
        (commit.number_ != 0 && commit.number_ <= scope.submitted)) {
      return OverlayRow{row.change, commit.shared_from_this()};
    }
  }
  return std::nullopt;
}

std::optional<OverlayRow> CommitOverlay::First(OverlayRange range, const OverlayScope& scope,
                                               Lsn pinned) const {
  MutexLock lock(mutex_);
  auto begin = index_.lower_bound(range.low);
  while (begin != index_.end() && IsBelowHigh(range, begin->first)) {
    const auto end = index_.upper_bound(begin->first);
    if (auto row = Shown(begin, end, scope, pinned)) return row;
    begin = end;
  }
  return std::nullopt;
}

std::optional<OverlayRow> CommitOverlay::Last(OverlayRange range, const OverlayScope& scope,
                                              Lsn pinned) const {
  MutexLock lock(mutex_);
  auto end = range.high.empty()    ? index_.end()
             : range.includes_high ? index_.upper_bound(range.high)
                                   : index_.lower_bound(range.high);
  while (end != index_.begin() && std::prev(end)->first >= range.low) {
    const auto begin = index_.lower_bound(std::prev(end)->first);
    if (auto row = Shown(begin, end, scope, pinned)) return row;
    end = begin;
  }
  return std::nullopt;
}

}  // namespace sixfold::txn

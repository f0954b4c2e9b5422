#include "storage/remote/client/range_cache.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage::remote {
namespace {

constexpr size_t kMaxReplayBatches = 256;  // It limits the time that Insert() holds the lock.
constexpr uint64_t kReplayLogShare = 8;
constexpr uint64_t kSingleReplyShare = 4;
// A block that gets more changes at once is dropped, so that a bulk load does not fill the cache.
constexpr size_t kMaxChangeBytesPerBlock = 64 << 10;

bool HasKeyIn(const RowList& rows, const KeyRange& range) {
  const size_t first = rows.LowerBound(range.begin);
  return first < rows.size() && IsBelowLimit(rows.key(first), range.end);
}

}  // namespace

size_t ChangeBatch::memory_bytes() const {
  size_t bytes = sizeof(*this) + versions.memory_bytes();
  for (const KeyRange& range : unlisted)
    bytes += sizeof(range) + range.begin.size() + range.end.size();
  return bytes;
}

// ---- reading ----

RangeCache::Blocks::const_iterator RangeCache::FirstEndingAfter(std::string_view key) const {
  const auto after = blocks_.upper_bound(key);
  if (after == blocks_.begin()) return after;
  const auto before = std::prev(after);
  return IsBelowLimit(key, before->second->range().end) ? before : after;
}

RowBlockPtr RangeCache::Find(const KeyPosition& position) const {
  const StripedMutex::ReadLock lock(mutex_);
  const auto after = !position.backward     ? blocks_.upper_bound(position.key)
                     : position.key.empty() ? blocks_.end()
                                            : blocks_.lower_bound(position.key);
  if (after == blocks_.begin()) return nullptr;
  const RowBlockPtr& block = std::prev(after)->second;
  if (!block->range().Contains(position)) return nullptr;
  block->set_referenced(true);
  return block;
}

std::string RangeCache::NextBound(std::string_view key) const {
  const StripedMutex::ReadLock lock(mutex_);
  const auto next = FirstEndingAfter(key);
  if (next == blocks_.end()) return "";
  return next->first > key ? next->first : next->second->range().end;
}

uint64_t RangeCache::bytes() const {
  const StripedMutex::ReadLock lock(mutex_);
  return block_bytes_ + replay_bytes_;
}

uint64_t RangeCache::evictions() const {
  const StripedMutex::ReadLock lock(mutex_);
  return evictions_;
}

// ---- replies ----

bool RangeCache::Admits(const RowBlock& block, Admission admission) const {
  if (admission == Admission::kAlways)
    return block.memory_bytes() <= max_bytes_ / kSingleReplyShare;
  // The blocks into which a reply is divided need more memory than the reply.
  return block_bytes_ + 2 * block.memory_bytes() + max_bytes_ / kReplayLogShare <= max_bytes_;
}

bool RangeCache::FollowsCommitsIn(const KeyRange& range) const {
  for (auto entry = FirstEndingAfter(range.begin);
       entry != blocks_.end() && IsBelowLimit(entry->first, range.end); ++entry) {
    if (entry->second->follows_commits()) return true;
  }
  return false;
}

RowBlockPtr RangeCache::Replay(RowBlockPtr block) const {
  const Lsn read_at = block->valid_from();
  CHECK_LE(read_at, position_);
  if (SIM_BROKEN(kLateReplyNotReplayed)) return block;
  if (read_at < replay_from_) return nullptr;
  const auto overlaps = [&](const KeyRange& range) { return range.Overlaps(block->range()); };
  for (auto batch = std::ranges::upper_bound(replay_log_, read_at, {}, &ChangeBatch::to);
       batch != replay_log_.end(); ++batch) {
    if (std::ranges::any_of(batch->unlisted, overlaps)) return nullptr;
    if (!HasKeyIn(batch->versions, block->range())) continue;
    SIM_MARK("changes are replayed over a late reply");
    block = block->WithChanges(batch->versions, read_at, /*horizon=*/Lsn());
  }
  return block;
}

void RangeCache::Insert(RowBlockPtr block, Admission admission) {
  if (const StripedMutex::ReadLock lock(mutex_); !Admits(*block, admission)) return;
  for (const RowBlockPtr& piece : RowBlock::Split(std::move(block))) {
    const StripedMutex::WriteLock lock(mutex_);
    RowBlockPtr current = Replay(piece);
    if (current == nullptr) {
      SIM_MARK("a reply is too old to be replayed");
      if (FollowsCommitsIn(piece->range())) continue;
      current = piece->Frozen();
    }
    Remove(current->range());
    Add(std::move(current));
    EnforceLimit();
  }
}

// ---- changes ----

void RangeCache::Apply(ChangeBatch batch, Lsn horizon) {
  const StripedMutex::WriteLock lock(mutex_);
  CHECK_GT(batch.to, position_);
  for (const KeyRange& range : batch.unlisted) Remove(range);
  ApplyVersions(batch.versions, horizon);
  position_ = batch.to;
  if (!batch.versions.empty() || !batch.unlisted.empty())
    replay_bytes_ += replay_log_.emplace_back(std::move(batch)).memory_bytes();
  EnforceLimit();
}

void RangeCache::ApplyVersions(const RowList& versions, Lsn horizon) {
  for (size_t first = 0; first < versions.size();) {
    const auto entry = FirstEndingAfter(versions.key(first));
    if (entry == blocks_.end()) return;
    const KeyRange& range = entry->second->range();
    if (versions.key(first) < range.begin) first = versions.LowerBound(range.begin);
    const size_t last = versions.EndIndex(range.end);
    if (first < last && entry->second->follows_commits()) {
      const RowBlockPtr block = Take(entry);
      if (versions.BytesOf(first, last) <= kMaxChangeBytesPerBlock) {
        for (RowBlockPtr& piece : RowBlock::Split(block->WithChanges(versions, position_, horizon)))
          Add(std::move(piece));
      }
    }
    first = last;
  }
}

// ---- memory ----

void RangeCache::Add(RowBlockPtr block) {
  block_bytes_ += block->memory_bytes();
  const std::string& begin = block->range().begin;
  const bool added = blocks_.emplace(begin, std::move(block)).second;
  CHECK(added);
}

RowBlockPtr RangeCache::Take(Blocks::const_iterator entry) {
  RowBlockPtr block = entry->second;
  block_bytes_ -= block->memory_bytes();
  blocks_.erase(entry);
  return block;
}

void RangeCache::Remove(const KeyRange& range) {
  for (;;) {
    const auto entry = FirstEndingAfter(range.begin);
    if (entry == blocks_.end() || !IsBelowLimit(entry->first, range.end)) return;
    const RowBlockPtr block = Take(entry);
    const KeyRange& whole = block->range();
    if (whole.begin < range.begin) Add(block->Slice({whole.begin, range.begin}));
    if (!EndsNoLater(whole.end, range.end)) Add(block->Slice({range.end, whole.end}));
  }
}

void RangeCache::set_max_bytes(uint64_t bytes) {
  const StripedMutex::WriteLock lock(mutex_);
  max_bytes_ = bytes;
  EnforceLimit();
}

void RangeCache::EnforceLimit() {
  while (replay_log_.size() > kMaxReplayBatches || replay_bytes_ > max_bytes_ / kReplayLogShare) {
    replay_from_ = replay_log_.front().to;
    replay_bytes_ -= replay_log_.front().memory_bytes();
    replay_log_.pop_front();
  }
  if (block_bytes_ + replay_bytes_ <= max_bytes_) return;
  auto hand = blocks_.lower_bound(clock_hand_);
  while (block_bytes_ + replay_bytes_ > max_bytes_) {
    CHECK(!blocks_.empty(), "the cache counts {} bytes, but has no blocks", block_bytes_);
    if (hand == blocks_.end()) hand = blocks_.begin();
    if (hand->second->referenced()) {
      (hand++)->second->set_referenced(false);
      continue;
    }
    block_bytes_ -= hand->second->memory_bytes();
    ++evictions_;
    hand = blocks_.erase(hand);
  }
  clock_hand_ = hand == blocks_.end() ? "" : hand->first;
}

}  // namespace sixfold::storage::remote

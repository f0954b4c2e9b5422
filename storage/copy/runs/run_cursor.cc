#include "storage/copy/runs/run_cursor.h"

#include "core/base/sim_hooks.h"
#include "storage/copy/runs/run_filter.h"
#include "storage/lmdb/scan_ahead.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {

namespace {

constexpr size_t kRunBlocksBeforePrefetch = 4;
constexpr size_t kRunBlocksPrefetched = 128;

/// Tests the filter of `run`. `table` is a cursor without a prefix.
StatusOr<bool> RunMayContain(PrefixCursor& table, const SortedRun& run, std::string_view key,
                             uint64_t hash) {
  if (key > run.highest_key) return false;
  const std::string prefix = run.FilterPrefix();
  KeyBuffer name;
  name.SetStored(prefix);
  name.AppendStored(key);
  RETURN_IF_ERROR(table.SeekForward(name.view()));
  if (!table.valid() || !table.key().starts_with(prefix) ||
      RunFilterMayContain(table.key(), table.value(), hash))
    return true;
  // The seek has passed over the right filter if damage has lowered the name of that one.
  RETURN_IF_ERROR(table.Step(false));
  return table.valid() && !table.key().starts_with(kRunBlockPrefix) &&
         !RunFilterHasName(table.key(), table.value());
}

}  // namespace

StatusOr<bool> FindInRuns(RunTable table, std::span<const SortedRun> runs, std::string_view key,
                          Lsn snapshot, StoredVersion* version) {
  if (runs.empty() || IsLongKey(key)) return false;
  const uint64_t hash = RunFilterHash(key);
  PrefixCursor filters(table.txn, table.handle, "");
  for (auto run = runs.rbegin(); run != runs.rend(); ++run) {
    ASSIGN_OR_RETURN(const bool may_contain, RunMayContain(filters, *run, key, hash));
    if (!may_contain) continue;
    SingleRunCursor keys(table, *run);
    RETURN_IF_ERROR(keys.SeekForward(key));
    if (keys.valid() && keys.entry().key == key && keys.entry().Find(snapshot, version))
      return true;
  }
  return false;
}

Status SingleRunCursor::EnterBlock(bool forward) {
  if (!valid()) return OkStatus();
  RETURN_IF_ERROR(block_.Load(blocks_.key_with_prefix(), blocks_.value()));
  index_ = forward ? 0 : block_.size() - 1;
  entry_ = block_.entry(index_);
  return OkStatus();
}

Status SingleRunCursor::SeekForward(std::string_view stored) {
  blocks_passed_ = 0;
  RETURN_IF_ERROR(blocks_.SeekForward(stored));
  RETURN_IF_ERROR(EnterBlock(true));
  if (!valid() || entry_.key > stored) return VerifyBlockBefore(stored);
  index_ = block_.CountBelow(stored);
  if (index_ == block_.size()) return Corrupt("the blocks of a sorted run are out of order");
  entry_ = block_.entry(index_);
  return OkStatus();
}

Status SingleRunCursor::VerifyBlockBefore(std::string_view stored) {
  if (stored.empty()) return OkStatus();
  RETURN_IF_ERROR(blocks_.SeekBackward(stored));
  if (blocks_.valid()) RETURN_IF_ERROR(RunBlock().Load(blocks_.key_with_prefix(), blocks_.value()));
  return blocks_.SeekForward(stored);
}

Status SingleRunCursor::SeekBackward(std::string_view stored) {
  if (!stored.empty()) {
    RETURN_IF_ERROR(SeekForward(stored));
    if (valid()) return Step(false);
  }
  RETURN_IF_ERROR(blocks_.SeekBackward(""));
  return EnterBlock(false);
}

Status SingleRunCursor::Step(bool forward) {
  if (forward ? index_ + 1 < block_.size() : index_ > 0) {
    entry_ = block_.entry(forward ? ++index_ : --index_);
    return OkStatus();
  }
  if (forward && ++blocks_passed_ % kRunBlocksPrefetched == kRunBlocksBeforePrefetch)
    PrefetchValues(table_.txn, table_.handle, blocks_.key_with_prefix(), kRunBlocksPrefetched);
  const std::string_view before = entry_.key;
  RETURN_IF_ERROR(blocks_.Step(forward));
  RETURN_IF_ERROR(EnterBlock(forward));
  if (valid() && (forward ? entry_.key <= before : entry_.key >= before))
    return Corrupt("the blocks of a sorted run are out of order");
  return OkStatus();
}

RunCursor::RunCursor(RunTable table, std::span<const SortedRun> runs) {
  runs_.reserve(runs.size());
  current_.reserve(runs.size());
  for (const SortedRun& run : runs) runs_.push_back(std::make_unique<SingleRunCursor>(table, run));
}

Status RunCursor::SeekForward(std::string_view stored) {
  forward_ = true;
  for (const auto& run : runs_) RETURN_IF_ERROR(run->SeekForward(stored));
  ChooseNearest();
  return OkStatus();
}

Status RunCursor::SeekBackward(std::string_view stored) {
  forward_ = false;
  for (const auto& run : runs_) RETURN_IF_ERROR(run->SeekBackward(stored));
  ChooseNearest();
  return OkStatus();
}

Status RunCursor::SkipTo(std::string_view stored) {
  for (const auto& run : runs_) {
    if (run->valid() && run->entry().key < stored) RETURN_IF_ERROR(run->SeekForward(stored));
  }
  ChooseNearest();
  return OkStatus();
}

Status RunCursor::Advance() {
  for (SingleRunCursor* run : current_) RETURN_IF_ERROR(run->Step(forward_));
  ChooseNearest();
  return OkStatus();
}

void RunCursor::ChooseNearest() {
  current_.clear();
  for (const auto& run : runs_) {
    if (!run->valid()) continue;
    const int order = valid() ? run->entry().key.compare(key()) : 0;
    if (forward_ ? order > 0 : order < 0) continue;
    if (order != 0) current_.clear();
    current_.push_back(run.get());
  }
}

size_t RunCursor::bytes() const {
  size_t bytes = key().size();
  for (const SingleRunCursor* run : current_) bytes += run->entry().versions.size();
  return bytes;
}

bool RunCursor::Find(Lsn snapshot, StoredVersion* version) const {
  return std::any_of(current_.rbegin(), current_.rend(), [&](const SingleRunCursor* run) {
    return run->entry().Find(snapshot, version);
  });
}

StoredVersion RunCursor::Newest() const {
  StoredVersion version;
  Find(kMaxLsn, &version);
  return version;
}

void RunCursor::GetVersions(std::vector<CheckpointVersion>* versions) const {
  versions->clear();
  for (const SingleRunCursor* run : current_) run->entry().AppendVersions(versions);
}

}  // namespace sixfold::storage

#include "storage/copy/runs/run_writer.h"

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/runs/run_filter.h"
#include "storage/lmdb/prefix_cursor.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {

namespace {

Status StoreRunBlock(RunTable table, RunBlockBuilder& block, SortedRun& run) {
  if (block.empty()) return OkStatus();
  const std::string name = run.BlockPrefix().append(block.last_key());
  const std::string stored = block.Finish(name);
  run.bytes += stored.size();
  return table.Put(name, stored);
}

bool IsBeforeEndOf(const RunRemoval& removal, std::string_view key) {
  return removal.end.empty() || key < removal.end;
}

/// Adds the entries of `block` that survive `removal` to `*kept`, and returns their number.
size_t KeepSurvivors(const RunBlock& block, const RunRemoval& removal, RunBlockBuilder* kept) {
  size_t survivors = 0;
  for (size_t i = 0; i < block.size(); ++i) {
    const RunEntry entry = block.entry(i);
    StoredVersion newest;
    const bool is_newer = removal.newest_max != kMaxLsn && entry.Find(kMaxLsn, &newest) &&
                          newest.lsn > removal.newest_max;
    if (entry.key >= removal.begin && IsBeforeEndOf(removal, entry.key) && !is_newer) continue;
    kept->Add(entry);
    ++survivors;
  }
  return survivors;
}

/// Adds the number of bytes that it removes to `*removed`.
Status RemoveRunBlocks(RunTable table, SortedRun& run, const RunRemoval& removal, size_t* removed) {
  PrefixCursor blocks(table.txn, table.handle, run.BlockPrefix());
  RETURN_IF_ERROR(blocks.SeekForward(StoredKeyOf(removal.begin)));
  for (bool more = true; more && blocks.valid() && *removed < removal.bytes_max;) {
    RunBlock block;
    RETURN_IF_ERROR(block.Load(blocks.key_with_prefix(), blocks.value()));
    if (blocks.value().size() > run.bytes)
      return Corrupt("sorted run {} is larger than its list says", run.id);
    const std::string next = std::string(blocks.key()) + '\0';
    more = IsBeforeEndOf(removal, next);
    if (RunBlockBuilder kept; KeepSurvivors(block, removal, &kept) < block.size()) {
      const uint64_t before = std::exchange(run.bytes, run.bytes - blocks.value().size());
      RETURN_IF_ERROR(blocks.DeleteAndAdvance());
      RETURN_IF_ERROR(StoreRunBlock(table, kept, run));
      *removed += before - run.bytes;
    }
    RETURN_IF_ERROR(blocks.SeekForward(next));
  }
  return OkStatus();
}

/// Removes the filters that lie wholly within a range from which all keys have been removed.
Status RemoveRunFilters(RunTable table, const SortedRun& run, const RunRemoval& removal) {
  PrefixCursor filters(table.txn, table.handle, run.FilterPrefix());
  RETURN_IF_ERROR(filters.SeekForward(StoredKeyOf(removal.begin)));
  if (filters.valid()) RETURN_IF_ERROR(filters.Step(true));  // The first may have earlier keys.
  while (filters.valid() && IsBeforeEndOf(removal, filters.key()))
    RETURN_IF_ERROR(filters.DeleteAndAdvance());
  return OkStatus();
}

}  // namespace

Status RunWriter::Add(const RunEntry& entry) {
  if (entry.key <= run_.highest_key || IsLongKey(entry.key))
    return Corrupt("key {} does not continue sorted run {}", ToHex(entry.key), run_.id);
  if (block_.BytesWith(entry) > block_bytes_) RETURN_IF_ERROR(StoreRunBlock(table_, block_, run_));
  block_.Add(entry);
  run_.highest_key = entry.key;
  hashes_.push_back(SIM_BROKEN(kFilterHidesKey) && hashes_.empty() ? 0 : RunFilterHash(entry.key));
  return hashes_.size() < filter_keys_ ? OkStatus() : FlushFilter();
}

Status RunWriter::Add(std::string_view key, std::span<const CheckpointVersion> versions) {
  encoded_.clear();
  EncodeRunVersions(versions, &encoded_);
  return Add({key, encoded_});
}

Status RunWriter::Flush() {
  RETURN_IF_ERROR(StoreRunBlock(table_, block_, run_));
  return FlushFilter();
}

Status RunWriter::FlushFilter() {
  if (hashes_.empty()) return OkStatus();
  const std::string name = run_.FilterPrefix() + run_.highest_key;
  const std::string filter = BuildRunFilter(name, hashes_);
  hashes_.clear();
  return table_.Put(name, filter);
}

StatusOr<size_t> RemoveFromRuns(RunTable table, std::span<SortedRun> runs,
                                const RunRemoval& removal) {
  size_t removed = 0;
  for (SortedRun& run : runs) {
    RETURN_IF_ERROR(RemoveRunBlocks(table, run, removal, &removed));
    if (removed >= removal.bytes_max) break;
    if (removal.newest_max == kMaxLsn) RETURN_IF_ERROR(RemoveRunFilters(table, run, removal));
  }
  return removed;
}

}  // namespace sixfold::storage

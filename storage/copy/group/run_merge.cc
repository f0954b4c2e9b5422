#include "storage/copy/group/run_merge.h"

#include "core/base/sim_hooks.h"
#include "storage/copy/group/group_checkpoint.h"
#include "storage/copy/runs/run_writer.h"
#include "storage/lmdb/lmdb_tree.h"
#include "storage/lmdb/scan_ahead.h"

namespace sixfold::storage {

namespace {

constexpr size_t kMergedLeafBytes = 4096;
constexpr size_t kSlicesPerGroupMin = 64;
constexpr size_t kMergeSliceBytesMin = 256 << 10;
constexpr size_t kPinnedSlicesMax = 6;  // These are at most a tenth of the group.

/// Reads the runs as they were before the slice, and writes through `checkpoint`. Its functions
/// return an estimate of the bytes written.
struct SliceMerger {
  const BaseGroup& group;
  GroupCheckpoint& checkpoint;
  RunTable before;
  size_t bytes_max;

  StatusOr<size_t> MergeIntoRows() {
    RunList& list = checkpoint.runs();
    RunCursor keys(before, list.runs);
    RETURN_IF_ERROR(keys.SeekForward(list.merge_position));
    if (!keys.valid()) RETURN_IF_ERROR(keys.SeekForward(""));
    if (!keys.valid()) return Corrupt("the blocks of the sorted runs are missing");
    const std::string_view begin = keys.key();
    ASSIGN_OR_RETURN(const size_t bytes, PrefetchLeaves(keys));
    const std::string_view end = keys.valid() ? keys.key() : "";
    RETURN_IF_ERROR(keys.SeekForward(begin));
    for (std::vector<CheckpointVersion> versions; keys.IsBefore(end);) {
      keys.GetVersions(&versions);
      RETURN_IF_ERROR(checkpoint.Apply(keys.key(), versions));
      RETURN_IF_ERROR(keys.Advance());
    }
    if (!end.empty()) SIM_MARK("a merge into the rows needs another slice");
    const RunRemoval merged{begin, SIM_BROKEN(kRunDeletedEarly) ? "" : end};
    RETURN_IF_ERROR(RemoveFromRuns(checkpoint.run_table(), list.runs, merged).status());
    list.merge_position = end;
    return bytes;
  }

  /// Advances `keys` to the end of the slice, and requests the leaves of the keys that it passes.
  StatusOr<size_t> PrefetchLeaves(RunCursor& keys) const {
    std::vector<uint64_t> pages;
    size_t key_bytes = 0;
    const auto bytes = [&] { return std::max(key_bytes, pages.size() * kMergedLeafBytes); };
    while (keys.valid() && bytes() < bytes_max) {
      ASSIGN_OR_RETURN(const TreeLeaf leaf, FindLeaf(before.txn, "rows", keys.key()));
      pages.push_back(leaf.page);
      do {
        key_bytes += keys.bytes();
        RETURN_IF_ERROR(keys.Advance());
      } while (keys.IsBefore(leaf.end) && key_bytes < bytes_max);
    }
    PrefetchPages(LmdbEnv::Of(before.txn), pages);
    return bytes();
  }

  StatusOr<size_t> MergeIntoNextTier() {
    const std::span<SortedRun> merge =
        checkpoint.runs().ResumeTierMerge(group.run_options().fan_in);
    if (merge.empty()) return 0;
    const std::span<SortedRun> inputs = merge.subspan(1);
    RunWriter output(checkpoint.run_table(), group.run_options(), merge.front());
    RunCursor keys(before, inputs);
    RETURN_IF_ERROR(keys.SeekForward(""));
    if (!keys.valid()) return Corrupt("the blocks of the sorted runs are missing");
    size_t bytes = 0;
    for (std::vector<CheckpointVersion> versions; keys.valid() && bytes < bytes_max;) {
      keys.GetVersions(&versions);
      checkpoint.Prune(keys.key(), &versions);
      const StoredVersion newest = keys.Newest();
      if (!SIM_BROKEN(kRunTombstoneLost) || !newest.tombstone)
        RETURN_IF_ERROR(output.Add(keys.key(), versions));
      RETURN_IF_ERROR(checkpoint.RecordInRun(keys.key(), newest.lsn, keys.bytes()));
      bytes += keys.bytes();
      RETURN_IF_ERROR(keys.Advance());
    }
    RETURN_IF_ERROR(output.Flush());
    if (keys.valid()) SIM_MARK("the merge of a tier needs another slice");
    const RunRemoval merged{.end = keys.valid() ? keys.key() : ""};
    RETURN_IF_ERROR(RemoveFromRuns(checkpoint.run_table(), inputs, merged).status());
    return bytes;
  }
};

}  // namespace

StatusOr<MergeSlice> MergeRunSlice(BaseGroup& group, MergeTarget target,
                                   const CheckpointFloors& floors) {
  if (group.runs().empty()) return MergeSlice();
  ASSIGN_OR_RETURN(const size_t group_bytes, group.Bytes());
  const size_t bytes_max = std::min(std::max(group_bytes / kSlicesPerGroupMin, kMergeSliceBytesMin),
                                    group.run_options().slice_bytes_max);
  ASSIGN_OR_RETURN(const auto checkpoint, group.BeginCheckpoint(group.applied(), floors));
  ASSIGN_OR_RETURN(auto before, group.BeginRead());
  SliceMerger merger{group, *checkpoint, {before->get(), group.tables().meta}, bytes_max};
  ASSIGN_OR_RETURN(const size_t bytes, target == MergeTarget::kRows ? merger.MergeIntoRows()
                                                                    : merger.MergeIntoNextTier());
  before.reset();
  ASSIGN_OR_RETURN(const CheckpointResult result, checkpoint->Finish());
  return MergeSlice{bytes, result.rows_lost};
}

StatusOr<bool> HasLongReader(const BaseGroup& group) {
  ASSIGN_OR_RETURN(const auto env, group.Env());
  env->ClearDeadReaders();
  return std::ranges::any_of(env->Readers(), [&](const LmdbReader& reader) {
    return reader.txn_id + kPinnedSlicesMax < env->last_txn_id();
  });
}

}  // namespace sixfold::storage

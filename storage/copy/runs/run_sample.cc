#include "storage/copy/runs/run_sample.h"

#include "storage/copy/runs/run_cursor.h"
#include "storage/lmdb/lmdb_tree.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {

namespace {

Status SampleOneRun(RunTable table, const SortedRun& run, std::string_view begin,
                    std::string_view end, SampleShare share, KeySample* sample) {
  const std::string prefix = run.BlockPrefix(), last = prefix + StoredKeyOf(end);
  KeySample blocks;
  RETURN_IF_ERROR(SampleTreeRange(LmdbEnv::Of(table.txn), table.txn, "meta",
                                  prefix + StoredKeyOf(begin), last, share, &blocks));
  blocks.push_back({last, share.weight});  // The next block may begin within the range.
  PrefixCursor cursor(table.txn, table.handle, "");
  for (const SampledKey& sampled : blocks) {
    RETURN_IF_ERROR(cursor.SeekForward(sampled.key));
    if (!cursor.valid() || !cursor.key().starts_with(prefix)) continue;
    RunBlock block;
    RETURN_IF_ERROR(block.Load(cursor.key(), cursor.value()));
    const auto add = [&](size_t index, SampleShare key) {
      const RunEntry entry = block.entry(index);
      StoredVersion newest;
      entry.Find(kMaxLsn, &newest);
      sample->push_back({std::string(entry.key), key.weight,
                         key.weight * (entry.key.size() + RowValueBytes(newest))});
      return OkStatus();
    };
    const SampleShare of_block{.keys = share.keys / blocks.size() + 1, .weight = sampled.rows};
    RETURN_IF_ERROR(of_block.Divide(block.CountBelow(begin), block.CountBelow(end),
                                    /*seed=*/sample->size(), add));
  }
  return OkStatus();
}

}  // namespace

Status SampleRuns(RunTable table, std::span<const SortedRun> runs, std::string_view begin,
                  std::string_view end, SampleShare share, KeySample* sample) {
  for (size_t i = 0; i < runs.size(); ++i) {
    KeySample found;
    RETURN_IF_ERROR(SampleOneRun(table, runs[i], begin, end,
                                 {.keys = share.keys / runs.size() + 1, .weight = share.weight},
                                 &found));
    for (SampledKey& key : found) {
      StoredVersion version;
      ASSIGN_OR_RETURN(const bool in_older_run,
                       FindInRuns(table, runs.first(i), key.key, kMaxLsn, &version));
      if (!in_older_run) sample->push_back(std::move(key));
    }
  }
  return OkStatus();
}

}  // namespace sixfold::storage

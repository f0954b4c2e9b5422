// Changes sorted runs (README.md) in a write transaction. Keys are added only at the end of a run,
// but can be removed anywhere. The caller stores the RunList before it commits, and aborts the
// transaction after an error.
#pragma once

#include "storage/copy/runs/run_block.h"
#include "storage/copy/runs/run_list.h"
#include "storage/copy/runs/run_options.h"

namespace sixfold::storage {

/// Appends keys to a run.
class RunWriter {
 public:
  /// `run` must outlive the writer.
  RunWriter(RunTable table, const RunOptions& options, SortedRun& run)
      : table_(table),
        block_bytes_(options.block_bytes),
        filter_keys_(options.filter_keys),
        run_(run) {}

  /// Adds a plain key (version_key.h). Returns DataLoss unless it is above the run's highest key.
  Status Add(const RunEntry& entry);
  /// Adds a key whose versions are ordered by ascending LSN.
  Status Add(std::string_view key, std::span<const CheckpointVersion> versions);
  /// Stores the keys that are still buffered. Must be called after the last Add().
  Status Flush();

 private:
  Status FlushFilter();

  const RunTable table_;
  const size_t block_bytes_;
  const size_t filter_keys_;
  SortedRun& run_;
  RunBlockBuilder block_;
  std::vector<uint64_t> hashes_;  // The keys since the last filter.
  std::string encoded_;
};

/// Selects the keys that RemoveFromRuns() removes.
struct RunRemoval {
  std::string_view begin;
  std::string_view end;      // The exclusive end; empty if there is no upper bound.
  Lsn newest_max = kMaxLsn;  // A run keeps a key of which it has a version above this LSN.
  size_t bytes_max = SIZE_MAX;
};

/// Removes keys from `runs`, and returns the number of bytes removed. If that has reached
/// `bytes_max`, more keys may remain. Returns DataLoss if a block is corrupt.
StatusOr<size_t> RemoveFromRuns(RunTable table, std::span<SortedRun> runs,
                                const RunRemoval& removal);

}  // namespace sixfold::storage

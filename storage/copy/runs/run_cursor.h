// Reads the sorted runs of a protection group (README.md) in a read transaction. Keys and values
// point into the map, and are valid as long as the transaction. Reads return DataLoss if a block is
// corrupt. Not thread-safe.
#pragma once

#include <memory>

#include "storage/copy/runs/run_block.h"
#include "storage/copy/runs/run_list.h"
#include "storage/lmdb/prefix_cursor.h"

namespace sixfold::storage {

/// Stores the newest version of `key` at or below `snapshot`, which may be a tombstone, in
/// `*version`. Returns false if the runs have none, in which case the table `rows` decides.
StatusOr<bool> FindInRuns(RunTable table, std::span<const SortedRun> runs, std::string_view key,
                          Lsn snapshot, StoredVersion* version);

/// Iterates over the keys of one run. Its functions work like those of RunCursor.
class SingleRunCursor {
 public:
  SingleRunCursor(RunTable table, const SortedRun& run)
      : table_(table), blocks_(table.txn, table.handle, run.BlockPrefix()) {}

  Status SeekForward(std::string_view stored);
  Status SeekBackward(std::string_view stored);
  Status Step(bool forward);

  bool valid() const { return blocks_.valid(); }
  const RunEntry& entry() const { return entry_; }

 private:
  /// Moves to the first or last key of the block under `blocks_`, if there is one.
  Status EnterBlock(bool forward);
  /// Makes sure that a seek has not passed over the right block, as it does if damage has lowered
  /// the name of that block.
  Status VerifyBlockBefore(std::string_view stored);

  const RunTable table_;
  PrefixCursor blocks_;
  RunBlock block_;
  size_t index_ = 0;
  RunEntry entry_;
  size_t blocks_passed_ = 0;  // The forward steps of `blocks_` since the last seek.
};

/// Iterates over the keys of several runs. It keeps the direction of its last seek.
class RunCursor {
 public:
  /// Creates a cursor that has no keys.
  RunCursor() = default;
  RunCursor(RunTable table, std::span<const SortedRun> runs);

  /// Moves to the first key at or after a stored key (version_key.h).
  Status SeekForward(std::string_view stored);
  /// Moves to the last key before a stored key, or to the last key if `stored` is empty.
  Status SeekBackward(std::string_view stored);
  /// Works like SeekForward(), for a cursor that is already moving forward and is before `stored`.
  Status SkipTo(std::string_view stored);

  bool valid() const { return !current_.empty(); }
  /// Returns true if the cursor is on a key before `end`. An empty `end` means no bound.
  bool IsBefore(std::string_view end) const { return valid() && (end.empty() || key() < end); }

  /// Moves one key further. Requires valid(), as do the functions after it.
  Status Advance();
  std::string_view key() const { return current_.front()->entry().key; }
  /// Returns the size of the key and its versions.
  size_t bytes() const;
  /// Works like RunEntry::Find().
  bool Find(Lsn snapshot, StoredVersion* version) const;
  StoredVersion Newest() const;
  /// Stores the versions of the key in `*versions`, by ascending LSN.
  void GetVersions(std::vector<CheckpointVersion>* versions) const;

 private:
  void ChooseNearest();

  std::vector<std::unique_ptr<SingleRunCursor>> runs_;  // The oldest run comes first.
  std::vector<SingleRunCursor*> current_;               // Those that are on the current key.
  bool forward_ = true;
};

}  // namespace sixfold::storage

// Makes the rows of the cluster's tables equal to those of a snapshot, whatever they were before.
//
// An empty table is simply loaded. A table with rows was left by an interrupted run, whose snapshot
// no longer exists. Any of those rows may have changed since, so it is repaired in two passes:
//
//   1. Each chunk is read on both sides. Rows that the snapshot does not have are deleted, and rows
//      that the cluster does not have are noted by their positions in the chunk.
//   2. The noted rows are read again and loaded.
//
// All deletions precede all insertions, because a unique value can have moved to another chunk. A
// table without a key is emptied and loaded again if its checksum differs. The only record of
// progress is the rows themselves, so it cannot be wrong after a crash.
#pragma once

#include <atomic>
#include <map>
#include <vector>

#include "core/base/mutex.h"
#include "core/migrate/row_format.h"
#include "core/migrate/workers.h"

namespace sixfold::migrate {

class RowCopier {
 public:
  /// The arguments must outlive the object. The tables must have no triggers.
  RowCopier(Workers& workers, Connection& target) : workers_(workers), target_(target) {}

  void Copy(const TableList& tables);

  uint64_t rows_copied() const { return rows_copied_; }
  /// Returns the number of rows of an earlier run that were still current.
  uint64_t rows_kept() const { return rows_kept_; }

 private:
  /// Lists the rows of a chunk that the cluster lacks, by position. Empty stands for all rows.
  using MissingRows = std::vector<bool>;

  void Repair(const TableList& tables);
  void CompareByKey(Worker& worker, const Chunk& chunk, ProgressMeter& progress);
  void CompareWholeTable(Worker& worker, const Chunk& chunk, ProgressMeter& progress);
  /// Records that the source has `rows` in the chunk, of which the cluster has `kept`.
  void NoteCompared(const Chunk& chunk, uint64_t rows, uint64_t kept, MissingRows missing,
                    ProgressMeter& progress);
  /// Throws if a repair has lost or added rows, as it would if the sides sorted a key differently.
  void RequireSourceRowCount(const Table& table);
  void Load(Worker& worker, const Chunk& chunk, const MissingRows& missing,
            ProgressMeter& progress);

  Workers& workers_;
  Connection& target_;
  std::atomic<uint64_t> rows_copied_ = 0;
  std::atomic<uint64_t> rows_kept_ = 0;

  struct Incomplete {
    std::vector<Chunk> chunks;
    std::vector<MissingRows> missing;
    uint64_t bytes = 0;
  };
  Mutex mutex_;
  Incomplete incomplete_ ABSL_GUARDED_BY(mutex_);
  std::map<const Table*, uint64_t> source_rows_ ABSL_GUARDED_BY(mutex_);
};

/// Returns the checksum of the rows that one side has in a chunk.
TableChecksum ChecksumChunk(Worker& worker, Side side, const Chunk& chunk,
                            RowFormat::Purpose purpose);

}  // namespace sixfold::migrate

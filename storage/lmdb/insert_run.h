// Keeps leaf pages full when ascending keys are inserted between two existing keys, as happens
// whenever rows are appended to a table that is not the last one in its protection group.
//
// LMDB splits a full leaf in the middle, unless the new key is the last one of the leaf. The
// entries that follow the gap would move along with the run, and every page behind it would stay
// half empty. Once a run is long enough, those entries are therefore taken out of the leaf, and
// they are put back when the run ends.
//
// Invariant: while a run is active, the caller accesses only keys that Covers() accepts. It calls
// End() before any other access to the table, and before it commits.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/lmdb/lmdb_env.h"

namespace sixfold::storage {

/// The current run of ascending inserts into one table with KeyOrder::kBytes. After an error the
/// transaction must be aborted.
class InsertRun {
 public:
  /// `txn` is a write transaction of `env`, and must outlive this object.
  InsertRun(std::weak_ptr<LmdbEnv> env, MDB_txn* txn, unsigned table)
      : env_(std::move(env)), txn_(txn), table_(table) {}

  /// Begins a run in the gap before the existing key `gap_end`. No run may be active.
  void Begin(std::string_view gap_end);
  bool active() const { return !gap_end_.empty(); }
  /// Returns true if `key`, which is above all keys of the run, is in the gap and so does not
  /// exist.
  bool Covers(std::string_view key) const { return key < gap_end_; }
  /// Counts an entry of `bytes` that the caller has inserted. It may change the table, as a put
  /// does. Does nothing if no run is active.
  Status CountInsert(size_t bytes);
  /// Ends the run, if one is active.
  Status End();

 private:
  /// Returns the number of entries from the end of the gap to the end of their leaf, or 0 if they
  /// are too large to move.
  StatusOr<size_t> CountLeafTail() const;
  Status RemoveLeafTail();

  const std::weak_ptr<LmdbEnv> env_;
  MDB_txn* const txn_;
  const unsigned table_;
  std::string gap_end_;  // Empty if no run is active.
  size_t inserted_bytes_ = 0;
  std::vector<std::pair<std::string, std::string>> removed_;
};

}  // namespace sixfold::storage

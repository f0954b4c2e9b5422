// Verifies the checksums of the history, the retained tombstones and the change index of a
// protection group. Copies retain different versions for snapshots, so a scrub cannot compare this
// data between them. The check runs in steps, each of which may use a new read transaction.
#pragma once

#include <string>

#include "storage/copy/group/group_env.h"

namespace sixfold::storage {

/// The entry at which a check continues.
struct HistoryPosition {
  enum class Part { kHistory, kRetainedTombstones, kChangeIndex, kEnd };
  Part part = Part::kHistory;
  std::string key;  // The key within the part; empty at its start.
};

struct HistoryCheckResult {
  size_t bytes = 0;   // The bytes that were read.
  Status corruption;  // The reason why an entry is corrupt, if one was found.
};

/// Returns the prefix of a part's keys. The parts that have one are in the table `meta`.
std::string_view PrefixOfHistoryPart(HistoryPosition::Part part);
/// Verifies about `bytes` from `*position` on, and advances it. History that no reader needs is not
/// verified. It stops at a corrupt entry, which `*position` then names. Returns an error only if a
/// table cannot be read.
StatusOr<HistoryCheckResult> CheckHistory(MDB_txn* txn, const GroupTables& tables, size_t bytes,
                                          HistoryPosition* position);

}  // namespace sixfold::storage

// Lists the sorted runs of one protection group (README.md). The list is one entry of the table
// `meta`, and changes in the same transaction as the runs.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/base/status.h"

struct MDB_txn;

namespace sixfold::storage {

/// The LMDB table that holds the runs of a group, as one transaction sees it.
struct RunTable {
  MDB_txn* txn = nullptr;
  unsigned handle = 0;

  Status Put(std::string_view name, std::string_view bytes) const;
};

/// The prefix of the blocks of all runs in that table.
inline constexpr std::string_view kRunBlockPrefix = "rb";

struct SortedRun {
  /// The part that a run plays in the merge of a tier.
  enum class Role : uint8_t { kNone, kInput, kOutput };

  uint32_t id = 0;
  uint8_t tier = 0;
  Role role = Role::kNone;
  uint64_t bytes = 0;       // The size of its blocks.
  std::string highest_key;  // No greater key has ever been in the run.

  // These return the prefixes of the run's entries in the table.
  std::string BlockPrefix() const;
  std::string FilterPrefix() const;
};

/// The statistics from which the merges of a group are planned.
struct RunSummary {
  size_t count = 0;
  uint64_t bytes = 0;
  uint64_t checkpoint_bytes = 0;
  bool has_full_tier = false;  // The merge of a tier is due or in progress.

  bool operator==(const RunSummary&) const = default;
};

struct RunList {
  std::vector<SortedRun> runs;    // The oldest run comes first.
  std::string merge_position;     // The key at which the next merge into the rows begins.
  uint64_t checkpoint_bytes = 0;  // The size of the run that the last checkpoint wrote.

  /// Reads the list of a group that has runs. Returns DataLoss if it is missing or corrupt.
  static StatusOr<RunList> Load(RunTable table);
  /// Removes the runs that have become empty, and stores the list. An empty list is deleted.
  Status Store(RunTable table);

  bool empty() const { return runs.empty(); }
  uint64_t bytes() const;
  RunSummary Summarize(size_t fan_in) const;
  /// Returns an empty run with an unused ID, without adding it to the list.
  SortedRun NewRun() const;
  /// Returns the output of the tier merge in progress, followed by its inputs. If there is none, it
  /// begins one if a tier has `fan_in` runs, and otherwise returns an empty span.
  std::span<SortedRun> ResumeTierMerge(size_t fan_in);
  /// Returns a run that accepts the keys from `key` on, which no run may contain. It creates one if
  /// necessary.
  SortedRun& RunToExtend(std::string_view key);
};

}  // namespace sixfold::storage

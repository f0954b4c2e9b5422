// Defines the rows that describe backtracks (docs/internals/formats/backtrack.md): the marker of
// the backtrack in progress, and the history of those that have ended.
//
// Invariants:
// 1. The marker exists from the first commit of a backtrack to its last. The states of the volume
//    between the two are partly rewound, and must not be served, restored or cloned.
// 2. The commit that deletes the marker adds the backtrack to the history.
// 3. Both of these commits advance the catalog LSN, which is how instances notice them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/client/volume_history.h"

namespace sixfold::storage {

/// One backtrack. Times are in microseconds since 1970-01-01 UTC.
struct BacktrackRecord {
  std::string id;         // The caller chooses it, so that a request can be repeated safely.
  int64_t target_us = 0;  // The time that was requested.
  Lsn target;             // The LSN of that time.
  /// The LSN of the backtrack's first commit, at which no row had been rewound yet.
  Lsn origin;
  int64_t started_us = 0;   // A backtrack to this time returns to `origin`.
  int64_t finished_us = 0;  // 0 while the backtrack is in progress.
  uint64_t keys = 0;        // The number of keys that have been written or deleted.
  bool canceled = false;    // If true, the volume is being returned to `origin`, or has been.
  std::string next_key;     // All keys below this one have been rewound.

  /// Returns the LSN of the state that the backtrack establishes.
  Lsn destination() const { return canceled ? origin : target; }
  bool operator==(const BacktrackRecord&) const = default;
};

/// The most recent backtracks that have ended.
struct BacktrackHistory {
  static constexpr size_t kMaxRecords = 100;

  uint64_t count = 0;                    // The number of backtracks, including forgotten ones.
  std::vector<BacktrackRecord> records;  // The oldest is first.

  /// Appends a record, and forgets the oldest if there are more than kMaxRecords.
  void Add(BacktrackRecord record);
  /// Returns the record with this id, or null.
  const BacktrackRecord* Find(std::string_view id) const;
};

std::string EncodeBacktrackMarker(const BacktrackRecord& record);
std::string EncodeBacktrackHistory(const BacktrackHistory& history);

/// Returns the backtrack that is in progress at the view's LSN, if there is one. Fails with the
/// errors of the view, and with DataLoss if the row cannot be decoded.
StatusOr<std::optional<BacktrackRecord>> ReadBacktrackMarker(ReadView& view);
/// Returns the history at the view's LSN. Fails like ReadBacktrackMarker().
StatusOr<BacktrackHistory> ReadBacktrackHistory(ReadView& view);

}  // namespace sixfold::storage

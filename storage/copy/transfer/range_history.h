// Exports the backtrack window of a key range, so that the window moves to another storage node
// with the range's live rows (docs/internals/formats/window.md, "Several storage nodes").
//
// The export lists row versions, and does not depend on the checkpoints of its source.
#pragma once

#include <string>
#include <string_view>

#include "storage/copy/base_store.h"

namespace sixfold::storage {

struct HistoryLimits {
  size_t bytes = SIZE_MAX;  // The export ends before the next stored key once it is this large.
  /// An export cannot end within a key. Beyond this size, it omits older versions, which shortens
  /// its window.
  size_t bytes_max = 256 << 20;
};

struct ExportedHistory {
  std::string end;  // The exclusive end of the keys that it covers; empty if there is no bound.
  Lsn floor;
  bool shortened = false;  // The floor is above the logged window floor.
  std::string encoded;
};

/// Returns the history of the first part of `keys`, whose bounds must be results of RangeEnd().
/// Returns NotHeld() unless `base` holds the keys, and DataLoss if their history is corrupt.
StatusOr<ExportedHistory> ExportHistory(const BaseExport& base, const KeySpan& keys,
                                        const HistoryLimits& limits);

/// Returns a history that points into `encoded`, or DataLoss if that is corrupt. An empty string
/// means that there is no history.
StatusOr<RangeHistory> DecodeRangeHistory(std::string_view encoded);

}  // namespace sixfold::storage

// Identifies a position in a log together with the history that leads to it.
#pragma once

#include "storage/log/batch.h"

namespace sixfold::storage {

/// A position between two batches of a log.
struct LogPoint {
  Lsn lsn;                // The end of the preceding batch.
  uint64_t checksum = 0;  // The checksum of that batch, or 0 if it is not known.

  static LogPoint Before(const BatchHeader& batch) { return {batch.prev_end, batch.prev_checksum}; }
  static LogPoint After(const BatchHeader& batch) { return {batch.end_lsn, batch.checksum}; }
  bool operator==(const LogPoint&) const = default;
};

/// Returns true if the batch directly follows `point`.
inline bool Follows(const BatchHeader& header, const LogPoint& point) {
  return header.prev_end == point.lsn &&
         (point.checksum == 0 || header.prev_checksum == point.checksum);
}

}  // namespace sixfold::storage

// The status file of the continuous backup. docs/internals/formats/backup-jobs.md describes its
// keys. Times are Unix times in microseconds.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/messages/json_struct.h"

namespace sixfold::messages {

/// Describes a period to any moment of which the cluster can be restored.
struct RestorableInterval {
  int64_t from_us = 0;
  int64_t to_us = 0;
};
JSON_STRUCT(RestorableInterval) { JSON_REQUIRED(from_us, to_us); }

struct BackupProgress {
  std::string url;
  int64_t updated_us = 0;
  std::vector<RestorableInterval> intervals;  // The oldest is first.
  uint64_t stored_bytes = 0;
  uint64_t uploaded_lsn = 0;
  bool exporting = false;
  bool exceeds_share = false;
  bool low_on_space = false;
  bool shortened = false;
  bool lost_old_point = false;
  bool shares_disk = false;
  bool foreign = false;
  int64_t gap_us = 0;
  int64_t confirmed_us = 0;
  int64_t repeats_us = 0;
  int64_t skew_us = 0;
  int64_t scrubbed_us = 0;
  std::string damage;
  std::string error;

  int64_t earliest_restorable_us() const { return intervals.empty() ? 0 : intervals[0].from_us; }
  int64_t latest_restorable_us() const { return intervals.empty() ? 0 : intervals.back().to_us; }
};
JSON_STRUCT(BackupProgress) {
  JSON_REQUIRED(url, intervals);
  JSON_OPTIONAL(updated_us, stored_bytes, uploaded_lsn, exporting, exceeds_share, low_on_space,
                shortened, lost_old_point, shares_disk, foreign, gap_us, confirmed_us, repeats_us,
                skew_us, scrubbed_us, damage, error);
  json.Computed("earliest_restorable_us", value.earliest_restorable_us());
  json.Computed("latest_restorable_us", value.latest_restorable_us());
}

}  // namespace sixfold::messages

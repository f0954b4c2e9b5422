// Describes the state of a cluster's continuous backup as plain values. The status API, the reports
// between hosts and sixfoldctl all use one JSON form, the object `Backup` of docs/openapi.yaml.
// Times are Unix time in microseconds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/json_struct.h"
#include "core/base/status.h"

namespace sixfold::control {

/// A backup whose latest restorable time is further behind than this, in addition to the upload
/// interval, is reported as lagging.
inline constexpr int64_t kMaxBackupLagUs = 60'000'000;

/// Describes a period to any moment of which the cluster can be restored.
struct RestorableInterval {
  int64_t from_us = 0;
  int64_t to_us = 0;
};
JSON_STRUCT(RestorableInterval) { JSON_REQUIRED(from_us, to_us); }

/// Describes the outcome of `sixfoldctl backup verify` or of a scheduled verification.
struct BackupVerification {
  std::string url;  // The location that was verified.
  int64_t finished_us = 0;
  std::string error;  // It is empty if the restored rows were equal to those of the volume.
  uint64_t lsn = 0;
  uint64_t bytes = 0;
};
JSON_STRUCT(BackupVerification) {
  JSON_REQUIRED(url, finished_us, error, lsn, bytes);
  json.Computed("ok", value.error.empty());
}

struct BackupStatus {
  std::string url;  // It is empty if the cluster has no backup.
  uint64_t retention_days = 0;
  uint64_t verify_interval_s = 0;
  std::string host;  // The host that runs the backup. It is empty on a single host.
  uint64_t pid = 0;  // 0 if no process is running.
  uint64_t restarts = 0;

  // The backup process reports these (docs/internals/formats/backup-jobs.md).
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

  int64_t lag_us = 0;  // The age of the latest restorable time, or 0 if there is none.
  bool lagging = false;
  int64_t ahead_us = 0;  // How far commits are dated ahead of the clock, beyond clock skew.
  std::optional<BackupVerification> verification;

  bool enabled() const { return !url.empty(); }
  int64_t earliest_restorable_us() const { return intervals.empty() ? 0 : intervals[0].from_us; }
  int64_t latest_restorable_us() const { return intervals.empty() ? 0 : intervals.back().to_us; }
  /// Sets `lag_us` and `ahead_us` for the current time.
  void MeasureLag(int64_t now_us);
  /// Returns "disabled", "failing", "starting" (nothing is restorable yet), "lagging" or "ok".
  std::string_view state() const;
  /// Returns the problems that need an operator's attention, by a name that identifies their kind.
  std::vector<std::pair<std::string, std::string>> Warnings() const;
};
JSON_STRUCT(BackupStatus) {
  JSON_REQUIRED(url, intervals);
  JSON_OPTIONAL(retention_days, verify_interval_s, pid, restarts, updated_us, stored_bytes,
                uploaded_lsn, exporting, exceeds_share, low_on_space, shortened, lost_old_point,
                shares_disk, foreign, gap_us, confirmed_us, repeats_us, skew_us, scrubbed_us,
                damage, error, lag_us, ahead_us, verification);
  if (Mapper::kReads || !value.host.empty()) json.Optional("host", value.host);
  if constexpr (Mapper::kReads) value.lagging = json.object.value("state", "") == "lagging";
  json.Computed("state", value.state());
  json.Computed("earliest_restorable_us", value.earliest_restorable_us());
  json.Computed("latest_restorable_us", value.latest_restorable_us());
}

/// Formats a time in UTC without its fraction of a second.
std::string FormatUtcSeconds(int64_t unix_us);

}  // namespace sixfold::control

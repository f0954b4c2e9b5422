// Describes the state of a cluster's continuous backup as plain values. The status API, the reports
// between hosts and sixfoldctl all use one JSON form, the object `Backup` of docs/openapi.yaml.
// Times are Unix time in microseconds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/messages/backup_progress.h"
#include "core/cluster/messages/json_struct.h"

namespace sixfold::control {

using messages::RestorableInterval;

/// A backup whose latest restorable time is further behind than this, in addition to the upload
/// interval, is reported as lagging.
inline constexpr int64_t kMaxBackupLagUs = 60'000'000;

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

/// Adds what sixfoldd knows to the report of the process. `url` is empty if there is no backup.
struct BackupStatus : messages::BackupProgress {
  uint64_t retention_days = 0;
  uint64_t verify_interval_s = 0;
  std::string host;  // The host that runs the backup. It is empty on a single host.
  uint64_t pid = 0;  // 0 if no process is running.
  uint64_t restarts = 0;

  int64_t lag_us = 0;  // The age of the latest restorable time, or 0 if there is none.
  bool lagging = false;
  int64_t ahead_us = 0;  // How far commits are dated ahead of the clock, beyond clock skew.
  std::optional<BackupVerification> verification;

  bool enabled() const { return !url.empty(); }
  /// Sets `lag_us` and `ahead_us` for the current time.
  void MeasureLag(int64_t now_us);
  /// Returns "disabled", "failing", "starting" (nothing is restorable yet), "lagging" or "ok".
  std::string_view state() const;
  /// Returns the problems that need an operator's attention, by a name that identifies their kind.
  std::vector<std::pair<std::string, std::string>> Warnings() const;
};
JSON_STRUCT(BackupStatus) {
  JSON_BASE(messages::BackupProgress);
  JSON_OPTIONAL(retention_days, verify_interval_s, pid, restarts, lag_us, ahead_us, verification);
  if (Mapper::kReads || !value.host.empty()) json.Optional("host", value.host);
  if constexpr (Mapper::kReads) value.lagging = json.object.value("state", "") == "lagging";
  json.Computed("state", value.state());
}

/// Formats a time in UTC without its fraction of a second.
std::string FormatUtcSeconds(int64_t unix_us);

}  // namespace sixfold::control

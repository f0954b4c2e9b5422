#include "core/control/cluster/backup/backup_metrics.h"

namespace sixfold::control {

void AddBackupMetrics(const BackupStatus& status, MetricsText* text) {
  const auto add = [text](std::string_view name, std::string_view help, bool known, double value) {
    text->Begin(name, help);
    if (known) text->Add({}, value);
  };
  const auto seconds = [](int64_t us) { return static_cast<double>(us) / 1e6; };
  const bool enabled = status.enabled();
  const bool restorable = !status.intervals.empty();
  const bool verified = status.verification.has_value();
  const BackupVerification verification = status.verification.value_or(BackupVerification());

  add("sixfold_backup_enabled", "1 if the cluster has a backup location, otherwise 0.", true,
      enabled);
  text->Begin("sixfold_backup_info", "Always 1. The label names the backup location.");
  if (enabled) text->Add({{"url", status.url}}, 1);
  add("sixfold_backup_shares_disk", "1 if the backup is on a disk that also holds the data.",
      enabled, status.shares_disk);
  add("sixfold_backup_failing", "1 if an error keeps the backup from advancing, otherwise 0.",
      enabled, !status.error.empty());
  add("sixfold_backup_restorable", "1 if the cluster can be restored to some time, otherwise 0.",
      enabled, restorable);
  add("sixfold_backup_earliest_restorable_timestamp_seconds",
      "Earliest restorable time, as Unix time.", restorable,
      seconds(status.earliest_restorable_us()));
  add("sixfold_backup_latest_restorable_timestamp_seconds", "Latest restorable time, as Unix time.",
      restorable, seconds(status.latest_restorable_us()));
  add("sixfold_backup_lag_seconds", "Age of the latest restorable time, in seconds.", restorable,
      seconds(status.lag_us));
  add("sixfold_backup_clock_ahead_seconds",
      "Time by which commit times are ahead of the clock, in seconds.", restorable,
      seconds(status.ahead_us));
  add("sixfold_backup_gap", "1 if the retention period contains a gap, otherwise 0.", enabled,
      status.gap_us != 0);
  add("sixfold_backup_window_shortened",
      "1 if some times were given up for lack of space, otherwise 0.", enabled, status.shortened);
  add("sixfold_backup_exceeds_share", "1 if the backup exceeds max_disk_percent, otherwise 0.",
      enabled, status.exceeds_share);
  add("sixfold_backup_low_on_space", "1 if the disk of the backup is nearly full, otherwise 0.",
      enabled, status.low_on_space);
  add("sixfold_backup_lost_old_point",
      "1 if a lack of space has left no restorable time that is an hour old, otherwise 0.", enabled,
      status.lost_old_point);
  add("sixfold_backup_damaged", "1 if the backup needs a damaged or missing object, otherwise 0.",
      enabled, !status.damage.empty());
  add("sixfold_backup_scrub_timestamp_seconds",
      "Last time at which all objects had been read, as Unix time.", status.scrubbed_us != 0,
      seconds(status.scrubbed_us));
  add("sixfold_BackupRetentionPeriodStorageUsed", "Size of the continuous backup, in bytes.",
      enabled, static_cast<double>(status.stored_bytes));
  add("sixfold_backup_verify_interval_seconds", "Time between scheduled verifications, in seconds.",
      status.verify_interval_s != 0, static_cast<double>(status.verify_interval_s));
  add("sixfold_backup_verification_timestamp_seconds",
      "End of the last verification, as Unix time.", verified, seconds(verification.finished_us));
  add("sixfold_backup_verification_failed", "1 if the last verification failed, otherwise 0.",
      verified, !verification.error.empty());
}

}  // namespace sixfold::control

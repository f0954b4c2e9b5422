#include "core/control/cluster/view/feature_metrics.h"

namespace sixfold::control {

void AddMetrics(const BackupStatus& status, MetricsText* text) {
  const auto seconds = [](int64_t us) { return static_cast<double>(us) / 1e6; };
  const bool enabled = status.enabled();
  const bool restorable = !status.intervals.empty();
  const bool verified = status.verification.has_value();
  const BackupVerification verification = status.verification.value_or(BackupVerification());

  text->Set("sixfold_backup_enabled", "1 if the cluster has a backup location, otherwise 0.",
            enabled);
  text->Begin("sixfold_backup_info", "Always 1. The label names the backup location.");
  if (enabled) text->Add({{"url", status.url}}, 1);
  text->Set("sixfold_backup_shares_disk", "1 if the backup is on a disk that also holds the data.",
            status.shares_disk, enabled);
  text->Set("sixfold_backup_failing", "1 if an error keeps the backup from advancing, otherwise 0.",
            !status.error.empty(), enabled);
  text->Set("sixfold_backup_restorable",
            "1 if the cluster can be restored to some time, otherwise 0.", restorable, enabled);
  text->Set("sixfold_backup_earliest_restorable_timestamp_seconds",
            "Earliest restorable time, as Unix time.", seconds(status.earliest_restorable_us()),
            restorable);
  text->Set("sixfold_backup_latest_restorable_timestamp_seconds",
            "Latest restorable time, as Unix time.", seconds(status.latest_restorable_us()),
            restorable);
  text->Set("sixfold_backup_lag_seconds", "Age of the latest restorable time, in seconds.",
            seconds(status.lag_us), restorable);
  text->Set("sixfold_backup_clock_ahead_seconds",
            "Time by which commit times are ahead of the clock, in seconds.",
            seconds(status.ahead_us), restorable);
  text->Set("sixfold_backup_gap", "1 if the retention period contains a gap, otherwise 0.",
            status.gap_us != 0, enabled);
  text->Set("sixfold_backup_window_shortened",
            "1 if some times were given up for lack of space, otherwise 0.", status.shortened,
            enabled);
  text->Set("sixfold_backup_exceeds_share",
            "1 if the backup exceeds max_disk_percent, otherwise 0.", status.exceeds_share,
            enabled);
  text->Set("sixfold_backup_low_on_space",
            "1 if the disk of the backup is nearly full, otherwise 0.", status.low_on_space,
            enabled);
  text->Set("sixfold_backup_lost_old_point",
            "1 if a lack of space has left no restorable time that is an hour old, otherwise 0.",
            status.lost_old_point, enabled);
  text->Set("sixfold_backup_damaged",
            "1 if the backup needs a damaged or missing object, otherwise 0.",
            !status.damage.empty(), enabled);
  text->Set("sixfold_backup_scrub_timestamp_seconds",
            "Last time at which all objects had been read, as Unix time.",
            seconds(status.scrubbed_us), status.scrubbed_us != 0);
  text->Set("sixfold_BackupRetentionPeriodStorageUsed", "Size of the continuous backup, in bytes.",
            status.stored_bytes, enabled);
  text->Set("sixfold_backup_verify_interval_seconds",
            "Time between scheduled verifications, in seconds.", status.verify_interval_s,
            status.verify_interval_s != 0);
  text->Set("sixfold_backup_verification_timestamp_seconds",
            "End of the last verification, as Unix time.", seconds(verification.finished_us),
            verified);
  text->Set("sixfold_backup_verification_failed", "1 if the last verification failed, otherwise 0.",
            !verification.error.empty(), verified);
}

void AddMetrics(const std::vector<CertificateStatus>& certificates, MetricsText* text) {
  text->Begin("sixfold_certificate_expiry_timestamp_seconds",
              "Time at which a certificate of this host expires, as Unix time.");
  for (const CertificateStatus& certificate : certificates)
    text->Add({{"certificate", certificate.name}}, certificate.expires_s);
}

void AddMetrics(const PauseStatus& status, MetricsText* text) {
  text->Set("sixfold_paused", "1 if the cluster is paused, otherwise 0.",
            status.state == PauseState::kPaused);
  text->Set("sixfold_pauses_total", "Number of times that the cluster has paused.", status.pauses);
  text->Set("sixfold_resumes_total", "Number of times that the cluster has resumed.",
            status.resumes);
  text->Set("sixfold_last_resume_seconds", "Duration of the last resume, in seconds.",
            static_cast<double>(status.last_resume_ms) / 1000);
  text->Set("sixfold_paused_denied_total",
            "Number of connections from outside an allow-list while the cluster was paused.",
            status.denied);
}

void AddMetrics(const EncryptionStatus& status, MetricsText* text) {
  text->Set("sixfold_encrypted", "1 if the cluster is encrypted at rest, otherwise 0.",
            status.enabled);
  text->Set("sixfold_encryption_problem",
            "1 if a key is unusable or cannot be stored, or a rotation is incomplete.",
            !status.problem.empty());
  text->Set("sixfold_encryption_key_wrapped_timestamp_seconds",
            "Unix time at which the data key was last wrapped, or 0.",
            status.wrapped_us / 1'000'000);
}

void AddMetrics(const BacktrackStatus& status, MetricsText* text) {
  text->Set("sixfold_backtrack_in_progress", "1 while a backtrack is in progress, otherwise 0.",
            status.running.has_value());
  if (!status.window) return;
  text->Set("sixfold_backtrack_earliest_time_seconds",
            "Earliest time in the backtrack window, as Unix time.",
            static_cast<double>(status.window->earliest_us) / 1e6);
  text->Set("sixfold_backtrack_window_bytes",
            "Size of the row versions in the backtrack window, in one copy.", status.window->bytes);
  text->Set("sixfold_backtrack_window_shortened",
            "1 if the backtrack window was shortened for lack of space, otherwise 0.",
            status.window->shortened);
}

void AddMetrics(const std::vector<NodeDescription>& nodes, MetricsText* text) {
  const auto add = text->ForEach(nodes, [](const NodeDescription& node) {
    return MetricsText::Labels{{"az", node.az}, {"node", node.name}};
  });
  add("sixfold_node_up", "0 if the storage node is unreachable or lost, otherwise 1.",
      [](const NodeDescription& node) {
        return node.state != "unreachable" && node.state != "lost";
      });
  add("sixfold_node_ranges", "Number of key ranges that the storage node owns.",
      &NodeDescription::ranges);
  add("sixfold_node_data_bytes", "Size of one copy of the storage node's rows.",
      &NodeDescription::bytes);
  add("sixfold_node_lag_bytes", "Durable log that the storage node has not received yet.",
      &NodeDescription::lag_bytes);
  add("sixfold_node_moved_bytes_total",
      "Bytes of rows that the storage node has copied from other nodes.",
      &NodeDescription::moved_bytes);
}

void AddMetrics(const EtcdStatus& status, MetricsText* text) {
  text->Set("sixfold_etcd_quorum", "1 if this host reaches a quorum of etcd, otherwise 0.",
            status.has_quorum(), /*known=*/!status.members.empty());
  text->Begin("sixfold_etcd_member_up",
              "1 if the member serves this host and is part of a quorum, otherwise 0.");
  for (const EtcdMemberStatus& member : status.members)
    text->Add({{"member", member.endpoint}}, member.up());
  text->Begin("sixfold_etcd_database_bytes", "Size of the database of a member that answers.");
  for (const EtcdMemberStatus& member : status.members)
    if (member.bytes) text->Add({{"member", member.endpoint}}, static_cast<double>(*member.bytes));
  text->Begin("sixfold_etcd_alarm", "1 for each alarm that etcd has raised.");
  for (const std::string& alarm : status.alarms) text->Add({{"alarm", alarm}}, 1);
}

void AddMetrics(const UpgradeStatus& status, MetricsText* text) {
  text->Set("sixfold_feature_level", "The feature level of the cluster.", status.feature_level);
  text->Begin("sixfold_upgrade_state", "1 for the state of the upgrade on this host.");
  for (const UpgradeState state : {UpgradeState::kCurrent, UpgradeState::kPending,
                                   UpgradeState::kRunning, UpgradeState::kFailed})
    text->Add({{"state", std::string(NameOf(state))}}, state == status.state);
  text->Set("sixfold_upgrade_outdated_processes",
            "Processes on this host that do not run the installed programs.",
            status.CountOutdated());
  text->Begin("sixfold_upgrade_sessions_total", "Sessions of the instances that were replaced.");
  text->Add({{"outcome", "kept"}}, status.sessions.kept);
  text->Add({{"outcome", "closed"}}, status.sessions.closed);
}

void AddMetrics(const PublishingReport& report, MetricsText* text) {
  const auto add = text->ForEach(report.channels, [](const ChannelStatus& status) {
    return MetricsText::Labels{{"channel", status.name}};
  });
  add("sixfold_publishing_failing", "1 if the last attempt to publish failed, otherwise 0.",
      [](const ChannelStatus& status) { return status.state == "failing"; });
  add("sixfold_publishing_backlog", "Bytes, samples, minutes or events that wait to be published.",
      &ChannelStatus::backlog);
  add("sixfold_publishing_records_total", "Records that the destination has accepted.",
      &ChannelStatus::published);
  add("sixfold_publishing_gaps_total", "Times that data could no longer be published.",
      &ChannelStatus::gaps);
  add("sixfold_publishing_last_success_timestamp_seconds",
      "Last time that the destination accepted a record, as Unix time, or 0.",
      [](const ChannelStatus& status) {
        return static_cast<double>(status.last_success_us) / 1e6;
      });
}

void AddMetrics(const AccessKeys& keys, const Secrets& secrets, MetricsText* text) {
  const auto all_keys = keys.List();
  const auto all_secrets = secrets.List("");
  if (!all_keys.ok() || !all_secrets.ok()) return;
  text->Begin("sixfold_access_keys", "Valid access keys.");
  for (const char* role : {"viewer", "operator", "admin"}) {
    const auto counts = [role](const auto& entry) {
      return !entry.revoked && entry.key.role == role;
    };
    text->Add({{"role", role}}, std::ranges::count_if(*all_keys, counts));
  }
  text->Set("sixfold_secrets", "Secrets, including those that are scheduled for deletion.",
            all_secrets->size());
}

}  // namespace sixfold::control

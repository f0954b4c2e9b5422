// The results of the jobs that describe the contents of a backup location: the listing and the
// restore plan (docs/internals/formats/backup-jobs.md). Times are Unix times in microseconds.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/messages/backup_jobs.h"
#include "core/cluster/messages/backup_progress.h"

namespace sixfold::messages {

/// Identifies a restorable state of a volume. `bytes` is the estimated size of one copy.
struct BackupPoint {
  std::string cluster;
  std::string volume;
  int64_t time_us = 0;
  uint64_t lsn = 0;
  uint64_t bytes = 0;
};
JSON_STRUCT(BackupPoint) { JSON_LENIENT(cluster, volume, time_us, lsn, bytes); }

struct BackupEncryption {
  bool encrypted = false;
  std::string master_key_id;
};
JSON_STRUCT(BackupEncryption) { JSON_LENIENT(encrypted, master_key_id); }

/// Holds the attributes that are stored beside a snapshot. Any of them may be missing or damaged.
struct SnapshotAttributes {
  std::optional<std::string> master_user;
  std::optional<std::string> master_auth_plugin;
  std::optional<std::string> database_name;
  std::optional<std::string> engine;  // Absent or empty for the default engine.
  std::optional<std::string> engine_version;
  std::optional<bool> iam_authentication;
  std::optional<std::vector<std::string>> azs;
  std::optional<std::map<std::string, std::string>> tags;
  std::optional<std::string> copied_from;
  std::optional<int64_t> created_us;
};
JSON_STRUCT(SnapshotAttributes) {
  JSON_LENIENT(master_user, master_auth_plugin, database_name, engine, engine_version,
               iam_authentication, azs, tags, copied_from, created_us);
}

struct SnapshotDescription : BackupPoint, BackupEncryption, SnapshotAttributes {
  std::string name;
};
JSON_STRUCT(SnapshotDescription) {
  JSON_BASE(BackupPoint);
  JSON_BASE(BackupEncryption);
  JSON_BASE(SnapshotAttributes);
  JSON_REQUIRED(name);
}

/// Describes the continuous backup of one volume.
struct VolumeBackup : BackupEncryption {
  std::string cluster;
  std::string volume;
  std::vector<RestorableInterval> intervals = {};
};
JSON_STRUCT(VolumeBackup) {
  JSON_BASE(BackupEncryption);
  JSON_REQUIRED(cluster, volume, intervals);
}

/// Holds the result of the job `list`.
struct BackupListing {
  std::optional<std::vector<VolumeBackup>> volumes;  // The API omits them from a list of snapshots.
  std::vector<SnapshotDescription> snapshots;
  std::vector<std::string> damaged;  // One message for each problem.
  std::optional<std::string> url;    // sixfoldd adds the location.

  /// Returns the snapshot with this name, or null.
  const SnapshotDescription* FindSnapshot(std::string_view name) const {
    const auto found = std::ranges::find(snapshots, name, &SnapshotDescription::name);
    return found == snapshots.end() ? nullptr : &*found;
  }
};
JSON_STRUCT(BackupListing) { JSON_OPTIONAL(volumes, snapshots, damaged, url); }

/// Holds the result of the job `plan_restore`. sixfoldd stores and forwards it as a JsonObject,
/// which keeps the keys of a newer release.
struct RestorePlan : BackupPoint, BackupEncryption, SnapshotAttributes {
  std::optional<std::string> url;
  std::string timeline;
  std::string manifest;
  std::string last_log;
  uint64_t epoch = 0;
  std::optional<std::vector<EncryptionConfig>> master_keys;  // The keys that open the backup.
  std::vector<std::string> warnings;
};
JSON_STRUCT(RestorePlan) {
  JSON_BASE(BackupPoint);
  JSON_BASE(BackupEncryption);
  JSON_BASE(SnapshotAttributes);
  JSON_LENIENT(timeline, manifest, last_log, epoch);
  JSON_OPTIONAL(url, master_keys);
  if (Mapper::kReads || !value.warnings.empty()) {
    JSON_LENIENT(warnings);
  }
}

}  // namespace sixfold::messages

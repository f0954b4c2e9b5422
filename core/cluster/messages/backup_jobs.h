// The requests and results of the jobs that work on backups. docs/internals/formats/backup-jobs.md
// lists the members that each job uses.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/cluster/config/services/encryption_config.h"
#include "core/cluster/messages/json_object.h"

namespace sixfold {

JSON_STRUCT(EncryptionConfig) {
  JSON_OPTIONAL(key_file, kms_key, vault_key, vault_address, vault_token_file, vault_mount);
}

}  // namespace sixfold

namespace sixfold::messages {

/// Describes a job of sixfold-backup.
struct BackupJobRequest {
  std::string job = {};
  std::string url = {};  // Default: the location of the plan, or else that of the cluster.
  std::optional<std::string> volume = {};
  std::string scratch_dir = {};

  // For the jobs on snapshots.
  std::string name = {};
  std::string new_name = {};
  std::string to_url = {};
  std::string token = {};  // A resumed job recognizes its own snapshot by this.
  bool resumed = false;
  bool check_objects = false;
  std::map<std::string, std::string> tags = {};
  std::vector<std::string> remove = {};  // The names of tags.

  // For restores. Exactly one of `snapshot`, `time_us` and `latest` selects a point.
  std::string source = {};
  std::optional<std::string> snapshot = {};
  std::optional<int64_t> time_us = {};
  bool latest = false;
  bool live = false;
  JsonObject plan = {};  // The result of the job `plan_restore`.
  std::map<std::string, uint32_t> node_shares = {};

  // The master keys in addition to that of the cluster.
  EncryptionConfig encryption = {};
  std::vector<EncryptionConfig> master_keys = {};
  bool keep_previous = false;
};
JSON_STRUCT(BackupJobRequest) {
  JSON_OPTIONAL(job, url, volume, scratch_dir);
  JSON_OPTIONAL(name, new_name, to_url, token, resumed, check_objects, tags, remove);
  JSON_OPTIONAL(source, snapshot, time_us, latest, live, plan, node_shares);
  JSON_OPTIONAL(encryption, master_keys, keep_previous);
}

struct RewrapResult {
  uint64_t rewrapped = 0;  // The number of volumes.
  std::string master_key_id;
  /// The IDs of the master keys that the backups in the location need, by cluster.
  std::map<std::string, std::set<std::string>> needed_keys;
};
JSON_STRUCT(RewrapResult) { JSON_REQUIRED(rewrapped, master_key_id, needed_keys); }

struct VerifyResult {
  uint64_t lsn = 0;
  uint64_t bytes = 0;
  uint64_t ranges = 0;
};
JSON_STRUCT(VerifyResult) { JSON_REQUIRED(lsn, bytes, ranges); }

struct ExportSnapshotRequest {
  std::string name;
  std::string url;     // The location of the snapshot. Empty means the cluster's backup location.
  std::string to_url;  // The destination, "s3://bucket/prefix".
  std::vector<std::string> only = {};  // Each is "database" or "database.table". Empty means all.
  std::string compression = "none";    // "none", "gzip" or "zstd".
  std::string null_text = {};
  int64_t file_mib = 64;  // A new file starts once the current one has this size.
  std::map<std::string, std::string> annotations = {};  // They are only stored, for other APIs.
};
JSON_STRUCT(ExportSnapshotRequest) {
  JSON_OPTIONAL(name, url, only, compression, file_mib, annotations);
  json.Optional("to", value.to_url);
  json.Optional("null", value.null_text);
}

/// Describes a job of sixfold-compute, the only program that can decode the rows of tables.
struct ExportJobRequest : ExportSnapshotRequest {
  std::string job;
  std::string export_id;
  std::string scratch_dir;
  JsonObject snapshot;  // The result of the job `unpack_snapshot`, if it has run.
};
JSON_STRUCT(ExportJobRequest) {
  JSON_BASE(ExportSnapshotRequest);
  JSON_REQUIRED(job, export_id, scratch_dir, snapshot);
}

}  // namespace sixfold::messages

// Defines the settings of the continuous backup. They do not change while it runs.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "storage/backup/catalog/garbage_collector.h"

namespace sixfold::storage::backup {

/// Describes the disk of a backup directory at one moment.
struct BackupDisk {
  uint64_t free_bytes = 0;
  uint64_t reserve_bytes = 0;  // The free space that the backup must leave to others.
  /// The soft limit of the location's size. Beyond it, the backup leaves twice the reserve.
  uint64_t share_bytes = UINT64_MAX;
};

struct BackupOptions {
  std::string cluster_id;                      // The storage ID.
  std::string renamed_to;                      // The cluster's ID, if that differs.
  std::vector<std::string> storage_addresses;  // One for each AZ.
  /// Returns the current addresses of the additional storage nodes. It may be null.
  std::function<std::vector<std::string>()> list_additional_nodes;

  uint64_t upload_interval_ms = 2'000;
  size_t log_object_bytes = 16 << 20;  // The uncompressed size at which a log object is closed.
  /// A new timeline starts when the storage daemons have lacked the next batch for this long.
  uint64_t gap_timeout_ms = 5'000;
  uint64_t retry_delay_ms = 1'000;
  /// A process that stands by takes over if the head has not changed for this long, in addition to
  /// the upload interval.
  uint64_t takeover_ms = 10'000;
  /// If this is set and the newest head has another uploader ID, the process starts by standing by.
  /// It keeps a duplicate of the cluster from taking over the backup of the running original.
  std::optional<uint64_t> previous_uploader;
  /// The time for which a check of the head's uploader permits a write (head_ownership.h). It must
  /// be well below `retention_interval_ms`.
  uint64_t write_window_ms = 120'000;

  uint64_t export_interval_ms = 21'600'000;
  /// An export also starts when the log has grown by this much or by the size of the last export,
  /// whichever is more. This limits the log that a restore must apply.
  uint64_t export_log_bytes = uint64_t{1} << 30;
  size_t chunk_bytes = 16 << 20;

  int64_t retention_us = int64_t{86'400} * 1'000'000;
  /// The time between retention passes, which is also the grace period of unneeded objects.
  uint64_t retention_interval_ms = 600'000;
  PendingDeletions pending_deletions;  // Those of an earlier process on this host.
  /// The time between checks for signs of damage, which start a pass early. 0 disables them.
  uint64_t damage_check_interval_ms = 0;
  /// Replaces `retention_interval_ms` while the location is nearly full.
  uint64_t low_space_interval_ms = 1'000;
  /// When space is short, the newest restorable point of at least this age is given up last.
  int64_t old_point_age_us = 3'600'000'000;

  uint64_t scrub_interval_ms = 0;  // The time between two readings of all objects; 0 for never.
  uint64_t scrub_bytes_per_s = 16 << 20;
  int64_t previous_scrub_us = 0;  // The time at which an earlier process finished one, or 0.

  /// Returns the state of the location's disk, or nullopt if that is unknown. It is null if the
  /// space is unlimited. Any thread.
  std::function<std::optional<BackupDisk>()> measure_disk;
  /// Asks the storage daemons for a checkpoint, so that an export can replace the log. It may be
  /// null.
  std::function<void()> request_checkpoint;
};

}  // namespace sixfold::storage::backup

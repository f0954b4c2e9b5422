// A storage daemon's reply to the command `status` (docs/internals/formats/control-api.md and
// placement.md).
#pragma once

#include <string>
#include <vector>

#include "core/cluster/messages/json_struct.h"

namespace sixfold::messages {

struct PlacedNodeStatus {
  std::string name;
  std::string az;
  std::string state;  // "active", "draining", "drained", "unreachable" or "lost".
  uint64_t ranges = 0;
  uint64_t bytes = 0;
  uint64_t available_bytes = 0;
  uint64_t lag_bytes = 0;
  bool first = false;
  std::string device;  // Comma-separated identifiers that are unique across hosts.

  bool absent() const { return state == "unreachable" || state == "lost"; }
  /// Returns true if no reader needs the node any more.
  bool CanBeStopped() const { return state == "drained" || (absent() && ranges == 0); }
};
JSON_STRUCT(PlacedNodeStatus) {
  JSON_REQUIRED(name, az, first, state, ranges, bytes, available_bytes, lag_bytes, device);
}

/// Describes the placement as the first node of one AZ sees it. Empty if the volume has none.
struct PlacementStatus {
  uint64_t version = 0;
  bool settled = true;                  // Nothing is being moved, drained or deleted in that AZ.
  std::string obstacle;                 // Why a node of that AZ cannot be drained or rebuilt.
  uint64_t moved_bytes = 0;             // Copied by the reporting node since it started.
  uint64_t pending_bytes = 0;           // The size of the ranges that are moving in that AZ.
  std::vector<PlacedNodeStatus> nodes;  // Those of all AZs.

  /// Returns the node with this name, or null.
  const PlacedNodeStatus* Find(std::string_view name) const {
    const auto found = std::ranges::find(nodes, name, &PlacedNodeStatus::name);
    return found == nodes.end() ? nullptr : &*found;
  }
};
JSON_STRUCT(PlacementStatus) {
  if (Mapper::kReads ? json.object.is_null() : value.version == 0) return;
  JSON_REQUIRED(version, settled, moved_bytes, pending_bytes, nodes);
  json.Required("reason", value.obstacle);
}

/// Holds the status of one copy.
struct CopyStatus {
  uint64_t id = 0;
  std::string az;
  std::string path;
  std::string state;
  std::string reason;     // Explains an unhealthy state.
  bool member = true;     // True if it is one of the copies that count toward a quorum.
  bool log_full = false;  // Writes are waiting for space in its log.
  uint64_t durable_lsn = 0;
  uint64_t applied_lsn = 0;
  uint64_t corruptions_found = 0;  // Counted since its daemon started.
  uint64_t corruptions_repaired = 0;
  uint64_t shared_bytes = 0;   // The part of its base store that a clone or its parent uses too.
  uint64_t private_bytes = 0;  // The rest of its base store.
  uint64_t base_lsn = 0;       // The LSN of its last checkpoint.
  bool log_only = false;       // True if it has no base store.

  std::optional<uint64_t> epoch;  // This and the next three are known while its log is open.
  uint64_t members = 0;           // The version of its membership record.
  uint64_t log_start_lsn = 0;
  uint64_t log_bytes = 0;
  std::optional<uint64_t> groups;  // This and the rest are known while it serves rows.
  uint64_t layers = 0;
  bool splitting = false;
  uint64_t runs = 0;  // The most sorted runs that any of its protection groups has.
  uint64_t run_bytes = 0;
};
JSON_STRUCT(CopyStatus) {
  JSON_REQUIRED(id, az, path, state, durable_lsn, applied_lsn);
  JSON_OPTIONAL(reason, base_lsn, corruptions_found, corruptions_repaired, epoch, groups);
  if (value.epoch) {
    JSON_OPTIONAL(members, log_start_lsn, log_bytes, log_only, member, log_full);
  }
  if (value.groups) {
    JSON_OPTIONAL(layers, splitting, shared_bytes, private_bytes, runs, run_bytes);
  }
}

/// Holds the status of one mount.
struct DiskStatus {
  std::string path;
  std::string state;   // "ok", "empty", "missing", "draining" or "drained".
  std::string reason;  // Explains a problem.
  bool holds_log = false;
  std::vector<uint32_t> copies;  // The numbers, 0 or 1, of the AZ's copies that use it.
  bool settled = true;           // Those copies have no protection group to move.
  uint64_t groups = 0;
  uint64_t bytes = 0;  // The size of those groups.
  uint64_t available_bytes = 0;
  uint64_t total_bytes = 0;

  /// Returns true if no protection group is on the mount or on its way there.
  bool IsUnused() const { return state != "missing" && settled && groups == 0; }
};
JSON_STRUCT(DiskStatus) {
  JSON_REQUIRED(path, state, reason, holds_log, copies, settled, groups, bytes, available_bytes,
                total_bytes);
}

/// Holds an AZ's newest record of which copies belong to the volume.
struct MembershipStatus {
  uint64_t epoch = 0;
  uint64_t version = 0;
  std::vector<uint64_t> members;
  std::vector<uint64_t> next;  // The members after the change that is under way.
  uint64_t write_quorum = 4;   // 3 if all other copies were declared lost.
};
JSON_STRUCT(MembershipStatus) { JSON_REQUIRED(epoch, version, members, next, write_quorum); }

/// Describes the origin of a restored or cloned volume.
struct LineageStatus {
  std::string parent_volume_id;
  uint64_t fork_lsn = 0;
  uint64_t fork_epoch = 0;
  int64_t fork_time_us = 0;
};
JSON_STRUCT(LineageStatus) { JSON_REQUIRED(parent_volume_id, fork_lsn, fork_epoch, fork_time_us); }

/// Holds the status of one AZ's storage daemon.
struct StorageStatus {
  std::string az;
  std::string volume_id;
  uint64_t epoch = 0;
  /// The volume durable LSN, up to which a write quorum has stored the log.
  uint64_t vdl = 0;
  /// The size of this node's part of the volume. For a first node, sixfoldd adds the other parts.
  uint64_t bytes = 0;
  /// The number of protection groups (key ranges) of the volume.
  uint64_t groups = 0;
  uint64_t group_changes = 0;  // The number of protection group splits and merges so far.
  /// True if the instances can read the checkpointed rows of one of its copies.
  bool readable = true;
  /// The age of the oldest durable log that is not yet readable in this AZ.
  uint64_t apply_lag_ms = 0;
  /// The part of that lag that has passed without any progress.
  uint64_t apply_stalled_ms = 0;
  /// The time for which a lack of shared memory has been delaying commits.
  uint64_t backpressure_ms = 0;
  /// The error of the last attempt to apply the log, or empty.
  std::string apply_error;
  MembershipStatus membership;
  std::vector<std::string> warnings;
  std::vector<CopyStatus> copies;
  std::vector<DiskStatus> disks;
  uint64_t moved_bytes = 0;  // Copied or verified by moves since the daemon started.
  uint64_t moved_groups = 0;
  PlacementStatus placement;
  std::optional<LineageStatus> lineage;
  uint64_t applied_lsn = 0;
  uint64_t archived_lsn = 0;
  uint64_t recent_bytes = 0;
  uint64_t recent_limit_bytes = 0;
  bool recent_on_disk = false;
  uint64_t log_checks = 0;  // Passes of the scrubs since the daemon started.
  uint64_t row_checks = 0;

  /// Returns the mount at `path`, or null.
  const DiskStatus* FindDisk(const std::string& path) const {
    const auto found = std::ranges::find(disks, path, &DiskStatus::path);
    return found == disks.end() ? nullptr : &*found;
  }
};
JSON_STRUCT(StorageStatus) {
  JSON_REQUIRED(az, volume_id, epoch, vdl, bytes, copies);
  JSON_OPTIONAL(groups, group_changes, readable, apply_lag_ms, apply_stalled_ms, backpressure_ms,
                apply_error, membership, warnings, disks, moved_bytes, moved_groups, placement,
                applied_lsn, archived_lsn, recent_bytes, recent_limit_bytes, recent_on_disk,
                log_checks, row_checks);
  if (!Mapper::kReads || json.object.contains("lineage")) json.Required("lineage", value.lineage);
}

}  // namespace sixfold::messages

// Encodes the storage daemon's status and the hashes of its copies as JSON.
// docs/internals/formats/control-api.md lists the fields.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/uuid.h"
#include "storage/node/apply/apply_monitor.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/striping/disk_commands.h"

namespace sixfold::storage {

/// Holds the values that the `status` command reports.
struct NodeStatus {
  std::string az;
  Uuid volume;
  Lineage lineage;
  Epoch epoch;
  Lsn vdl;
  ApplyStatus apply;
  bool readable = false;  // True if the instances can read from this AZ.
  Lsn archived;
  Lsn recent_applied;
  size_t recent_bytes = 0;
  size_t recent_limit_bytes = 0;
  bool recent_on_disk = false;
  std::vector<std::string> warnings;  // Notes for the operator that do not affect health.
  uint64_t log_checks = 0;            // Log scrub passes since the daemon started.
  /// Base store scrub passes since the daemon started.
  uint64_t row_checks = 0;
  std::vector<const CopySlot*> slots;
  std::vector<DiskStatus> disks;
  uint64_t moved_bytes = 0;  // Copied or verified by moves since the daemon started.
  uint64_t moved_groups = 0;
  bool votes = true;  // False on an additional node, whose copies are no members.
  std::string placement_json = "null";

  /// Returns the state that is reported for one of `slots`, such as "ok", "behind" or "failed".
  std::string_view StateOf(const CopySlot& slot) const;
};

struct CopyHash {
  CopyId copy;
  Lsn base_lsn;
  StatusOr<uint64_t> hash;  // A hash of the live rows of `keys`.
  KeySpan keys;
};
/// Returns the reply to the `hash` command.
std::string EncodeCopyHashes(const std::vector<CopyHash>& hashes, bool has_log_only = false);

/// Returns the reply to the `status` command.
std::string EncodeNodeStatus(const NodeStatus& status);

}  // namespace sixfold::storage

// The storage daemon's status as JSON; docs/formats/control-api.md lists the fields.
#pragma once

#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/uuid.h"
#include "storage/node/apply/apply_monitor.h"
#include "storage/node/disk/copy_slot.h"

namespace sixfold::storage {

struct NodeStatus {
  std::string az;
  Uuid volume;
  Epoch epoch;
  Lsn vdl;
  ApplyStatus apply;
  bool readable = false;  // a base is served to the instances
  Lsn archived;
  Lsn recent_applied;
  size_t recent_bytes = 0;
  size_t recent_limit_bytes = 0;
  bool recent_on_disk = false;
  std::vector<std::string> warnings;  // for the operator; they do not affect health
  uint64_t log_checks = 0;            // passes since the daemon started
  uint64_t row_checks = 0;
  std::vector<const CopySlot*> slots;
};

struct CopyHash {
  CopyId copy;
  Lsn base_lsn;
  StatusOr<uint64_t> hash;  // over all live rows of its base
};
std::string EncodeCopyHashes(const std::vector<CopyHash>& hashes);

std::string EncodeNodeStatus(const NodeStatus& status);
/// The "cmd" of a request; "" when it is none.
/// The copy a command names ("copy": id); none: CopyId().
CopyId ControlCopy(const std::string& request);
/// Returns the mount that a command names ("mount": path), or "".
std::string ControlMount(const std::string& request);
/// {"ok":true} or {"error":…}.
std::string EncodeOutcome(const Status& status);
std::string ControlCommand(const std::string& request);

}  // namespace sixfold::storage

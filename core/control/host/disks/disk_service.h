// DiskService adds and removes the data mounts of a running cluster, which are the mounts of an AZ
// after its first two (docs/how-to/manage-disks.md). The AZ's storage daemon labels the mounts and
// moves the protection groups. This class keeps the spec and the daemon in step.
//
// Invariants
// 1. A mount is in the applied configuration before it receives a group, and leaves it only after
//    its last group. A storage daemon that restarts therefore finds all of its groups.
// 2. Only the host of an AZ changes its disks.
//
// All methods run on the event loop's thread.
#pragma once

#include <string>

#include "core/control/host/disks/disk_task.h"

namespace sixfold::control {

class DiskService {
 public:
  /// Registers the operations, and the check of changed mounts. The arguments must outlive the
  /// object.
  DiskService(const DiskTask::Dependencies& dependencies, Operations& operations);

  /// Describes all mounts as a JSON array, after refreshing the status of the storage daemons.
  void List(const std::function<void(const nlohmann::ordered_json&)>& done);
  /// Starts to add a mount. The operation ends when the AZ's groups are spread evenly again.
  void Add(const std::string& az, const std::string& path,
           const ResultCallback<OperationRecord>& done);
  /// Starts to move the groups off a mount and to remove it. With `force`, a disk that is missing
  /// is given up, and its copy is rebuilt.
  StatusOr<OperationRecord> Remove(const std::string& az, const std::string& path, bool force);
  /// Tells this host's storage daemons of mounts that `apply` has added or removed.
  void Poll(uint64_t now_ms);

 private:
  StatusOr<size_t> CheckRequest(const std::string& az, const std::string& path) const;
  Status CheckChange(const AzConfig& running, const AzConfig& wanted) const;
  /// Returns the configuration with the mount, unless a check that needs no disk refuses that.
  StatusOr<ClusterConfig> WithMount(const std::string& az, const std::string& path) const;
  Status CheckRemovedMount(const AzConfig& az, const std::string& path) const;

  const DiskTask::Dependencies dependencies_;
  const ClusterConfig& config_;
  Operations& operations_;
  uint64_t next_poll_ms_ = 0;
};

}  // namespace sixfold::control

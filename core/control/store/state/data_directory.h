// The data directory of one cluster while sixfoldd has it open: the lock that keeps a second
// sixfoldd out, the control state, and the reserved disk space. The lock is held until the object
// is destroyed. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {

/// Disk space that sixfoldd sets aside in data_dir, so that it can still start, record its children
/// and publish a new writer after the disk has filled up.
class DataDirReserve {
 public:
  explicit DataDirReserve(std::string data_dir) : data_dir_(std::move(data_dir)) {}

  /// Releases a part of the file <data_dir>/reserve if the disk is full, and restores the file once
  /// there is ample space. Looks at the disk at most once a second. Failures are ignored: the
  /// writes that need the space report them.
  void Poll(uint64_t now_ms);

 private:
  const std::string data_dir_;
  uint64_t next_ms_ = 0;
};

inline std::string DataDirLockFile(const ClusterConfig& config) {
  return config.RunDir() + "/sixfoldd.lock";
}

/// Returns Unavailable while the disk of data_dir or log_dir hangs.
Status CheckProcessesCanStart(const ClusterConfig& config);

class DataDirectory {
 public:
  /// Checks and locks the directory and opens the control state. Returns AlreadyExists if another
  /// sixfoldd holds the lock.
  static StatusOr<std::unique_ptr<DataDirectory>> Open(const ClusterConfig& config,
                                                       uint64_t now_ms);

  ControlState& state() { return *state_; }
  DataDirReserve& reserve() { return reserve_; }

 private:
  explicit DataDirectory(const ClusterConfig& config) : reserve_(config.data_dir) {}

  UniqueFd lock_;
  DataDirReserve reserve_;
  std::unique_ptr<ControlState> state_;
};

}  // namespace sixfold::control

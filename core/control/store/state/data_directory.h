// The data directory of one cluster while sixfoldd has it open: the lock that keeps a second
// sixfoldd out, the control state, and the reserved disk space. The lock is held until the object
// is destroyed. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <memory>

#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/state/data_dir_reserve.h"

namespace sixfold::control {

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
  Status Lock(const ClusterConfig& config);

  UniqueFd lock_;
  DataDirReserve reserve_;
  std::unique_ptr<ControlState> state_;
};

}  // namespace sixfold::control

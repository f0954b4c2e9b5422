// Maintenance restarts the instances that have pending changes during the maintenance window, one
// at a time. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/control/host/supervisor/instance_list.h"

namespace sixfold::control {

class Election;

/// Describes an instance for NextTurn().
struct MaintainedInstance {
  std::string id;
  bool writer = false;
  bool ready = false;
  bool needs_restart = false;  // It has changes that take effect at its next restart.
  bool had_turn = false;       // It has already been restarted in this window.
};

/// Returns the id of the next instance to restart, or nullopt if there is none. Readers come first
/// and the writer last, and no instance is restarted twice. Returns nullopt while any instance is
/// not ready, because the change itself may be keeping it from starting.
std::optional<std::string> NextTurn(const std::vector<MaintainedInstance>& instances);

class Maintenance {
 public:
  /// Restarts an instance on any host. Open transactions get `drain_timeout_ms` to finish. `turn`
  /// identifies the maintenance window and is passed to TakeTurn() on the instance's host.
  using Reboot = std::function<void(const std::string& id, uint64_t drain_timeout_ms,
                                    const std::string& turn, const Call::Done& answer)>;

  /// The arguments must outlive the object.
  Maintenance(const Clock& clock, const ClusterConfig& config, ControlState& state,
              const InstanceList& instances, const Election& election, Reboot reboot);

  /// Starts the next restart if the window is open and none is in progress. Call it only on the
  /// leader.
  void Poll(uint64_t now_ms);
  /// Records durably that the instance is being restarted in the maintenance window `turn`, which
  /// is the window's start in Unix seconds. Returns false if it has already been restarted in that
  /// window or the control state cannot be updated. Each host also records this for its own
  /// instances, in case the leader changes.
  bool TakeTurn(const std::string& id, const std::string& turn);
  /// Records that the running local instances were started with settings that have since changed.
  void RecordOutdatedSettings();
  /// Returns the changes that take effect at the instance's next restart: parameter names, "class",
  /// "az", "storage_access" and "settings".
  std::vector<std::string> PendingChanges(const Instance& instance) const;

 private:
  const Clock& clock_;
  const ClusterConfig& config_;
  ControlState& state_;
  const InstanceList& instances_;
  const Election& election_;
  const Reboot reboot_;
  uint64_t polled_ms_ = 0;
  bool rebooting_ = false;
};

}  // namespace sixfold::control

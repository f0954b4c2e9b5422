// The maintenance window: in it instances get what waits for their next start, one after the other
// (maintenance_turn.h).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/control/supervisor/instance_list.h"

namespace sixfold::control {

class Election;

class Maintenance {
 public:
  /// Starts an instance anew, on whatever host it is; transactions get `patience_ms` to end. `turn`
  /// is for that host's TakeTurn().
  using Reboot = std::function<void(const std::string& id, uint64_t patience_ms,
                                    const std::string& turn, const Call::Done& answer)>;

  /// All live longer.
  Maintenance(const Clock& clock, const ClusterConfig& config, ControlState& state,
              const InstanceList& instances, const Election& election, Reboot reboot);

  /// For the host that decides.
  void Poll(uint64_t now_ms);
  /// False: the instance has had its turn in this window. Now it has. Each host remembers that of
  /// its own instances, should another one decide from now on.
  bool TakeTurn(const std::string& id, const std::string& turn);
  /// Those that run were started with other settings than there are from now on.
  void NoteOldSettings();
  /// What an instance's next start will bring: parameters, "class", "az", "settings".
  std::vector<std::string> WaitingFor(const Instance& instance) const;

 private:
  const Clock& clock_;
  const ClusterConfig& config_;
  ControlState& state_;
  const InstanceList& instances_;
  const Election& election_;
  const Reboot reboot_;
  uint64_t looked_ms_ = 0;
  bool rebooting_ = false;
};

}  // namespace sixfold::control

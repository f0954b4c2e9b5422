// The rule for the order of restarts in a maintenance window. It is a pure function, so that it can
// be tested in isolation.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace sixfold::control {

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

}  // namespace sixfold::control

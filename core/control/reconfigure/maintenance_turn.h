// Whose turn it is in a maintenance window: pure, so that the rule can be tested by itself.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace sixfold::control {

struct MaintainedInstance {
  std::string id;
  bool writer = false;
  bool ready = false;
  bool waits = false;     // something of it counts from its next start on
  bool had_turn = false;  // in this window
};

/// Readers first, the writer last, nobody twice. Nobody at all while one is not ready: what was
/// changed may be what keeps it from starting.
std::optional<std::string> NextTurn(const std::vector<MaintainedInstance>& instances);

}  // namespace sixfold::control

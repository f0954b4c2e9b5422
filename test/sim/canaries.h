// Looks up the canaries and marks of core/base/sim_hooks.h by name. A canary is a deliberate bug
// that the simulator must detect. A mark is a rare branch that the simulator must reach.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/sim_hooks.h"

namespace sixfold::sim {

/// Returns every canary except Canary::kNone.
std::vector<Canary> AllCanaries();
/// Returns the name by which `sim --canary` selects the canary.
std::string_view NameOf(Canary canary);
/// Returns the canary with this name, or nullopt if there is none.
std::optional<Canary> FindCanary(std::string_view name);

/// Returns the sorted names of the marks (SIM_MARK) that this process has reached.
std::vector<std::string> MarksReached();
/// Returns the sorted names of the marks that this process has not reached.
std::vector<std::string> MarksNotReached();

}  // namespace sixfold::sim

// Scripted cases of the simulator. Each one injects a fixed sequence of faults to produce a
// situation that random seeds reach too rarely.
#pragma once

#include <span>
#include <string_view>

#include "core/base/sim_hooks.h"
#include "test/sim/harness.h"

namespace sixfold::sim {

/// One scripted case.
struct Case {
  /// The name by which `sim --case` selects the case.
  std::string_view name;
  /// Adjusts the cluster's options before it starts.
  void (*adjust)(ClusterOptions&);
  /// Injects the faults.
  void (*script)(Harness&);
  /// The canary that must make this case fail, if there is one.
  Canary detected_canary = Canary::kNone;
};

/// Returns all scripted cases.
std::span<const Case> AllCases();
/// Returns the case with this name, or null if there is none.
const Case* FindCase(std::string_view name);

}  // namespace sixfold::sim

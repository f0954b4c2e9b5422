// UpgradeStatus describes the upgrade of one cluster on this host, for the API and the metrics.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/release/release.h"
#include "core/control/host/upgrade/replacement.h"

namespace sixfold::control {

enum class UpgradeState {
  kCurrent,  // All processes run the installed programs.
  kPending,  // Some do not, and no upgrade has been started.
  kRunning,
  kFailed,  // An upgrade has stopped, and does not continue by itself.
};
inline std::string_view NameOf(UpgradeState state) {
  constexpr std::string_view kNames[] = {"current", "pending", "running", "failed"};
  return kNames[static_cast<size_t>(state)];
}

struct UpgradeStatus {
  struct ProcessRelease {
    UpgradedProcess process;
    Release release;
  };

  std::string cluster;
  UpgradeState state = UpgradeState::kCurrent;
  UpgradePolicy policy = UpgradePolicy::kImmediate;
  uint32_t feature_level = 1;
  std::optional<Release> installed;  // Empty if the installed programs are not one release.
  std::string step;                  // What a running upgrade is doing.
  std::string problem;               // Why the upgrade has failed or cannot start.
  std::vector<ProcessRelease> processes;
  SessionCounts sessions;  // The totals since sixfoldd started.

  size_t CountOutdated() const {
    return std::ranges::count_if(processes, [](const auto& each) { return each.process.outdated; });
  }
};

}  // namespace sixfold::control

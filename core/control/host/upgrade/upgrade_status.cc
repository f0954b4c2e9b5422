#include "core/control/host/upgrade/upgrade_status.h"

#include <algorithm>

#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {

std::string_view NameOf(UpgradeState state) {
  constexpr std::string_view kNames[] = {"current", "pending", "running", "failed"};
  return kNames[static_cast<size_t>(state)];
}

size_t UpgradeStatus::CountOutdated() const {
  return static_cast<size_t>(
      std::ranges::count_if(processes, [](const auto& each) { return each.process.outdated; }));
}

std::string UpgradeMetrics(const UpgradeStatus& status) {
  MetricsText text(status.cluster);
  text.Begin("sixfold_feature_level", "The feature level of the cluster.");
  text.Add({}, status.feature_level);
  text.Begin("sixfold_upgrade_state", "1 for the state of the upgrade on this host.");
  for (const UpgradeState state : {UpgradeState::kCurrent, UpgradeState::kPending,
                                   UpgradeState::kRunning, UpgradeState::kFailed})
    text.Add({{"state", NameOf(state)}}, state == status.state ? 1 : 0);
  text.Begin("sixfold_upgrade_outdated_processes",
             "Processes on this host that do not run the installed programs.");
  text.Add({}, static_cast<double>(status.CountOutdated()));
  text.Begin("sixfold_upgrade_sessions_total", "Sessions of the instances that were replaced.");
  text.Add({{"outcome", "kept"}}, static_cast<double>(status.sessions.kept));
  text.Add({{"outcome", "closed"}}, static_cast<double>(status.sessions.closed));
  return text.text();
}

}  // namespace sixfold::control

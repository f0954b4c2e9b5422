// The routes that show and start the upgrade of this host's processes.
#include "core/control/api/api_exchange.h"
#include "core/control/host/upgrade/cluster_upgrade.h"
#include "core/control/host/upgrade/host_upgrade.h"

namespace sixfold::control {
namespace {

OrderedJson ReleaseJson(const Release& release) {
  return {{"version", release.version},
          {"min_feature_level", release.min_level},
          {"max_feature_level", release.max_level}};
}

OrderedJson UpgradeJson(const UpgradeStatus& status) {
  OrderedJson processes = OrderedJson::array();
  for (const auto& [process, release] : status.processes) {
    processes.push_back(
        {{"name", process.name}, {"pid", process.pid}, {"outdated", process.outdated}});
    processes.back().update(ReleaseJson(release));
  }
  return {{"ok", true},
          {"cluster", status.cluster},
          {"state", NameOf(status.state)},
          {"policy", ToString(status.policy)},
          {"feature_level", status.feature_level},
          {"installed", status.installed ? ReleaseJson(*status.installed) : OrderedJson()},
          {"step", status.step},
          {"problem", status.problem},
          {"done", status.processes.size() - status.CountOutdated()},
          {"total", status.processes.size()},
          {"sessions_kept", status.sessions.kept},
          {"sessions_closed", status.sessions.closed},
          {"processes", std::move(processes)}};
}

void ShowUpgrade(Exchange& call) {
  ClusterUpgrade& upgrade = *call.features.upgrade;
  OrderedJson json = UpgradeJson(upgrade.Describe());
  json["other_clusters"] = OrderedJson::array();
  // The tokens of a run-time cluster give no access to other clusters.
  for (const ClusterUpgrade* const other : upgrade.host().clusters()) {
    if (other == &upgrade || call.features.lifecycle == nullptr) continue;
    const UpgradeStatus status = other->Describe();
    json["other_clusters"].push_back({{"cluster", status.cluster},
                                      {"state", NameOf(status.state)},
                                      {"policy", ToString(status.policy)},
                                      {"feature_level", status.feature_level}});
  }
  call.reply(200, Serialize(json));
}

void StartUpgrade(Exchange& call) {
  ClusterUpgrade& upgrade = *call.features.upgrade;
  const bool all = call.body.value("all", false);
  if (all && call.features.lifecycle == nullptr)
    return SendError(call.reply, 400,
                     "only a cluster of the configuration file can upgrade all clusters");
  for (ClusterUpgrade* const cluster : upgrade.host().clusters()) {
    if (cluster != &upgrade && !all) continue;
    if (const Status started = cluster->Start(); !started.ok())
      return SendError(call.reply, started);
  }
  ShowUpgrade(call);
}

constexpr RouteHandler kUpgradeRoutes[] = {
    {{"GET", "/v1/upgrade"}, ShowUpgrade},
    {{"POST", "/v1/upgrade"}, StartUpgrade},
};

}  // namespace

std::span<const RouteHandler> UpgradeRoutes() { return kUpgradeRoutes; }

}  // namespace sixfold::control

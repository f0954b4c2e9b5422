#include "core/control/fleet/blue_green/blue_green_description.h"

#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {
namespace {

using BlueGreenJson = nlohmann::ordered_json;

/// Returns "unknown", "stopped", "connecting" or "running".
const char* ReplicationStateOf(const BlueGreenRecord& record,
                               const StatusOr<BlueGreenSideStatus>& standby) {
  if (!standby.ok() || standby->roles != record.Roles() || standby->roles.is_moving)
    return "unknown";
  if (!standby->is_replicating) return "stopped";
  return standby->lag_s ? "running" : "connecting";
}

/// Returns the reason why a switchover is impossible or is waiting, or an empty string.
std::string BlueGreenProblem(const BlueGreenRecord& record, const BlueGreenReconciler& reconciler,
                             const MemberClusters& members) {
  if (record.state != BlueGreenState::kAvailable) return reconciler.obstacle();
  for (const BlueGreenMember& member : {record.production(), record.standby()}) {
    const std::string id = members.IdOf(member);
    const StatusOr<BlueGreenSideStatus> side = reconciler.StatusOf(member);
    if (!side.ok())
      return fmt::format("the state of {} is unknown: {}", id, MessageOf(side.status()));
    if (!side->conflict.empty()) return fmt::format("cluster {}: {}", id, side->conflict);
    if (side->roles.term > record.term + 1)
      return fmt::format(
          "cluster {} has later roles than this record. If that lasts, the store has gone back in "
          "time; delete the deployment",
          id);
    if (member == record.production() || side->roles != record.Roles()) continue;
    if (!side->is_replicating)
      return fmt::format("cluster {}: {}", id, DescribeStoppedReplication(*side));
    if (!side->lag_s && !side->error.empty()) return fmt::format("cluster {}: {}", id, side->error);
  }
  return "";
}

BlueGreenJson LastSwitchoverOf(const BlueGreenRecord& record) {
  const Switchover& last = record.switchover;
  if (last.term == 0 || (record.state != BlueGreenState::kAvailable && !last.is_complete))
    return nullptr;
  return {{"succeeded", last.is_complete}, {"error", last.failure}, {"warnings", last.warnings}};
}

}  // namespace

std::string DescribeStoppedReplication(const BlueGreenSideStatus& standby) {
  if (standby.error.empty()) return "its replication has been stopped. Run START REPLICA on it";
  return fmt::format(
      "its replication has stopped with an error. Remove the cause and run START REPLICA on it, or "
      "delete the deployment. The error: {}",
      standby.error);
}

BlueGreenJson DescribeBlueGreen(const BlueGreenRecord& record,
                                const BlueGreenReconciler& reconciler,
                                const MemberClusters& members) {
  const StatusOr<BlueGreenSideStatus> standby = reconciler.StatusOf(record.standby());
  BlueGreenJson replication{{"state", ReplicationStateOf(record, standby)}, {"lag_s", nullptr}};
  if (replication["state"] == "running") replication["lag_s"] = *standby->lag_s;
  return {{"id", record.id},
          {"name", record.name},
          {"state", ToString(record.state)},
          {"blue", members.IdOf(record.blue)},
          {"green", members.IdOf(record.green)},
          {"production", record.green_is_production ? "green" : "blue"},
          {"replication", replication},
          {"problem", BlueGreenProblem(record, reconciler, members)},
          {"last_switchover", LastSwitchoverOf(record)},
          {"created_us", record.created_us},
          {"tags", record.tags}};
}

std::string BlueGreenMetrics(const std::string& cluster, const BlueGreenJson& deployments) {
  if (deployments.empty()) return "";
  MetricsText text(cluster);
  text.Begin("sixfold_blue_green_info", "Always 1. The labels describe a blue/green deployment.");
  for (const BlueGreenJson& one : deployments) {
    const auto label = [&one](const char* key) { return one.at(key).get<std::string>(); };
    text.Add({{"name", label("name")},
              {"state", label("state")},
              {"blue", label("blue")},
              {"green", label("green")},
              {"production", label("production")}},
             1);
  }
  text.Begin("sixfold_blue_green_lag_seconds",
             "The lag of the standby, or -1 unless it is known to be replicating.");
  for (const BlueGreenJson& one : deployments) {
    const BlueGreenJson& lag_s = one.at("replication").at("lag_s");
    text.Add({{"name", one.at("name").get<std::string>()}},
             lag_s.is_null() ? -1 : lag_s.get<double>());
  }
  return text.text();
}

}  // namespace sixfold::control

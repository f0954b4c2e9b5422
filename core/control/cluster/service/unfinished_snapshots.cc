#include "core/control/cluster/service/unfinished_snapshots.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/control/cluster/backup/backup_service.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

namespace sixfold::control {
namespace {

/// Describes a kind of operation that creates a snapshot.
struct SnapshotOperation {
  const char* kind;
  const char* name_parameter;
  const char* state;
};

constexpr SnapshotOperation kSnapshotOperations[] = {
    {kCreateSnapshotKind, "name", "creating"},
    {kCopySnapshotKind, "new_name", "copying"},
    {kDeleteClusterKind, "final_snapshot", "creating"}};

void AppendUnfinishedSnapshots(const ManagedCluster* cluster, nlohmann::json& list) {
  if (cluster == nullptr) return;
  for (const SnapshotOperation& each : kSnapshotOperations) {
    for (const OperationRecord& operation : cluster->operations().Unfinished(each.kind)) {
      const auto parameters = ParseJsonText(operation.parameters);
      const std::string name = parameters.value(each.name_parameter, "");
      if (name.empty()) continue;
      list.push_back({{"name", name},
                      {"cluster", operation.cluster},
                      {"state", each.state},
                      {"created_us", operation.started_us},
                      {"tags", parameters.value("tags", nlohmann::json::object())}});
    }
  }
}

}  // namespace

std::string ListUnfinishedSnapshots(const RuntimeClusters& clusters) {
  auto list = nlohmann::json::array();
  AppendUnfinishedSnapshots(clusters.FindRunning(clusters.owner().id), list);
  for (const auto& [id, record] : clusters.catalog().records())
    AppendUnfinishedSnapshots(clusters.FindRunning(id), list);
  return FormatJson(list);
}

}  // namespace sixfold::control

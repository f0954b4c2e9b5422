// The routes of the continuous backup, snapshots and backtracks.
#include "core/base/utc_time.h"
#include "core/control/api/api_exchange.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/backup/backup_service.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

namespace sixfold::control {
namespace {

void ShowBackup(Exchange& call) {
  SendOk(call.reply, {{"backup", call.features.backup->DescribeBackup()}});
}

void VerifyBackup(Exchange& call) { OperationReply(call)(call.features.backup->VerifyBackup()); }

void ClaimBackup(Exchange& call) {
  OperationReply(call)(call.features.backup->ClaimBackup(QueryText(call, "from").value_or("")));
}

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

/// Lists the snapshots that operations on this host are still creating, for all clusters.
nlohmann::json ListUnfinishedSnapshots(const RuntimeClusters& clusters) {
  auto list = nlohmann::json::array();
  AppendUnfinishedSnapshots(clusters.FindRunning(clusters.owner().id), list);
  for (const auto& [id, record] : clusters.catalog().records())
    AppendUnfinishedSnapshots(clusters.FindRunning(id), list);
  return list;
}

/// Lists a location. Without `with_volumes`, the response has only the snapshots.
void SendBackupListing(Exchange& call, bool with_volumes) {
  const std::string url = QueryText(call, "from").value_or("");
  // These are listed first, so that a snapshot that is finished meanwhile is in at least one list.
  ClusterLifecycle* const lifecycle = url.empty() ? call.features.lifecycle : nullptr;
  const auto unfinished =
      lifecycle ? ListUnfinishedSnapshots(lifecycle->clusters()) : nlohmann::json::array();
  const auto render = [with_volumes, unfinished](OrderedJson listing) {
    listing["unfinished"] = unfinished;
    if (!with_volumes) listing.erase("volumes");
    return listing;
  };
  call.features.backup->ListBackups(url, RenderedReply(call, render));
}

void ListBackups(Exchange& call) { SendBackupListing(call, /*with_volumes=*/true); }
void ListSnapshots(Exchange& call) { SendBackupListing(call, /*with_volumes=*/false); }

void ShowBackupSpec(Exchange& call) {
  call.features.backup->ReadSpec(
      QueryText(call, "from").value_or(""), QueryText(call, "source").value_or(""),
      QueryText(call, "snapshot").value_or(""), DocumentReply(call, "configuration"));
}

void ShowSnapshot(Exchange& call) {
  const auto send = [reply = call.reply, name = call.name](StatusOr<OrderedJson> listing) {
    if (!listing.ok()) return SendError(reply, listing.status());
    for (OrderedJson& snapshot : (*listing)["snapshots"])
      if (snapshot["name"] == name) return SendOk(reply, {{"snapshot", snapshot}});
    SendError(reply, NotFound("snapshot {} does not exist; see `sixfoldctl snapshot list`", name));
  };
  call.features.backup->ListBackups("", send);
}

void CreateSnapshot(Exchange& call) {
  OperationReply(call)(call.features.backup->CreateSnapshot(call.body.value("name", ""),
                                                            call.body.value("tags", TextMap())));
}

void TagSnapshot(Exchange& call) {
  TextMap set;
  std::vector<std::string> remove;
  for (const auto& [name, value] : call.body.items()) {
    if (value.is_null())
      remove.push_back(name);
    else
      set[name] = value.get<std::string>();
  }
  call.features.backup->TagSnapshot(call.name, set, remove, DocumentReply(call, "snapshot"));
}

void CopySnapshot(Exchange& call) {
  const CopySnapshotRequest request{.name = call.name,
                                    .new_name = call.body.value("new_name", ""),
                                    .url = call.body.value("from", ""),
                                    .to_url = call.body.value("to", ""),
                                    .tags = call.body.value("tags", TextMap())};
  OperationReply(call)(call.features.backup->CopySnapshot(request));
}

void ExportSnapshot(Exchange& call) {
  auto request = call.body.get<ExportSnapshotRequest>();
  request.name = call.name;
  request.url = call.body.value("from", "");
  OperationReply(call)(call.features.backup->ExportSnapshot(request));
}

void DeleteSnapshot(Exchange& call) {
  const std::string url = QueryText(call, "from").value_or("");
  OperationReply(call)(call.features.backup->DeleteSnapshot(call.name, url));
}

// Backtracks.

ResultCallback<BacktrackStatus> BacktrackReply(const Exchange& call) {
  return RenderedReply(call, [window_s = call.features.backtracks->window_s()](const auto& status) {
    return OrderedJson{{"backtrack", BacktrackStatusJson(status, window_s, /*with_history=*/true)}};
  });
}

void RequestBacktracks(Exchange& call) {
  std::optional<int64_t> target_us;
  if (const auto to = QueryText(call, "to")) {
    const StatusOr<int64_t> parsed = ParseAbsoluteOrRelativeTime(*to, call.clock.WallMicros());
    if (!parsed.ok()) return SendError(call.reply, parsed.status());
    target_us = *parsed;
  }
  call.features.backtracks->Describe(target_us, BacktrackReply(call));
}

/// A paused cluster answers with the writer's last report if that is enough.
void ListBacktracks(Exchange& call) {
  if (call.features.pause->state() == PauseState::kRunning) return RequestBacktracks(call);
  const Backtracks& backtracks = *call.features.backtracks;
  if (QueryText(call, "to") || (!backtracks.latest() && backtracks.window_s() != 0))
    return HandleWhenRunning(call, RequestBacktracks);
  BacktrackReply(call)(backtracks.latest().value_or(BacktrackStatus()));
}

void StartBacktrack(Exchange& call) {
  if (!call.body.contains("to"))
    return SendError(call.reply, InvalidArgument("\"to\", the time to backtrack to, is required"));
  const StatusOr<int64_t> target_us =
      ParseAbsoluteOrRelativeTime(call.body["to"].get<std::string>(), call.clock.WallMicros());
  if (!target_us.ok()) return SendError(call.reply, target_us.status());
  call.features.backtracks->Start(*target_us, OperationReply(call));
}

}  // namespace

std::vector<RouteHandler> BackupRoutes() {
  using enum ApiRole;
  using enum RouteNeed;
  return {
      {{"GET", "/v1/backup", kViewer}, ShowBackup},
      {{"GET", "/v1/backup/contents", kViewer}, ListBackups},
      {{"GET", "/v1/backup/configuration", kAdmin}, ShowBackupSpec},
      {{"POST", "/v1/backup/verify", kOperator}, VerifyBackup, kProcesses},
      {{"POST", "/v1/backup/claim", kAdmin}, ClaimBackup},
      {{"GET", "/v1/snapshots", kViewer}, ListSnapshots},
      {{"POST", "/v1/snapshots", kOperator}, CreateSnapshot, kProcesses},
      {{"GET", "/v1/snapshots/*", kViewer}, ShowSnapshot},
      {{"PUT", "/v1/snapshots/*/tags", kAdmin}, TagSnapshot},
      {{"POST", "/v1/snapshots/*/copy", kAdmin}, CopySnapshot},
      {{"POST", "/v1/snapshots/*/export", kAdmin}, ExportSnapshot},
      {{"DELETE", "/v1/snapshots/*", kAdmin}, DeleteSnapshot},
      {{"GET", "/v1/backtracks", kViewer}, ListBacktracks},
      {{"POST", "/v1/backtracks", kAdmin}, StartBacktrack, kProcesses},
  };
}

}  // namespace sixfold::control

// The routes of the continuous backup, snapshots and backtracks.
#include "core/base/input/spelling.h"
#include "core/base/utc_time.h"
#include "core/control/api/api_exchange.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/backup/backup_service.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

namespace sixfold::control {
namespace {

BackupService& SnapshotsOf(const Exchange& call) {
  return call.cluster != nullptr ? call.cluster->backup : call.deployment.snapshots;
}

void ShowBackup(Exchange& call) {
  SendOk(call.reply, {{"backup", call.cluster->backup.DescribeBackup()}});
}

void VerifyBackup(Exchange& call) { OperationReply(call)(call.cluster->backup.VerifyBackup()); }

void ClaimBackup(Exchange& call) {
  OperationReply(call)(call.cluster->backup.ClaimBackup(QueryText(call, "from").value_or("")));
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

void AppendUnfinishedSnapshots(const Operations& operations, nlohmann::json& list) {
  for (const SnapshotOperation& each : kSnapshotOperations) {
    for (const OperationRecord& operation : operations.Unfinished(each.kind)) {
      const std::string name = operation.parameters.Text(each.name_parameter);
      if (name.empty()) continue;
      list.push_back({{"name", name},
                      {"cluster", operation.cluster},
                      {"state", each.state},
                      {"created_us", operation.started_us},
                      {"tags", operation.ParametersAs<BackupJobRequest>().tags}});
    }
  }
}

/// Lists the snapshots that operations on this host are still creating, for all clusters.
nlohmann::json ListUnfinishedSnapshots(const DeploymentServices& deployment) {
  auto list = nlohmann::json::array();
  AppendUnfinishedSnapshots(deployment.operations, list);
  for (const auto& [id, record] : deployment.clusters.catalog().records())
    if (const ManagedCluster* const cluster = deployment.clusters.FindRunning(id))
      AppendUnfinishedSnapshots(cluster->operations(), list);
  return list;
}

/// Lists a location. Without `with_volumes`, the response has only the snapshots.
void SendBackupListing(Exchange& call, bool with_volumes) {
  const std::string url = QueryText(call, "from").value_or("");
  // These are listed first, so that a snapshot that is finished meanwhile is in at least one list.
  const auto unfinished =
      url.empty() ? ListUnfinishedSnapshots(call.deployment) : nlohmann::json::array();
  const auto render = [with_volumes, unfinished](OrderedJson listing) {
    listing["unfinished"] = unfinished;
    if (!with_volumes) listing.erase("volumes");
    return listing;
  };
  SnapshotsOf(call).ListBackups(url, RenderedReply(call, render));
}

void ListBackups(Exchange& call) { SendBackupListing(call, /*with_volumes=*/true); }
void ListSnapshots(Exchange& call) { SendBackupListing(call, /*with_volumes=*/false); }

void ShowBackupSpec(Exchange& call) {
  call.cluster->backup.ReadSpec(
      QueryText(call, "from").value_or(""), QueryText(call, "source").value_or(""),
      QueryText(call, "snapshot").value_or(""), MemberReply(call, "configuration"));
}

void ShowSnapshot(Exchange& call) {
  const auto send = [reply = call.reply, name = call.name](const auto& listing) {
    if (!listing.ok()) return SendError(reply, listing.status());
    if (const auto* snapshot = listing->FindSnapshot(name))
      return SendOk(reply, {{"snapshot", *snapshot}});
    std::vector<std::string> names;
    for (const auto& snapshot : listing->snapshots) names.push_back(snapshot.name);
    SendError(reply, NotFound("snapshot {} does not exist; see `sixfoldctl snapshot list`{}", name,
                              DidYouMean(ClosestName(name, names))));
  };
  SnapshotsOf(call).ListBackups("", send);
}

void CreateSnapshot(Exchange& call) {
  OperationReply(call)(call.cluster->backup.CreateSnapshot(call.body.value("name", ""),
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
  SnapshotsOf(call).TagSnapshot(call.name, set, remove, MemberReply(call, "snapshot"));
}

void CopySnapshot(Exchange& call) {
  const CopySnapshotRequest request{.name = call.name,
                                    .new_name = call.body.value("new_name", ""),
                                    .url = call.body.value("from", ""),
                                    .to_url = call.body.value("to", ""),
                                    .tags = call.body.value("tags", TextMap())};
  OperationReply(call)(SnapshotsOf(call).CopySnapshot(request));
}

void ExportSnapshot(Exchange& call) {
  auto request = call.body.get<ExportSnapshotRequest>();
  request.name = call.name;
  request.url = call.body.value("from", "");
  OperationReply(call)(SnapshotsOf(call).ExportSnapshot(request));
}

void DeleteSnapshot(Exchange& call) {
  const std::string url = QueryText(call, "from").value_or("");
  OperationReply(call)(SnapshotsOf(call).DeleteSnapshot(call.name, url));
}

// Backtracks.

ResultCallback<BacktrackStatus> BacktrackReply(const Exchange& call) {
  return RenderedReply(call, [window_s = call.cluster->backtracks.window_s()](const auto& status) {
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
  call.cluster->backtracks.Describe(target_us, BacktrackReply(call));
}

/// A paused cluster answers with the writer's last report if that is enough.
void ListBacktracks(Exchange& call) {
  if (call.cluster->pause.state() == PauseState::kRunning) return RequestBacktracks(call);
  const Backtracks& backtracks = call.cluster->backtracks;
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
  call.cluster->backtracks.Start(*target_us, OperationReply(call));
}

}  // namespace

std::vector<RouteHandler> BackupRoutes() {
  using enum ApiRole;
  using enum RouteNeed;
  return {
      {{"GET", "/v1/backup", kViewer}, ShowBackup},
      {{"GET", "/v1/backup/contents", kViewer}, ListBackups, kSnapshots},
      {{"GET", "/v1/backup/configuration", kAdmin}, ShowBackupSpec},
      {{"POST", "/v1/backup/verify", kOperator}, VerifyBackup, kProcesses},
      {{"POST", "/v1/backup/claim", kAdmin}, ClaimBackup},
      {{"GET", "/v1/snapshots", kViewer}, ListSnapshots, kSnapshots},
      {{"POST", "/v1/snapshots", kOperator}, CreateSnapshot, kProcesses},
      {{"GET", "/v1/snapshots/*", kViewer}, ShowSnapshot, kSnapshots},
      {{"PUT", "/v1/snapshots/*/tags", kAdmin}, TagSnapshot, kSnapshots},
      {{"POST", "/v1/snapshots/*/copy", kAdmin}, CopySnapshot, kSnapshots},
      {{"POST", "/v1/snapshots/*/export", kAdmin}, ExportSnapshot, kSnapshots},
      {{"DELETE", "/v1/snapshots/*", kAdmin}, DeleteSnapshot, kSnapshots},
      {{"GET", "/v1/backtracks", kViewer}, ListBacktracks},
      {{"POST", "/v1/backtracks", kAdmin}, StartBacktrack, kProcesses},
  };
}

}  // namespace sixfold::control

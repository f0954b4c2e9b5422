// The routes for the continuous backup and for snapshots.
#include "core/base/json_text.h"
#include "core/control/api/api_exchange.h"
#include "core/control/cluster/backup/backup_service.h"
#include "core/control/cluster/service/unfinished_snapshots.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

namespace sixfold::control {
namespace {

void ShowBackup(Exchange& call) {
  call.reply(200, fmt::format(R"({{"ok":true,"backup":{}}})",
                              EncodeBackupStatus(call.features.backup->DescribeBackup())));
}

void VerifyBackup(Exchange& call) {
  SendOperation(call.reply, call.features.backup->VerifyBackup());
}

void ClaimBackup(Exchange& call) {
  SendOperation(call.reply,
                call.features.backup->ClaimBackup(QueryText(call, "from").value_or("")));
}

/// Lists a location. Without `with_volumes`, the response has only the snapshots.
void SendBackupListing(Exchange& call, bool with_volumes) {
  const std::string url = QueryText(call, "from").value_or("");
  // These are listed first, so that a snapshot that is finished meanwhile is in at least one list.
  ClusterLifecycle* const lifecycle = url.empty() ? call.features.lifecycle : nullptr;
  const std::string unfinished =
      lifecycle != nullptr ? ListUnfinishedSnapshots(lifecycle->clusters()) : "[]";
  call.features.backup->ListBackups(
      url, [reply = call.reply, with_volumes, unfinished](const StatusOr<std::string>& listing) {
        if (!listing.ok()) return SendError(reply, listing.status());
        OrderedJson json{{"ok", true}};
        json.update(ParseJsonText<OrderedJson>(*listing));
        json["unfinished"] = ParseJsonText<OrderedJson>(unfinished);
        if (!with_volumes) json.erase("volumes");
        reply(200, Serialize(json));
      });
}

void ListBackups(Exchange& call) { SendBackupListing(call, /*with_volumes=*/true); }
void ListSnapshots(Exchange& call) { SendBackupListing(call, /*with_volumes=*/false); }

void ShowSnapshot(Exchange& call) {
  const auto send = [reply = call.reply, name = call.name](const StatusOr<std::string>& listing) {
    if (!listing.ok()) return SendError(reply, listing.status());
    OrderedJson json = ParseJsonText<OrderedJson>(*listing);
    for (OrderedJson& snapshot : json["snapshots"])
      if (snapshot["name"] == name)
        return reply(200, Serialize({{"ok", true}, {"snapshot", snapshot}}));
    SendError(reply, NotFound("snapshot {} does not exist; see `sixfoldctl snapshot list`", name));
  };
  call.features.backup->ListBackups("", send);
}

void CreateSnapshot(Exchange& call) {
  SendOperation(call.reply, call.features.backup->CreateSnapshot(
                                call.body.value("name", ""), call.body.value("tags", TextMap())));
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
  call.features.backup->TagSnapshot(
      call.name, set, remove, [reply = call.reply](const StatusOr<std::string>& snapshot) {
        if (!snapshot.ok()) return SendError(reply, snapshot.status());
        reply(200, fmt::format(R"({{"ok":true,"snapshot":{}}})", *snapshot));
      });
}

void CopySnapshot(Exchange& call) {
  const CopySnapshotRequest request{.name = call.name,
                                    .new_name = call.body.value("new_name", ""),
                                    .url = call.body.value("from", ""),
                                    .to_url = call.body.value("to", ""),
                                    .tags = call.body.value("tags", TextMap())};
  SendOperation(call.reply, call.features.backup->CopySnapshot(request));
}

void ExportSnapshot(Exchange& call) {
  ExportSnapshotRequest request{
      .name = call.name, .url = call.body.value("from", ""), .to_url = call.body.value("to", "")};
  request.only = call.body.value("only", request.only);
  request.compression = call.body.value("compression", request.compression);
  request.null_text = call.body.value("null", request.null_text);
  request.file_mib = call.body.value("file_mib", request.file_mib);
  request.annotations = call.body.value("annotations", request.annotations);
  SendOperation(call.reply, call.features.backup->ExportSnapshot(request));
}

void DeleteSnapshot(Exchange& call) {
  const std::string url = QueryText(call, "from").value_or("");
  SendOperation(call.reply, call.features.backup->DeleteSnapshot(call.name, url));
}

constexpr RouteHandler kBackupRoutes[] = {
    {{"GET", "/v1/backup"}, ShowBackup},
    {{"GET", "/v1/backup/contents"}, ListBackups},
    {{"POST", "/v1/backup/verify"}, VerifyBackup},
    {{"POST", "/v1/backup/claim"}, ClaimBackup},
    {{"GET", "/v1/snapshots"}, ListSnapshots},
    {{"POST", "/v1/snapshots"}, CreateSnapshot},
    {{"GET", "/v1/snapshots/*"}, ShowSnapshot},
    {{"PUT", "/v1/snapshots/*/tags"}, TagSnapshot},
    {{"POST", "/v1/snapshots/*/copy"}, CopySnapshot},
    {{"POST", "/v1/snapshots/*/export"}, ExportSnapshot},
    {{"DELETE", "/v1/snapshots/*"}, DeleteSnapshot},
};

}  // namespace

std::span<const RouteHandler> BackupRoutes() { return kBackupRoutes; }

}  // namespace sixfold::control

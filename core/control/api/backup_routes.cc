// The routes for the continuous backup and for snapshots.
#include "core/control/api/api_exchange.h"
#include "core/control/backup/backup_service.h"

namespace sixfold::control {
namespace {

void ShowBackup(Exchange& call) {
  call.reply(200, fmt::format(R"({{"ok":true,"backup":{}}})",
                              EncodeBackupStatus(call.features.backup->DescribeBackup())));
}

void VerifyBackup(Exchange& call) {
  SendOperation(call.reply, call.features.backup->VerifyBackup());
}

/// Lists a location. Without `with_volumes`, the response has only the snapshots.
void SendBackupListing(Exchange& call, bool with_volumes) {
  const std::string url = QueryText(call, "from").value_or("");
  // Another location is read with the server's credentials and file permissions.
  if (!url.empty() && call.request.role < ApiRole::kAdmin)
    return SendError(call.reply, 403, "listing another backup location requires the admin role");
  call.features.backup->ListBackups(
      url, [reply = call.reply, with_volumes](const StatusOr<std::string>& listing) {
        if (!listing.ok()) return SendError(reply, listing.status());
        OrderedJson json{{"ok", true}};
        json.update(OrderedJson::parse(*listing));
        if (!with_volumes) json.erase("volumes");
        reply(200, Serialize(json));
      });
}

void ListBackups(Exchange& call) { SendBackupListing(call, /*with_volumes=*/true); }
void ListSnapshots(Exchange& call) { SendBackupListing(call, /*with_volumes=*/false); }

void CreateSnapshot(Exchange& call) {
  SendOperation(call.reply, call.features.backup->CreateSnapshot(call.body.value("name", "")));
}

void CopySnapshot(Exchange& call) {
  const CopySnapshotRequest request{.name = call.name,
                                    .new_name = call.body.value("new_name", ""),
                                    .url = call.body.value("from", ""),
                                    .to_url = call.body.value("to", "")};
  SendOperation(call.reply, call.features.backup->CopySnapshot(request));
}

void DeleteSnapshot(Exchange& call) {
  const std::string url = QueryText(call, "from").value_or("");
  SendOperation(call.reply, call.features.backup->DeleteSnapshot(call.name, url));
}

constexpr RouteHandler kBackupRoutes[] = {
    {{ApiRole::kViewer, "GET", "/v1/backup"}, ShowBackup},
    {{ApiRole::kViewer, "GET", "/v1/backup/contents"}, ListBackups},
    {{ApiRole::kOperator, "POST", "/v1/backup/verify"}, VerifyBackup},
    {{ApiRole::kViewer, "GET", "/v1/snapshots"}, ListSnapshots},
    {{ApiRole::kOperator, "POST", "/v1/snapshots"}, CreateSnapshot},
    {{ApiRole::kAdmin, "POST", "/v1/snapshots/*/copy"}, CopySnapshot},
    {{ApiRole::kAdmin, "DELETE", "/v1/snapshots/*"}, DeleteSnapshot},
};

}  // namespace

std::span<const RouteHandler> BackupRoutes() { return kBackupRoutes; }

}  // namespace sixfold::control

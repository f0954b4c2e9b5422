// The routes that apply a configuration file and export a spec. The parameter "cluster" selects
// another cluster of the deployment, which need not be running.
#include "core/control/api/api_exchange.h"
#include "core/control/cluster/service/cluster_service.h"
#include "core/control/fleet/lifecycle/cluster_modification.h"

namespace sixfold::control {
namespace {

/// A file contains secrets, and can name any path on the host. A token must not be enough for that.
bool RefuseIfRemote(const Exchange& call) {
  if (call.request.address.empty()) return false;
  SendError(
      call.reply, 403,
      "configuration files are exchanged only through the Unix socket; use sixfoldctl on a host");
  return true;
}

void ApplyConfiguration(Exchange& call) {
  const ApplyRequest request{
      .cluster = call.body.value("cluster", call.service.id()),
      .path = call.body.value("config", ""),
      .text = call.body.value("yaml", ""),
      .permissions = {.force = call.body.value("force", QueryText(call, "force") == "true"),
                      .overwrite = call.body.value("overwrite", false)},
      .dry_run = call.body.value("check", false)};
  if (!request.text.empty() && !request.dry_run && RefuseIfRemote(call)) return;
  ApplyFileToCluster(*call.features.clusters, request, ChangeReply(call));
}

void ExportConfiguration(Exchange& call) {
  if (RefuseIfRemote(call)) return;
  const SpecCatalog& specs = call.features.clusters->specs();
  const std::string id = QueryText(call, "cluster").value_or(call.service.id());
  specs.store().Refresh([&specs, id, reply = call.reply](const Status& read) {
    const auto cluster = specs.Find(id);
    if (!cluster.ok()) return SendError(reply, read.ok() ? cluster.status() : read);
    OrderedJson json{{"ok", true},
                     {"revision", (*cluster)->generation},
                     {"yaml", ExportCluster(specs, **cluster)}};
    if (!read.ok())
      json["warning"] =
          fmt::format("this is the last copy on this host, because {}", MessageOf(read));
    reply(200, Serialize(json));
  });
}

constexpr RouteHandler kConfigurationRoutes[] = {
    {{"POST", "/v1/apply"}, ApplyConfiguration},
    {{"GET", "/v1/configuration"}, ExportConfiguration},
};

}  // namespace

std::span<const RouteHandler> ConfigurationRoutes() { return kConfigurationRoutes; }

}  // namespace sixfold::control

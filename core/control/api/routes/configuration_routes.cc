// The routes that change the instances, endpoints and settings of a cluster.

#include "core/cluster/messages/instance_commands.h"
#include "core/control/api/api_exchange.h"
#include "core/control/api/status_json.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/cluster/service/membership.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/lifecycle/cluster_modification.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

/// Returns the time that open transactions get to finish.
StatusOr<uint64_t> DrainTimeoutMs(const Exchange& call) {
  constexpr uint64_t kDefaultSeconds = 5;
  constexpr uint64_t kMaxSeconds = 600;
  const OrderedJson seconds = call.body.value("drain_timeout_s", OrderedJson(kDefaultSeconds));
  if (!seconds.is_number_unsigned() || seconds.get<uint64_t>() > kMaxSeconds)
    return InvalidArgument("\"drain_timeout_s\" must be an integer from 0 to {}", kMaxSeconds);
  return seconds.get<uint64_t>() * 1000;
}

/// Applies a patch that does not move endpoints.
void PatchTargetCluster(const Exchange& call, const ClusterPatch& patch) {
  CHECK(!patch.contains("port"));
  const auto edit = [patch](ClusterSpec& spec, const ClusterConfig& cluster) {
    return ApplyClusterPatch(spec, cluster, patch, /*check_address=*/nullptr);
  };
  call.cluster->editor.Edit(edit, {}, ChangeReply(call));
}

/// Applies `patch`, which contains the body. The members of the body must be scalars.
void ModifyWithBody(const Exchange& call, const OrderedJson& patch) {
  for (const auto& [key, value] : call.body.items())
    if (value.is_structured())
      return SendError(
          call.reply, InvalidArgument("{}: expected a string, a number, true, false or null", key));
  PatchTargetCluster(call, patch);
}

// Failover and reboot.

void FailOver(Exchange& call) {
  if (call.body.contains("to") && !call.body["to"].is_string())
    return SendError(call.reply, 400, R"(expected {"to": "<instance>"} or {})");
  const auto timeout_ms = DrainTimeoutMs(call);
  if (!timeout_ms.ok()) return SendError(call.reply, timeout_ms.status());
  const auto render = [](const FailoverResult& result) {
    return JSON_MEMBERS(result, epoch, writer);
  };
  call.cluster->failover.Failover(call.body.value("to", ""), *timeout_ms,
                                  RenderedReply(call, render));
}

void RebootInstance(Exchange& call) {
  const auto timeout_ms = DrainTimeoutMs(call);
  if (!timeout_ms.ok()) return SendError(call.reply, timeout_ms.status());
  call.cluster->failover.Reboot(call.name, *timeout_ms,
                                StatusReply(call, {{"instance", call.name}}));
}

void PauseCluster(Exchange& call) {
  call.cluster->pause.Pause(StatusReply(call, {{"state", "paused"}}));
}

void ResumeCluster(Exchange& call) {
  call.cluster->pause.WhenRunning("a request to resume", StatusReply(call, {{"state", "running"}}));
}

// Configuration.

/// Reads the change of an instance or an endpoint. The path names it, or else the member
/// `name_key`.
ResourceChange ResourceChangeOf(const Exchange& call, const char* name_key) {
  ResourceChange change{call.name.empty() ? call.body.value(name_key, "") : call.name};
  for (const auto& [key, value] : call.body.items())
    if (key != name_key && key != "force") change.values[key] = value;
  change.force = HasFlag(call, "force");
  return change;
}

/// Sends an error and returns false unless the body has the string `key`.
bool HasString(const Exchange& call, const char* key) {
  if (call.body.contains(key) && call.body[key].is_string()) return true;
  SendError(call.reply, 400, fmt::format("the request body must contain the string \"{}\"", key));
  return false;
}

void AddInstance(Exchange& call) {
  if (HasString(call, "id"))
    call.cluster->membership.AddInstance(ResourceChangeOf(call, "id"), ChangeReply(call));
}
void ChangeInstance(Exchange& call) {
  call.cluster->membership.Modify("instances", ResourceChangeOf(call, "id"), ChangeReply(call));
}
void RemoveInstance(Exchange& call) {
  if (HasFlag(call, "cascade"))
    return call.cluster->membership.RemoveInstance(call.name, ChangeReply(call));
  call.cluster->membership.DeleteInstance(ResourceChangeOf(call, "id"), ChangeReply(call));
}
void AddEndpoint(Exchange& call) {
  if (HasString(call, "name"))
    call.cluster->membership.AddEndpoint(ResourceChangeOf(call, "name"), ChangeReply(call));
}
void ChangeEndpoint(Exchange& call) {
  call.cluster->membership.Modify("endpoints", ResourceChangeOf(call, "name"), ChangeReply(call));
}
void RemoveEndpoint(Exchange& call) {
  call.cluster->membership.DeleteEndpoint(ResourceChangeOf(call, "name"), ChangeReply(call));
}

void ShowParameters(Exchange& call) {
  SendOk(call.reply, {{"parameters", call.cluster->config.parameters}});
}

void ShowInstanceParameters(Exchange& call) {
  call.cluster->supervisor.instances().SendCommand(call.name,
                                                   EncodeCommand(messages::ParametersCommand{}),
                                                   /*timeout_ms=*/5'000, DocumentReply(call));
}

void ChangeParameters(Exchange& call) { ModifyWithBody(call, {{"parameters", call.body}}); }

void ChangeInstanceParameters(Exchange& call) {
  ModifyWithBody(call, {{"instances", {{call.name, {{"parameters", call.body}}}}}});
}

void ChangeTags(Exchange& call) { ModifyWithBody(call, {{"tags", call.body}}); }

void ChangeAutoScaling(Exchange& call) { ModifyWithBody(call, {{"auto_scaling", call.body}}); }

void DisableAutoScaling(Exchange& call) { PatchTargetCluster(call, {{"auto_scaling", nullptr}}); }

void ShowServerless(Exchange& call) {
  call.cluster->storage.monitor().Refresh([reply = call.reply, &view = call.cluster->view] {
    SendOk(reply, ServerlessJson(view.Describe()));
  });
}

void ChangeServerless(Exchange& call) {
  if (call.body.empty())
    return SendError(call.reply, 400, "expected min_acu, max_acu or pause_after_s");
  ModifyWithBody(call, {{"serverless", call.body}});
}

void DisableServerless(Exchange& call) { PatchTargetCluster(call, {{"serverless", nullptr}}); }

void ChangeWindow(Exchange& call) {
  const OrderedJson& window = call.body["window"];
  if (!window.is_string())
    return SendError(call.reply, 400, R"(expected {"window": "sun:03:00-sun:04:00"})");
  PatchTargetCluster(call, {{"maintenance_window", window.get<std::string>()}});
}

void RemoveWindow(Exchange& call) { PatchTargetCluster(call, {{"maintenance_window", nullptr}}); }

// The routes that apply a configuration file and export a spec. The parameter "cluster" selects
// another cluster of the deployment, which need not be running.

/// A file contains secrets, and can name any path on the host. A token must not be enough for that.
bool RefuseIfRemote(const Exchange& call) {
  if (call.request.address.empty()) return false;
  SendError(
      call.reply, 403,
      "configuration files are exchanged only through the Unix socket; use sixfoldctl on a host");
  return true;
}

void ApplyConfiguration(Exchange& call) {
  const ApplyRequest request{.cluster = call.body.value("cluster", call.cluster_id),
                             .path = call.body.value("config", ""),
                             .text = call.body.value("yaml", ""),
                             .permissions = {.force = HasFlag(call, "force"),
                                             .overwrite = call.body.value("overwrite", false)},
                             .dry_run = call.body.value("check", false)};
  if (!request.text.empty() && !request.dry_run && RefuseIfRemote(call)) return;
  ApplyFileToCluster(call.deployment.clusters, request, ChangeReply(call));
}

void ExportConfiguration(Exchange& call) {
  if (RefuseIfRemote(call)) return;
  const SpecCatalog& specs = call.deployment.clusters.specs();
  const std::string id = QueryText(call, "cluster").value_or(call.cluster_id);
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

}  // namespace

std::vector<RouteHandler> ConfigurationRoutes() {
  using enum ApiRole;
  using enum RouteNeed;
  return {
      {{"POST", "/v1/failover", kOperator}, FailOver, kProcesses},
      {{"POST", "/v1/instances", kAdmin}, AddInstance, kProcesses},
      {{"PUT", "/v1/instances/*", kAdmin}, ChangeInstance},
      {{"DELETE", "/v1/instances/*", kAdmin}, RemoveInstance, kProcesses},
      {{"POST", "/v1/instances/*/reboot", kOperator}, RebootInstance, kProcesses},
      {{"GET", "/v1/instances/*/parameters", kViewer}, ShowInstanceParameters, kProcesses},
      {{"PUT", "/v1/instances/*/parameters", kAdmin}, ChangeInstanceParameters},
      {{"GET", "/v1/parameters", kViewer}, ShowParameters},
      {{"PUT", "/v1/parameters", kAdmin}, ChangeParameters},
      {{"PUT", "/v1/tags", kAdmin}, ChangeTags},
      {{"PUT", "/v1/auto_scaling", kAdmin}, ChangeAutoScaling},
      {{"DELETE", "/v1/auto_scaling", kAdmin}, DisableAutoScaling},
      {{"GET", "/v1/serverless", kViewer}, ShowServerless},
      {{"PUT", "/v1/serverless", kAdmin}, ChangeServerless},
      {{"DELETE", "/v1/serverless", kAdmin}, DisableServerless},
      {{"PUT", "/v1/maintenance_window", kAdmin}, ChangeWindow},
      {{"DELETE", "/v1/maintenance_window", kAdmin}, RemoveWindow},
      {{"POST", "/v1/endpoints", kAdmin}, AddEndpoint},
      {{"PUT", "/v1/endpoints/*", kAdmin}, ChangeEndpoint},
      {{"DELETE", "/v1/endpoints/*", kAdmin}, RemoveEndpoint},
      {{"POST", "/v1/pause", kOperator}, PauseCluster},
      {{"POST", "/v1/resume", kOperator}, ResumeCluster},
      {{"POST", "/v1/apply", kAdmin}, ApplyConfiguration, kDeployment},
      {{"GET", "/v1/configuration", kAdmin}, ExportConfiguration, kDeployment},
  };
}

}  // namespace sixfold::control

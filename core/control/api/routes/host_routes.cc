// The routes of hosts, upgrades, copies, disks, storage nodes and their encryption.
#include "core/cluster/messages/storage_commands.h"
#include "core/control/api/api_exchange.h"
#include "core/control/cluster/encryption/encryption_service.h"
#include "core/control/fleet/growth/growth_service.h"
#include "core/control/host/disks/disk_service.h"
#include "core/control/host/enrollment/host_service.h"
#include "core/control/host/nodes/node_service.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/upgrade/cluster_upgrade.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDefaultJoinTokenValidityS = 3'600;

/// Returns the service, or sends an error and returns null.
HostService* HostServiceOf(const Exchange& call) {
  if (call.deployment.hosts == nullptr)
    SendError(call.reply, FailedPrecondition("this cluster runs on one host, so it has no hosts to "
                                             "manage; `sixfoldctl init` grows it to three"));
  return call.deployment.hosts;
}

OrderedJson HostEntryJson(const HostEntry& host) {
  OrderedJson json{{"name", host.config.name},
                   {"address", HostAddress(host.config)},
                   {"az", host.config.az},
                   {"leader", host.report.is_leader}};
  json.update(JSON_MEMBERS(host, state, self, storage_nodes, instances));
  if (host.state != "up") return json;
  const HostReport& report = host.report;
  json.update({{"revision", report.revision.applied},
               {"problem", report.revision.problem},
               {"has_ca_key", report.has_ca_key}});
  json.update(JSON_MEMBERS(report.resources, memory_bytes, available_memory_bytes, cpus, load));
  return json;
}

void ListHosts(Exchange& call) {
  OrderedJson json{{"ok", true}, {"revision", 0}, {"hosts", OrderedJson::array()}};
  if (const HostService* const hosts = call.deployment.hosts) {
    json["revision"] = hosts->latest_revision();
    for (const HostEntry& host : hosts->List()) json["hosts"].push_back(HostEntryJson(host));
  }
  call.reply(200, Serialize(json));
}

void AddHost(Exchange& call) {
  const int64_t port = call.body.value("port", int64_t{0});
  if (port < 0 || port > UINT16_MAX)
    return SendError(call.reply, 400, "\"port\" must be from 1 to 65535");
  const HostConfig host{call.body.value("name", ""), call.body.value("address", ""),
                        static_cast<uint16_t>(port), call.body.value("az", "")};
  const uint64_t valid_s = call.body.value("valid_s", kDefaultJoinTokenValidityS);
  HostService* const hosts = HostServiceOf(call);
  if (hosts == nullptr) return;
  hosts->Add(host, valid_s, call.body.value("token", ""),
             [reply = call.reply](const StatusOr<AddedHost>& added) {
               if (!added.ok()) return SendError(reply, added.status());
               OrderedJson json = ChangeSummaryJson(added->change);
               json.update({{"token", added->token}, {"until", added->expires_s}});
               reply(200, Serialize(json));
             });
}

void RemoveHost(Exchange& call) {
  if (HostService* const hosts = HostServiceOf(call)) hosts->Remove(call.name, ChangeReply(call));
}

void ProposeGrowth(Exchange& call) {
  const SpecValue body(call.body);
  const auto proposal = call.deployment.growth.Propose(body.get<GrowthRequest>(), body);
  if (!proposal.ok()) return SendError(call.reply, proposal.status());
  SendOk(call.reply,
         {{"configuration", proposal->configuration}, {"warnings", proposal->warnings}});
}

void StartGrowth(Exchange& call) {
  const auto operation = call.deployment.growth.Start();
  if (!operation.ok()) return SendError(call.reply, operation.status());
  *operation ? SendOk(call.reply, {{"operation", **operation}}) : SendOk(call.reply);
}

// The upgrade of this host's processes.

OrderedJson ReleaseJson(const Release& release) {
  return {{"version", release.version},
          {"min_feature_level", release.min_level},
          {"max_feature_level", release.max_level}};
}

OrderedJson UpgradeSummaryJson(const UpgradeStatus& status) {
  OrderedJson json = JSON_MEMBERS(status, cluster, feature_level);
  json.update({{"state", NameOf(status.state)}, {"policy", ToString(status.policy)}});
  return json;
}

OrderedJson UpgradeJson(const UpgradeStatus& status) {
  OrderedJson processes = OrderedJson::array();
  for (const auto& [process, release] : status.processes) {
    processes.push_back(JSON_MEMBERS(process, name, pid, outdated));
    processes.back().update(ReleaseJson(release));
  }
  return {{"installed", status.installed ? ReleaseJson(*status.installed) : OrderedJson()},
          {"step", status.step},
          {"problem", status.problem},
          {"done", status.processes.size() - status.CountOutdated()},
          {"total", status.processes.size()},
          {"sessions_kept", status.sessions.kept},
          {"sessions_closed", status.sessions.closed},
          {"processes", std::move(processes)}};
}

void ShowUpgrade(Exchange& call) {
  ClusterUpgrade& upgrade = call.cluster->upgrade;
  const UpgradeStatus status = upgrade.Describe();
  OrderedJson json = UpgradeSummaryJson(status);
  json.update(UpgradeJson(status));
  json["other_clusters"] = OrderedJson::array();
  for (const ClusterUpgrade* const other : upgrade.host().clusters()) {
    if (other == &upgrade) continue;
    json["other_clusters"].push_back(UpgradeSummaryJson(other->Describe()));
  }
  SendOk(call.reply, json);
}

void StartUpgrade(Exchange& call) {
  ClusterUpgrade& upgrade = call.cluster->upgrade;
  const bool all = call.body.value("all", false);
  for (ClusterUpgrade* const cluster : upgrade.host().clusters()) {
    if (cluster != &upgrade && !all) continue;
    if (const Status started = cluster->Start(); !started.ok())
      return SendError(call.reply, started);
  }
  ShowUpgrade(call);
}

// Storage. An unknown AZ is reported before any error in the body.

/// Returns the position in the configuration of the AZ that the path names.
StatusOr<size_t> RequestedAz(const Exchange& call) {
  const AzConfig* const az = call.cluster->config.FindAz(call.name);
  if (az == nullptr) return NotFound("the cluster has no AZ with that name");
  return static_cast<size_t>(az - call.cluster->config.azs.data());
}

void SendAdditionalNodeCommand(Exchange& call, const StorageNodeConfig& node,
                               const std::string& command) {
  constexpr uint64_t kTimeoutMs = 60'000;
  if (command != messages::CheckpointCommand::kCommand &&
      command != messages::HashCommand::kCommand)
    return SendError(call.reply, 400,
                     "an additional storage node accepts only the commands checkpoint and hash");
  call.cluster->storage.SendToNode(node, Serialize(call.body), kTimeoutMs, DocumentReply(call));
}

void SendStorageCommand(Exchange& call) {
  const auto node = call.cluster->config.FindStorageNode(call.name);
  const auto az = RequestedAz(call);
  if (!node.has_value()) return SendError(call.reply, az.status());
  const std::string command = call.body.value("cmd", "");
  if (!az.ok()) return SendAdditionalNodeCommand(call, *node, command);
  if (command != messages::DetachCommand::kCommand || HasFlag(call, "force")) {
    // The command may refer to a disk that was mounted a moment ago, or to one that hangs.
    return call.cluster->encryption.UnlockDisks(
        [&storage = call.cluster->storage, az, body = Serialize(call.body),
         done = DocumentReply(call)](const Status&) { storage.Send(*az, body, done); });
  }
  const auto copy = call.body.get<messages::CopySelection>().copy;
  if (!copy) return SendError(call.reply, 400, R"("copy" must be the numeric id of a copy)");
  call.cluster->storage.DetachIfSafe(*az, *copy, DocumentReply(call));
}

void DeclareLost(Exchange& call) {
  const auto az = RequestedAz(call);
  if (!az.ok()) return SendError(call.reply, az.status());
  call.cluster->storage.DeclareLost(*az, call.body.value("copies", std::vector<uint64_t>()),
                                    call.body.value("confirm", false), DocumentReply(call));
}

void ListDisks(Exchange& call) {
  call.cluster->disks.List([reply = call.reply](const auto& disks) {
    SendOk(reply, {{"disks", disks}});
  });
}

void AddDisk(Exchange& call) {
  call.cluster->disks.Add(call.body.value("az", ""), call.body.value("path", ""),
                          OperationReply(call));
}

void RemoveDisk(Exchange& call) {
  OperationReply(call)(call.cluster->disks.Remove(
      call.body.value("az", ""), call.body.value("path", ""), call.body.value("force", false)));
}

void ListStorageNodes(Exchange& call) { call.cluster->nodes.List(MemberReply(call, "nodes")); }

void AddStorageNode(Exchange& call) {
  for (const char* port : {"port", "read_port"}) {
    if (call.body.value(port, uint64_t{0}) > UINT16_MAX)
      return SendError(call.reply, InvalidArgument("{} must be at most {}", port, UINT16_MAX));
  }
  call.cluster->nodes.Add(call.body.get<StorageNodeConfig>(), OperationReply(call));
}

void RemoveStorageNode(Exchange& call) {
  OperationReply(call)(
      call.cluster->nodes.Remove(call.body.value("name", ""), call.body.value("lost", false)));
}

void GetEncryption(Exchange& call) {
  SendOk(call.reply, {{"encryption", call.cluster->encryption.Describe()}});
}

void RotateMasterKey(Exchange& call) {
  EncryptionService* const service = &call.cluster->encryption;
  service->Rotate(RenderedReply(call, [service](const RotationResult& result) {
    OrderedJson json = JSON_MEMBERS(result, backup_rotated, needed_keys);
    json["encryption"] = service->Describe();
    return json;
  }));
}

}  // namespace

std::vector<RouteHandler> HostRoutes() {
  using enum ApiRole;
  using enum RouteNeed;
  return {
      {{"POST", "/v1/storage/*", kOperator}, SendStorageCommand, kProcesses},
      {{"POST", "/v1/storage/*/declare-lost", kAdmin}, DeclareLost, kProcesses},
      {{"GET", "/v1/hosts", kViewer}, ListHosts, kDeployment},
      {{"POST", "/v1/hosts", kAdmin}, AddHost, kDeployment},
      {{"DELETE", "/v1/hosts/*", kAdmin}, RemoveHost, kDeployment},
      {{"POST", "/v1/growth/plan", kAdmin}, ProposeGrowth, kDeployment},
      {{"POST", "/v1/growth", kAdmin}, StartGrowth, kDeployment},
      {{"GET", "/v1/upgrade", kViewer}, ShowUpgrade},
      {{"POST", "/v1/upgrade", kAdmin}, StartUpgrade},
      {{"GET", "/v1/disks", kViewer}, ListDisks},
      {{"POST", "/v1/disks", kAdmin}, AddDisk, kProcesses},
      {{"POST", "/v1/disks/remove", kAdmin}, RemoveDisk, kProcesses},
      {{"GET", "/v1/nodes", kViewer}, ListStorageNodes},
      {{"POST", "/v1/nodes", kAdmin}, AddStorageNode, kProcesses},
      {{"POST", "/v1/nodes/remove", kAdmin}, RemoveStorageNode, kProcesses},
      {{"GET", "/v1/encryption", kViewer}, GetEncryption},
      {{"POST", "/v1/encryption/rotate", kAdmin}, RotateMasterKey},
  };
}

}  // namespace sixfold::control

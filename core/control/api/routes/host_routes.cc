// The routes that list, add and remove hosts.

#include "core/control/api/api_exchange.h"
#include "core/control/host/enrollment/host_service.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDefaultJoinTokenValidityS = 3'600;

/// Returns the service, or sends an error and returns null.
HostService* HostServiceOf(const Exchange& call) {
  if (call.features.hosts == nullptr)
    SendError(call.reply, FailedPrecondition(
                              "this cluster runs on one host or was created at run time, so it has "
                              "no hosts to manage; see the guide \"Adding and removing hosts\""));
  return call.features.hosts;
}

OrderedJson HostEntryJson(const HostEntry& host) {
  OrderedJson json{{"name", host.config.name},
                   {"address", HostAddress(host.config)},
                   {"az", host.config.az},
                   {"state", host.state},
                   {"self", host.self},
                   {"leader", host.report.is_leader},
                   {"storage_nodes", host.storage_nodes},
                   {"instances", host.instances}};
  if (host.state != "up") return json;
  const HostReport& report = host.report;
  json.update({{"revision", report.revision.applied},
               {"problem", report.revision.problem},
               {"has_ca_key", report.has_ca_key},
               {"memory_bytes", report.resources.memory_bytes},
               {"available_memory_bytes", report.resources.available_memory_bytes},
               {"cpus", report.resources.cpus},
               {"load", report.resources.load}});
  return json;
}

void ListHosts(Exchange& call) {
  OrderedJson json{{"ok", true}, {"revision", 0}, {"hosts", OrderedJson::array()}};
  if (const HostService* const hosts = call.features.hosts) {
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
  hosts->Add(host, valid_s, [reply = call.reply](const StatusOr<AddedHost>& added) {
    if (!added.ok()) return SendError(reply, added.status());
    OrderedJson json = ChangeSummaryJson(added->change);
    json.update({{"token", added->token}, {"until", added->expires_s}});
    reply(200, Serialize(json));
  });
}

void RemoveHost(Exchange& call) {
  if (HostService* const hosts = HostServiceOf(call)) hosts->Remove(call.name, ChangeReply(call));
}

constexpr RouteHandler kHostRoutes[] = {
    {{"GET", "/v1/hosts"}, ListHosts},
    {{"POST", "/v1/hosts"}, AddHost},
    {{"DELETE", "/v1/hosts/*"}, RemoveHost},
};

}  // namespace

std::span<const RouteHandler> HostRoutes() { return kHostRoutes; }

}  // namespace sixfold::control

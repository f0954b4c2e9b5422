#include "core/control/api/status_json.h"

#include <cmath>

namespace sixfold::control {
namespace {

using OrderedJson = nlohmann::ordered_json;

OrderedJson EndpointJson(const EndpointDescription& endpoint) {
  const EndpointConfig& config = endpoint.config;
  OrderedJson json{{"name", config.name},
                   {"type", ToString(config.type)},
                   {"address", endpoint.address},
                   {"targets", endpoint.targets},
                   {"tags", config.tags}};
  if (!config.aliases.empty()) json["aliases"] = config.aliases;
  if (config.readiness_port != 0) json["readiness_port"] = config.readiness_port;
  if (config.allow) {
    json["allow"] = OrderedJson::array();
    for (const NetworkRange& range : *config.allow) json["allow"].push_back(range.ToString());
  }
  if (config.type != EndpointType::kCustom) return json;
  json["role"] = ToString(config.role);
  json[config.exclude.empty() ? "members" : "exclude"] =
      config.exclude.empty() ? config.members : config.exclude;
  return json;
}

OrderedJson InstanceCapacityJson(const InstanceDescription& instance) {
  OrderedJson json = JSON_MEMBERS(instance, id, serverless, capacity_acu, workers, memory_bytes);
  json["role"] = instance.accepts_writes ? "writer" : "reader";
  json["class"] = instance.size_class;
  return json;
}

OrderedJson InstanceJson(const InstanceDescription& instance) {
  OrderedJson json = InstanceCapacityJson(instance);
  json.update(JSON_MEMBERS(instance, az, tier, pid, address, state, sessions, epoch, restarts,
                           pending_reboot, scaled, tags));
  json["coordinator"] = instance.writer;
  json["replica_lag_ms"] = static_cast<double>(instance.replica_lag_us) / 1000;
  json["storage_access"] = instance.remote_reads ? "remote" : "local";
  if (const auto& reads = instance.remote_reads)
    json.update(JSON_MEMBERS(*reads, read_server, cache_hits, cache_misses, cache_bytes));
  if (instance.host) json["host"] = *instance.host;
  OrderedJson& by_endpoint = json["sessions_by_endpoint"] = OrderedJson::object();
  for (const auto& [name, count] : instance.sessions_by_endpoint) by_endpoint[name] = count;
  return json;
}

OrderedJson CopyJson(const CopyStatus& copy) {
  OrderedJson json =
      JSON_MEMBERS(copy, id, az, path, state, reason, durable_lsn, applied_lsn, shared_bytes,
                   private_bytes, run_bytes, corruptions_found, corruptions_repaired);
  json["role"] = copy.log_only ? "log-only" : "full";
  return json;
}

}  // namespace

JSON_STRUCT(ProcessDescription) {
  JSON_REQUIRED(pid, restarts);
  json.Computed("state", value.up ? "up" : value.paused ? "paused" : "down");
}
JSON_STRUCT(StorageDescription) {
  json.object = value.daemon;
  JSON_OPTIONAL(az, apply_lag_ms, host);
}
JSON_STRUCT(HostDescription) {
  JSON_REQUIRED(name, address, self, leader);
  json.Computed("state", value.reachable ? "up" : "unreachable");
}
JSON_STRUCT(VolumeDescription) { JSON_REQUIRED(id, epoch, vdl, bytes, groups); }
JSON_STRUCT(ClassLimits) { JSON_REQUIRED(memory, cpu, reason); }

OrderedJson ServerlessJson(const ClusterDescription& cluster) {
  OrderedJson json = JSON_MEMBERS(cluster, serverless);
  json["instances"] = JsonArray(cluster.instances, InstanceCapacityJson);
  return json;
}

OrderedJson StatusJson(const ClusterDescription& cluster) {
  OrderedJson json{{"cluster", cluster.id},
                   {"engine_mode", ToString(cluster.engine_mode)},
                   {"engine", cluster.engine},
                   {"engine_version", cluster.engine_version},
                   {"endpoints", JsonArray(cluster.endpoints, EndpointJson)},
                   {"instances", JsonArray(cluster.instances, InstanceJson)}};
  json.update(JSON_MEMBERS(cluster, health, pid, tags, pause, encryption, storage, volume, backup,
                           proxy, class_limits, certificates));
  for (const StorageDescription& storage : cluster.storage)
    for (const CopyStatus& copy : storage.copies) json["copies"].push_back(CopyJson(copy));
  if (!cluster.metrics_address.empty()) json["metrics"] = cluster.metrics_address;
  if (!cluster.console_address.empty()) json["console"] = cluster.console_address;
  if (!cluster.rds_api_url.empty()) json["rds_api"] = cluster.rds_api_url;
  if (cluster.serverless) json["serverless"] = *cluster.serverless;
  if (cluster.auto_scaling) {
    json["auto_scaling"] = *cluster.auto_scaling;
    json["auto_scaling"]["average"] = std::round(cluster.average_reader_load * 10) / 10;
  }
  if (cluster.maintenance_window)
    json["maintenance_window"] = cluster.maintenance_window->ToString();
  if (cluster.backtrack)
    json["backtrack"] =
        BacktrackStatusJson(*cluster.backtrack, cluster.backtrack_window_s, /*with_history=*/false);
  if (cluster.etcd) json["etcd"] = *cluster.etcd;
  if (!cluster.nodes.empty()) json["nodes"] = cluster.nodes;
  if (!cluster.hosts.empty()) json["hosts"] = cluster.hosts;
  return json;
}

}  // namespace sixfold::control

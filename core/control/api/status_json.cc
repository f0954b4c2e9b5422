#include "core/control/api/status_json.h"

#include <cmath>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {

using OrderedJson = nlohmann::ordered_json;

namespace {

const char* ProcessStateName(const ProcessDescription& process) {
  return process.up ? "up" : process.paused ? "paused" : "down";
}

OrderedJson EndpointJson(const EndpointDescription& endpoint) {
  const EndpointConfig& config = endpoint.config;
  OrderedJson json{{"name", config.name},
                   {"type", ToString(config.type)},
                   {"address", endpoint.address},
                   {"targets", endpoint.targets},
                   {"tags", config.tags}};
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

OrderedJson CapacityRangeJson(const ServerlessConfig& range) {
  return OrderedJson{{"min_acu", range.min_acu},
                     {"max_acu", range.max_acu},
                     {"pause_after_s", range.pause_after_s}};
}

OrderedJson InstanceCapacityJson(const InstanceDescription& instance) {
  return OrderedJson{{"id", instance.id},
                     {"role", instance.accepts_writes ? "writer" : "reader"},
                     {"class", instance.size_class},
                     {"serverless", instance.serverless},
                     {"capacity_acu", instance.capacity_acu},
                     {"workers", instance.workers},
                     {"memory_bytes", instance.memory_bytes}};
}

OrderedJson StorageAccessJson(const std::optional<RemoteReadsDescription>& remote) {
  if (!remote) return OrderedJson{{"storage_access", "local"}};
  return OrderedJson{{"storage_access", "remote"},
                     {"read_server", remote->read_server},
                     {"cache_hits", remote->cache_hits},
                     {"cache_misses", remote->cache_misses},
                     {"cache_bytes", remote->cache_bytes}};
}

OrderedJson InstanceJson(const InstanceDescription& instance) {
  OrderedJson json{{"id", instance.id},
                   {"role", instance.accepts_writes ? "writer" : "reader"},
                   {"coordinator", instance.writer},
                   {"az", instance.az},
                   {"tier", instance.tier},
                   {"pid", instance.pid},
                   {"address", instance.address},
                   {"state", instance.state},
                   {"replica_lag_ms", static_cast<double>(instance.replica_lag_us) / 1000},
                   {"sessions", instance.sessions},
                   {"epoch", instance.epoch},
                   {"restarts", instance.restarts},
                   {"class", instance.size_class},
                   {"pending_reboot", instance.pending_reboot},
                   {"scaled", instance.scaled},
                   {"tags", instance.tags}};
  json.update(InstanceCapacityJson(instance));
  json.update(StorageAccessJson(instance.remote_reads));
  if (instance.host) json["host"] = *instance.host;
  OrderedJson by_endpoint = OrderedJson::object();
  for (const auto& [name, count] : instance.sessions_by_endpoint) by_endpoint[name] = count;
  json["sessions_by_endpoint"] = std::move(by_endpoint);
  return json;
}

OrderedJson ScalingJson(const AutoScalingConfig& scaling, double average) {
  return OrderedJson{{"min", scaling.min},
                     {"max", scaling.max},
                     {"metric", ToString(scaling.metric)},
                     {"target", scaling.target},
                     {"average", std::round(average * 10) / 10},
                     {"scale_out_cooldown_s", scaling.scale_out_cooldown_s},
                     {"scale_in_cooldown_s", scaling.scale_in_cooldown_s},
                     {"class", scaling.size_class}};
}

OrderedJson CopyJson(const CopyStatus& copy) {
  return OrderedJson{{"id", copy.id},
                     {"az", copy.az},
                     {"path", copy.path},
                     {"state", copy.state},
                     {"role", copy.log_only ? "log-only" : "full"},
                     {"reason", copy.reason},
                     {"durable_lsn", copy.durable_lsn},
                     {"applied_lsn", copy.applied_lsn},
                     {"shared_bytes", copy.shared_bytes},
                     {"private_bytes", copy.private_bytes},
                     {"corruptions_found", copy.corruptions_found},
                     {"corruptions_repaired", copy.corruptions_repaired}};
}

OrderedJson StorageDaemonJson(const StorageDescription& storage) {
  OrderedJson json{{"az", storage.az},
                   {"pid", storage.daemon.pid},
                   {"state", ProcessStateName(storage.daemon)},
                   {"restarts", storage.daemon.restarts}};
  if (storage.apply_lag_ms) json["apply_lag_ms"] = *storage.apply_lag_ms;
  if (storage.host) json["host"] = *storage.host;
  return json;
}

OrderedJson VolumeJson(const VolumeDescription& volume) {
  return OrderedJson{{"id", volume.id},
                     {"epoch", volume.epoch},
                     {"vdl", volume.vdl},
                     {"bytes", volume.bytes},
                     {"groups", volume.groups}};
}

OrderedJson PauseJson(const PauseStatus& pause) {
  return OrderedJson{{"state", ToString(pause.state)},
                     {"enabled", pause.enabled},
                     {"paused_us", pause.paused_us},
                     {"resume_at_us", pause.resume_at_us},
                     {"obstacle", pause.obstacle}};
}

OrderedJson HostJson(const HostDescription& host) {
  return OrderedJson{{"name", host.name},
                     {"address", host.address},
                     {"state", host.reachable ? "up" : "unreachable"},
                     {"self", host.self},
                     {"leader", host.leader}};
}

}  // namespace

std::string ServerlessJson(const ClusterDescription& cluster) {
  OrderedJson json{{"ok", true}, {"serverless", nullptr}, {"instances", OrderedJson::array()}};
  if (cluster.serverless) json["serverless"] = CapacityRangeJson(*cluster.serverless);
  for (const auto& instance : cluster.instances)
    json["instances"].push_back(InstanceCapacityJson(instance));
  return FormatJson(json);
}

std::string StatusJson(const ClusterDescription& cluster) {
  OrderedJson json{{"cluster", cluster.id},
                   {"health", ParseJsonText<OrderedJson>(cluster.health.ToJson())},
                   {"pid", cluster.pid},
                   {"tags", cluster.tags}};
  json["engine_mode"] = ToString(cluster.engine_mode);
  json["pause"] = PauseJson(cluster.pause);
  json["encryption"] = ParseJsonText<OrderedJson>(EncryptionJson(cluster.encryption));
  json["endpoints"] = OrderedJson::array();
  for (const auto& endpoint : cluster.endpoints)
    json["endpoints"].push_back(EndpointJson(endpoint));
  if (!cluster.metrics_address.empty()) json["metrics"] = cluster.metrics_address;
  if (!cluster.console_address.empty()) json["console"] = cluster.console_address;
  if (!cluster.rds_api_url.empty()) json["rds_api"] = cluster.rds_api_url;
  json["instances"] = OrderedJson::array();
  for (const auto& instance : cluster.instances)
    json["instances"].push_back(InstanceJson(instance));
  if (cluster.serverless) json["serverless"] = CapacityRangeJson(*cluster.serverless);
  if (cluster.auto_scaling)
    json["auto_scaling"] = ScalingJson(*cluster.auto_scaling, cluster.average_reader_load);
  if (cluster.maintenance_window)
    json["maintenance_window"] = cluster.maintenance_window->ToString();
  if (cluster.backtrack) {
    json["backtrack"] = ParseJsonText<OrderedJson>(BacktrackStatusJson(
        *cluster.backtrack, cluster.backtrack_window_s, /*with_history=*/false));
  }
  json["copies"] = OrderedJson::array();
  json["storage"] = OrderedJson::array();
  for (const StorageDescription& storage : cluster.storage) {
    json["storage"].push_back(StorageDaemonJson(storage));
    for (const CopyStatus& copy : storage.copies) json["copies"].push_back(CopyJson(copy));
  }
  if (!cluster.nodes.empty()) json["nodes"] = ParseJsonText<OrderedJson>(NodesJson(cluster.nodes));
  json["volume"] = VolumeJson(cluster.volume);
  json["backup"] = ParseJsonText<OrderedJson>(EncodeBackupStatus(cluster.backup));
  json["proxy"] = OrderedJson{{"pid", cluster.proxy.pid},
                              {"state", ProcessStateName(cluster.proxy)},
                              {"restarts", cluster.proxy.restarts}};
  json["class_limits"] = OrderedJson{{"memory", cluster.class_limits.memory},
                                     {"cpu", cluster.class_limits.cpu},
                                     {"reason", cluster.class_limits.reason}};
  for (const HostDescription& host : cluster.hosts) json["hosts"].push_back(HostJson(host));
  return FormatJsonLossy(json);
}

}  // namespace sixfold::control

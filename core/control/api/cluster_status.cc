// What ClusterControl tells: health, status as JSON, the table of a start.
#include <unistd.h>

#include <cmath>
#include <nlohmann/json.hpp>

#include "core/base/uuid.h"
#include "core/control/api/http_servers.h"
#include "core/control/cluster_control.h"
#include "core/control/health/health.h"
#include "core/control/hosts/host_watch.h"
#include "core/control/reconfigure/maintenance.h"
#include "core/control/reconfigure/scaled_readers.h"
#include "core/control/scaling/reader_scaling.h"
#include "core/control/supervisor/control_groups.h"
#include "core/control/supervisor/endpoint_sockets.h"
#include "core/control/view/health_check.h"
#include "core/topology/endpoint_rule.h"

namespace sixfold::control {

using OrderedJson = nlohmann::ordered_json;

namespace {

OrderedJson InstanceJson(const ClusterConfig& config, const Instance& instance,
                         const std::string& writer, const std::vector<std::string>& pending) {
  const auto& page = instance.page();
  const InstanceConfig& wanted = *config.FindInstance(instance.id());
  const bool local = config.IsLocal(instance.config());
  std::string state = instance.unknown() ? "unknown" : instance.pid() == 0 ? "down" : "starting";
  if (page) state = instance.hung() ? "hung" : std::string(topology::ToString(page->state));
  OrderedJson json{
      {"id", instance.id()},
      {"role", instance.id() == writer ? "writer" : "reader"},
      {"az", instance.config().az},
      {"tier", instance.config().tier},
      {"pid", instance.pid()},
      {"address", local ? "unix:" + config.MysqlSocket(instance.id())
                        : config.RelayAddress(instance.config())},
      {"state", state},
      {"replica_lag_ms", page && instance.id() != writer ? page->replica_lag_us / 1000.0 : 0.0},
      {"sessions", page ? page->sessions : 0},
      {"epoch", page ? page->epoch : 0},
      {"restarts", instance.restarts()},
      {"class", wanted.size_class},
      {"pending_reboot", pending},
      {"scaled", IsScaledReader(config, instance.id())},
      {"tags", wanted.tags}};
  if (config.several_hosts()) json["host"] = config.HostOf(instance.config());
  OrderedJson by_endpoint = OrderedJson::object();
  if (page)
    for (const auto& [name, count] : page->endpoints) by_endpoint[name] = count;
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

std::string ClientLine(const ClusterConfig& config, const std::string& address,
                       bool with_password) {
  const std::string account =
      fmt::format("-u {} -p{}", config.master_user,
                  with_password ? fmt::format("'{}'", config.master_password) : "");
  if (address.starts_with("unix:"))
    return fmt::format("mysql -S {} {}", address.substr(5), account);
  const size_t colon = address.rfind(':');
  std::string host = address.substr(0, colon);
  if (host == "0.0.0.0" || host == "[::]" || host == "*") host = "127.0.0.1";
  return fmt::format("mysql -h {} -P {} {}", host, address.substr(colon + 1), account);
}

}  // namespace

std::vector<std::string> ClusterControl::TargetsOf(const EndpointConfig& endpoint) const {
  const topology::Topology& topology = election_->topology();
  std::vector<topology::InstanceHealth> health(topology.members.size());
  for (size_t i = 0; i < health.size(); ++i) {
    const Instance* const instance = instances_.Find(topology.members[i].id);
    if (instance == nullptr) continue;
    health[i].ready = instance->ready();
    health[i].lag_ms = instance->page() ? instance->page()->replica_lag_us / 1000 : 0;
  }
  std::vector<std::string> targets;
  for (const auto* member : topology::EligibleTargets(endpoint, config_.settings, topology, health))
    targets.push_back(member->id);
  return targets;
}

Health ClusterControl::CheckHealth() const {
  std::vector<std::string> without_target;
  for (const EndpointConfig& endpoint : config_.endpoints)
    if (TargetsOf(endpoint).empty() && !topology::WaitsForReader(endpoint, election_->topology()))
      without_target.push_back(endpoint.name);
  return EvaluateHealth({.config = config_,
                         .storage = *storage_health_,
                         .election = *election_,
                         .instances = instances_.Pointers(),
                         .endpoints_without_target = std::move(without_target),
                         .proxy_running = proxy_->running(),
                         .has_leader = store_->leads() || !store_->leader().empty()});
}

std::string ClusterControl::StatusJson() {
  OrderedJson json{{"cluster", config_.id},
                   {"health", OrderedJson::parse(CheckHealth().ToJson())},
                   {"pid", ::getpid()},
                   {"tags", config_.tags}};
  json["endpoints"] = OrderedJson::array();
  for (const EndpointConfig& endpoint : config_.endpoints) {
    json["endpoints"].push_back(OrderedJson{{"name", endpoint.name},
                                            {"type", ToString(endpoint.type)},
                                            {"address", sockets_->Address(endpoint)},
                                            {"targets", TargetsOf(endpoint)},
                                            {"tags", endpoint.tags}});
    if (endpoint.type != EndpointType::kCustom) continue;
    json["endpoints"].back()["role"] = ToString(endpoint.role);
    json["endpoints"].back()[endpoint.exclude.empty() ? "members" : "exclude"] =
        endpoint.exclude.empty() ? endpoint.members : endpoint.exclude;
  }
  if (!http_->metrics_address().empty()) json["metrics"] = http_->metrics_address();
  if (!http_->console_address().empty()) json["console"] = http_->console_address();
  json["instances"] = OrderedJson::array();
  for (const auto& instance : instances_)
    json["instances"].push_back(InstanceJson(config_, *instance, election_->topology().writer,
                                             maintenance_->WaitingFor(*instance)));
  if (config_.auto_scaling)
    json["auto_scaling"] = ScalingJson(*config_.auto_scaling, scaling_->average());
  if (config_.maintenance_window)
    json["maintenance_window"] = config_.maintenance_window->ToString();
  json["copies"] = OrderedJson::array();
  json["storage"] = OrderedJson::array();
  StorageStatus newest;
  newest.volume_id = volume_id_;
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    const auto& last = storage_monitor_->last(i);
    const bool answers = storage_monitor_->answers(i);
    const ProcessReport process = StorageProcess(i);
    OrderedJson daemon{{"az", config_.azs[i].name},
                       {"pid", process.pid},
                       {"state", answers ? "up" : "down"},
                       {"restarts", process.restarts}};
    if (answers) daemon["apply_lag_ms"] = last->apply_lag_ms;
    if (config_.several_hosts()) daemon["host"] = config_.azs[i].host;
    json["storage"].push_back(std::move(daemon));
    for (uint32_t n = 0; n < 2; ++n) {
      CopyStatus copy;
      copy.az = config_.azs[i].name;
      copy.path = config_.CopyDir(config_.azs[i], n);
      if (last && n < last->copies.size()) copy = last->copies[n];
      json["copies"].push_back(OrderedJson{{"id", copy.id},
                                           {"az", copy.az},
                                           {"path", copy.path},
                                           {"state", answers ? copy.state : "down"},
                                           {"reason", answers ? copy.reason : ""},
                                           {"durable_lsn", copy.durable_lsn},
                                           {"applied_lsn", copy.applied_lsn},
                                           {"corruptions_found", copy.corruptions_found},
                                           {"corruptions_repaired", copy.corruptions_repaired}});
    }
    if (!last) continue;
    // A daemon without a readable copy does not know the volume.
    if (last->volume_id != Uuid().ToString()) newest.volume_id = last->volume_id;
    newest.epoch = std::max(newest.epoch, last->epoch);
    newest.vdl = std::max(newest.vdl, last->vdl);
  }
  const StorageStatus* sized = storage_monitor_->Newest();
  json["volume"] = OrderedJson{{"id", newest.volume_id},
                               {"epoch", newest.epoch},
                               {"vdl", newest.vdl},
                               {"bytes", sized == nullptr ? 0 : sized->bytes},
                               {"groups", sized == nullptr ? 0 : sized->groups}};
  json["proxy"] = OrderedJson{{"pid", proxy_->identity().pid},
                              {"state", proxy_->running() ? "up" : "down"},
                              {"restarts", proxy_->restarts()}};
  json["class_limits"] = OrderedJson{{"memory", options_.groups->limits_memory()},
                                     {"cpu", options_.groups->limits_cpu()},
                                     {"reason", options_.groups->trouble()}};
  if (config_.several_hosts()) json["hosts"] = OrderedJson::parse(HostsJson());
  return json.dump(-1, ' ', false, OrderedJson::error_handler_t::replace);
}

ProcessReport ClusterControl::StorageProcess(size_t az_index) const {
  if (const auto& child = storage_[az_index]; child != nullptr)
    return {child->identity().pid, child->identity().start_time, child->restarts()};
  const AzConfig& az = config_.azs[az_index];
  const HostReport* const report = watch_->report(az.host);
  const auto found = report == nullptr ? std::map<std::string, ProcessReport>::const_iterator()
                                       : report->storage.find(az.name);
  return report == nullptr || found == report->storage.end() ? ProcessReport() : found->second;
}

std::string ClusterControl::HostsJson() const {
  OrderedJson hosts = OrderedJson::array();
  for (const HostConfig& host : config_.hosts) {
    const bool self = host.name == config_.this_host;
    const HostReport* const report = self ? nullptr : watch_->report(host.name);
    const bool decides = self ? store_->leads() : host.name == store_->leader() && !store_->leads();
    hosts.push_back(OrderedJson{{"name", host.name},
                                {"address", HostAddress(host)},
                                {"state", self || report != nullptr ? "up" : "silent"},
                                {"self", self},
                                {"decides", decides}});
  }
  return hosts.dump();
}

std::string ClusterControl::Table(bool with_password) {
  std::vector<std::array<std::string, 3>> rows = {{"endpoint", "address", "leads to"}};
  std::array<size_t, 2> widths{};
  for (const EndpointConfig& endpoint : config_.endpoints) {
    const std::string targets = fmt::format("{}", fmt::join(TargetsOf(endpoint), ", "));
    const std::string_view what =
        endpoint.type == EndpointType::kCluster ? "the writer: "
        : endpoint.type == EndpointType::kReader || endpoint.role == EndpointRole::kReader
            ? "readers: "
            : "";
    rows.push_back(
        {endpoint.name, sockets_->Address(endpoint), fmt::format("{}{}", what, targets)});
  }
  for (const auto& row : rows)
    for (size_t i = 0; i < widths.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  std::string table = "\n";
  for (const auto& row : rows)
    table += fmt::format("  {:<{}}  {:<{}}  {}\n", row[0], widths[0], row[1], widths[1], row[2]);
  if (!config_.endpoints.empty())
    table += fmt::format(
        "\n  {}\n", ClientLine(config_, sockets_->Address(config_.endpoints[0]), with_password));
  if (!http_->console_address().empty())
    table += fmt::format("\n  console: {} (`sixfoldctl --config {} console` logs in)\n",
                         http_->console_address(), options_.config_path);
  return table;
}

}  // namespace sixfold::control

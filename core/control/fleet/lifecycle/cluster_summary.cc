#include "core/control/fleet/lifecycle/cluster_summary.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/cluster/config/endpoints/advertised_host.h"
#include "core/cluster/topology/instance_status.h"
#include "core/cluster/topology/recorded_engine_version.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/encryption/default_key.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/lifecycle/config_summary.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/host/supervisor/creation_times.h"
#include "core/control/monitoring/load/metrics_text.h"
#include "core/control/store/spec/member_edits.h"
#include "core/control/store/spec/scaled_readers.h"
#include "core/control/store/state/master_password_file.h"

namespace sixfold::control {
namespace {

using SummaryJson = nlohmann::ordered_json;

/// Holds what is known about one cluster on this host.
struct ClusterFacts {
  SpecCatalog::Cluster described;             // Null if its configuration cannot be read.
  std::optional<ClusterDescription> running;  // Set if it is running on this host.
  ClusterState state = ClusterState::kAvailable;
  CreationTimes times;
  bool password_pending = false;
  bool backtracking = false;
};

ClusterFacts CollectFacts(const RuntimeClusters& clusters, const std::string& id,
                          ClusterState state) {
  ClusterFacts facts{.described = clusters.specs().Find(id).value_or(nullptr), .state = state};
  if (ManagedCluster* const running = clusters.FindRunning(id)) {
    facts.running = running->view().Describe();
    facts.backtracking = !running->backtracks().CheckNoneInProgress().ok();
  }
  if (facts.described == nullptr) return facts;
  const ClusterConfig& config = facts.described->config;
  facts.times = CreationTimes::Load(config);
  facts.password_pending = MasterPasswordFile::PendingIn(config).Read().has_value();
  return facts;
}

/// Returns the address at which a client reaches an endpoint: without wildcards and port 0.
ListenAddress ActualAddress(const ClusterFacts& facts, const EndpointConfig& endpoint) {
  ListenAddress address = endpoint.listen;
  if (address.host == "0.0.0.0" || address.host == "::")
    address.host = AdvertisedHost(facts.described->config);
  if (!facts.running || address.port != 0 || !address.unix_path.empty()) return address;
  for (const EndpointDescription& each : facts.running->endpoints)
    if (each.config.name == endpoint.name)
      address.port = static_cast<uint16_t>(std::atoi(&each.address[each.address.rfind(':') + 1]));
  return address;
}

SummaryJson EndpointSummary(const ClusterFacts& facts, const EndpointConfig& endpoint) {
  const ListenAddress address = ActualAddress(facts, endpoint);
  SummaryJson allow = endpoint.allow ? SummaryJson::array() : SummaryJson();
  if (endpoint.allow)
    for (const NetworkRange& range : *endpoint.allow) allow.push_back(range.ToString());
  return {{"name", endpoint.name},         {"type", ToString(endpoint.type)},
          {"address", address.ToString()}, {"host", address.host},
          {"port", address.port},          {"role", ToString(endpoint.role)},
          {"members", endpoint.members},   {"exclude", endpoint.exclude},
          {"instance", endpoint.instance}, {"allow", allow},
          {"tags", endpoint.tags}};
}

/// Returns the writer. For a cluster that is not running, returns an empty string.
std::string WriterOf(const ClusterFacts& facts) {
  if (!facts.running) return "";
  for (const InstanceDescription& instance : facts.running->instances)
    if (instance.writer && instance.id != kBootstrapInstance) return instance.id;
  return "";
}

/// `live` is null unless the cluster is running.
std::string_view InstanceStatusName(const ClusterFacts& facts, const InstanceDescription* live,
                                    bool has_served) {
  if (facts.state == ClusterState::kStopped) return "stopped";
  if (facts.state == ClusterState::kDeleting || facts.state == ClusterState::kClosed)
    return "deleting";
  if (!has_served) return "creating";
  const std::string_view ready = topology::ToString(topology::InstanceState::kReady);
  const bool serves = live != nullptr && (live->state == ready || live->state == "paused");
  return serves ? "available" : "starting";
}

SummaryJson InstanceSummary(const ClusterFacts& facts, const InstanceConfig& instance,
                            int64_t now_us) {
  const ClusterConfig& config = facts.described->config;
  const InstanceDescription* live = nullptr;
  if (facts.running)
    for (const InstanceDescription& each : facts.running->instances)
      if (each.id == instance.id) live = &each;
  const auto known = facts.times.instances.find(instance.id);
  const auto times =
      known != facts.times.instances.end() ? known->second : CreationTimes::OfInstance{now_us};
  const auto endpoint = std::ranges::find(config.endpoints, instance.id, &EndpointConfig::instance);
  return {{"id", instance.id},
          {"role", live != nullptr && live->accepts_writes ? "writer" : "reader"},
          {"coordinator", live != nullptr && live->writer},
          {"status", InstanceStatusName(facts, live, times.has_served)},
          {"created_us", times.created_us},
          {"az", instance.az},
          {"tier", instance.tier},
          {"class", instance.size_class},
          {"capacity_acu", live != nullptr ? live->capacity_acu : 0},
          {"scaled", IsScaledReader(config, instance.id)},
          {"address",
           endpoint == config.endpoints.end() ? "" : ActualAddress(facts, *endpoint).ToString()},
          {"pending_reboot", live != nullptr ? live->pending_reboot : std::vector<std::string>()},
          {"parameters", instance.parameters},
          {"parameter_group", instance.parameter_group},
          {"tags", instance.tags},
          {"annotations", instance.annotations}};
}

/// Adds the members that come from the configuration.
void AddConfigSummary(const ClusterFacts& facts, int64_t now_us, SummaryJson& json) {
  static const DefinedCluster kUnreadable;
  const DefinedCluster& described = facts.described != nullptr ? *facts.described : kUnreadable;
  const ClusterConfig& config = described.config;
  const EndpointConfig* const writer = WriterEndpointOf(config);
  json["port"] = writer != nullptr ? ActualAddress(facts, *writer).port : 0;
  json["endpoints"] = SummaryJson::array();
  json["instances"] = SummaryJson::array();
  for (const EndpointConfig& endpoint : config.endpoints)
    json["endpoints"].push_back(EndpointSummary(facts, endpoint));
  for (const InstanceConfig& instance : config.instances)
    if (instance.id != kBootstrapInstance)
      json["instances"].push_back(InstanceSummary(facts, instance, now_us));
  json["can_publish_logs"] = !config.aws.region.empty() || !config.aws.endpoint.empty() ||
                             config.aws.endpoints.contains("logs");
  json["config"] = ClusterConfigJson(described);
}

/// Adds the members that are known only while the cluster is running.
void AddLiveSummary(const ClusterFacts& facts, SummaryJson& json) {
  static const ClusterDescription kNotRunning;
  const ClusterDescription& live = facts.running ? *facts.running : kNotRunning;
  json["writer"] = WriterOf(facts);
  json["pending_master_password"] = facts.password_pending;
  json["upgrading_engine"] = live.is_upgrading_engine;
  json["backtracking"] = facts.backtracking;
  json["lacks_write_quorum"] =
      std::ranges::contains(live.health.reasons, ReasonKind::kQuorum, &HealthReason::kind);
  json["paused"] = live.pause.state != PauseState::kRunning;
  json["volume_bytes"] = live.volume.bytes;
  json["earliest_restorable_us"] = live.backup.earliest_restorable_us();
  json["latest_restorable_us"] = live.backup.latest_restorable_us();
  json["earliest_backtrack_us"] =
      live.backtrack && live.backtrack->window ? live.backtrack->window->earliest_us : 0;
}

/// Until an instance has read the version of a new cluster, this returns the expected one.
EngineVersion SummarizedEngineVersion(const RuntimeClusters& clusters, const ClusterRecord& record,
                                      const ClusterFacts& facts) {
  if (facts.described == nullptr) return kOriginalEngineVersion;
  const ClusterConfig& config = facts.described->config;
  if (const auto recorded = topology::ReadRecordedEngineVersion(config)) return *recorded;
  if (config.engine_version) return *config.engine_version;
  if (record.origin == kFileOrigin || !clusters.has_origin(record.origin))
    return kOriginalEngineVersion;
  if (!clusters.origin(record.origin).has_data()) {
    const bool is_new =
        record.state == ClusterState::kCreating || record.state == ClusterState::kStarting;
    return is_new ? kDefaultEngineVersion : kOriginalEngineVersion;
  }
  const SpecValue parameters(record.origin_parameters);
  if (const SpecValue& name = MemberOf(MemberOf(parameters, "plan"), "engine_version");
      name.is_string())
    return ParseEngineVersion(name.get<std::string>()).value_or(kOriginalEngineVersion);
  const auto source = clusters.specs().Find(record.source);
  return source.ok() ? topology::EngineVersionOf((*source)->config) : kOriginalEngineVersion;
}

/// Returns the clone group of a cluster that is not a clone: its volume, if it has been cloned.
std::string CloneGroupOfOriginal(const RuntimeClusters& clusters, const std::string& volume) {
  for (const auto& [id, record] : clusters.catalog().records())
    if (record.clone_group == volume) return volume;
  return "";
}

/// Returns why a host cannot reach the record's state or why an available cluster cannot commit.
std::string ClusterProblem(const RuntimeClusters& clusters, const ClusterRecord& record) {
  std::string reported = ReportedProblems(record);
  if (!reported.empty() || record.state != ClusterState::kAvailable) return reported;
  const ManagedCluster* const running = clusters.FindRunning(record.id);
  if (running == nullptr) return "it has not started on this host yet";
  if (const std::string problem = running->follower().report().problem; !problem.empty())
    return "its stored configuration is not in effect: " + problem;
  if (running->config().instances.empty()) return "";
  const Health health = running->view().CheckHealth();
  if (health.secondary) return health.degraded() ? health.reasons.front().text : "";
  return health.writable ? "" : "it is not writable: " + health.reasons.front().text;
}

}  // namespace

std::string ResourceIdOf(std::string volume) {
  constexpr size_t kResourceIdDigits = 26;
  std::erase(volume, '-');
  return "cluster-" + absl::AsciiStrToUpper(volume.substr(0, kResourceIdDigits));
}

SummaryJson SummarizeCluster(const RuntimeClusters& clusters, const ClusterRecord& record) {
  const ClusterFacts facts = CollectFacts(clusters, record.id, record.state);
  const std::string volume = clusters.VolumeOf(record);
  const auto report = record.reports.find(clusters.owner().this_host);
  const bool has_report = report != record.reports.end();
  // A report outlives sixfoldd, so it does not show that the cluster is running now.
  const bool awaits_start = record.state == ClusterState::kAvailable && !facts.running;
  const EngineTraits& engine =
      facts.described != nullptr ? *facts.described->config.engine : kDefaultEngine;
  SummaryJson json{
      {"id", record.id},
      {"storage_id", record.storage_id},
      {"origin", record.origin},
      {"state", ToString(record.state)},
      {"state_reached", has_report && !awaits_start},
      {"start_failed", has_report && awaits_start && !report->second.empty()},
      {"deletion_protection", record.deletion_protection},
      {"source", record.source},
      {"engine", engine.name},
      {"engine_version",
       engine.has_major_versions()
           ? topology::EngineVersionNameOf(facts.described->config)
           : std::string(ToString(SummarizedEngineVersion(clusters, record, facts)))},
      {"volume", volume},
      {"resource_id", ResourceIdOf(volume)},
      {"clone_group",
       record.clone_group.empty() ? CloneGroupOfOriginal(clusters, volume) : record.clone_group},
      {"created_us", record.origin == kFileOrigin ? facts.times.cluster_us : record.created_us},
      {"global_cluster", clusters.DescribeMembership(volume)},
      {"default_key_file", DefaultKeyFile(clusters.specs().file().path(), clusters.owner())},
      {"problem", ClusterProblem(clusters, record)},
      {"pending_hosts", SummaryJson::array()}};
  for (const std::string& host : clusters.owner().HostNames())
    if (!record.reports.contains(host)) json["pending_hosts"].push_back(host);
  AddLiveSummary(facts, json);
  AddConfigSummary(facts, clusters.clock().WallMicros(), json);
  return json;
}

std::string RuntimeClusterMetrics(const RuntimeClusters& clusters) {
  MetricsText text(clusters.specs().default_id());
  text.Begin("sixfold_runtime_cluster_info", "Always 1. The labels describe a cluster.");
  for (const auto& [id, record] : clusters.catalog().records())
    text.Add(
        {{"id", id}, {"origin", record.origin}, {"state", std::string(ToString(record.state))}}, 1);
  text.Begin("sixfold_runtime_cluster_failing",
             "1 if a cluster cannot reach its state or cannot commit, otherwise 0.");
  for (const auto& [id, record] : clusters.catalog().records())
    text.Add({{"id", id}}, !ClusterProblem(clusters, record).empty());
  return text.text();
}

}  // namespace sixfold::control

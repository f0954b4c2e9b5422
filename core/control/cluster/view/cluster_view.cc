#include "core/control/cluster/view/cluster_view.h"

#include <unistd.h>

#include <algorithm>

#include "core/base/uuid.h"
#include "core/cluster/topology/endpoint_rule.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/backup/backup_monitor.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/reconfigure/maintenance.h"
#include "core/control/cluster/scaling/reader_scaling.h"
#include "core/control/cluster/view/health_check.h"
#include "core/control/host/nodes/node_monitor.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/peers/volume_creation.h"
#include "core/control/host/supervisor/control_groups.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

std::optional<RemoteReadsDescription> DescribeRemoteReads(const ClusterConfig& config,
                                                          const InstanceConfig& wanted,
                                                          const Instance& instance) {
  const topology::RemoteReads reads =
      instance.page() ? instance.page()->remote_reads
                      : topology::RemoteReads{.remote = config.ReadsRemotely(wanted)};
  if (!reads.remote) return std::nullopt;
  const size_t az_index = size_t{reads.read_server} - 1;
  return RemoteReadsDescription{az_index < config.azs.size() ? config.azs[az_index].name : "",
                                reads.cache_hits, reads.cache_misses, reads.cache_bytes};
}

std::string InstanceStateName(const Instance& instance) {
  if (const auto& page = instance.page())
    return instance.hung() ? "hung" : std::string(topology::ToString(page->state));
  return instance.unknown() ? "unknown" : instance.pid() == 0 ? "down" : "starting";
}

/// Gives the state "paused" to the parts that are not up.
void MarkPaused(ClusterDescription* cluster) {
  for (InstanceDescription& instance : cluster->instances)
    if (instance.state != ToString(topology::InstanceState::kReady)) instance.state = "paused";
  cluster->proxy.paused = !cluster->proxy.up;
  for (StorageDescription& storage : cluster->storage) {
    if (storage.daemon.up) continue;
    storage.daemon.paused = true;
    for (CopyStatus& copy : storage.copies) copy.state = "paused";
  }
}

void ReportReplication(const ReplicationHealth& replication, Health* health) {
  if (replication.problem.empty()) return;
  const HealthReason reason{ReasonKind::kReplication, "the replication", replication.problem};
  replication.unseeded ? health->AddMissing(reason) : health->Add(reason);
}

ProcessReport RemoteStorageProcess(const PeerHosts& peers, const AzConfig& az) {
  const HostReport* const report = peers.report(az.host);
  if (report == nullptr) return {};
  const auto found = report->storage.find(az.name);
  return found == report->storage.end() ? ProcessReport() : found->second;
}

}  // namespace

const std::string& ClusterView::writer() const { return sources_.election.topology().writer; }

const std::optional<BacktrackStatus>& ClusterView::backtrack() const {
  return sources_.backtracks.latest();
}

std::vector<std::string> ClusterView::TargetsOf(const EndpointConfig& endpoint) const {
  const topology::Topology& topology = sources_.election.topology();
  std::vector<topology::InstanceHealth> health(topology.members.size());
  for (size_t i = 0; i < health.size(); ++i) {
    const Instance* const instance = sources_.supervisor.instances().Find(topology.members[i].id);
    if (instance == nullptr) continue;
    health[i].ready = instance->ready();
    health[i].lag_ms = instance->page() ? instance->page()->replica_lag_us / 1000 : 0;
  }
  std::vector<std::string> targets;
  for (const auto* member :
       topology::EligibleTargets(endpoint, sources_.config.settings, topology, health))
    targets.push_back(member->id);
  return targets;
}

Health ClusterView::CheckHealth() const {
  if (!DescribePause().explains_missing_processes) return CheckProcesses();
  Health health{.writable = true, .paused = true};
  for (auto& [kind, text] : DescribeBackup().Warnings()) health.warnings.push_back(std::move(text));
  return health;
}

Health ClusterView::CheckProcesses() const {
  std::vector<std::string> without_target;
  for (const EndpointConfig& endpoint : sources_.config.endpoints)
    if (TargetsOf(endpoint).empty() &&
        !(endpoint.type == EndpointType::kCluster && sources_.election.read_only()) &&
        !topology::WaitsForReader(endpoint, sources_.election.topology()))
      without_target.push_back(endpoint.name);
  Health health = EvaluateHealth(
      {.config = sources_.config,
       .storage = sources_.storage.health(),
       .election = sources_.election,
       .instances = sources_.supervisor.instances().Pointers(),
       .endpoints_without_target = std::move(without_target),
       .proxy_running = sources_.supervisor.proxy().running(),
       .has_leader = sources_.store.is_leader() || !sources_.store.leader().empty()});
  if (sources_.nodes != nullptr) sources_.nodes->Report(&health);
  ReportReplication(sources_.supervisor.replicator().health(), &health);
  sources_.supervisor.AddWarnings(&health.warnings);
  if (!sources_.config.side_effects)
    health.warnings.push_back(PausedSideEffectsText(sources_.config.id));
  // The cluster serves its clients without a backup, so these are not reasons for degradation.
  for (auto& [kind, text] : DescribeBackup().Warnings()) health.warnings.push_back(std::move(text));
  return health;
}

BackupStatus ClusterView::DescribeBackup() const { return sources_.backup.Describe(); }

std::vector<NodeDescription> ClusterView::DescribeNodes() const {
  if (sources_.nodes == nullptr || !sources_.config.HasAdditionalNodes()) return {};
  return sources_.nodes->Describe();
}

ClusterDescription ClusterView::Describe() const {
  const ClusterConfig& config = sources_.config;
  ClusterDescription cluster;
  cluster.id = config.id;
  cluster.engine_mode = config.engine_mode;
  cluster.health = CheckHealth();
  cluster.pid = static_cast<uint64_t>(::getpid());
  cluster.tags = config.tags;
  for (const EndpointConfig& endpoint : config.endpoints)
    cluster.endpoints.push_back(
        {endpoint, sources_.sockets.Address(endpoint), TargetsOf(endpoint)});
  cluster.metrics_address = sources_.metrics_address;
  cluster.console_address = sources_.console_address;
  cluster.rds_api_url = sources_.rds_api_url;
  for (const auto& instance : sources_.supervisor.instances())
    cluster.instances.push_back(DescribeInstance(*instance));
  cluster.serverless = config.serverless;
  cluster.auto_scaling = config.auto_scaling;
  cluster.average_reader_load = sources_.scaling.average();
  cluster.maintenance_window = config.maintenance_window;
  for (size_t i = 0; i < config.azs.size(); ++i) cluster.storage.push_back(DescribeStorage(i));
  cluster.nodes = DescribeNodes();
  cluster.volume = DescribeVolume();
  cluster.backtrack_window_s = config.settings.backtrack_window_s;
  cluster.backtrack = backtrack();
  cluster.backup = DescribeBackup();
  const Supervised& proxy = sources_.supervisor.proxy();
  cluster.proxy = {proxy.identity().pid, proxy.running(), proxy.restarts()};
  const ControlGroups& groups = sources_.groups;
  cluster.class_limits = {groups.limits_memory(), groups.limits_cpu(), groups.last_error()};
  if (config.is_multi_host())
    for (const HostConfig& host : config.hosts) cluster.hosts.push_back(DescribeHost(host));
  cluster.encryption = DescribeEncryption();
  cluster.pause = DescribePause();
  if (cluster.pause.explains_missing_processes) MarkPaused(&cluster);
  return cluster;
}

InstanceDescription ClusterView::DescribeInstance(const Instance& instance) const {
  const ClusterConfig& config = sources_.config;
  const InstanceConfig& running = instance.config();
  const InstanceConfig& wanted = *config.FindInstance(instance.id());
  InstanceDescription result;
  result.id = instance.id();
  result.writer = instance.id() == writer();
  const topology::Member* const member = sources_.election.topology().Find(instance.id());
  result.accepts_writes = result.writer || (member != nullptr && member->accepts_writes);
  result.az = running.az;
  if (config.is_multi_host()) result.host = config.HostOf(running);
  result.tier = running.tier;
  result.size_class = wanted.size_class;
  result.serverless = config.CapacityRangeOf(wanted).has_value();
  result.scaled = IsScaledReader(config, instance.id());
  result.tags = wanted.tags;
  result.address = config.IsLocal(running) ? "unix:" + config.MysqlSocket(instance.id())
                                           : config.RelayAddress(running);
  result.state = InstanceStateName(instance);
  result.pid = instance.pid();
  result.restarts = instance.restarts();
  result.pending_reboot = sources_.maintenance.PendingChanges(instance);
  result.remote_reads = DescribeRemoteReads(config, wanted, instance);
  if (const auto& page = instance.page()) {
    result.epoch = page->epoch;
    result.replica_lag_us = result.writer ? 0 : page->replica_lag_us;
    result.capacity_acu = page->capacity_acu;
    result.workers = page->workers;
    result.memory_bytes = page->memory_bytes;
    result.sessions = page->sessions;
    result.sessions_by_endpoint = page->endpoints;
  }
  return result;
}

StorageDescription ClusterView::DescribeStorage(size_t az_index) const {
  const AzConfig& az = sources_.config.azs[az_index];
  const auto& last = sources_.storage.monitor().last(az_index);
  const bool answers = sources_.storage.monitor().answers(az_index);
  StorageDescription result;
  result.az = az.name;
  if (sources_.config.is_multi_host()) result.host = az.host;
  if (const Supervised* const local = sources_.supervisor.storage_daemon(az_index)) {
    result.daemon = {local->identity().pid, answers, local->restarts()};
  } else {
    const ProcessReport remote = RemoteStorageProcess(sources_.peers, az);
    result.daemon = {remote.pid, answers, remote.restarts};
  }
  if (answers) result.apply_lag_ms = last->apply_lag_ms;
  for (uint32_t n = 0; n < 2; ++n) {
    CopyStatus& copy = result.copies.emplace_back();
    copy.az = az.name;
    copy.path = sources_.config.CopyDir(az, n);
    if (last && n < last->copies.size()) copy = last->copies[n];
    if (answers) continue;
    copy.state = "down";
    copy.reason.clear();
  }
  return result;
}

VolumeDescription ClusterView::DescribeVolume() const {
  const StorageMonitor& monitor = sources_.storage.monitor();
  VolumeDescription volume{.id = sources_.volume.volume_id()};
  for (size_t i = 0; i < sources_.config.azs.size(); ++i) {
    const auto& last = monitor.last(i);
    if (!last) continue;
    // A daemon without a readable copy does not know the volume.
    if (last->volume_id != Uuid().ToString()) volume.id = last->volume_id;
    volume.epoch = std::max(volume.epoch, last->epoch);
    volume.vdl = std::max(volume.vdl, last->vdl);
  }
  if (const StorageStatus* const newest = monitor.Newest()) {
    volume.bytes = newest->bytes;
    volume.groups = newest->groups;
    for (const NodeDescription& node : DescribeNodes())
      if (node.az == newest->az && !node.first) volume.groups += node.groups;
  }
  return volume;
}

HostDescription ClusterView::DescribeHost(const HostConfig& host) const {
  const TopologyStore& store = sources_.store;
  const bool self = host.name == sources_.config.this_host;
  return {.name = host.name,
          .address = HostAddress(host),
          .reachable = self || sources_.peers.report(host.name) != nullptr,
          .self = self,
          .leader = self ? store.is_leader() : host.name == store.leader() && !store.is_leader()};
}

}  // namespace sixfold::control

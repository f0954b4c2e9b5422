#include "core/control/cluster/view/cluster_view.h"

#include <unistd.h>

#include <algorithm>

#include "core/base/uuid.h"
#include "core/cluster/topology/endpoint_rule.h"
#include "core/cluster/topology/recorded_engine_version.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/backup/backup_monitor.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/health/storage_health.h"
#include "core/control/cluster/pause/pause_conditions.h"
#include "core/control/cluster/reconfigure/engine_upgrade.h"
#include "core/control/cluster/reconfigure/maintenance.h"
#include "core/control/cluster/scaling/reader_scaling.h"
#include "core/control/host/certificates/certificate_keeper.h"
#include "core/control/host/etcd/etcd_monitor.h"
#include "core/control/host/nodes/node_monitor.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/peers/volume_creation.h"
#include "core/control/host/supervisor/control_groups.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/host/supervisor/instance.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/store/spec/scaled_readers.h"
#include "core/control/store/state/data_directory.h"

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
  if (instance.ready() && instance.engine_down()) return "starting";
  if (const auto& page = instance.page())
    return instance.hung() ? "hung" : std::string(topology::ToString(page->state));
  return instance.unknown() ? "unknown" : instance.pid() == 0 ? "down" : "starting";
}

/// Gives the state "paused" to the parts that are not up.
void MarkPaused(ClusterDescription* cluster) {
  for (InstanceDescription& instance : cluster->instances)
    if (instance.state != ToString(topology::InstanceState::kReady) && instance.state != "unknown")
      instance.state = "paused";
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

std::vector<std::string> TargetsOf(const ClusterView::Sources& sources,
                                   const EndpointConfig& endpoint) {
  const topology::Topology& topology = sources.election.topology();
  std::vector<topology::InstanceHealth> health(topology.members.size());
  for (size_t i = 0; i < health.size(); ++i) {
    const Instance* const instance = sources.supervisor.instances().Find(topology.members[i].id);
    if (instance == nullptr) continue;
    health[i].ready = instance->reachable() && !instance->engine_down();
    health[i].lag_ms = instance->page() ? instance->page()->replica_lag_us / 1000 : 0;
  }
  std::vector<std::string> targets;
  for (const auto* member : topology::EligibleTargets(endpoint, sources.config, topology, health))
    targets.push_back(member->id);
  return targets;
}

/// Adds the writer's problems to `health`. Returns true if there is a writer that could commit,
/// given a write quorum.
bool ReportWriter(const ClusterView::Sources& sources, Health* health) {
  if (sources.election.read_only()) return false;
  if (sources.supervisor.instances().size() == 0) {
    health->Add({ReasonKind::kWriter, "the writer",
                 "there is no writer: the cluster has no instances; add one with `sixfoldctl "
                 "instance create`"});
    return false;
  }
  if (!sources.election.steady()) {
    health->AddMissing({ReasonKind::kWriter, "the writer",
                        "there is no writer: " + sources.election.NoWriterReason()});
    return false;
  }
  const std::string problem = sources.election.WriterProblem();
  if (problem.empty()) return true;
  const std::string& id = sources.election.topology().writer;
  const HealthReason reason{ReasonKind::kWriter, "the writer",
                            fmt::format("writer {} {}", id, problem)};
  const Instance* const writer = sources.supervisor.instances().Find(id);
  writer != nullptr && !writer->reachable() ? health->AddMissing(reason) : health->Add(reason);
  return false;
}

void ReportInstance(const ClusterView::Sources& sources, const Instance& instance, Health* health) {
  const std::string subject = "instance " + instance.id();
  if (!instance.ready()) {
    const bool scaling_in = IsScaledReader(sources.config, instance.id()) &&
                            instance.member_state() == topology::MemberState::kDraining;
    if (!scaling_in)
      health->AddMissing({ReasonKind::kInstance, subject, subject + " is not ready"});
    return;
  }
  if (instance.engine_down())
    return health->AddMissing(
        {ReasonKind::kInstance, subject,
         fmt::format("{} is not running on {}; see `sixfoldctl log show compute-{}.log`",
                     sources.config.engine->title, subject, instance.id())});
  if (!instance.serves_clients() && !instance.writer())
    return health->AddMissing(
        {ReasonKind::kInstance, subject,
         subject + " is waiting to restart after a backtrack or after the copy from the primary"});
  const topology::Topology& record = sources.election.topology();
  const topology::Member* const member = record.Find(instance.id());
  if (member != nullptr && member->accepts_writes && sources.election.steady() &&
      instance.id() != record.writer && !instance.page()->attached)
    health->AddMissing({ReasonKind::kInstance, subject,
                        fmt::format("writer {} is not connected to the coordinator {}",
                                    instance.id(), record.writer)});
  const uint64_t lag_ms = instance.page()->replica_lag_us / 1000;
  if (sources.election.settled() && lag_ms > sources.config.settings.max_replica_lag_ms)
    health->Add({ReasonKind::kInstance, subject,
                 fmt::format("reader {} lags by {} ms, which exceeds max_replica_lag_ms",
                             instance.id(), lag_ms),
                 "lagging"});
}

void ReportEndpoints(const ClusterView::Sources& sources, Health* health) {
  if (!sources.supervisor.proxy().running())
    health->AddMissing({ReasonKind::kEndpoint, "the proxy", "the proxy is not running"});
  for (const EndpointConfig& endpoint : sources.config.endpoints) {
    const bool needs_target =
        sources.supervisor.instances().size() != 0 &&
        !(endpoint.type == EndpointType::kCluster && sources.election.read_only()) &&
        !topology::WaitsForReader(endpoint, sources.election.topology());
    if (needs_target && TargetsOf(sources, endpoint).empty())
      health->AddMissing({ReasonKind::kEndpoint, "endpoint " + endpoint.name,
                          fmt::format("endpoint {} has no available target", endpoint.name)});
  }
  if (!std::ranges::contains(sources.config.endpoints, EndpointType::kCluster,
                             &EndpointConfig::type))
    health->Add({ReasonKind::kEndpoint, "the cluster endpoint",
                 "there is no cluster endpoint, so no address follows the writer"});
}

void ReportHungDisk(const ClusterView::Sources& sources, Health* health) {
  const Status disk = CheckProcessesCanStart(sources.config);
  if (disk.ok()) return;
  health->Add(
      {ReasonKind::kControl, "the disk of data_dir or log_dir", std::string(MessageOf(disk))});
  // A new proxy may be waiting for that disk.
  health->writable &= topology::IsSocketInUse(sources.config.ProxyControlSocket());
}

/// The cluster serves its clients without a backup or a master key, so these do not degrade it.
void WarnOfRisksToData(const ClusterView::Sources& sources, Health* health) {
  if (std::string problem = sources.describe_encryption().problem; !problem.empty())
    health->warnings.push_back(std::move(problem));
  for (auto& [kind, text] : sources.backup.Describe().Warnings())
    health->warnings.push_back(std::move(text));
}

}  // namespace

const std::string& ClusterView::writer() const { return sources_.election.topology().writer; }

Health ClusterView::CheckHealth() const {
  if (!DescribePause().explains_missing_processes) return CheckProcesses();
  Health health{.paused = true};
  ReportPausedHosts(sources_.config, sources_.peers, &health);
  if (sources_.etcd != nullptr) sources_.etcd->Describe().Report(&health);
  ReportHungDisk(sources_, &health);
  sources_.certificates.Report(&health);
  WarnOfRisksToData(sources_, &health);
  return health;
}

Health ClusterView::CheckProcesses() const {
  Health health{.secondary = sources_.election.read_only()};
  sources_.storage.health().Report(&health);
  for (const auto& instance : sources_.supervisor.instances())
    ReportInstance(sources_, *instance, &health);
  const bool has_writer = ReportWriter(sources_, &health);
  if (!sources_.store.is_leader() && sources_.store.leader().empty())
    health.AddMissing({ReasonKind::kControl, "the control plane", "no host is the leader"});
  else if (!sources_.store.is_leader() && sources_.store.leader() == sources_.config.this_host)
    health.Add({ReasonKind::kControl, "the control plane",
                "this host is no longer the leader, and knows of no successor yet"});
  ReportEndpoints(sources_, &health);
  health.writable = has_writer && sources_.storage.health().MayHaveWriteQuorum() &&
                    sources_.supervisor.proxy().running();
  // The writer's commits prove a quorum, even if this host cannot observe enough copies.
  if (health.writable)
    std::erase_if(health.reasons,
                  [](const auto& reason) { return reason.kind == ReasonKind::kQuorum; });
  ReportHungDisk(sources_, &health);
  if (sources_.nodes != nullptr) sources_.nodes->Report(&health);
  if (sources_.etcd != nullptr) sources_.etcd->Describe().Report(&health);
  ReportReplication(sources_.supervisor.replicator().health(), &health);
  sources_.certificates.Report(&health);
  sources_.engine_upgrade->Report(&health);
  sources_.supervisor.AddWarnings(&health.warnings);
  const Instance* const writer = sources_.supervisor.instances().Find(this->writer());
  health.standby = writer != nullptr && writer->standby();
  if (!sources_.config.side_effects && !health.standby)
    health.warnings.push_back(PausedSideEffectsText(sources_.config.id));
  WarnOfRisksToData(sources_, &health);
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
  cluster.engine = config.engine->name;
  cluster.engine_version = topology::EngineVersionNameOf(config);
  cluster.is_upgrading_engine = sources_.engine_upgrade->in_progress() && config.engine_version;
  cluster.health = CheckHealth();
  cluster.pid = static_cast<uint64_t>(::getpid());
  cluster.tags = config.tags;
  for (const EndpointConfig& endpoint : config.endpoints)
    cluster.endpoints.push_back(
        {endpoint, sources_.sockets.Address(endpoint), TargetsOf(sources_, endpoint)});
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
  if (sources_.etcd != nullptr) cluster.etcd = sources_.etcd->Describe();
  cluster.volume = DescribeVolume();
  cluster.backtrack_window_s = config.settings.backtrack_window_s;
  cluster.backtrack = sources_.backtracks.latest();
  cluster.backup = DescribeBackup();
  const Supervised& proxy = sources_.supervisor.proxy();
  cluster.proxy = {proxy.identity().pid, proxy.running(), proxy.restarts()};
  const ControlGroups& groups = sources_.groups;
  cluster.class_limits = {groups.limits_memory(), groups.limits_cpu(), groups.last_error()};
  if (config.is_multi_host())
    for (const HostConfig& host : config.hosts) cluster.hosts.push_back(DescribeHost(host));
  cluster.encryption = sources_.describe_encryption();
  cluster.certificates = sources_.certificates.findings().certificates;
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

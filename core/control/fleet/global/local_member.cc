#include "core/control/fleet/global/local_member.h"

#include <absl/strings/match.h>
#include <unistd.h>

#include <algorithm>

#include "core/base/disk/disk_guard.h"
#include "core/base/status.h"
#include "core/control/cluster/backup/backup_service.h"
#include "core/control/cluster/failover/failover_target.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/fleet/global/member_step.h"
#include "core/control/fleet/global/primary_change.h"
#include "core/control/fleet/lifecycle/cluster_definition.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {
namespace {

constexpr int64_t kMemberCommandDelayUs = 6'000'000;
constexpr int64_t kFencingTimeoutUs = 5'000'000;

topology::ReplicatorSettings ReplicatorSettingsOf(const GlobalRecord& record,
                                                  const std::string& key,
                                                  const ClusterConfig& cluster) {
  topology::ReplicatorSettings settings{record.uuid, key, "unix:" + ReplicationSocket(cluster)};
  for (const auto& [other, member] : record.members)
    if (other != key && member.live())
      settings.peers.push_back({other, {"unix:" + PeerSocket(cluster, other)}});
  return settings;
}

/// Returns true if the cluster's own parameters, or else those of its group, turn the binary log
/// on.
bool ConfiguresBinaryLog(ManagedCluster& cluster) {
  const ClusterConfig& config = cluster.config();
  TextMap parameters = config.parameters;
  if (!config.parameter_group.empty())
    parameters.merge(
        FindParameterGroup(cluster.deployment().resources, {.name = config.parameter_group})
            .value_or(ParameterGroup())
            .parameters);
  const auto format = parameters.find("binlog_format");
  return format != parameters.end() && !absl::EqualsIgnoreCase(format->second, "OFF");
}

/// Returns true if an instance serves as the writer of the newest epoch. The election cannot tell,
/// because it follows no writer while this host regards the cluster as a secondary.
bool HasCurrentWriter(ManagedCluster& cluster) {
  const std::vector<Instance*> instances = cluster.supervisor().instances().Pointers();
  const Epoch newest = NewestEpoch(cluster.election().topology(), instances);
  return std::ranges::any_of(instances, [newest](const Instance* instance) {
    const auto& status = instance->latest();
    return status && status->serves_as_writer() && Epoch(status->epoch) >= newest;
  });
}

std::string DivergenceEventText(const DivergentCommits& saved) {
  const std::string commits =
      saved.commits < 0 ? "Commits" : fmt::format("{} commits", saved.commits);
  return fmt::format(
      "{} that the new primary lacks were saved in snapshot {}. The DB cluster rejoins as a "
      "secondary.",
      commits, saved.snapshot);
}

/// Returns a callback that records an event once a change of the catalog has been stored.
StatusCallback ThenRecordEvent(ManagedCluster& cluster, const std::string& message) {
  return [&events = cluster.deployment().events, id = cluster.config().id,
          message](const Status& status) {
    if (!status.ok()) return LogGlobalChange(status);
    events.RecordCluster(id, EventCategory::kFailover, message, EventScope::kThisHost);
  };
}

constexpr int64_t kDivergenceSnapshotRetryUs = 10'000'000;

std::optional<OperationRecord> LastSnapshotOperation(const Operations& operations,
                                                     const std::string& name) {
  std::optional<OperationRecord> last;
  for (const OperationRecord& operation : operations.List())
    if (operation.kind == kCreateSnapshotKind && operation.parameters.Text("name") == name)
      last = operation;
  return last;
}

/// Names the snapshot of the divergent commits of a former primary. The name follows from the
/// member and its position, so a new sixfoldd finds the operation that its predecessor has started.
std::string DivergenceSnapshotName(const std::string& member_key, uint64_t generation,
                                   uint64_t position_lsn) {
  return fmt::format("unplanned-global-failover-{}-{}-{}", member_key, generation, position_lsn);
}

/// Starts the snapshot if necessary. Returns true once it is complete, and false while it is being
/// taken. After an error, a later call tries again. `now_us` is the Unix time.
StatusOr<bool> PollDivergenceSnapshot(ManagedCluster& cluster, const std::string& name,
                                      int64_t now_us) {
  if (const auto last = LastSnapshotOperation(cluster.operations(), name)) {
    if (!last->finished()) return false;
    if (last->state == OperationState::kSucceeded) return true;
    if (now_us < last->finished_us + kDivergenceSnapshotRetryUs) return last->error;
  }
  RETURN_IF_ERROR(cluster.backup_service().CreateSnapshot(name).status());
  return false;
}

}  // namespace

std::string ReplicationSocket(const ClusterConfig& cluster) {
  return cluster.RunDir() + "/replication.sock";
}

std::string PeerSocket(const ClusterConfig& cluster, const std::string& key) {
  return fmt::format("{}/peer-{}.sock", cluster.RunDir(), key.substr(key.rfind('-') + 1));
}

void LocalMember::Reconcile(const GlobalRecord& record, ManagedCluster& cluster,
                            bool record_is_current) {
  if (left_) return AdvanceStage(record, MemberStage::kRemoved);
  pause_hold_ = cluster.pause().KeepRunning();
  if (cluster.pause().state() == PauseState::kPaused)
    cluster.pause().WhenRunning("its global cluster", [](const Status&) {});
  const WriterPolicy policy = WriterPolicyOf(record, key_);
  const bool holds = policy == WriterPolicy::kElect && !record_is_current;
  cluster.election().SetWriterPolicy(holds ? WriterPolicy::kHold : policy);
  failure_ = Configure(record, cluster);
  if (failure_.ok()) failure_ = TakeStep(record, cluster);
  if (left_) return;
  const bool unseeded = record.members.at(key_).stage == MemberStage::kJoining;
  std::string problem = ProblemOf(record, cluster);
  if (unseeded && problem.empty()) problem = "the rows of the primary cluster are being copied";
  cluster.supervisor().replicator().set_health({problem, unseeded});
}

Status LocalMember::Configure(const GlobalRecord& record, ManagedCluster& cluster) {
  return cluster.supervisor().replicator().Configure(
      ReplicatorSettingsOf(record, key_, cluster.config()));
}

Status LocalMember::TakeStep(const GlobalRecord& record, ManagedCluster& cluster) {
  ReplicatorProcess& replicator = cluster.supervisor().replicator();
  // On several hosts, a writer shows that the host of the replicator has promoted the cluster.
  if (!record.members.at(key_).live() && !replicator.wanted() && HasCurrentWriter(cluster))
    return Leave(record, cluster);
  if (!replicator.status()) return OkStatus();
  if (replicator.status()->role == "secondary")
    last_contact_us_ = std::max(last_contact_us_, replicator.status()->last_contact_us);
  const MemberStep step = NextMemberStep(record, key_, *replicator.status());
  if (step.kind != MemberStep::Kind::kCommand) waiting_since_us_.reset();
  switch (step.kind) {
    case MemberStep::Kind::kWait:
      break;
    case MemberStep::Kind::kCommand:
      if (step.command != replicator.completed_command() && IsReadyForCommand(record, cluster))
        replicator.Command(step.command);
      break;
    case MemberStep::Kind::kConfirm:
      Confirm(record, cluster);
      break;
    case MemberStep::Kind::kAbandon:
      AbandonSwitchover(record, cluster);
      break;
    case MemberStep::Kind::kActivate:
      AdvanceStage(record, MemberStage::kActive);
      break;
    case MemberStep::Kind::kSaveDivergent:
      return SaveDivergent(record, cluster);
    case MemberStep::Kind::kLeave:
      return Leave(record, cluster);
  }
  return OkStatus();
}

bool LocalMember::AwaitsFencing(const GlobalRecord& record) const {
  const PrimaryAssignment& primary = record.primary;
  if (primary.member != key_ || primary.change != PrimaryChange::kFailover ||
      std::abs(clock_.WallMicros() - primary.changed_us) >= kFencingTimeoutUs)
    return false;
  const MemberReport* const old = reports_.Fresh(primary.previous);
  return old != nullptr && old->replication && old->replication->state == "primary";
}

bool LocalMember::IsReadyForCommand(const GlobalRecord& record, ManagedCluster& cluster) {
  if (AwaitsFencing(record)) return false;
  const int64_t now_us = clock_.WallMicros();
  if (!waiting_since_us_) waiting_since_us_ = now_us;
  if (std::abs(now_us - *waiting_since_us_) >= kMemberCommandDelayUs) return true;
  const topology::ReplicatorStatus& status = *cluster.supervisor().replicator().status();
  if (record.members.at(key_).stage == MemberStage::kDetaching && status.state == "streaming")
    return status.lag_us >= 0 && status.last_contact_us - status.lag_us > *waiting_since_us_;
  return !cluster.election().read_only() ||
         std::ranges::none_of(cluster.supervisor().instances(), &Instance::writer);
}

void LocalMember::Confirm(const GlobalRecord& record, ManagedCluster& cluster) {
  if (catalog_.busy()) return;
  const topology::ReplicatorStatus& status = *cluster.supervisor().replicator().status();
  PrimaryAssignment confirmed = record.primary;
  confirmed.confirmed = true;
  confirmed.generation = status.generation;
  if (confirmed.change == PrimaryChange::kFailover && status.fork) {
    confirmed.fork_lsn = status.fork->lsn;
    confirmed.fork_time_us = status.fork->commit_time_us;
    confirmed.last_contact_us = last_contact_us_;
  }
  const auto confirm = [confirmed, assigned = record.primary](GlobalRecord& newest) {
    GlobalMember& member = newest.members.at(assigned.member);
    if (newest.primary != assigned || member.stage != MemberStage::kActive) return OkStatus();
    newest.primary = confirmed;
    member.stage_generation = confirmed.generation;
    return OkStatus();
  };
  catalog_.UpdateRecord(
      record.uuid, confirm,
      ThenRecordEvent(
          cluster, "DB cluster is now the primary of global cluster " + record.settings.id + "."));
}

void LocalMember::AbandonSwitchover(const GlobalRecord& record, ManagedCluster& cluster) {
  if (catalog_.busy()) return;
  const auto abandon = [assigned = record.primary,
                        now_us = clock_.WallMicros()](GlobalRecord& newest) {
    if (newest.primary == assigned) ReturnToPreviousPrimary(newest.primary, now_us);
    return OkStatus();
  };
  catalog_.UpdateRecord(
      record.uuid, abandon,
      ThenRecordEvent(
          cluster,
          "Global switchover abandoned, because the DB cluster has diverged from the primary."));
}

Status LocalMember::SaveDivergent(const GlobalRecord& record, ManagedCluster& cluster) {
  const uint64_t generation = record.primary.generation;
  const uint64_t position_lsn = cluster.supervisor().replicator().status()->position.lsn;
  const std::string name = DivergenceSnapshotName(key_, generation, position_lsn);
  const StatusOr<bool> taken = PollDivergenceSnapshot(cluster, name, clock_.WallMicros());
  if (!taken.ok())
    return WithContext(
        taken.status(),
        "it has commits that the primary lacks, and rejoins only after they are in a "
        "snapshot");
  if (!*taken || catalog_.busy()) return OkStatus();
  const auto loss =
      cluster.supervisor().replicator().status()->loss.value_or(topology::LostCommits());
  const DivergentCommits saved{generation,
                               position_lsn,
                               name,
                               loss.commits,
                               loss.bytes,
                               loss.first_commit_time_us,
                               loss.last_commit_time_us};
  const auto save = [key = key_, saved](GlobalRecord& newest) {
    newest.members.at(key).divergent = saved;
    ++newest.members.at(key).version;
    return OkStatus();
  };
  catalog_.UpdateRecord(record.uuid, save, ThenRecordEvent(cluster, DivergenceEventText(saved)));
  return OkStatus();
}

Status LocalMember::Leave(const GlobalRecord& record, ManagedCluster& cluster) {
  ReplicatorProcess& replicator = cluster.supervisor().replicator();
  RETURN_IF_ERROR(replicator.Configure(std::nullopt));
  RemovePath(topology::GlobalStatusFile(cluster.config().RunDir())).IgnoreError();
  replicator.set_health({});
  cluster.election().SetWriterPolicy(WriterPolicy::kElect);
  if (IsDisplacedFounder(record, key_))
    cluster.deployment().events.RecordCluster(
        cluster.config().id, EventCategory::kFailure,
        "DB cluster removed from its global cluster, which was given "
        "another primary at the same time. It keeps its data.");
  pause_hold_.reset();
  left_ = true;
  AdvanceStage(record, MemberStage::kRemoved);
  return OkStatus();
}

void LocalMember::AdvanceStage(const GlobalRecord& record, MemberStage stage) {
  if (catalog_.busy() || record.members.at(key_).stage >= stage) return;
  const auto advance = [key = key_, stage](GlobalRecord& newest) {
    newest.members.at(key).stage = std::max(newest.members.at(key).stage, stage);
    return OkStatus();
  };
  catalog_.UpdateRecord(record.uuid, advance, LogGlobalChange);
}

std::string LocalMember::StateOf(const GlobalRecord& record, ManagedCluster& cluster) const {
  const GlobalMember& member = record.members.at(key_);
  const auto& status = cluster.supervisor().replicator().status();
  if (member.stage >= MemberStage::kDetaching) return "detaching";
  if (!status || status->state == "starting") return "starting";
  if (record.primary.member == key_) {
    if (status->state != "primary" || !record.primary.confirmed) return "promoting";
    return cluster.election().steady() ? "writable" : "no-writer";
  }
  if (member.stage == MemberStage::kJoining) return "seeding";
  if (status->state == "primary" || status->state == "demoted") return "demoting";
  if (status->state == "diverged" || status->state == "seeding") return "rejoining";
  const bool follows = status->state == "streaming" && status->source == record.primary.member;
  return follows ? "streaming" : "disconnected";
}

std::string LocalMember::ProblemOf(const GlobalRecord& record, ManagedCluster& cluster) const {
  const ReplicatorProcess& replicator = cluster.supervisor().replicator();
  if (!failure_.ok()) return std::string(MessageOf(failure_));
  if (!replicator.wanted()) return "";
  if (!replicator.status() && replicator.process().last_end())
    return fmt::format("the replicator does not answer; see {}",
                       cluster.config().LogFile("replicator", ""));
  if (!replicator.status()) return "";
  if (record.FindMember(record.primary.member) == nullptr)
    return "the global cluster has no primary; use `sixfoldctl global failover`";
  const std::string state = StateOf(record, cluster);
  if (state == "streaming" || state == "writable" || state == "no-writer") return "";
  if (!replicator.refusal().empty()) return replicator.refusal();
  const std::string& error = replicator.status()->error;
  if (state != "disconnected") return error;
  return "the primary cluster is not connected" + (error.empty() ? "" : ": " + error);
}

MemberReport LocalMember::Report(const GlobalRecord& record, ManagedCluster& cluster) const {
  MemberReport report{clock_.WallMicros(), StateOf(record, cluster), ProblemOf(record, cluster)};
  report.replication = cluster.supervisor().replicator().status();
  report.binary_log = ConfiguresBinaryLog(cluster);
  for (const auto& instance : cluster.supervisor().instances()) {
    if (instance->id() == kBootstrapInstance || !instance->page()) continue;
    const topology::InstanceStatus& page = *instance->page();
    report.has_ready_instance |= instance->serves_clients();
    report.instances.push_back({instance->id(),
                                instance->id() == cluster.election().topology().writer,
                                page.durable_lsn, page.applied_lsn, page.replica_lag_us});
  }
  return report;
}

}  // namespace sixfold::control

#include "core/control/reconfigure/reconfigurer.h"

#include <algorithm>
#include <memory>
#include <set>

#include "core/base/disk/replace_file.h"
#include "core/base/log.h"
#include "core/control/events/event_history.h"
#include "core/control/failover/failover_coordinator.h"
#include "core/control/hosts/etcd_topology_store.h"
#include "core/control/reconfigure/scaled_readers.h"
#include "core/control/supervisor/endpoint_sockets.h"
#include "core/control/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kReaderSyncIntervalMs = 100;
constexpr uint64_t kReaderSyncRetryMs = 5'000;  // The delay after a failure.

/// The host on which a change was made has already applied the rules that these permissions lift.
constexpr EditPermissions kAgreedChange{.force = true, .may_remove_writer = true};

ChangeSummary SummaryOf(const ConfigChange& change) {
  return {change.applied, change.pending, change.warnings};
}

}  // namespace

struct Reconfigurer::PreparedChange {
  std::string text;  // The applied copy, which the child processes read.
  ClusterConfig wanted;
  ConfigChange change;
  /// The configuration file before and after an edit, which must be written too.
  struct Edited {
    Config before;
    Config after;
  };
  std::optional<Edited> edited = {};
};

Reconfigurer::Reconfigurer(const Dependencies& dependencies, std::string config_path)
    : clock_(dependencies.clock),
      config_(dependencies.config),
      sockets_(dependencies.sockets),
      supervisor_(dependencies.supervisor),
      failover_(dependencies.failover),
      etcd_(dependencies.etcd),
      resources_(dependencies.resources),
      events_(dependencies.events),
      config_path_(std::move(config_path)),
      parameters_(config_, supervisor_.instances(), resources_),
      maintenance_(clock_, config_, dependencies.state, supervisor_.instances(),
                   failover_.election(),
                   [this](const std::string& id, uint64_t drain_timeout_ms, const std::string& turn,
                          const Call::Done& done) {
                     failover_.Reboot(id, drain_timeout_ms, ReplyOnSuccess(done), turn);
                   }) {}

void Reconfigurer::Apply(EditPermissions permissions, const ChangeCallback& done) {
  Execute({nullptr, done, permissions});
}

void Reconfigurer::Reload(const ChangeCallback& done) {
  distributor_ != nullptr ? distributor_->Reload(done) : Apply({}, done);
}

void Reconfigurer::ApplyHere(const Config& config, const ChangeCallback& done) {
  Execute({.done = done, .permissions = kAgreedChange, .agreed = config});
}

Status Reconfigurer::ValidateHere(const StatusOr<Config>& config) const {
  ASSIGN_OR_RETURN(const PreparedChange prepared, PrepareChange(config, kAgreedChange));
  return sockets_.OpenNew(prepared.wanted).status();
}

void Reconfigurer::DryRun(const StatusOr<Config>& config, EditPermissions permissions,
                          const ChangeCallback& done) {
  if (!config.ok()) return done(config.status());
  if (distributor_ != nullptr) return distributor_->DryRun(*config, permissions, done);
  DryRunHere(*config, permissions, done);
}

void Reconfigurer::DryRunHere(const Config& config, EditPermissions permissions,
                              const ChangeCallback& done) {
  auto prepared = PrepareChange(config, permissions);
  if (!prepared.ok()) return done(prepared.status());
  if (const auto opened = sockets_.OpenNew(prepared->wanted); !opened.ok())
    return done(opened.status());
  const auto retry = [=, this](const Status& resumed) {
    resumed.ok() ? DryRunHere(config, permissions, done) : done(resumed);
  };
  if (check_pause_ && check_pause_(!prepared->change.parameters.empty(), retry)) return;
  parameters_.Check(prepared->change.parameters,
                    [done, change = prepared->change](const auto& findings) mutable {
                      if (!findings.ok()) return done(findings.status());
                      change.DescribeParameters(*findings);
                      done(SummaryOf(change));
                    });
}

void Reconfigurer::Edit(const ConfigEdit& edit, bool force, const ChangeCallback& done) {
  Edit([edit](const ClusterConfig&) { return ConfigEdits{edit}; }, {.force = force}, done);
}

void Reconfigurer::Edit(const EditPlan& plan, EditPermissions permissions,
                        const ChangeCallback& done) {
  edits_.push_back({plan, done, permissions});
  StartNextEdit();
}

void Reconfigurer::Poll(uint64_t now_ms) {
  parameters_.Poll(now_ms);
  StartNextEdit();
}

void Reconfigurer::StartNextEdit() {
  if (edits_.empty() || editing_) return;
  auto turn = LockConfigFile(config_path_, /*wait=*/false);
  if (!turn) return;  // Try again at the next poll.
  editing_ = true;
  ChangeRequest request = std::move(edits_.front());
  edits_.pop_front();
  request.done =
      [this, done = std::move(request.done),
       turn = std::make_shared<UniqueFd>(*std::move(turn))](StatusOr<ChangeSummary> summary) {
        turn->Reset();
        editing_ = false;
        done(std::move(summary));
      };
  Execute(std::move(request));
}

/// The file can change while an instance validates the parameters, so the request starts over and
/// reads the file again after that.
void Reconfigurer::Execute(ChangeRequest request) {
  if (distributor_ != nullptr && !request.agreed)
    return distributor_->Submit(request.plan, request.permissions, request.done);
  const auto before =
      request.agreed ? *request.agreed : LoadConfig(config_path_, MissingPassword::kIgnore);
  const auto own = before.ok() && request.plan ? EditedByPlan(*before, request.plan) : before;
  auto prepared = PrepareChange(own, request.permissions);
  if (!prepared.ok()) return request.done(prepared.status());
  if (AwaitsResume(*prepared, request)) return;
  ConfigChange& change = prepared->change;
  if (!change.parameters.empty() && change.parameters != request.checked) {
    request.checked = change.parameters;
    return parameters_.Check(change.parameters, [this, request](const auto& findings) mutable {
      // A host that was down may know no running instance until it has applied the change.
      if (!findings.ok() && !request.agreed) return request.done(findings.status());
      request.findings = findings.value_or(ParameterFindings());
      Execute(std::move(request));
    });
  }
  if (AwaitsMasterKey(*prepared, request)) return;
  change.DescribeParameters(request.findings);
  if (own->text != before->text) prepared->edited = PreparedChange::Edited{*before, *own};
  const auto done = [this, done = request.done](StatusOr<ChangeSummary> summary) {
    if (summary.ok()) NotifyFileObservers(&*summary);
    done(std::move(summary));
  };
  if (change.empty() && !prepared->edited && !request.agreed && IsRdsApiApplied(*own))
    return done(SummaryOf(change));
  CommitChange(*prepared, done);
}

bool Reconfigurer::AwaitsMasterKey(const PreparedChange& prepared, ChangeRequest request) {
  const EncryptionConfig& wanted = prepared.wanted.encryption;
  // The file may have been edited again after the first step of this request.
  if (wanted == (request.rewrapped.enabled() ? request.rewrapped : config_.encryption))
    return false;
  if (const Status opened = sockets_.OpenNew(prepared.wanted).status(); !opened.ok()) {
    request.done(opened);
    return true;
  }
  request.rewrapped = wanted;
  encryption_.change_master_key(prepared.wanted, [this, request](const Status& changed) {
    changed.ok() ? Execute(request) : request.done(changed);
  });
  return true;
}

bool Reconfigurer::IsRdsApiApplied(const Config& file) const {
  const auto applied = LoadConfig(config_.AppliedConfigFile(), MissingPassword::kIgnore);
  return applied.ok() && applied->rds_api == file.rds_api;
}

void Reconfigurer::NotifyFileObservers(ChangeSummary* summary) const {
  if (file_observers_.empty() || supervisor_.stopping()) return;
  const auto applied = LoadConfig(config_.AppliedConfigFile(), MissingPassword::kIgnore);
  if (!applied.ok()) return summary->warnings.push_back(std::string(MessageOf(applied.status())));
  for (const FileObserver& observer : file_observers_) observer(*applied, summary);
}

StatusOr<Config> Reconfigurer::EditedByPlan(const Config& before, const EditPlan& plan) const {
  ASSIGN_OR_RETURN(const ClusterConfig cluster, before.Cluster(config_.id));
  ASSIGN_OR_RETURN(const ConfigEdits edits, plan(cluster));
  return EditedConfig(before, config_.id, edits);
}

bool Reconfigurer::AwaitsResume(const PreparedChange& prepared, const ChangeRequest& request) {
  const ConfigChange& change = prepared.change;
  const bool needs_processes = !change.parameters.empty() || !change.new_instances.empty() ||
                               !change.removed_instances.empty() ||
                               prepared.wanted.azs != config_.azs ||
                               prepared.wanted.backup != config_.backup;
  return check_pause_ && check_pause_(needs_processes, [this, request](const Status& resumed) {
           resumed.ok() ? Execute(request) : request.done(resumed);
         });
}

StatusOr<Reconfigurer::PreparedChange> Reconfigurer::PrepareChange(
    const StatusOr<Config>& own, EditPermissions permissions) const {
  ASSIGN_OR_RETURN(const Config config, WithReaders(own));
  ASSIGN_OR_RETURN(ClusterConfig wanted, config.Cluster(config_.id));
  RETURN_IF_ERROR(wanted.SelectHost(config_.this_host));
  if (!permissions.force) RETURN_IF_ERROR(CheckClusterEndpointRemains(config_, wanted));
  const bool may_remove_writer =
      permissions.may_remove_writer || (permissions.force && wanted.instances.empty());
  return PrepareChange(std::move(wanted), config.text, may_remove_writer);
}

StatusOr<Reconfigurer::PreparedChange> Reconfigurer::PrepareChange(ClusterConfig wanted,
                                                                   const std::string& text,
                                                                   bool may_remove_writer) const {
  if (supervisor_.stopping()) return Unavailable("the cluster is being stopped");
  PreparedChange prepared{text, std::move(wanted), {}};
  RETURN_IF_ERROR(CheckParameterGroupsExist(resources_, prepared.wanted, config_));
  ASSIGN_OR_RETURN(prepared.change, CompareClusters(config_, prepared.wanted));
  for (size_t i = 0; check_mounts_ && i < config_.azs.size(); ++i)
    RETURN_IF_ERROR(check_mounts_(config_.azs[i], prepared.wanted.azs[i]));
  if (check_nodes_) RETURN_IF_ERROR(check_nodes_(prepared.wanted));
  if (encryption_.check_directories)
    RETURN_IF_ERROR(encryption_.check_directories(prepared.wanted));
  for (const std::string& id : prepared.change.removed_instances) {
    const Election& election = failover_.election();
    if (may_remove_writer ? !election.changing_writer() : election.CanRemove(id)) continue;
    return FailedPrecondition(
        "instance {} cannot be removed: {}", id,
        failover_.election().steady()
            ? "it is the writer. Run `sixfoldctl failover` first"
            : "a failover is in progress or the cluster has no writer. Try again afterwards");
  }
  const std::set<std::string> leaving = supervisor_.instances().RemovingIds();
  for (const InstanceConfig& instance : prepared.change.new_instances)
    if (leaving.contains(instance.id))
      return Unavailable("instance {} is still being removed. Try again", instance.id);
  return prepared;
}

StatusOr<Config> Reconfigurer::WithReaders(const StatusOr<Config>& own) const {
  if (!own.ok()) return own.status();
  ASSIGN_OR_RETURN(const ClusterConfig cluster, own->Cluster(config_.id));
  if (!cluster.auto_scaling) return own;
  RETURN_IF_ERROR(CheckReservedNames(cluster));
  ASSIGN_OR_RETURN(std::vector<InstanceConfig> readers, AgreedReaders(cluster));
  readers.resize(std::min(readers.size(), kMaxInstances - cluster.instances.size()));
  return WithScaledReaders(*own, config_.id, readers);
}

void Reconfigurer::CommitChange(const PreparedChange& prepared, const ChangeCallback& done) {
  const ConfigChange& change = prepared.change;
  auto listeners = sockets_.OpenNew(prepared.wanted);
  if (!listeners.ok()) return done(listeners.status());
  if (const Status written = WriteConfigFiles(prepared); !written.ok()) return done(written);
  Announce(change);
  if (change.instance_settings) maintenance_.RecordOutdatedSettings();
  sockets_.Commit(prepared.wanted, *listeners);
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    config_.azs[i].mounts = prepared.wanted.azs[i].mounts;
    config_.azs[i].nodes = prepared.wanted.azs[i].nodes;
  }
  config_.endpoints = prepared.wanted.endpoints;
  config_.settings = prepared.wanted.settings;
  config_.instances = prepared.wanted.instances;
  config_.parameters = prepared.wanted.parameters;
  config_.backup = prepared.wanted.backup;
  config_.aws = prepared.wanted.aws;
  config_.cloudwatch = prepared.wanted.cloudwatch;
  config_.event_subscriptions = prepared.wanted.event_subscriptions;
  config_.encryption = prepared.wanted.encryption;
  config_.tags = prepared.wanted.tags;
  config_.auto_scaling = prepared.wanted.auto_scaling;
  config_.maintenance_window = prepared.wanted.maintenance_window;
  config_.runtime_clusters = prepared.wanted.runtime_clusters;
  config_.deletion_protection = prepared.wanted.deletion_protection;
  config_.parameter_group = prepared.wanted.parameter_group;
  config_.annotations = prepared.wanted.annotations;
  config_.serverless = prepared.wanted.serverless;
  config_.iam_authentication = prepared.wanted.iam_authentication;
  config_.data_api = prepared.wanted.data_api;
  config_.local_write_forwarding = prepared.wanted.local_write_forwarding;
  config_.global_write_forwarding = prepared.wanted.global_write_forwarding;
  config_.side_effects = prepared.wanted.side_effects;
  config_.engine_mode = prepared.wanted.engine_mode;
  config_.upgrade = prepared.wanted.upgrade;
  // A host that leaves is still needed while its instances are being removed.
  for (const HostConfig& host : prepared.wanted.hosts)
    if (config_.FindHost(host.name) == nullptr) config_.hosts.push_back(host);
  ChangeInstances(change);
  config_.hosts = prepared.wanted.hosts;
  parameters_.Deliver([this, done, summary = SummaryOf(change), proxy = change.proxy] {
    if (!proxy) return done(summary);
    supervisor_.ReloadProxy([done, summary] { done(summary); });
  });
}

Status Reconfigurer::WriteConfigFiles(const PreparedChange& prepared) const {
  const auto& edited = prepared.edited;
  if (edited) RETURN_IF_ERROR(ReplaceConfig(edited->before, edited->after.text));
  Status applied = ReplaceFile(config_.AppliedConfigFile(), prepared.text);
  if (edited && !applied.ok())
    if (const Status restored = ReplaceConfig(edited->after, edited->before.text); !restored.ok())
      log::Error(
          "cannot restore the configuration file after a failed change, so it contains an edit "
          "that is not applied: {}",
          MessageOf(restored));
  return applied;
}

void Reconfigurer::Announce(const ConfigChange& change) {
  const auto announce = [this](std::string_view state, const std::string& line) {
    log::Info("{}: {}", state, line);
    events_.RecordCluster(config_.id, EventCategory::kConfigurationChange,
                          fmt::format("Configuration change {}: {}.", state, line));
  };
  for (const std::string& line : change.applied) announce("applied", line);
  for (const std::string& line : change.pending) announce("pending", line);
}

void Reconfigurer::ChangeInstances(const ConfigChange& change) {
  parameters_.SyncGroups();
  for (const std::string& id : change.removed_instances) RemoveInstance(id);
  for (const InstanceConfig& config : change.new_instances) supervisor_.AddInstance(config);
  for (const auto& instance : supervisor_.instances())
    instance->SetTier(config_.FindInstance(instance->id())->tier);
  failover_.election().SetInstances(supervisor_.instances().Pointers());
}

/// Removes the instance from the topology record before stopping it, so that it gets no new
/// clients.
void Reconfigurer::RemoveInstance(const std::string& id) {
  supervisor_.instances().Remove(id, [this](const Instance& instance) {
    failover_.election().SetInstances(supervisor_.instances().Pointers());
    failover_.reboots().Forget(instance);
  });
}

void Reconfigurer::ProposeScaledReaders(const std::vector<InstanceConfig>& readers,
                                        const StatusCallback& done) {
  if (etcd_ == nullptr) return ApplyScaledReaders(readers, done);
  if (!etcd_->is_leader()) return done(Unavailable("this host is no longer the leader"));
  etcd_->PutReaders(EncodeReaders(readers));
  done(OkStatus());  // SyncScaledReaders() applies them on each host.
}

void Reconfigurer::SyncScaledReaders(uint64_t now_ms) {
  if (etcd_ == nullptr || !etcd_->known() || now_ms < next_reader_sync_ms_) return;
  next_reader_sync_ms_ = now_ms + kReaderSyncIntervalMs;
  if (!config_.auto_scaling) {
    if (!etcd_->readers().empty()) etcd_->PutReaders("");  // Has an effect only on the leader.
    return;
  }
  const auto agreed = AgreedReaders(config_);
  if (agreed.ok() && *agreed == ScaledReaders(config_)) return;
  const auto done = [this](const Status& status) {
    if (status.ok()) return;
    log::Warning("auto scaling: cannot apply the list of readers in etcd: {}", MessageOf(status));
    next_reader_sync_ms_ = clock_.MonotonicMillis() + kReaderSyncRetryMs;
    // On the leader, this resets the list in etcd to the readers that are in effect.
    etcd_->PutReaders(EncodeReaders(ScaledReaders(config_)));
  };
  if (agreed.ok()) return ApplyScaledReaders(*agreed, done);
  done(agreed.status());
}

void Reconfigurer::ApplyScaledReaders(const std::vector<InstanceConfig>& readers,
                                      const StatusCallback& done) {
  const auto applied = LoadConfig(config_.AppliedConfigFile(), MissingPassword::kIgnore);
  if (!applied.ok()) return done(applied.status());
  const auto config = WithScaledReaders(*applied, config_.id, readers);
  if (!config.ok()) return done(config.status());
  ClusterConfig wanted = config_;
  std::erase_if(wanted.instances, [this](const InstanceConfig& instance) {
    return IsScaledReader(config_, instance.id);
  });
  wanted.instances.insert(wanted.instances.end(), readers.begin(), readers.end());
  const auto prepared = PrepareChange(std::move(wanted), config->text);
  if (!prepared.ok()) return done(prepared.status());
  CommitChange(*prepared,
               [done](const StatusOr<ChangeSummary>& summary) { done(summary.status()); });
}

StatusOr<std::vector<InstanceConfig>> Reconfigurer::AgreedReaders(
    const ClusterConfig& cluster) const {
  ASSIGN_OR_RETURN(std::vector<InstanceConfig> readers, etcd_ == nullptr || !etcd_->known()
                                                            ? ScaledReaders(config_)
                                                            : ParseReaders(etcd_->readers()));
  std::erase_if(readers, [&cluster](const InstanceConfig& reader) {
    return !reader.host.empty() && cluster.FindHost(reader.host) == nullptr;
  });
  return readers;
}

}  // namespace sixfold::control

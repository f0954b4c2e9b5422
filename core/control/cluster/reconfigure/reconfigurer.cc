#include "core/control/cluster/reconfigure/reconfigurer.h"

#include "core/aws/encryption/cluster_layout.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/store/resources/table_name_case.h"

namespace sixfold::control {
namespace {

/// The host on which a change was made has already applied the rules that these permissions lift.
constexpr EditPermissions kAgreedChange{.force = true, .may_remove_writer = true};

constexpr uint64_t kDirectoryChecksTimeoutMs = 4'000;  // Another host waits 5 s for Validate().

ChangeSummary SummaryOf(const ConfigChange& change) {
  return {change.applied, change.pending, change.warnings};
}

/// Returns the parameter changes that an instance has to validate. They include
/// lower_case_table_names if another parameter group changes it.
StatusOr<std::vector<ParameterChange>> ChangesToValidate(std::vector<ParameterChange> changes,
                                                         const ResourceStore& resources,
                                                         const InstanceList& instances,
                                                         const ClusterConfig& running,
                                                         const ClusterConfig& wanted) {
  RETURN_IF_ERROR(CheckLowerCaseParameter(wanted));
  std::erase_if(changes, [](const auto& change) { return change.name == kLowerCaseParameter; });
  const std::optional<std::string> value = ConfiguredLowerCase(resources, wanted);
  if (value == ConfiguredLowerCase(resources, running)) return changes;
  if (std::ranges::none_of(instances.Pointers(), &Instance::ready))
    RETURN_IF_ERROR(CheckLowerCaseIsKept(resources, running, wanted));
  changes.push_back({"", kLowerCaseParameter, value});
  return changes;
}

}  // namespace

Reconfigurer::Reconfigurer(const Dependencies& dependencies)
    : clock_(dependencies.clock),
      config_(dependencies.config),
      sockets_(dependencies.sockets),
      supervisor_(dependencies.supervisor),
      failover_(dependencies.failover),
      resources_(dependencies.resources),
      events_(dependencies.events),
      blocking_(dependencies.loop),
      parameters_(config_, supervisor_.instances(), resources_),
      engine_upgrade_(
          {clock_, config_, supervisor_.instances(), failover_.election(), resources_, events_}),
      maintenance_(clock_, config_, dependencies.state, supervisor_.instances(),
                   failover_.election(),
                   [this](const std::string& id, uint64_t drain_timeout_ms, const std::string& turn,
                          const Call::Done& done) {
                     failover_.Reboot(id, drain_timeout_ms, ReplyOnSuccess(done), turn);
                   }) {}

void Reconfigurer::Check(const ClusterConfig& wanted, EditPermissions permissions,
                         const ChangeCallback& done) {
  if (const Status found = CheckParameterGroupsExist(resources_, wanted, config_); !found.ok())
    return done(found);
  WhenChangeable(wanted, [=, this](const Status& resumed) {
    const StatusOr<ConfigChange> change = resumed.ok() ? Compare(wanted, permissions) : resumed;
    if (!change.ok()) return done(change.status());
    if (const Status opened = sockets_.OpenNew(wanted).status(); !opened.ok()) return done(opened);
    CheckInInstances(wanted, *change, done);
  });
}

void Reconfigurer::CheckInInstances(const ClusterConfig& wanted, ConfigChange change,
                                    const ChangeCallback& done) {
  const auto parameters =
      ChangesToValidate(change.parameters, resources_, supervisor_.instances(), config_, wanted);
  if (!parameters.ok()) return done(parameters.status());
  engine_upgrade_.Check(wanted, [=, this, change = std::move(change)](const auto& warnings) {
    if (!warnings.ok()) return done(warnings.status());
    parameters_.Check(*parameters,
                      [done, warnings, described = change](const auto& findings) mutable {
                        if (!findings.ok()) return done(findings.status());
                        described.DescribeParameters(*findings);
                        ChangeSummary summary = SummaryOf(described);
                        summary.upgrade_warnings = *warnings;
                        done(summary);
                      });
  });
}

void Reconfigurer::Validate(const ClusterConfig& wanted, const StatusCallback& done) {
  Status valid = Compare(wanted, kAgreedChange).status();
  if (valid.ok()) valid = sockets_.OpenNew(wanted).status();
  valid.ok() ? CheckDirectories(wanted, done) : done(valid);
}

void Reconfigurer::CheckDirectories(const ClusterConfig& wanted, const StatusCallback& done) {
  if (encryption::ConfiguredDirectories(wanted) == encryption::ConfiguredDirectories(config_) &&
      wanted.azs == config_.azs)
    return done(OkStatus());
  std::vector<std::function<Status()>> checks;
  for (const DirectoryCheck& check : directory_checks_) checks.push_back(check(wanted));
  const auto run = [checks] {
    for (const auto& check : checks) RETURN_IF_ERROR(check());
    return OkStatus();
  };
  blocking_.Run("the check of the mounts", kDirectoryChecksTimeoutMs, run, done);
}

void Reconfigurer::PrepareMasterKey(const ClusterConfig& wanted, const StatusCallback& done) {
  if (wanted.encryption == config_.encryption) return done(OkStatus());
  change_master_key_(wanted, done);
}

void Reconfigurer::Apply(const SpecCatalog::Cluster& wanted, const ChangeCallback& done) {
  // The findings only describe the change. A host that was down may have no instance to ask.
  const auto commit = [=, this](const StatusOr<ParameterFindings>& findings) {
    PrepareMasterKey(wanted->config, [=, this](const Status& prepared) {
      prepared.ok() ? Commit(*wanted, findings.value_or(ParameterFindings()), done)
                    : done(prepared);
    });
  };
  WhenChangeable(wanted->config, [=, this](const Status& resumed) {
    const StatusOr<ConfigChange> change =
        resumed.ok() ? Compare(wanted->config, kAgreedChange) : resumed;
    change.ok() ? parameters_.Check(change->parameters, commit) : done(change.status());
  });
}

void Reconfigurer::WhenChangeable(const ClusterConfig& wanted, const StatusCallback& next) {
  const StatusOr<ConfigChange> change = CompareClusters(config_, wanted);
  if (!change.ok()) return next(change.status());
  const bool needs_processes = !change->parameters.empty() || !change->new_instances.empty() ||
                               !change->removed_instances.empty() || wanted.azs != config_.azs ||
                               wanted.backup != config_.backup ||
                               engine_upgrade_.IsRequestedBy(wanted);
  CheckDirectories(wanted, [=, this](const Status& checked) {
    if (!checked.ok() || !check_pause_ || !check_pause_(needs_processes, next)) next(checked);
  });
}

StatusOr<ConfigChange> Reconfigurer::Compare(const ClusterConfig& wanted,
                                             EditPermissions permissions) const {
  if (supervisor_.stopping()) return Unavailable("the cluster is being stopped");
  if (!permissions.force) RETURN_IF_ERROR(CheckClusterEndpointRemains(config_, wanted));
  ASSIGN_OR_RETURN(ConfigChange change, CompareClusters(config_, wanted));
  for (size_t i = 0; check_mounts_ && i < config_.azs.size(); ++i)
    RETURN_IF_ERROR(check_mounts_(config_.azs[i], wanted.azs[i]));
  if (check_nodes_) RETURN_IF_ERROR(check_nodes_(wanted));
  RETURN_IF_ERROR(CheckInstanceChanges(
      change, permissions.may_remove_writer || (permissions.force && wanted.instances.empty())));
  return change;
}

Status Reconfigurer::CheckInstanceChanges(const ConfigChange& change,
                                          bool may_remove_writer) const {
  const Election& election = failover_.election();
  for (const std::string& id : change.removed_instances) {
    if (may_remove_writer ? !election.changing_writer() : election.CanRemove(id)) continue;
    return FailedPrecondition(
        "instance {} cannot be removed: {}", id,
        election.steady()
            ? "it is the writer. Run `sixfoldctl failover` first"
            : "a failover is in progress or the cluster has no writer. Try again afterwards");
  }
  const std::set<std::string> leaving = supervisor_.instances().RemovingIds();
  for (const InstanceConfig& instance : change.new_instances)
    if (leaving.contains(instance.id))
      return Unavailable("instance {} is still being removed. Try again", instance.id);
  return OkStatus();
}

void Reconfigurer::Commit(const DefinedCluster& wanted, const ParameterFindings& findings,
                          const ChangeCallback& done) {
  auto change = Compare(wanted.config, kAgreedChange);  // An election may have begun meanwhile.
  auto listeners = change.ok() ? sockets_.OpenNew(wanted.config) : change.status();
  if (!listeners.ok()) return done(listeners.status());
  if (const Status written = UpdateTextFile(config_.AppliedConfigFile(), wanted.text);
      !written.ok())
    return done(written);

  change->DescribeParameters(findings);
  Announce(*change);
  if (change->instance_settings) maintenance_.RecordOutdatedSettings();
  if (has_unfinished_change()) change->proxy = true;
  sockets_.Commit(wanted.config, *listeners);
  const std::vector<HostConfig> former_hosts = config_.hosts;
  config_ = wanted.config;
  // A host that leaves is still needed while its instances are being removed.
  for (const HostConfig& host : former_hosts)
    if (config_.FindHost(host.name) == nullptr) config_.hosts.push_back(host);
  ChangeInstances(*change);
  config_.hosts = wanted.config.hosts;

  const std::function<void()> finish = [this, done, summary = SummaryOf(*change)]() mutable {
    NotifyFileObservers(&summary);
    done(summary);
  };
  parameters_.Deliver([this, finish, proxy = change->proxy] {
    proxy ? supervisor_.ReloadProxy(finish) : finish();
  });
}

bool Reconfigurer::has_unfinished_change() const { return sockets_.has_unfinished_change(); }

void Reconfigurer::NotifyFileObservers(ChangeSummary* summary) const {
  if (file_observers_.empty() || supervisor_.stopping()) return;
  const auto applied = LoadConfig(config_.AppliedConfigFile(), MissingPassword::kIgnore);
  if (!applied.ok()) return summary->warnings.push_back(std::string(MessageOf(applied.status())));
  for (const FileObserver& observer : file_observers_) observer(*applied, summary);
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

}  // namespace sixfold::control

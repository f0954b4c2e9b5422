#include "core/control/fleet/lifecycle/cluster_modification.h"

#include <algorithm>
#include <filesystem>

#include "core/base/disk/file_system.h"
#include "core/base/disk/text_file.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/fleet/lifecycle/switch_cluster_task.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/store/resources/table_name_case.h"
#include "core/control/store/state/master_password_file.h"

namespace sixfold::control {
namespace {

constexpr char kPasswordChanged[] = "master password changed";
constexpr char kPasswordPending[] = "master password, effective when a writer is available";

/// Refuses a cluster that is being created, or that may be running on other hosts.
Status CheckRunsNowhere(const RuntimeClusters& clusters, const DefinedCluster& cluster) {
  const ClusterRecord* const record =
      clusters.catalog().Find(cluster.config.id, cluster.stored.volume);
  if (record == nullptr || record->state == ClusterState::kStopped ||
      record->state == ClusterState::kDeleting)
    return OkStatus();
  RETURN_IF_ERROR(CheckCanSwitch(*record));
  if (!cluster.config.is_multi_host()) return OkStatus();
  return FailedPrecondition(
      "cluster {} is not running on this host. Make the change on another host, or stop the "
      "cluster first",
      record->id);
}

/// The storage and the master key of a stopped cluster can be moved, but nothing verifies that, so
/// it needs `force`.
StatusOr<ConfigChange> CompareStopped(const RuntimeClusters& clusters, const SpecProposal& proposal,
                                      bool force) {
  ClusterConfig before = proposal.before->config;
  const ClusterConfig& after = proposal.after.config;
  RETURN_IF_ERROR(CheckRunsNowhere(clusters, *proposal.before));
  RETURN_IF_ERROR(proposal.needs_force);
  RETURN_IF_ERROR(CheckParameterGroupsExist(clusters.resources(), after, before));
  RETURN_IF_ERROR(CheckLowerCaseParameter(after));
  RETURN_IF_ERROR(CheckLowerCaseIsKept(clusters.resources(), before, after));
  if (!force) RETURN_IF_ERROR(CheckClusterEndpointRemains(before, after));
  const bool moves =
      std::ranges::equal(before.azs, after.azs, {}, &AzConfig::name, &AzConfig::name) &&
      std::exchange(before.azs, after.azs) != after.azs;
  ASSIGN_OR_RETURN(ConfigChange change, CompareClusters(before, after));
  if ((moves || before.encryption != after.encryption) && !force)
    return FailedPrecondition(
        "cluster {} is not running, so its data cannot be moved and its master key cannot be "
        "rotated. Start it first. If you have moved the files or the key yourself, use --force",
        after.id);
  if (moves) change.applied.push_back("azs changed");
  change.DescribeParameters({.warnings = proposal.warnings});
  if (before.encryption != after.encryption)
    change.warnings.push_back(
        "nothing was rotated, so the data and the backup still need the same key as before");
  return change;
}

/// `replaces_file` confirms the spec of a directory that was copied or moved
/// (cluster_directories.h).
void StoreStopped(RuntimeClusters& clusters, const SpecProposal& proposal, bool replaces_file,
                  const ChangeSummary& summary, const ChangeCallback& done) {
  const auto stored = [=, &clusters](Status status) {
    if (!status.ok()) return done(status);
    const std::string& id = proposal.after.config.id;
    for (const std::string& line : summary.applied) {
      log::Info("cluster {}: applied: {}", id, line);
      clusters.events().RecordCluster(id, EventCategory::kConfigurationChange,
                                      fmt::format("Configuration change applied: {}.", line),
                                      EventScope::kThisHost);
    }
    const std::string file =
        RuntimeConfigFile(clusters.owner(), proposal.after.config.storage_id());
    if (replaces_file && PathExists(file).value_or(false))
      status = UpdateTextFile(file, proposal.after.text);
    status.ok() ? done(summary) : done(status);
  };
  clusters.store().Update(std::bind_front(StoreProposal, std::cref(clusters.specs()), proposal,
                                          std::cref(clusters.clock())),
                          stored);
}

void ChangeStopped(RuntimeClusters& clusters, const std::string& id, const SpecChange& request,
                   const ChangeCallback& done) {
  const auto proposal = ProposeChange(clusters.specs(), id, request);
  const auto change = proposal.ok() ? CompareStopped(clusters, *proposal, request.permissions.force)
                                    : proposal.status();
  if (!change.ok()) return done(change.status());
  clusters.CheckParameters(
      *proposal->after.config.engine, change->parameters,
      [=, &clusters](const StatusOr<ParameterFindings>& findings) {
        if (!findings.ok()) return done(findings.status());
        ChangeSummary summary{change->applied, change->pending, change->warnings};
        if (id == kDefaultsId && request.file)
          summary.warnings.push_back(
              "the cluster that this file has created was deleted, so the file sets only the "
              "hosts, their settings and the defaults for new clusters");
        if (request.dry_run) return done(summary);
        StoreStopped(clusters, *proposal, request.file && request.permissions.force, summary,
                     [=, &clusters](StatusOr<ChangeSummary> result) {
                       if (result.ok() && request.own_file)
                         clusters.specs().SetAppliedFile(*request.own_file);
                       if (result.ok()) clusters.hooks().follow_settings(&*result);
                       // Each repetition follows a successful change by another request.
                       absl::IsAborted(result.status()) ? ChangeCluster(clusters, id, request, done)
                                                        : done(result);
                     });
      });
}

/// `done` receives false if the password has to wait for a writer.
void SetPasswordOf(RuntimeClusters& clusters, const std::string& id, const std::string& password,
                   const ResultCallback<bool>& done) {
  if (ManagedCluster* const running = clusters.FindRunning(id))
    return running->SetMasterPassword(password, done);
  const auto cluster = clusters.specs().Find(id);
  const Status kept = cluster.ok()
                          ? MasterPasswordFile::PendingIn((*cluster)->config).Write(password)
                          : cluster.status();
  kept.ok() ? done(false) : done(kept);
}

StatusOr<SpecChange> ChangeOfFile(const SpecCatalog& specs, const ApplyRequest& request) {
  const HostFile& own = specs.file();
  const bool is_own = request.text.empty();
  std::error_code error;
  if (is_own && !request.path.empty() &&
      !std::filesystem::equivalent(request.path, own.path(), error))
    return FailedPrecondition(
        "sixfoldd was started with {0}, not {1}. To apply another file, run `sixfoldctl apply {1}`",
        own.path(), request.path);
  ASSIGN_OR_RETURN(
      const Config file,
      is_own ? LoadConfig(own.path(), MissingPassword::kIgnore)
             : ParseConfigText(request.text, request.path.empty() ? "yaml" : request.path));
  auto cluster = file.Cluster(request.cluster);
  if (!cluster.ok() || request.cluster.empty())
    return NotFound(
        "{0} does not define cluster {1}. Write its configuration to a file with `sixfoldctl "
        "--cluster {1} config export`, and apply that file",
        file.path, request.cluster);
  if (const auto target = specs.Find(request.cluster);
      !is_own && target.ok() && (*target)->config.storage_id() != cluster->storage_id())
    return FailedPrecondition(
        "{0} describes another cluster that had the ID {1}. Start from the output of `sixfoldctl "
        "--cluster {1} config export`",
        file.path, request.cluster);
  SpecChange change{.file = SpecInFile(file, request.cluster),
                    .permissions = request.permissions,
                    .dry_run = request.dry_run};
  cluster->this_host = own.first().this_host;
  if (is_own && request.cluster == own.first().id) change.own_file.emplace(file, *cluster);
  const auto previous = specs.LastAppliedFile();
  if (request.only_if_edited && previous.ok() &&
      SpecInFile(*previous, request.cluster) == change.file)
    change.file.reset();
  return change;
}

}  // namespace

void ChangeCluster(RuntimeClusters& clusters, const std::string& id, const SpecChange& change,
                   const ChangeCallback& done) {
  if (ManagedCluster* const running = clusters.FindRunning(id))
    return running->editor().Submit(change, done);
  clusters.store().Refresh([=, &clusters](const Status& read) {
    read.ok() ? ChangeStopped(clusters, id, change, done) : done(read);
  });
}

void ModifyClusterConfig(RuntimeClusters& clusters, const std::string& id,
                         const ClusterPatch& patch, const ChangeCallback& done, bool dry_run) {
  if (const Status valid = CheckClusterPatch(patch); !valid.ok()) return done(valid);
  if (patch.empty()) return done(ChangeSummary());
  const auto edit = [patch, &clusters](ClusterSpec& spec, const ClusterConfig& cluster) {
    AddressClaims& claims = clusters.RefreshAddressClaims();
    return ApplyClusterPatch(spec, cluster, patch, [&claims](const ListenAddress& address) {
      if (claims.Claim(address)) return OkStatus();
      return FailedPrecondition("port: the address {} is not available; choose another port",
                                address.ToString());
    });
  };
  const SpecChange change{.edit = edit, .dry_run = dry_run};
  ChangeCluster(clusters, id, change, [=, &clusters](StatusOr<ChangeSummary> summary) {
    if (!summary.ok() || dry_run || !patch.contains("master_password")) return done(summary);
    SetPasswordOf(clusters, id, patch["master_password"],
                  [done, summary](const StatusOr<bool>& applied) mutable {
                    if (!applied.ok()) return done(applied.status());
                    (*applied ? summary->applied : summary->pending)
                        .push_back(*applied ? kPasswordChanged : kPasswordPending);
                    done(summary);
                  });
  });
}

void ApplyFileToCluster(RuntimeClusters& clusters, const ApplyRequest& request,
                        const ChangeCallback& done) {
  const SpecCatalog& specs = clusters.specs();
  const std::string& file_id = specs.file().first().id;
  // The entry in sixfoldd's own file describes the first cluster, whatever its ID is by now.
  const bool is_first =
      request.text.empty() && (request.cluster == file_id || request.cluster == specs.first_id());
  const std::string id = is_first ? specs.first_id() : request.cluster;
  ApplyRequest in_file = request;
  if (is_first) in_file.cluster = file_id;
  const StatusOr<SpecChange> change = ChangeOfFile(specs, in_file);
  if (!change.ok()) return done(change.status());
  const bool edits_spec =
      change->file && (request.permissions.overwrite ||
                       change->file != specs.Read(id).value_or(StoredSpec()).applied_file);
  if (edits_spec && id != request.cluster && specs.Read(request.cluster).ok())
    return done(FailedPrecondition(
        "the entry {0} in {1} describes the original cluster, which {3}. To change the present "
        "cluster {0}, edit the output of `sixfoldctl config export` and apply that file. To apply "
        "the entry itself, run `sixfoldctl --cluster {2} apply`; nothing was changed",
        file_id, specs.file().path(), id,
        id == kDefaultsId ? "has been deleted" : "is now named " + id));
  ChangeCluster(clusters, id, *change, done);
}

}  // namespace sixfold::control

#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

#include <absl/strings/ascii.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/aws/encryption/data_key.h"
#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/cluster/messages/backup_contents.h"
#include "core/control/cluster/encryption/default_key.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/lifecycle/cloned_volume.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/fleet/lifecycle/cluster_modification.h"
#include "core/control/fleet/lifecycle/cluster_summary.h"
#include "core/control/fleet/lifecycle/create_cluster_task.h"
#include "core/control/fleet/lifecycle/delete_cluster_task.h"
#include "core/control/fleet/lifecycle/restored_volume.h"
#include "core/control/fleet/lifecycle/switch_cluster_task.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/store/resources/blue_green_record.h"
#include "core/control/store/resources/parameter_group.h"
#include "core/control/store/resources/table_name_case.h"
#include "core/control/store/spec/cluster_patch.h"
#include "core/control/store/state/master_password_file.h"

namespace sixfold::control {
namespace {

constexpr char kStopClusterKind[] = "stop_cluster";
constexpr char kStartClusterKind[] = "start_cluster";
constexpr size_t kMaxIdentifierBytes = 63;
constexpr uint64_t kValidationJobTimeoutMs = 100'000;

/// `key` is the master key of the new cluster, which may be the only one that opens the backup.
BackupJobRequest PlanRestoreRequest(const RestorePoint& point, bool live, const std::string& volume,
                                    const EncryptionConfig& key) {
  return {.job = "plan_restore",
          .url = (point.url.starts_with('/') ? "file://" : "") + point.url,
          .volume = volume,
          .source = point.backup_source,
          .snapshot = point.snapshot,
          .time_us = point.time_us,
          .latest = point.latest,
          .live = live,
          .encryption = key};
}

/// Returns the part of a request that can be checked before the restore plan has named the engine.
/// Create() checks the whole request afterward.
NewClusterRequest WithoutEngineKeys(NewClusterRequest request) {
  for (const char* key : {"engine_version", "parameters", "parameter_group"})
    if (request.config.contains(key)) request.config.erase(key);
  return request;
}

/// Completes the request for a restore with the result of the job `plan_restore`.
Status AddRestorePlan(NewClusterRequest& request, const ClusterConfig& cluster,
                      const StatusOr<JsonObject>& result) {
  ASSIGN_OR_RETURN(const auto plan, ParseReply<messages::RestorePlan>(result, "the restore plan"));
  if (plan.lsn == 0) return Internal("sixfold-backup returned a malformed restore plan");
  if (plan.encrypted && !cluster.encryption.enabled())
    return FailedPrecondition(
        "the backup is encrypted, so the restored cluster must be encrypted too; name its master "
        "key with --key-file, --kms-key or --vault-key");
  request.check_space = [bytes = plan.bytes, shares = request.node_shares](const auto& placed) {
    return CheckSpaceForCopies(placed, bytes, /*extra_log_bytes=*/0, shares);
  };
  // A snapshot knows the master user and the database of its cluster, which may have been deleted.
  auto config = nlohmann::json::object();
  for (const std::string_view key : kInitialDataKeys)
    if (const auto value = FindJsonMember<std::string>(result->json(), std::string(key).c_str()))
      config[std::string(key)] = value->empty() ? nlohmann::json() : nlohmann::json(*value);
  request.origin_parameters = JsonObject::Of({{"plan", *result}, {"config", config}});
  return OkStatus();
}

/// A failing copy may be on a hung disk, which prevents a restart. A host that is down does not.
Status CheckCanRestart(ManagedCluster& cluster) {
  const Health health = cluster.view().CheckHealth();
  for (const HealthReason& reason : health.reasons) {
    if (reason.kind == ReasonKind::kCopy && reason.is_daemon_reachable)
      return FailedPrecondition(
          "it may not start again, because {}. Repair that first, or stop the cluster",
          reason.text);
  }
  return OkStatus();
}

/// Returns AlreadyExists if the result of the job `list` has a snapshot with this name.
Status CheckSnapshotIsNew(const StatusOr<JsonObject>& result, const std::string& name) {
  const auto listing = ParseReply<messages::BackupListing>(result, "the list of backups");
  RETURN_IF_ERROR(WithContext(listing.status(), "no final snapshot can be taken"));
  if (listing->FindSnapshot(name) != nullptr)
    return AlreadyExists("snapshot {} already exists; choose another name", name);
  return OkStatus();
}

/// Returns the checked overrides of a new cluster, without the master password.
StatusOr<ClusterOverrides> OverridesOf(const NewClusterRequest& request, bool has_data) {
  ClusterPatch patch = request.config;
  RETURN_IF_ERROR(CheckNewClusterPatch(patch));
  for (const auto& [key, value] : patch.items())
    if (has_data && (key == "master_password" || std::ranges::contains(kInitialDataKeys, key)))
      return InvalidArgument(
          "{}: a restored or cloned cluster keeps the accounts and databases of its source; omit "
          "this key, and change the password afterwards if you need to",
          key);
  if (has_data && !MemberOf(MemberOf(patch, "parameters"), kLowerCaseParameter).is_null())
    return InvalidArgument(
        "parameter {}: a restored or cloned cluster keeps the value of its source; omit this "
        "parameter",
        kLowerCaseParameter);
  patch.erase("master_password");
  patch.update(ClusterPatch(request.origin_parameters).value("config", ClusterPatch::object()));
  return ClusterOverrides{request.inherit_all, has_data, patch};
}

/// Returns the parameters of a new cluster that a request sets.
std::vector<ParameterChange> RequestedParameters(const NewClusterRequest& request,
                                                 const ClusterConfig& cluster) {
  std::vector<ParameterChange> changes;
  for (const auto& [name, value] : cluster.parameters)
    if (request.config.contains("parameters")) changes.push_back({"", name, value});
  for (const InstanceConfig& instance : cluster.instances)
    for (const auto& [name, value] : instance.parameters)
      if (request.config.contains("instances")) changes.push_back({instance.id, name, value});
  return changes;
}

/// Returns InvalidArgument if the master key is missing or disabled. It blocks on the key service.
Status CheckMasterKeyOfNewCluster(const ClusterConfig& cluster) {
  if (!cluster.encryption.enabled()) return OkStatus();
  const Status usable = encryption::ProbeMasterKey(cluster, /*stored=*/std::nullopt).status();
  if (usable.ok() || absl::IsUnavailable(usable)) return usable;
  return InvalidArgument("the cluster cannot be encrypted: {}", MessageOf(usable));
}

/// Refreshes the store `count` times in succession, but stops after a failure.
void RefreshRepeatedly(StoreReplica& store, int count, const std::function<void()>& done) {
  if (count == 0) return done();
  store.Refresh([&store, count, done](const Status& refreshed) {
    RefreshRepeatedly(store, refreshed.ok() ? count - 1 : 0, done);
  });
}

}  // namespace

Status CheckIdentifier(std::string_view what, const std::string& text) {
  const auto allowed = [](char c) { return absl::ascii_isalnum(c) || c == '-' || c == '_'; };
  if (text.size() <= kMaxIdentifierBytes && absl::ascii_isalpha(text[0]) &&
      std::ranges::all_of(text, allowed))
    return OkStatus();
  return InvalidArgument(
      "invalid {} \"{}\": expected a letter followed by letters, digits, hyphens or underscores, "
      "with at most {} characters",
      what, text, kMaxIdentifierBytes);
}

ClusterLifecycle::ClusterLifecycle(RuntimeClusters& clusters, Operations& operations)
    : clusters_(clusters), operations_(operations), short_jobs_(clusters.loop()) {
  AddOrigin({kEmptyOrigin, "create_cluster"});
  AddOrigin(RestoredVolumeOrigin(clusters));
  AddOrigin(ClonedVolumeOrigin(clusters));
  operations_.Register(kStopClusterKind, [this](OperationContext& context) {
    return std::make_unique<SwitchClusterTask>(clusters_, context, ClusterState::kStopped);
  });
  operations_.Register(kStartClusterKind, [this](OperationContext& context) {
    return std::make_unique<SwitchClusterTask>(clusters_, context, ClusterState::kAvailable);
  });
  operations_.Register(kDeleteClusterKind, [this](OperationContext& context) {
    return std::make_unique<DeleteClusterTask>(clusters_, context);
  });
}

void ClusterLifecycle::AddOrigin(VolumeOrigin origin) {
  operations_.Register(origin.operation_kind, [this](OperationContext& context) {
    return std::make_unique<CreateClusterTask>(clusters_, context);
  });
  clusters_.AddOrigin(std::move(origin));
}

void ClusterLifecycle::List(const ResultCallback<nlohmann::ordered_json>& done) {
  clusters_.store().Refresh([this, done](const Status& refreshed) {
    if (!refreshed.ok()) return done(refreshed);
    auto summaries = nlohmann::ordered_json::array();
    for (const auto& [id, record] : clusters_.catalog().records())
      summaries.insert(record.origin == kFileOrigin ? summaries.begin() : summaries.end(),
                       SummarizeCluster(clusters_, record));
    done(summaries);
  });
}

void ClusterLifecycle::Describe(const std::string& id,
                                const ResultCallback<nlohmann::ordered_json>& done) {
  clusters_.store().Refresh(
      [=, this](const Status& refreshed) { done(refreshed.ok() ? Summary(id) : refreshed); });
}

StatusOr<nlohmann::ordered_json> ClusterLifecycle::Summary(const std::string& id) const {
  if (id == kDefaultsId)
    return SummarizeCluster(
        clusters_, {.id = clusters_.specs().default_id(), .state = ClusterState::kStopped});
  const ClusterRecords& records = clusters_.catalog().records();
  if (records.contains(id)) return SummarizeCluster(clusters_, records.at(id));
  return NotFound("cluster {} does not exist; see `sixfoldctl cluster list`", id);
}

void ClusterLifecycle::Create(const NewClusterRequest& request, const Started& done) {
  const auto start = [=, this](const Status& checked) {
    const auto operation = checked.ok() ? StartCreation(request) : checked;
    if (!operation.ok()) return done(operation);
    // The task queues the new record in the loop's next round, but timers that are due together
    // run in any order. That round is over after two refreshes, so the third follows the record.
    RefreshRepeatedly(clusters_.store(), 3, [=] { done(operation); });
  };
  clusters_.store().Refresh([=, this](const Status& refreshed) {
    const auto cluster = refreshed.ok() ? CheckNewCluster(request) : refreshed;
    if (!cluster.ok()) return done(cluster.status());
    CheckResources(request, *cluster, start);
  });
}

void ClusterLifecycle::CheckResources(const NewClusterRequest& request,
                                      const ClusterConfig& cluster, const StatusCallback& done) {
  const std::string default_key = DefaultKeyFile(clusters_.specs().file().path(), cluster);
  const bool has_default_key = !default_key.empty() && cluster.encryption.key_file == default_key;
  const auto check = [=, first = clusters_.owner(),
                      source = clusters_.FindSpec(SourceOf(request))] {
    RETURN_IF_ERROR(source.status());
    RETURN_IF_ERROR(CheckNewDirectories((*source)->config, cluster));
    if (has_default_key) RETURN_IF_ERROR(PrepareDefaultKey(first, cluster));
    RETURN_IF_ERROR(CheckMasterKeyOfNewCluster(cluster));
    return request.check_space ? request.check_space(cluster) : OkStatus();
  };
  const char* const what = cluster.encryption.enabled()
                               ? "the check of the mounts and the master key"
                               : "the check of the mounts";
  mount_checks_.Run(what, kMountCheckTimeoutMs, check, [=, this](const Status& checked) {
    if (!checked.ok()) return done(checked);
    clusters_.CheckParameters(*cluster.engine, RequestedParameters(request, cluster),
                              [done](const auto& found) { done(found.status()); });
  });
}

void ClusterLifecycle::Restore(NewClusterRequest request, const RestorePoint& point,
                               const Started& done) {
  if (point.snapshot.has_value() + point.time_us.has_value() + point.latest != 1)
    return done(InvalidArgument("specify exactly one of a snapshot, a time and the latest time"));
  clusters_.store().Refresh([=, this](const Status& refreshed) mutable {
    if (!refreshed.ok()) return done(refreshed);
    const ClusterRecords& records = clusters_.catalog().records();
    if (point.url.empty() && records.contains(point.backup_source))
      request.source = point.backup_source;
    request.node_shares = ChooseNodesForRestore(request);
    request.origin = kRestoredOrigin;
    const auto cluster = CheckNewCluster(WithoutEngineKeys(request));
    if (!cluster.ok()) return done(cluster.status());
    const std::string source = SourceOf(request);
    const bool is_own = point.url.empty() && records.contains(source) &&
                        (point.backup_source.empty() || point.backup_source == source);
    const bool live = is_own && clusters_.FindRunning(source) != nullptr;
    const BackupJobRequest job = PlanRestoreRequest(
        point, live, is_own ? clusters_.VolumeOf(records.at(source)) : "", cluster->encryption);
    PlanRestore(source, job, live && !point.snapshot, [=, this](const StatusOr<JsonObject>& plan) {
      NewClusterRequest planned = request;
      if (const Status added = AddRestorePlan(planned, *cluster, plan); !added.ok())
        return done(added);
      Create(planned, done);
    });
  });
}

/// CheckNewCluster() reports a source that cannot be loaded.
NodeShares ClusterLifecycle::ChooseNodesForRestore(const NewClusterRequest& request) const {
  if (request.first_nodes_only) return {};
  if (const ManagedCluster* const source = clusters_.FindRunning(SourceOf(request)))
    return ChooseNodeShares(source->config(), source->view().DescribeNodes());
  const auto stopped = clusters_.LoadCluster(SourceOf(request));
  return stopped.ok() ? ChooseNodeShares(stopped->config, {}) : NodeShares();
}

/// The backup of a paused source ends where the pause began. Resuming it extends that to the
/// present.
void ClusterLifecycle::PlanRestore(const std::string& source, const BackupJobRequest& request,
                                   bool resumes_source, const ResultCallback<JsonObject>& done) {
  if (!resumes_source) return RunJob(source, request, done);
  PauseController& pause = clusters_.FindRunning(source)->pause();
  pause.WhenRunning("a restore", [=, this, hold = pause.KeepRunning()](const Status& resumed) {
    if (!resumed.ok()) return done(resumed);
    RunJob(source, request, [hold, done](const StatusOr<JsonObject>& plan) { done(plan); });
  });
}

StatusOr<ClusterConfig> ClusterLifecycle::CheckNewCluster(const NewClusterRequest& request) const {
  RETURN_IF_ERROR(CheckIdentifier("cluster ID", request.id));
  ASSIGN_OR_RETURN(const ClusterOverrides overrides,
                   OverridesOf(request, clusters_.origin(request.origin).has_data()));
  const ClusterRecord record{
      .id = request.id, .source = SourceOf(request), .node_shares = request.node_shares};
  ASSIGN_OR_RETURN(const DefinedCluster source, clusters_.LoadCluster(record.source));
  RETURN_IF_ERROR(CheckCanAdd(clusters_.catalog().records(), request.id));
  const auto placed = clusters_.Place(record, overrides);
  clusters_.RefreshAddressClaims();  // The task assigns the addresses again.
  ASSIGN_OR_RETURN(const DefinedCluster generated, placed);
  RETURN_IF_ERROR(CheckIdIsFree(request.id));
  RETURN_IF_ERROR(
      CheckParameterGroupsExist(clusters_.resources(), generated.config, source.config));
  RETURN_IF_ERROR(CheckLowerCaseParameter(generated.config));
  if (request.origin == kClonedOrigin && generated.config.encryption.enabled() &&
      !source.config.encryption.enabled())
    return InvalidArgument(
        "a clone shares the files of its source, so it cannot be encrypted unless cluster {} is. "
        "Restore a snapshot or a point in time instead",
        record.source);
  return generated.config;
}

Status ClusterLifecycle::CheckIdIsFree(const std::string& id) const {
  if (id == kDefaultsId) return InvalidArgument("the ID {} is reserved; choose another ID", id);
  for (const ClusterConfig& other : clusters_.context().file_clusters)
    if (other.storage_id() != clusters_.owner().storage_id() &&
        (other.id == id || FindClusterOnDisk(other, id).ok()))
      return AlreadyExists("cluster {} already exists; choose another ID", id);
  for (const OperationRecord& operation : operations_.List())
    if (operation.cluster == id && !operation.finished())
      return AlreadyExists("cluster ID {} is in use by operation {}; choose another ID", id,
                           operation.id);
  return OkStatus();
}

StatusOr<OperationRecord> ClusterLifecycle::StartCreation(const NewClusterRequest& request) {
  RETURN_IF_ERROR(CheckIdIsFree(request.id));
  const std::set<std::string> unreachable = clusters_.UnreachableHosts();
  if (clusters_.origin(request.origin).scope == VolumeOrigin::Scope::kNone && !unreachable.empty())
    return Unavailable("an empty cluster can be created only while all hosts are up, but {} is not",
                       *unreachable.begin());
  SystemRandom random;
  const std::string volume =
      request.volume.empty() ? Uuid::Generate(random).ToString() : request.volume;
  const auto password_file = MasterPasswordFile::OfNewVolume(clusters_.owner(), volume);
  auto config = request.config;
  if (config.contains("master_password"))
    RETURN_IF_ERROR(password_file.Write(config["master_password"]));
  config.erase("master_password");
  const CreationParameters parameters{.volume = volume,
                                      .source = SourceOf(request),
                                      .origin = request.origin,
                                      .origin_parameters = request.origin_parameters,
                                      .deletion_protection = request.deletion_protection.value_or(
                                          clusters_.owner().deletion_protection),
                                      .clone_group = request.clone_group,
                                      .node_shares = request.node_shares,
                                      .inherit_all = request.inherit_all,
                                      .config = config};
  auto operation = operations_.Start(clusters_.origin(request.origin).operation_kind, request.id,
                                     JsonObject::Of(parameters));
  if (!operation.ok()) password_file.Remove().IgnoreError();
  return operation;
}

void ClusterLifecycle::Stop(const std::string& id, const Started& done) {
  Switch(id, kStopClusterKind, done);
}

void ClusterLifecycle::Start(const std::string& id, const Started& done) {
  Switch(id, kStartClusterKind, done);
}

void ClusterLifecycle::Switch(const std::string& id, const std::string& kind, const Started& done) {
  WithRecord(id, [=, this](const StatusOr<ClusterRecord>& record) {
    if (!record.ok()) return done(record.status());
    if (const Status allowed = CheckCanSwitch(*record); !allowed.ok()) return done(allowed);
    done(operations_.Start(kind, id, JsonObject::Of({{"volume", record->volume}})));
  });
}

void ClusterLifecycle::Rename(const std::string& id, const std::string& new_id,
                              const Started& done) {
  WithRecord(id, [=, this](const StatusOr<ClusterRecord>& record) {
    if (!record.ok()) return done(record.status());
    clusters_.store().Update(
        std::bind_front(&ClusterLifecycle::AddRenaming, this, *record, new_id),
        [=, this](const Status& stored) {
          if (absl::IsUnavailable(stored))
            return done(
                Unavailable("{}. Check the IDs with `sixfoldctl cluster list` before you try again",
                            MessageOf(stored)));
          if (!stored.ok()) return done(WithContext(stored, "cannot rename cluster " + id));
          for (const std::string& each : {id, new_id})
            clusters_.events().RecordCluster(
                each, EventCategory::kNotification,
                fmt::format("Renamed DB cluster from {} to {}.", id, new_id),
                EventScope::kThisHost);
          record->state == ClusterState::kStopped ? Stop(new_id, done) : Start(new_id, done);
        });
  });
}

Status ClusterLifecycle::AddRenaming(const ClusterRecord& read, const std::string& new_id,
                                     StoreTransaction& transaction) const {
  const ClusterRecord* const record = clusters_.catalog().Find(read.id, read.volume);
  if (record == nullptr || record->state != read.state || record->state == ClusterState::kClosed)
    return FailedPrecondition("another operation is changing it; see `sixfoldctl operation list`");
  RETURN_IF_ERROR(CheckCanSwitch(*record));
  RETURN_IF_ERROR(CheckIdentifier("cluster ID", new_id));
  RETURN_IF_ERROR(CheckIdIsFree(new_id));
  RETURN_IF_ERROR(RunDeletionChecks(read.id));
  ManagedCluster* const running = clusters_.FindRunning(read.id);
  if (running != nullptr) RETURN_IF_ERROR(CheckCanRestart(*running));
  for (const auto& operations :
       {operations_.List(),
        running != nullptr ? running->operations().List() : std::vector<OperationRecord>()})
    for (const OperationRecord& operation : operations)
      if (operation.cluster == read.id && !operation.finished())
        return FailedPrecondition("operation {} is using it; wait for that or cancel it",
                                  operation.id);
  for (auto [id, other] : clusters_.catalog().records()) {
    if (id == new_id)
      return AlreadyExists("cluster {} already exists; rename that cluster first", id);
    if (other.source != read.id || id == read.id) continue;
    if (other.state == ClusterState::kCreating) return CheckCanSwitch(other);
    other.source = new_id;
    ClusterCatalog::PutRecord(transaction, other);
  }
  return RenameSpec(clusters_.store(), record->storage_id, new_id, transaction);
}

void ClusterLifecycle::Delete(const DeleteClusterRequest& request, const Started& done) {
  WithRecord(request.id, [=, this](const StatusOr<ClusterRecord>& record) {
    if (!record.ok()) return done(record.status());
    if (request.final_snapshot.empty() != request.skip_final_snapshot)
      return done(InvalidArgument("specify either --final-snapshot NAME or --skip-final-snapshot"));
    if (const Status allowed = RunDeletionChecks(request.id); !allowed.ok()) return done(allowed);
    if (const Status allowed = CheckCanDelete(*record, !request.skip_final_snapshot); !allowed.ok())
      return done(allowed);
    if (record->origin == kFileOrigin && clusters_.owner().encryption.enabled())
      return done(FailedPrecondition(
          "cluster {0} cannot be deleted, because its data key encrypts all clusters on these "
          "hosts. Drop its databases and run `sixfoldctl cluster stop {0}` instead",
          request.id));
    CheckSnapshots(request, [=, this](const Status& possible) {
      if (!possible.ok()) return done(possible);
      done(operations_.Start(kDeleteClusterKind, request.id,
                             JsonObject::Of({{"volume", record->volume},
                                             {"final_snapshot", request.final_snapshot}})));
    });
  });
}

void ClusterLifecycle::CheckSnapshots(const DeleteClusterRequest& request, StatusCallback done) {
  const auto check = [request, owner = clusters_.owner(), spec = clusters_.FindSpec(request.id)] {
    if (spec.ok() && !request.skip_final_snapshot)
      RETURN_IF_ERROR(CheckBackupOutlivesCluster((*spec)->config));
    return CheckDataDirHasNoSnapshots(owner, spec.ok() ? (*spec)->config.storage_id() : request.id);
  };
  mount_checks_.Run(
      "the check of the mounts", kMountCheckTimeoutMs, check, [=, this](const Status& safe) {
        if (!safe.ok() || request.skip_final_snapshot) return done(safe);
        const std::string& name = request.final_snapshot;
        if (const Status valid = CheckIdentifier("snapshot name", name); !valid.ok())
          return done(valid);
        RunJob(request.id, {.job = "list"}, [name, done](const StatusOr<JsonObject>& listing) {
          done(CheckSnapshotIsNew(listing, name));
        });
      });
}

void ClusterLifecycle::Modify(const ModifyClusterRequest& request,
                              const ResultCallback<ModifiedCluster>& done) {
  const auto edited = [=, this](StatusOr<ChangeSummary> changes) {
    if (!changes.ok()) return done(changes.status());
    SetDeletionProtection(request, [=, this](const Status& stored) {
      const auto cluster = stored.ok() ? Summary(request.id) : stored;
      if (!cluster.ok()) return done(cluster.status());
      done(ModifiedCluster{*cluster, *changes});
    });
  };
  CheckCanModify(request, [=, this](const Status& allowed) {
    if (!allowed.ok()) return done(allowed);
    ModifyClusterConfig(clusters_, request.id, request.config, edited, request.dry_run);
  });
}

void ClusterLifecycle::CheckCanModify(const ModifyClusterRequest& request,
                                      const StatusCallback& done) {
  WithRecord(request.id, [=, this](const StatusOr<ClusterRecord>& record) {
    if (!record.ok()) return done(record.status());
    // The writer would refuse the password, which would stay pending until the deployment ends.
    if (request.config.contains("master_password") &&
        !CheckNotInBlueGreen(clusters_.store(), record->id, record->storage_id).ok())
      return done(FailedPrecondition(
          "cluster {} is in a blue/green deployment, so change its master password with ALTER USER "
          "on the production cluster; nothing was changed",
          record->id));
    if (request.config.empty() || record->state == ClusterState::kAvailable ||
        record->state == ClusterState::kStopped)
      return done(OkStatus());
    done(FailedPrecondition("cluster {} is {} (operation {}); wait for that or cancel it",
                            record->id, ToString(record->state), record->operation));
  });
}

void ClusterLifecycle::SetDeletionProtection(const ModifyClusterRequest& request,
                                             const StatusCallback& done) {
  if (!request.deletion_protection || request.dry_run) return done(OkStatus());
  const auto modify = [enabled = *request.deletion_protection](ClusterRecord& record) {
    if (record.state == ClusterState::kDeleting)
      return FailedPrecondition("cluster {} is already being deleted", record.id);
    record.deletion_protection = enabled;
    return OkStatus();
  };
  WithRecord(request.id, [=, this](const StatusOr<ClusterRecord>& record) {
    if (!record.ok()) return done(record.status());
    clusters_.store().Update(clusters_.catalog().ChangeRecord(record->id, record->volume, modify),
                             done);
  });
}

void ClusterLifecycle::WithRecord(const std::string& id, ResultCallback<ClusterRecord> next) {
  clusters_.store().Refresh([this, id, next = std::move(next)](const Status& refreshed) {
    if (!refreshed.ok()) return next(refreshed);
    const ClusterRecords& records = clusters_.catalog().records();
    if (!records.contains(id))
      return next(NotFound("cluster {} does not exist; see `sixfoldctl cluster list`", id));
    next(records.at(id));
  });
}

void ClusterLifecycle::RunJob(const std::string& id, const BackupJobRequest& request,
                              ResultCallback<JsonObject> done) {
  const auto cluster = clusters_.LoadCluster(id);
  if (!cluster.ok()) return done(cluster.status());
  JobSpec spec = BackupJobSpec(clusters_.program_dir(), cluster->config,
                               clusters_.ConfigFileOf(cluster->config), request, "");
  spec.timeout_ms = kValidationJobTimeoutMs;
  short_jobs_.Run(std::move(spec), std::move(done));
}

Status ClusterLifecycle::RunDeletionChecks(const std::string& id) const {
  for (const auto& check : deletion_checks_) RETURN_IF_ERROR(check(id));
  return OkStatus();
}

std::string ClusterLifecycle::SourceOf(const NewClusterRequest& request) const {
  return request.source.empty() ? clusters_.specs().default_id() : request.source;
}

}  // namespace sixfold::control

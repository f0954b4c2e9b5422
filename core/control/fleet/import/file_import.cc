#include "core/control/fleet/import/file_import.h"

#include <unistd.h>

#include "core/base/disk/disk_guard.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/fleet/growth/growth_plan.h"
#include "core/control/fleet/import/legacy_import.h"
#include "core/control/fleet/lifecycle/cluster_catalog.h"
#include "core/control/fleet/lifecycle/cluster_record.h"
#include "core/control/host/supervisor/process_table.h"
#include "core/control/store/spec/host_record.h"
#include "core/control/store/spec/port_assignment.h"
#include "core/control/store/spec/scaled_readers.h"
#include "core/control/store/spec/spec_change.h"
#include "core/control/store/spec/spec_merge.h"

namespace sixfold::control {
namespace {

constexpr char kStartedKey[] = "file/started";

/// Returns true if the layout of the storage or of the hosts differs in a way that needs a stop.
bool ChangesLayout(const ClusterConfig& before, const ClusterConfig& file) {
  ClusterConfig former = file, current = file;
  former.azs = before.azs;
  former.hosts = before.hosts;
  former.full_copies = before.full_copies;
  former.instances = current.instances = {};
  return !CompareClusters(former, current).ok();
}

/// Each host knows where its own logs are, even if another host's file has become the spec.
void KeepLocalLogMounts(const HostFile& file, ClusterSpec& spec) {
  for (const AzConfig& az : file.first().azs) {
    const SpecValue& own = MemberOf(file.spec()["azs"], az.name)["mounts"];
    SpecValue mounts = MemberOf(MemberOf(spec["azs"], az.name), "mounts");
    for (size_t i = 0; file.first().IsLocal(az) && i < std::min(own.size(), kMountsWithLogs); ++i)
      mounts[i] = own[i];
    spec.PatchEntry("azs", az.name, {{"mounts", mounts}});
  }
}

}  // namespace

FileImport::FileImport(SpecCatalog& specs, ControlState& state, const EncryptionConfig& master_key)
    : specs_(specs),
      state_(state),
      file_(specs.file()),
      id_(file_.first().id),
      previous_(specs.LastAppliedFile()),
      request_(ReadTextFile(ApplyAtStartFile(file_.first()))),
      growth_(ReadTextFile(GrowthFile(file_.first()))),
      is_cold_start_(!AnyProcessAlive(state.Processes().value_or(RecordedProcesses()))),
      applies_edits_(MustApplyEdits(master_key)),
      recovered_(Recover()) {
  for (const std::string& id : specs_.Ids())
    if (const auto cluster = specs_.Find(id); cluster.ok() && !may_be_outdated_)
      may_be_outdated_ = NewerOnMounts(id, (*cluster)->config).has_value();
}

bool FileImport::MustApplyEdits(const EncryptionConfig& master_key) const {
  const auto before = previous_.ok() ? previous_->Cluster(id_) : previous_.status();
  if (!before.ok()) return false;
  const ClusterConfig& now = file_.first();
  if (request_.ok() || before->data_dir != now.data_dir) return true;
  if (!is_cold_start_) return false;
  return !state_.Get(kStartedKey).value_or("") || ChangesLayout(*before, now) ||
         (before->encryption != now.encryption && master_key == now.encryption);
}

/// The host would change its copy of the store alone. With its own file back, it would take etcd
/// for rolled back, and write those changes to it, which remove all hosts.
Status FileImport::CheckKeepsHosts() const {
  const bool had_hosts =
      previous_.ok() && std::ranges::any_of(previous_->clusters, &ClusterConfig::is_multi_host);
  if (!had_hosts || file_.first().is_multi_host()) return OkStatus();
  return FailedPrecondition(
      "{} describes a single host, but {} belongs to a cluster on several hosts. Put back this "
      "host's file, or copy it from another host. For a new cluster, choose another data_dir",
      file_.path(), file_.first().data_dir);
}

std::optional<MountSpec> FileImport::Recover() const {
  if (!absl::IsNotFound(specs_.Read(specs_.first_id()).status()))
    return NewerOnMounts(specs_.first_id(), file_.first());
  if (auto legacy = LegacyRevision(state_, id_)) return MountSpec{.stored = *std::move(legacy)};
  return FindSpecOnMounts(file_.first(), /*volume=*/"", /*count=*/1);
}

std::optional<MountSpec> FileImport::NewerOnMounts(const std::string& id,
                                                   const ClusterConfig& cluster) const {
  const auto stored = specs_.Read(id);
  if (!stored.ok() || !is_cold_start_) return std::nullopt;
  // A single disk may come from an earlier cluster with this ID.
  auto found = FindSpecOnMounts(cluster, stored->volume, LocalLogMounts(cluster).size() / 2 + 1);
  const uint64_t generation = GenerationOf(specs_.store().Find(kSpecPrefix + cluster.storage_id()));
  if (!found || found->generation < generation ||
      (found->generation == generation && !HasNewerRecord(*found, cluster.storage_id())))
    return std::nullopt;
  log::Warning("cluster {}: the store was rolled back; using the newer configuration on the mounts",
               cluster.id);
  found->stored.master_password = stored->master_password;
  for (const char* key : kKeysWithSecrets) {
    found->stored.spec.Set(key, stored->spec[key]);
    found->stored.applied_file.Set(key, stored->applied_file[key]);
  }
  return found;
}

bool FileImport::HasNewerRecord(const MountSpec& found, const std::string& storage_id) const {
  const auto record = ParseClusterRecord(storage_id, found.record);
  // A disk may come from another cluster with this ID, so its file must never cause a deletion.
  return record.ok() && record->volume == found.stored.volume &&
         record->state != ClusterState::kClosed && record->state != ClusterState::kDeleting &&
         found.record_generation >
             GenerationOf(specs_.store().Find(kClusterRecordPrefix + storage_id));
}

bool FileImport::IsFirstClusterAvailable() const {
  const std::string id = file_.first().storage_id();
  const StoreEntry* const entry = specs_.store().Find(kClusterRecordPrefix + id);
  const bool is_outdated = recovered_ && HasNewerRecord(*recovered_, id);
  if (entry == nullptr && !is_outdated) return true;
  const auto record = ParseClusterRecord(id, is_outdated ? recovered_->record : entry->value);
  return record.ok() && record->state == ClusterState::kAvailable;
}

void FileImport::RepairRuntimeClusters(StoreTransaction& transaction) const {
  for (const std::string& id : specs_.Ids()) {
    const auto cluster = specs_.Find(id);
    if (id == specs_.first_id() || !cluster.ok()) continue;
    const auto newer = NewerOnMounts(id, (*cluster)->config);
    if (!newer) continue;
    const std::string storage_id = (*cluster)->config.storage_id();
    PutSpec(transaction, storage_id, newer->stored, newer->generation);
    if (!HasNewerRecord(*newer, storage_id)) continue;
    transaction.Put(kClusterRecordPrefix + storage_id, newer->record, newer->record_generation);
  }
}

Status FileImport::MergeEdits(const ClusterSpec& base, StoredSpec& stored) const {
  const auto before = Define(stored);
  MergedSpec merged = MergeSpecs(base, file_.spec(), WithoutScaledReaders(stored.spec));
  // A copy of a cluster must not keep a mount of the original that a command has added.
  for (SpecDifference& difference : CompareWithFile(merged.spec, file_.spec()))
    if (base["azs"] != file_.spec()["azs"] && difference.path.starts_with("azs."))
      merged.conflicts.push_back(std::move(difference));
  if (!merged.conflicts.empty() && request_.value_or("") != "force")
    return FailedPrecondition(
        "cluster {}: the edits in {} conflict with changes that commands have made to: {}. {} "
        "shows the last values. Undo the edits, or complete the file and run `sixfoldctl apply "
        "--at-next-start --force`",
        id_, file_.path(), DescribePaths(merged.conflicts),
        recovered_ ? "The file " + id_ + ".spec on each mount" : file_.first().AppliedConfigFile());
  if (before.ok()) {
    SetScaledReaders(merged.spec, ScaledReaders(before->config));
    if (merged.spec["first_port"] == stored.spec["first_port"])
      AssignPorts(merged.spec, before->config);
  }
  stored.applied_file = MergeSpecs(base, file_.spec(), stored.applied_file).spec;
  stored.spec = std::move(merged.spec);
  return OkStatus();
}

StatusOr<DefinedCluster> FileImport::Choose() const {
  RETURN_IF_ERROR(CheckReservedNames(file_.spec()));
  RETURN_IF_ERROR(CheckKeepsHosts());
  StatusOr<StoredSpec> stored = specs_.Read(specs_.first_id());
  if (absl::IsNotFound(stored.status())) {
    stored = recovered_ ? recovered_->stored
                        : StoredSpec{.spec = file_.spec(), .applied_file = file_.spec()};
    if (!recovered_) {
      stored->SetIds(id_, file_.first().storage_id());
      stored->SetGrowth(ParseStruct<Growth>(growth_.value_or(""), "").value_or(Growth()));
    }
    if (recovered_) RETURN_IF_ERROR(MergeEdits(recovered_->stored.applied_file, *stored));
  } else {
    RETURN_IF_ERROR(stored.status());
    const auto newer = recovered_ && file_.first().is_multi_host()
                           ? NewerOnMounts(specs_.first_id(), file_.first())
                           : recovered_;
    if (newer) stored = newer->stored;
    if (applies_edits_) RETURN_IF_ERROR(MergeEdits(SpecInFile(*previous_, id_), *stored));
    if (is_first_use()) KeepLocalLogMounts(file_, stored->spec);
  }
  // A host that has been added again starts from its file, until it has read the store.
  const bool rejoins = file_.first().is_multi_host() &&
                       MemberOf(stored->spec["hosts"], file_.first().this_host).is_null();
  if (rejoins && !specs_.store().Matches(kSpecPrefix + file_.first().storage_id()))
    stored->spec = file_.spec();
  ASSIGN_OR_RETURN(DefinedCluster cluster, Define(*stored));
  if (cluster.config.storage_id() != file_.first().storage_id())
    return FailedPrecondition(
        "{}: the id must not be changed, even after `sixfoldctl cluster rename`; restore its "
        "former value",
        file_.path());
  if (applies_edits_ && !rejoins &&
      specs_.Read(specs_.first_id()).value_or(cluster.stored).spec["hosts"] !=
          cluster.stored.spec["hosts"]) {
    const StoreEntries none;
    StoreTransaction trial(none);
    RETURN_IF_ERROR(ShareHosts(specs_, cluster.config, SystemClock(), trial));
  }
  return cluster;
}

Status FileImport::AddTo(StoreTransaction& transaction, const Clock& clock) {
  if (ReadHostRecords(specs_.store())[file_.first().this_host].departed) return OkStatus();
  if (may_be_outdated_) RepairRuntimeClusters(transaction);
  const auto before = specs_.Read(specs_.first_id());
  const auto chosen = Choose();
  if (!chosen.ok() && before.ok()) {  // Other hosts have changed the spec while this one was down.
    log::Error("{} is not applied: {}", file_.path(), MessageOf(chosen.status()));
    applies_edits_ = false;
    return OkStatus();
  }
  RETURN_IF_ERROR(chosen.status());
  PutSpec(transaction, chosen->config.id, chosen->stored, recovered_ ? recovered_->generation : 0);
  const std::string storage_id = file_.first().storage_id();
  if (chosen->config.id != kDefaultsId && recovered_ && HasNewerRecord(*recovered_, storage_id))
    transaction.Put(kClusterRecordPrefix + storage_id, recovered_->record,
                    recovered_->record_generation);
  if (!before.ok() || before->spec["hosts"] == chosen->stored.spec["hosts"]) return OkStatus();
  return ShareHosts(specs_, chosen->config, clock, transaction);
}

void FileImport::Finish() {
  const auto differences = CompareSpecs(
      specs_.Read(specs_.first_id()).value_or(StoredSpec()).applied_file, file_.spec());
  if (!differences.empty())
    log::Warning(
        "{} differs from the file that was last applied to cluster {} in: {}. This has no effect "
        "until you run `sixfoldctl {}apply`",
        file_.path(), specs_.first_id(), DescribePaths(differences),
        specs_.first_id() == id_ ? "" : "--cluster " + specs_.first_id() + " ");
  if (applies_edits_ && previous_->text != file_.text()) {
    log::Info("cluster {}: applied the edits in {}", id_, file_.path());
    state_.Delete(kStartedKey).IgnoreError();
  }
  if (applies_edits_ || is_first_use() || differences.empty()) specs_.SetAppliedFile(file_);
  if (begins_growth()) RemovePath(GrowthFile(file_.first())).IgnoreError();
  if (request_.ok()) RemovePath(ApplyAtStartFile(file_.first())).IgnoreError();
}

void FileImport::RecordStarted() {
  if (!state_.Get(kStartedKey).value_or("")) state_.Put(kStartedKey, "1").IgnoreError();
}

}  // namespace sixfold::control

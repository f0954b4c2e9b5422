#include "core/control/cluster/encryption/cluster_keys.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "core/aws/encryption/directory_locking.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/disk/text_file.h"
#include "core/base/json_struct.h"
#include "core/base/log.h"
#include "core/control/cluster/encryption/memory_exposure.h"

namespace sixfold {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(EncryptionConfig, key_file, kms_key, vault_key, vault_address,
                                   vault_token_file, vault_mount)
}  // namespace sixfold

namespace sixfold::control {
namespace {

constexpr uint64_t kUnwrapRetryUs = 2'000'000;

std::string MasterKeyRecordFile(const ClusterConfig& cluster) {
  return cluster.data_dir + "/master-key.json";
}

/// Returns the key that `cluster` has loaded or, if that has failed, tries the master key that last
/// opened it and then the key in the kernel.
StatusOr<ClusterKeys::Entry> KeyOrFallback(ClusterConfig cluster,
                                           const StatusOr<encryption::DataKey>& key) {
  if (key.ok()) return ClusterKeys::Entry{cluster, *key};
  bool service_is_down = absl::IsUnavailable(key.status());
  const auto recorded =
      ParseStruct<EncryptionConfig>(ReadTextFile(MasterKeyRecordFile(cluster)).value_or(""), "");
  if (recorded.ok() && std::exchange(cluster.encryption, *recorded) != *recorded) {
    const auto previous = encryption::LoadDataKey(cluster);
    if (previous.ok()) return ClusterKeys::Entry{cluster, *previous};
    service_is_down |= absl::IsUnavailable(previous.status());
  }
  const auto in_kernel = service_is_down ? encryption::DataKeyInKernel(cluster) : std::nullopt;
  if (!in_kernel) return key.status();
  log::Warning("cluster {}: continuing with the key in the kernel: {}", cluster.id,
               MessageOf(key.status()));
  return ClusterKeys::Entry{cluster, *in_kernel};
}

}  // namespace

Status RecordMasterKey(const ClusterConfig& cluster) {
  return UpdateTextFile(MasterKeyRecordFile(cluster), EncodeStruct(cluster.encryption));
}

ClusterKeys::~ClusterKeys() {
  worker_.reset();
  if (!lock_) return;
  for (const auto& [id, entry] : entries_) {
    if (entry.deleted || !entry.key.stored ||
        !absl::IsUnavailable(encryption::ProbeMasterKey(entry.cluster, entry.key.stored).status()))
      continue;
    log::Warning(
        "the key service of cluster {} is unavailable, so the directories stay unlocked for the "
        "next start",
        id);
    return;
  }
  for (const auto& [id, entry] : entries_) {
    if (const Status locked = encryption::LockDirectories(entry.cluster, entry.key.id);
        !locked.ok())
      log::Warning("cluster {}: {}", id, MessageOf(locked));
  }
}

Status ClusterKeys::UnlockOwner(const ClusterConfig& owner) {
  if (!owner.encryption.enabled())
    return WithContext(encryption::CheckNotEncrypted(owner), "cluster " + owner.id);
  DisableCoreDumps();
  const auto entry =
      KeyOrFallback(owner, encryption::LoadOrCreateDataKey(owner, encryption::GenerateDataKey()));
  RETURN_IF_ERROR(Install(owner.id, entry));
  owner_key_ = encryption::DataKey{entry->key.bytes, entry->key.id};
  return OkStatus();
}

Status ClusterKeys::UnlockAllMounts(ClusterConfig owner) {
  const Entry* const entry = Find(owner);
  if (entry == nullptr) return OkStatus();
  owner.encryption = entry->cluster.encryption;
  return Install(owner.id, Entry{owner, entry->key});
}

StatusOr<bool> ClusterKeys::PollUnlock(const ClusterConfig& cluster, const std::string& volume,
                                       const std::string& cloned_from) {
  if (!cluster.encryption.enabled()) {
    if (owner_key_)
      return FailedPrecondition(
          "cluster {} belongs to an encrypted cluster, so it needs the section `encryption`",
          cluster.id);
    RETURN_IF_ERROR(WithContext(encryption::CheckNotEncrypted(cluster), "cluster " + cluster.id));
    // A deleted cluster with this ID may have left its key, which a clone must not inherit.
    if (const auto stale = entries_.find(cluster.id); stale != entries_.end())
      stale->second.deleted = true;
    return true;
  }
  std::shared_ptr<Attempt>& attempt = attempts_[volume];
  if (attempt == nullptr) attempt = StartAttempt(cluster, cloned_from);
  if (!attempt->has_value()) return false;
  const StatusOr<Entry> entry = std::move(**attempt);
  attempts_.erase(volume);
  RETURN_IF_ERROR(Install(cluster.id, entry));
  return true;
}

bool ClusterKeys::PollUnlockIfLocked(const ClusterConfig& cluster, const std::string& volume) {
  if (!attempts_.contains(volume) && !fscrypt::IsLocked(cluster.RunDir())) return true;
  const StatusOr<bool> unlocked = PollUnlock(cluster, volume, "");
  if (!unlocked.ok()) log::Warning("{}", MessageOf(unlocked.status()));
  return unlocked.value_or(true);
}

std::shared_ptr<ClusterKeys::Attempt> ClusterKeys::StartAttempt(const ClusterConfig& cluster,
                                                                const std::string& cloned_from) {
  DisableCoreDumps();
  StatusOr<std::string> initial = encryption::GenerateDataKey();
  if (const auto source = entries_.find(cloned_from);
      source != entries_.end() && !source->second.deleted && !source->second.key.bytes.empty()) {
    initial = source->second.key.bytes;
  } else if (!cloned_from.empty()) {
    initial = FailedPrecondition(
        "a clone shares the files of its source, so it can be encrypted only if cluster {} is "
        "encrypted and running. Use `sixfoldctl restore` instead",
        cloned_from);
  }
  const auto load = [cluster, initial, shared = owner_key_]() -> StatusOr<encryption::DataKey> {
    if (!shared) return encryption::LoadOrCreateDataKey(cluster, initial);
    // The cluster's own master key protects its backup, so it must be usable too.
    const encryption::DataKey probe{encryption::GenerateDataKey(), shared->id};
    RETURN_IF_ERROR(encryption::WrapDataKey(cluster, probe).status());
    return *shared;
  };
  auto attempt = std::make_shared<Attempt>(), result = std::make_shared<Attempt>();
  Worker().Run([cluster, load, result] { *result = KeyOrFallback(cluster, load()); },
               [attempt, result] { *attempt = *result; });
  return attempt;
}

BackgroundWorker& ClusterKeys::Worker() {
  if (worker_ == nullptr) worker_ = std::make_unique<WorkerThread>(loop_);
  return *worker_;
}

void ClusterKeys::UnwrapLater(const std::string& id) {
  const auto key = std::make_shared<StatusOr<encryption::DataKey>>();
  const auto finish = [this, id, key] {
    if (!key->ok()) return UnwrapLater(id);
    if (owner_key_ && owner_key_->id == (*key)->id) owner_key_->bytes = (*key)->bytes;
    for (auto& [other, entry] : entries_)
      if (entry.key.id == (*key)->id) entry.key.bytes = (*key)->bytes;
  };
  retries_[id] = loop_.After(kUnwrapRetryUs, [=, this] {
    Worker().Run(
        [key, cluster = entries_.at(id).cluster] { *key = encryption::LoadDataKey(cluster); },
        finish);
  });
}

Status ClusterKeys::Install(const std::string& id, const StatusOr<Entry>& entry) {
  const std::string context = "cluster " + id;
  RETURN_IF_ERROR(WithContext(entry.status(), context));
  encryption::DataKey& key = (entries_[id] = *entry).key;
  if (key.bytes.empty() && owner_key_ && owner_key_->id == key.id) key.bytes = owner_key_->bytes;
  if (key.bytes.empty() && key.stored) UnwrapLater(id);
  const auto report = encryption::UnlockDirectories(entry->cluster, key);
  RETURN_IF_ERROR(WithContext(report.status(), context));
  RETURN_IF_ERROR(WithContext(RecordMasterKey(entry->cluster), context));
  // A disk that has failed takes out only its own copy, but a misconfigured one prevents the start.
  if (!absl::IsFailedPrecondition(report->disk_problem)) return OkStatus();
  return WithContext(report->disk_problem, context);
}

std::function<Status()> ClusterKeys::DirectoryProtection(const ClusterConfig& cluster) {
  const Entry* const entry = Find(cluster);
  if (entry == nullptr) return OkStatus;
  return [cluster, key = entry->key]() -> Status {
    ASSIGN_OR_RETURN(const auto report, encryption::UnlockDirectories(cluster, key));
    return report.disk_problem;
  };
}

Status ClusterKeys::CheckUnlocked(const ClusterConfig& cluster) {
  const auto found = entries_.find(cluster.id);
  const bool has_key = found != entries_.end() && !found->second.deleted;
  if (has_key == cluster.encryption.enabled()) return OkStatus();
  return FailedPrecondition("cluster {}: the section `encryption` cannot be added or removed",
                            cluster.id);
}

BackgroundWorker& ClusterKeys::ProbeWorker() {
  if (probe_worker_ == nullptr) probe_worker_ = std::make_unique<WorkerThread>(loop_);
  return *probe_worker_;
}

ClusterKeys::Entry* ClusterKeys::Find(const ClusterConfig& cluster) {
  const auto found = entries_.find(cluster.id);
  return found == entries_.end() || !cluster.encryption.enabled() ? nullptr : &found->second;
}

}  // namespace sixfold::control

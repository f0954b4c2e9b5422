#include "core/control/encryption/cluster_keys.h"

#include <utility>

#include "core/aws/encryption/directory_locking.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/log.h"
#include "core/control/encryption/memory_exposure.h"

namespace sixfold::control {
namespace {

/// Returns the configuration that was last applied, if it is readable and names another master key.
std::optional<ClusterConfig> WithAppliedMasterKey(ClusterConfig cluster) {
  const auto file = LoadConfig(cluster.AppliedConfigFile(), MissingPassword::kIgnore);
  const auto applied = file.ok() ? file->Cluster(cluster.id) : file.status();
  if (!applied.ok() || !applied->encryption.enabled() || applied->encryption == cluster.encryption)
    return std::nullopt;
  cluster.encryption = applied->encryption;
  cluster.aws = applied->aws;
  return cluster;
}

}  // namespace

ClusterKeys::~ClusterKeys() {
  worker_.reset();
  if (!lock_) return;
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
  ClusterConfig cluster = owner;
  auto key = encryption::LoadOrCreateDataKey(cluster, encryption::GenerateDataKey());
  // An edit that has not been applied must not keep sixfoldd from adopting a running cluster.
  if (const auto applied = key.ok() ? std::nullopt : WithAppliedMasterKey(owner)) {
    if (auto previous = encryption::LoadDataKey(*applied); previous.ok()) {
      key = std::move(previous);
      cluster = *applied;
    }
  }
  RETURN_IF_ERROR(Install(cluster, key));
  owner_key_ = encryption::DataKey{key->bytes, key->id};
  return OkStatus();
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
      stale->second.key.bytes.clear();
    return true;
  }
  std::shared_ptr<Attempt>& attempt = attempts_[volume];
  if (attempt == nullptr) attempt = StartAttempt(cluster, cloned_from);
  if (!attempt->has_value()) return false;
  const StatusOr<encryption::DataKey> key = std::move(**attempt);
  attempts_.erase(volume);
  RETURN_IF_ERROR(Install(cluster, key));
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
      source != entries_.end() && !source->second.key.bytes.empty()) {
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
  if (worker_ == nullptr) worker_ = std::make_unique<WorkerThread>(loop_);
  auto attempt = std::make_shared<Attempt>(), result = std::make_shared<Attempt>();
  worker_->Run([load, result] { *result = load(); }, [attempt, result] { *attempt = *result; });
  return attempt;
}

Status ClusterKeys::Install(const ClusterConfig& cluster,
                            const StatusOr<encryption::DataKey>& key) {
  const std::string context = "cluster " + cluster.id;
  RETURN_IF_ERROR(WithContext(key.status(), context));
  entries_[cluster.id] = {cluster, *key};
  const auto report = encryption::UnlockDirectories(cluster, *key);
  RETURN_IF_ERROR(WithContext(report.status(), context));
  // A disk that has failed takes out only its own copy, but a misconfigured one prevents the start.
  if (!absl::IsFailedPrecondition(report->disk_problem)) return OkStatus();
  return WithContext(report->disk_problem, context);
}

Status ClusterKeys::ProtectNewDirectories(const ClusterConfig& cluster) {
  const Entry* const entry = Find(cluster);
  if (entry == nullptr) return OkStatus();
  ASSIGN_OR_RETURN(const auto report, encryption::UnlockDirectories(cluster, entry->key));
  return report.disk_problem;
}

Status ClusterKeys::CheckUnlocked(const ClusterConfig& cluster) {
  const auto found = entries_.find(cluster.id);
  const bool has_key = found != entries_.end() && !found->second.key.bytes.empty();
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

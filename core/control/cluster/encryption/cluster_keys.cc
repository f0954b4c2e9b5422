#include "core/control/cluster/encryption/cluster_keys.h"

#include <sys/resource.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <utility>

#include "core/aws/encryption/directory_locking.h"
#include "core/base/clock.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/cluster/messages/backup_jobs.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kUnlockTimeoutMs = 60'000;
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

Status UnlockWithKey(const ClusterKeys::Entry& entry) {
  ASSIGN_OR_RETURN(const auto report, encryption::UnlockDirectories(entry.cluster, entry.key));
  RETURN_IF_ERROR(RecordMasterKey(entry.cluster));
  // A disk that has failed takes out only its own copy, but a misconfigured one prevents the start.
  return absl::IsFailedPrecondition(report.disk_problem) ? report.disk_problem : OkStatus();
}

StatusOr<encryption::DataKey> UseSharedKey(const ClusterConfig& cluster,
                                           const encryption::DataKey& shared) {
  // The cluster's own master key protects its backup, so it must be usable too.
  const encryption::DataKey probe{encryption::GenerateDataKey(), shared.id};
  RETURN_IF_ERROR(encryption::WrapDataKey(cluster, probe).status());
  return shared;
}

/// Unlocks a cluster with the `shared` key or else with its own, which is `initial` if it is new.
Status LoadAndUnlock(const ClusterConfig& cluster, const StatusOr<std::string>& initial,
                     const std::optional<encryption::DataKey>& shared, ClusterKeys::Entry& entry) {
  if (!cluster.encryption.enabled()) return encryption::CheckNotEncrypted(cluster);
  ASSIGN_OR_RETURN(
      entry, KeyOrFallback(cluster, shared ? UseSharedKey(cluster, *shared)
                                           : encryption::LoadOrCreateDataKey(cluster, initial)));
  if (shared && shared->id == entry.key.id) entry.key.bytes = shared->bytes;
  return UnlockWithKey(entry);
}

}  // namespace

Status RecordMasterKey(const ClusterConfig& cluster) {
  return UpdateTextFile(MasterKeyRecordFile(cluster), EncodeStruct(cluster.encryption));
}

ClusterKeys::~ClusterKeys() {
  worker_.reset();
  for (const auto& [volume, attempt] : attempts_) {
    if (attempt.entry == nullptr) continue;
    attempt.call.Wait();
    Install(*attempt.entry);
  }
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
  (attempts_[""] = StartAttempt(owner, "")).call.Wait();
  RETURN_IF_ERROR(PollUnlock(owner, "", "").status());
  if (const Entry* const entry = Find(owner)) owner_key_ = {entry->key.bytes, entry->key.id};
  return OkStatus();
}

Status ClusterKeys::UnlockAllMounts(ClusterConfig owner) {
  const Entry* const entry = Find(owner);
  if (entry == nullptr || HasListeningProcess(owner)) return OkStatus();
  owner.encryption = entry->cluster.encryption;
  Install({owner, entry->key});
  return WithContext(UnlockWithKey(*entry), "cluster " + owner.id);
}

StatusOr<bool> ClusterKeys::PollUnlock(const ClusterConfig& cluster, const std::string& volume,
                                       const std::string& cloned_from) {
  if (!cluster.encryption.enabled()) {
    if (owner_key_)
      return FailedPrecondition(
          "cluster {} belongs to an encrypted cluster, so it needs the section `encryption`",
          cluster.id);
    // A deleted cluster with this ID may have left its key, which a clone must not inherit.
    if (const auto stale = entries_.find(cluster.storage_id()); stale != entries_.end())
      stale->second.deleted = true;
  }
  Attempt& attempt = attempts_[volume];
  if (!attempt.call.active()) attempt = StartAttempt(cluster, cloned_from);
  const StatusOr<bool> unlocked = attempt.call.Poll();
  if (attempt.call.active()) {
    if (SystemClock().MonotonicMillis() - attempt.started_ms < kUnlockTimeoutMs) return false;
    return DeadlineExceeded("a mount or the key service has not responded for {} s",
                            kUnlockTimeoutMs / 1000);
  }
  if (attempt.entry != nullptr) Install(*attempt.entry);
  attempts_.erase(volume);
  RETURN_IF_ERROR(WithContext(unlocked.status(), "cluster " + cluster.id));
  return true;
}

bool ClusterKeys::PollUnlockIfLocked(const ClusterConfig& cluster, const std::string& volume) {
  if (!attempts_.contains(volume) && !fscrypt::IsLocked(cluster.RunDir())) return true;
  const StatusOr<bool> unlocked = PollUnlock(cluster, volume, "");
  if (attempts_.contains(volume)) return false;
  if (!unlocked.ok()) log::Warning("{}", MessageOf(unlocked.status()));
  return true;
}

ClusterKeys::Attempt ClusterKeys::StartAttempt(const ClusterConfig& cluster,
                                               const std::string& cloned_from) {
  if (cluster.encryption.enabled()) DisableCoreDumps();
  StatusOr<std::string> initial = encryption::GenerateDataKey();
  if (const auto source = entries_.find(cloned_from);
      source != entries_.end() && !source->second.deleted && !source->second.key.bytes.empty()) {
    initial = source->second.key.bytes;
  } else if (!cloned_from.empty()) {
    initial = FailedPrecondition(
        "a clone shares the files of its source, so it can be encrypted only if cluster {} is "
        "encrypted and running. Use `sixfoldctl cluster restore` instead",
        cloned_from);
  }
  const auto entry = std::make_shared<Entry>();
  Attempt attempt{.entry = cluster.encryption.enabled() ? entry : nullptr,
                  .started_ms = SystemClock().MonotonicMillis()};
  attempt.call.Start([cluster, initial, entry, shared = owner_key_] {
    // A running cluster must be adopted even if a mount hangs. EncryptionService visits them later.
    ClusterConfig without_mounts = cluster;
    without_mounts.azs.clear();
    without_mounts.settings.archive_dir.clear();
    if (HasListeningProcess(cluster) &&
        LoadAndUnlock(without_mounts, NotFound("data_dir has no key"), shared, *entry).ok())
      return OkStatus();
    return LoadAndUnlock(cluster, initial, shared, *entry);
  });
  return attempt;
}

BackgroundWorker& ClusterKeys::ProbeWorker() {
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
    ProbeWorker().Run(
        [key, cluster = entries_.at(id).cluster] { *key = encryption::LoadDataKey(cluster); },
        finish);
  });
}

void ClusterKeys::Install(const Entry& entry) {
  if (entry.key.id.empty()) return;
  encryption::DataKey& key = (entries_[entry.cluster.storage_id()] = entry).key;
  if (key.bytes.empty() && owner_key_ && owner_key_->id == key.id) key.bytes = owner_key_->bytes;
  if (key.bytes.empty() && key.stored) UnwrapLater(entry.cluster.storage_id());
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
  const auto found = entries_.find(cluster.storage_id());
  const bool has_key = found != entries_.end() && !found->second.deleted;
  if (has_key == cluster.encryption.enabled()) return OkStatus();
  return FailedPrecondition("cluster {}: the section `encryption` cannot be added or removed",
                            cluster.id);
}

ClusterKeys::Entry* ClusterKeys::Find(const ClusterConfig& cluster) {
  const auto found = entries_.find(cluster.storage_id());
  return found == entries_.end() || !cluster.encryption.enabled() ? nullptr : &found->second;
}

void DisableCoreDumps() {
  const rlimit none{0, 0};
  (void)::setrlimit(RLIMIT_CORE, &none);
  // The limit does not bind a program that receives dumps through a pipe, so omit all memory too.
  std::ofstream("/proc/self/coredump_filter") << "0";
}

std::vector<std::string> UnencryptedSwapAreas() {
  std::vector<std::string> areas;
  std::ifstream swaps("/proc/swaps");
  std::string line;
  std::getline(swaps, line);  // The headings.
  while (std::getline(swaps, line)) {
    std::string path, type;
    std::istringstream(line) >> path >> type;
    const std::string name = std::filesystem::path(path).filename();
    const bool is_safe = type == "file" ? fscrypt::IsOnDmCrypt(path)
                                        : name.starts_with("zram") ||
                                              fscrypt::IsDmCryptDevice("/sys/class/block/" + name);
    if (!is_safe) areas.push_back(path);
  }
  return areas;
}

}  // namespace sixfold::control

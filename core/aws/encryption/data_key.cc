#include "core/aws/encryption/data_key.h"

#include <absl/strings/escaping.h>
#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <functional>
#include <vector>

#include "core/aws/encryption/aead.h"
#include "core/aws/encryption/cluster_layout.h"
#include "core/base/clock.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/base/log.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/data_key_files.h"

namespace sixfold::encryption {
namespace {

constexpr std::string_view kDataKeyPurpose = "directories";

/// Derives the ID as the kernel does (Documentation/filesystems/fscrypt.rst).
std::string KernelKeyId(std::string_view bytes) {
  constexpr std::string_view kInfo("fscrypt\0\1", 9);
  return absl::BytesToHexString(DeriveKey(bytes, "", kInfo, 16, KeyDerivationHash::kSha512));
}

std::vector<std::string> KeyCopyDirectories(const ClusterConfig& cluster) {
  std::vector<std::string> directories = LocalMounts(cluster);
  directories.insert(directories.begin(), cluster.data_dir);
  return directories;
}

std::string ResolvedPath(const std::string& path) {
  std::error_code error;
  const std::filesystem::path resolved = std::filesystem::weakly_canonical(path, error);
  return error ? path : resolved.string();
}

/// Returns an error if a stolen disk or backup would include `file`, which gives access to its key.
Status CheckKeptApart(const ClusterConfig& cluster, std::string_view kind,
                      const std::string& file) {
  constexpr std::string_view kFileScheme = "file://";
  std::vector<std::string> directories = ConfiguredDirectories(cluster);
  if (cluster.backup.url.starts_with(kFileScheme))
    directories.push_back(cluster.backup.url.substr(kFileScheme.size()));
  for (const std::string& directory : directories) {
    if (!file.empty() && ResolvedPath(file).starts_with(ResolvedPath(directory) + "/"))
      return FailedPrecondition(
          "the {} {} is inside {}, which it is meant to protect. Keep it on other storage", kind,
          file, directory);
  }
  return OkStatus();
}

StatusOr<std::unique_ptr<MasterKey>> OpenMasterKeyOf(const ClusterConfig& cluster) {
  RETURN_IF_ERROR(CheckKeptApart(cluster, "key file", cluster.encryption.key_file));
  RETURN_IF_ERROR(CheckKeptApart(cluster, "Vault token file", cluster.encryption.vault_token_file));
  return OpenMasterKey(cluster.encryption, cluster.aws);
}

/// Returns the distinct valid copies, the latest generation first.
StatusOr<std::vector<StoredKey>> ReadKeyCopies(const ClusterConfig& cluster) {
  std::vector<StoredKey> copies;
  std::string first_path;
  Status unreadable;
  for (const std::string& directory : KeyCopyDirectories(cluster)) {
    const std::string path = WrappedKeyFile(directory, cluster);
    const auto copy = StoredKey::Load(path);
    if (absl::IsFailedPrecondition(copy.status())) return copy.status();
    if (!copy.ok() && !absl::IsNotFound(copy.status())) unreadable.Update(copy.status());
    if (!copy.ok() || std::ranges::contains(copies, *copy)) continue;
    if (copies.empty()) first_path = path;
    copies.push_back(*copy);
    if (copy->key_id != copies.front().key_id)
      return FailedPrecondition(
          "{} and {} hold different data keys, so one of them belongs to another cluster or host. "
          "Mount the right disk, or move the wrong file away",
          first_path, path);
  }
  if (copies.empty() && !unreadable.ok())
    return FailedPrecondition("no copy of the wrapped data key can be read: {}",
                              MessageOf(unreadable));
  std::ranges::stable_sort(copies, std::greater(), &StoredKey::generation);
  return copies;
}

/// Returns NotFound unless a directory shows that there has been a key.
Status ExplainAbsentKey(const ClusterConfig& cluster) {
  for (const std::string& directory : EncryptedDirectories(cluster)) {
    const auto key_id = fscrypt::KeyIdOf(directory);
    if (absl::IsNotFound(key_id.status())) continue;
    RETURN_IF_ERROR(key_id.status());
    if (!key_id->has_value()) continue;
    return FailedPrecondition(
        "{} is encrypted, but the wrapped data key {} is missing, as are its copies on the mounts. "
        "Mount the disks, or put back any copy of that file",
        directory, WrappedKeyFile(cluster.data_dir, cluster));
  }
  return NotFound("the cluster has no data key yet");
}

Status CheckCanBeEncrypted(const ClusterConfig& cluster) {
  for (const std::string& directory : EncryptedDirectories(cluster)) {
    std::error_code error;
    if (std::filesystem::is_empty(directory, error) || error || fscrypt::IsOnDmCrypt(directory))
      continue;
    return FailedPrecondition(
        "{} already holds unencrypted files, and an existing cluster cannot be encrypted in place. "
        "Remove the section `encryption`, and restore a backup into a new, encrypted cluster with "
        "`sixfoldctl cluster restore`. A new cluster needs empty directories",
        directory);
  }
  for (const std::string& directory : ConfiguredDirectories(cluster))
    RETURN_IF_ERROR(fscrypt::CheckSupported(NearestExisting(directory)));
  return OkStatus();
}

Status StoreNewKey(const ClusterConfig& cluster, const StoredKey& key) {
  RETURN_IF_ERROR(CreatePrivateDirectories(cluster.data_dir));
  // The cluster's own lock is in an encrypted directory, so it cannot be taken yet.
  const UniqueFd lock(::open(cluster.data_dir.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!lock.valid() || ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0)
    return ErrnoStatus(errno, "lock " + cluster.data_dir);
  for (const std::string& directory : KeyCopyDirectories(cluster)) {
    RETURN_IF_ERROR(CreatePrivateDirectories(directory));
    RETURN_IF_ERROR(StoreKeyCopy(WrappedKeyFile(directory, cluster), key));
  }
  return OkStatus();
}

}  // namespace

std::string GenerateDataKey() { return RandomBytes(fscrypt::kKeyBytes); }

StatusOr<DataKey> LoadDataKey(const ClusterConfig& cluster) {
  ASSIGN_OR_RETURN(const std::vector<StoredKey> copies, ReadKeyCopies(cluster));
  if (copies.empty()) return ExplainAbsentKey(cluster);
  ASSIGN_OR_RETURN(const auto master, OpenMasterKeyOf(cluster));
  Status first_error;
  // After an interrupted rotation, the master key may fit only an earlier generation.
  for (StoredKey copy : copies) {
    const auto bytes = master->Unwrap(copy.wrapped, kDataKeyPurpose);
    first_error.Update(bytes.status());
    if (absl::IsUnavailable(bytes.status())) break;
    if (!bytes.ok() || bytes->size() != fscrypt::kKeyBytes || KernelKeyId(*bytes) != copy.key_id)
      continue;
    // The copy that works supersedes those that do not.
    if (copy != copies.front()) copy.generation = copies.front().generation + 1;
    return DataKey{*bytes, copy.key_id, copy};
  }
  if (first_error.ok()) return FailedPrecondition("the key service returned a wrong data key");
  return first_error;
}

std::optional<DataKey> DataKeyInKernel(const ClusterConfig& cluster) {
  DataKey key;
  const auto copies = ReadKeyCopies(cluster);
  if (!copies.ok() || !(std::ifstream(DataKeyIdFile(cluster)) >> key.id) ||
      fscrypt::IsLocked(cluster.RunDir()))
    return std::nullopt;
  if (!copies->empty()) key.stored = copies->front();
  if (key.stored && key.stored->key_id != key.id) return std::nullopt;
  return key;
}

StatusOr<DataKey> LoadOrCreateDataKey(const ClusterConfig& cluster,
                                      const StatusOr<std::string>& initial) {
  if (auto loaded = LoadDataKey(cluster); !absl::IsNotFound(loaded.status())) return loaded;
  RETURN_IF_ERROR(initial.status());
  RETURN_IF_ERROR(CheckCanBeEncrypted(cluster));
  ASSIGN_OR_RETURN(DataKey key, WrapDataKey(cluster, {*initial, KernelKeyId(*initial)}));
  RETURN_IF_ERROR(StoreNewKey(cluster, *key.stored));
  log::Info("cluster {}: stored the data key {}, wrapped by the master key {}", cluster.id, key.id,
            key.stored->wrapped.master_key_id);
  return key;
}

StatusOr<DataKey> WrapDataKey(const ClusterConfig& cluster, DataKey key) {
  if (key.bytes.empty())
    return Unavailable("the key service has not unwrapped the data key since sixfoldd started");
  ASSIGN_OR_RETURN(const auto master, OpenMasterKeyOf(cluster));
  ASSIGN_OR_RETURN(const WrappedKey wrapped, master->Wrap(key.bytes, kDataKeyPurpose));
  const StoredKey next{key.stored ? key.stored->generation + 1 : 1, key.id,
                       SystemClock().WallMicros(), wrapped};
  ASSIGN_OR_RETURN(key.stored, StoredKey::Decode(next.Encode()));
  ASSIGN_OR_RETURN(const std::string bytes, master->Unwrap(key.stored->wrapped, kDataKeyPurpose));
  if (bytes != key.bytes)
    return FailedPrecondition("the master key {} does not unwrap the key that it has wrapped",
                              wrapped.master_key_id);
  return key;
}

StatusOr<std::string> ProbeMasterKey(const ClusterConfig& cluster,
                                     const std::optional<StoredKey>& stored) {
  ASSIGN_OR_RETURN(const auto master, OpenMasterKeyOf(cluster));
  if (stored) RETURN_IF_ERROR(master->Unwrap(stored->wrapped, kDataKeyPurpose).status());
  ASSIGN_OR_RETURN(const WrappedKey probe, master->Wrap(GenerateDataKey(), kDataKeyPurpose));
  return probe.master_key_id;
}

Status StoreKeyCopy(const std::string& path, const StoredKey& key) {
  const auto found = StoredKey::Load(path);
  if (absl::IsFailedPrecondition(found.status())) return found.status();
  if (found.ok() && found->key_id != key.key_id)
    return FailedPrecondition(
        "{} holds the data key of another cluster or host. Mount the right disk, or move the file "
        "away",
        path);
  if (found.ok() && (*found == key || found->generation > key.generation)) return OkStatus();
  return ReplaceFile(path, key.Encode());
}

Status CheckNotEncrypted(const ClusterConfig& cluster) {
  std::string evidence;
  for (const std::string& directory : EncryptedDirectories(cluster))
    if (fscrypt::IsLocked(directory)) evidence = directory;
  for (const std::string& directory : KeyCopyDirectories(cluster)) {
    const std::string path = WrappedKeyFile(directory, cluster);
    if (PathExists(path).value_or(false)) evidence = path;
  }
  if (evidence.empty()) return OkStatus();
  return FailedPrecondition(
      "its data is encrypted (see {}), but the configuration has no section `encryption`. Put the "
      "section back; nothing was changed",
      evidence);
}

}  // namespace sixfold::encryption

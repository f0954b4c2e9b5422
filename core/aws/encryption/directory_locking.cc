#include "core/aws/encryption/directory_locking.h"

#include <filesystem>
#include <fstream>

#include "core/aws/encryption/cluster_layout.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/cluster/config/data_key_files.h"

namespace sixfold::encryption {
namespace {

Status KeepKeyCopy(const std::string& path, const DataKey& key, UnlockReport* report) {
  if (!key.stored) return OkStatus();
  RETURN_IF_ERROR(StoreKeyCopy(path, *key.stored));
  ++report->key_copies;
  return OkStatus();
}

Status UnlockStateDirectories(const ClusterConfig& cluster, const DataKey& key) {
  for (const std::string& directory : StateDirectories(cluster)) {
    RETURN_IF_ERROR(UnlockFileSystem(directory, key));
    RETURN_IF_ERROR(CreatePrivateDirectories(std::filesystem::path(directory).parent_path()));
    RETURN_IF_ERROR(fscrypt::CreateProtected(directory, key.id));
  }
  std::string published;
  std::ifstream(DataKeyIdFile(cluster)) >> published;
  return published == key.id ? OkStatus() : ReplaceFile(DataKeyIdFile(cluster), key.id + "\n");
}

Status UnlockMount(const ClusterConfig& cluster, const std::string& mount, const DataKey& key,
                   UnlockReport* report) {
  const std::string copies = CopiesDirectory(mount, cluster);
  const std::string key_file = WrappedKeyFile(mount, cluster);
  const Status unlocked = UnlockFileSystem(copies, key);
  ASSIGN_OR_RETURN(const bool has_copies, PathExists(copies));
  ASSIGN_OR_RETURN(const bool has_key_file, PathExists(key_file));
  if (!has_copies && !has_key_file) return OkStatus();
  RETURN_IF_ERROR(unlocked);
  RETURN_IF_ERROR(fscrypt::ProtectIfExists(copies, key.id));
  return KeepKeyCopy(key_file, key, report);
}

/// The archive can outlive the cluster and can be shared, so its copy of the key has its own name.
Status UnlockArchive(const ClusterConfig& cluster, const DataKey& key) {
  const std::string& archive = cluster.settings.archive_dir;
  if (archive.empty()) return OkStatus();
  RETURN_IF_ERROR(UnlockFileSystem(archive, key));
  ASSIGN_OR_RETURN(const bool exists, PathExists(archive));
  if (!exists || !key.stored) return OkStatus();
  return StoreKeyCopy(fmt::format("{}.{}", WrappedKeyFile(archive, cluster), key.id), *key.stored);
}

}  // namespace

Status UnlockFileSystem(const std::string& directory, const DataKey& key) {
  const std::string existing = NearestExisting(directory);
  if (fscrypt::HasKey(existing, key.id)) return OkStatus();
  // A file system may have been moved to dm-crypt together with its encrypted directories.
  const Status added =
      key.bytes.empty()
          ? Unavailable("{} cannot be unlocked until the key service is available", existing)
          : fscrypt::AddKey(existing, key.bytes);
  return fscrypt::IsOnDmCrypt(existing) && !fscrypt::IsLocked(existing) ? OkStatus() : added;
}

StatusOr<UnlockReport> UnlockDirectories(const ClusterConfig& cluster, const DataKey& key) {
  UnlockReport report;
  for (const std::string& directory : EncryptedDirectories(cluster))
    if (fscrypt::IsLocked(directory)) report.unlocked.push_back(directory);
  for (const std::string& mount : LocalMounts(cluster))
    report.disk_problem.Update(UnlockMount(cluster, mount, key, &report));
  report.disk_problem.Update(UnlockArchive(cluster, key));
  RETURN_IF_ERROR(UnlockStateDirectories(cluster, key));
  report.disk_problem.Update(KeepKeyCopy(WrappedKeyFile(cluster.data_dir, cluster), key, &report));
  std::erase_if(report.unlocked, fscrypt::IsLocked);
  return report;
}

Status LockDirectories(const ClusterConfig& cluster, const std::string& key_id) {
  std::vector<std::string> directories = EncryptedDirectories(cluster);
  for (const std::string& directory : ConfiguredDirectories(cluster))
    directories.push_back(directory);
  // The call holds its directory open, which counts as a use if that directory is encrypted. The
  // second pass therefore decides.
  for (const std::string& directory : directories)
    fscrypt::RemoveKey(NearestExisting(directory), key_id).IgnoreError();
  Status first_error;
  for (const std::string& directory : directories)
    first_error.Update(fscrypt::RemoveKey(NearestExisting(directory), key_id));
  return first_error;
}

}  // namespace sixfold::encryption

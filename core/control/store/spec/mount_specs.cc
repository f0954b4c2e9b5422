#include "core/control/store/spec/mount_specs.h"

#include <algorithm>
#include <filesystem>

#include "core/aws/encryption/cluster_layout.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/cluster/config/runtime_mounts.h"
#include "core/cluster/messages/json_struct.h"
#include "core/cluster/topology/backup_spec_file.h"
#include "core/control/store/spec/spec_change.h"
#include "core/control/store/state/mount_files.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kMountRetryMs = 500;
constexpr uint64_t kMountRecheckMs = 30'000;

std::string EncodeMountSpec(const DefinedCluster& cluster, const StoreEntry* record) {
  MountSpec file{cluster.generation, cluster.stored, GenerationOf(record)};
  if (record != nullptr) file.record = record->value;
  file.stored.master_password.clear();
  for (ClusterSpec* const spec : {&file.stored.spec, &file.stored.applied_file})
    for (const char* key : kKeysWithSecrets) spec->Set(key, nullptr);
  return EncodeStruct(file);
}

Status CheckHasCopies(const std::string& mount, const std::string& id) {
  std::error_code error;
  if (!std::filesystem::is_empty(mount + "/sixfold-" + id, error) && !error) return OkStatus();
  return NotFound("{} has no files of cluster {}", mount, id);
}

/// The directory of any cluster shows that a disk is mounted and that an operator has put it to
/// use.
bool IsDiskInUse(const std::filesystem::path& disk, const std::string& first_id) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(disk / "clusters", error), end;
       !error && entry != end; entry.increment(error))
    if (PathExists(entry->path() / ("sixfold-" + entry->path().filename().string()))
            .value_or(false))
      return true;
  return PathExists(disk / ("sixfold-" + first_id)).value_or(false);
}

/// The storage daemon rebuilds the copies in the new, empty directory.
Status FollowOntoNewDisk(const std::filesystem::path& mount, const std::string& id,
                         const std::string& first_id) {
  const bool is_runtime = mount.string().ends_with(RuntimeClusterSuffix(id));
  if (!is_runtime || !IsDiskInUse(mount.parent_path().parent_path(), first_id) ||
      PathExists(MountSpecFile(mount, id)).value_or(true))
    return NotFound("{} has no files of cluster {}", mount.string(), id);
  log::Info("cluster {}: using the new disk at {}", id, mount.string());
  RETURN_IF_ERROR(CreatePrivateDirectories(mount / ("sixfold-" + id)));
  for (const auto& parent : {mount, mount.parent_path(), mount.parent_path().parent_path()})
    RETURN_IF_ERROR(SyncDirectory(parent));
  return OkStatus();
}

/// `text` is empty for a mount that holds no log.
Status UpdateMount(const std::string& mount, const std::string& id, const std::string& first_id,
                   bool encrypts, const std::string& text, std::pair<uint64_t, uint64_t> version) {
  const std::string copies = mount + "/sixfold-" + id;
  ASSIGN_OR_RETURN(const bool in_use, PathExists(copies));
  if (!in_use) RETURN_IF_ERROR(FollowOntoNewDisk(mount, id, first_id));
  if (text.empty()) return OkStatus();
  // An empty directory may not be encrypted yet, and only an empty one can be.
  RETURN_IF_ERROR(CheckHasCopies(mount, id));
  const std::string path = MountSpecFile(encrypts ? copies : mount, id);
  if (ReadMountSpec(mount, id).value_or(MountSpec()).version() <= version)
    return UpdateTextFile(path, text);
  log::Warning(
      "{} is newer than the store, which may have been rolled back. Restart sixfoldd to use it, or "
      "remove it if its disk comes from another cluster",
      path);
  return OkStatus();
}

}  // namespace

std::vector<std::string> LocalLogMounts(const ClusterConfig& cluster) {
  std::vector<std::string> mounts;
  for (const AzConfig& az : cluster.azs)
    for (size_t i = 0; cluster.IsLocal(az) && i < std::min<size_t>(az.mounts.size(), 2); ++i)
      mounts.push_back(az.mounts[i]);
  return mounts;
}

StatusOr<MountSpec> ReadMountSpec(const std::string& mount, const std::string& id) {
  RETURN_IF_ERROR(CheckHasCopies(mount, id));
  const bool is_beside = PathExists(MountSpecFile(mount, id)).value_or(true);
  const std::string path = MountSpecFile(is_beside ? mount : mount + "/sixfold-" + id, id);
  ASSIGN_OR_RETURN(const std::string text, ReadTextFile(path));
  return ParseStruct<MountSpec>(text, path);
}

Status CheckMountsHoldVolume(const ClusterConfig& cluster, const std::string& volume) {
  std::vector<std::string> foreign;
  size_t own = 0;
  for (const std::string& mount : LocalLogMounts(cluster)) {
    const auto spec = ReadMountSpec(mount, cluster.storage_id());
    if (spec.ok() && spec->stored.volume != volume) foreign.push_back(mount);
    own += spec.ok() && spec->stored.volume == volume;
  }
  if (foreign.size() <= own) return OkStatus();
  return AlreadyExists(
      "{} belongs to another cluster with this ID, so the store may have been rolled back. Delete "
      "this cluster, which keeps those copies, and run `sixfoldctl cluster adopt`",
      foreign.front());
}

std::optional<MountSpec> FindSpecOnMounts(const ClusterConfig& cluster, const std::string& volume,
                                          size_t count) {
  std::multimap<std::pair<uint64_t, uint64_t>, MountSpec, std::greater<>> newest_first;
  for (const std::string& mount : LocalLogMounts(cluster))
    if (const auto found = ReadMountSpec(mount, cluster.storage_id());
        found.ok() && found->stored.volume == volume)
      newest_first.emplace(found->version(), *found);
  if (newest_first.size() < count) return std::nullopt;
  return std::next(newest_first.begin(), static_cast<ptrdiff_t>(count) - 1)->second;
}

Status PublishSpecForBackup(const DefinedCluster& cluster) {
  ClusterSpec spec = WithoutScaledReaders(cluster.stored.spec);
  for (const char* key : kKeysWithSecrets) spec.Set(key, nullptr);
  spec.Set("id", cluster.config.id);
  return UpdateTextFile(topology::BackupSpecFile(cluster.config),
                        FormatYaml({{"clusters", SpecValue::array({spec.keys()})}}));
}

void MountKeeper::Poll(const DefinedCluster& cluster, uint64_t now_ms) {
  const std::vector<std::string> with_logs = LocalLogMounts(cluster.config);
  const ClusterConfig& first = specs_.file().first();
  const StoreEntry* const record =
      specs_.store().Find(kClusterRecordPrefix + cluster.config.storage_id());
  const std::pair version(cluster.generation, GenerationOf(record));
  for (const std::string& path : encryption::LocalMounts(cluster.config)) {
    Mount& mount = mounts_[path];
    if (mount.call.active()) {
      // The storage daemon reports a disk that has failed.
      mount.next_ms = now_ms + (mount.call.Poll().ok() ? kMountRecheckMs : kMountRetryMs);
    } else if (std::exchange(mount.version, version) != version || now_ms >= mount.next_ms) {
      const std::string text =
          std::ranges::contains(with_logs, path) ? EncodeMountSpec(cluster, record) : "";
      mount.call.Start(std::bind_front(UpdateMount, path, cluster.config.storage_id(),
                                       first.storage_id(), first.encryption.enabled(), text,
                                       version));
    }
  }
}

}  // namespace sixfold::control

#include "core/control/store/state/preflight.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/disk/directory_lock.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/base/log.h"
#include "core/base/version.h"
#include "core/cluster/release/feature_level.h"
#include "core/cluster/topology/unix_socket.h"

namespace sixfold::control {
namespace {

namespace fs = std::filesystem;

constexpr std::array<std::string_view, 15> kNetworkFilesystems = {
    "nfs",  "nfs4",   "cifs",      "smb3",  "smbfs",  "9p",       "afs", "ceph",
    "coda", "lustre", "glusterfs", "ncpfs", "beegfs", "orangefs", "gpfs"};

Status MakeWritable(const std::string& directory, std::string_view what) {
  if (const Status created = CreatePrivateDirectories(directory); !created.ok())
    return FailedPrecondition(
        "{} {}: cannot be created: {}. Create it, or configure another directory", what, directory,
        MessageOf(created));
  if (::access(directory.c_str(), W_OK | X_OK) != 0)
    return FailedPrecondition(
        "{} {}: is not writable by user {}: {}. Make that user its owner (chown), or configure "
        "another directory",
        what, directory, ::geteuid(), std::strerror(errno));
  return OkStatus();
}

Status CheckMount(const ClusterConfig& config, const std::string& az, const std::string& mount) {
  RETURN_IF_ERROR(MakeWritable(mount, fmt::format("AZ {}: mount", az)));
  return CheckMountIsSuitable(config, az, mount);
}

struct DataFormat {
  int number = 0;       // 0 if no format has been recorded.
  std::string release;  // The first release that wrote this format.
};

/// Returns the newest format that a cluster writes at a feature level.
int DataFormatAt(uint32_t level) {
  static_assert(kDataFormat == 4, "state the feature level at which the new format is written");
  return level >= feature_level::kCompressedParts ? 4 : 3;
}

std::string DataFormatFile(const ClusterConfig& config) { return config.data_dir + "/format"; }

StatusOr<DataFormat> ReadDataFormat(const ClusterConfig& config) {
  const std::string path = DataFormatFile(config);
  DataFormat format;
  ASSIGN_OR_RETURN(const bool exists, PathExists(path));
  if (!exists) return format;
  std::ifstream stream(path);
  if (!stream) return ErrnoStatus(errno, "open " + path);
  if (stream >> format.number >> format.release) return format;
  return Corrupt(
      "cluster {}: {} is corrupt, so the format of the data is unknown. Restore the file, or "
      "remove it if no release newer than {} has run here; nothing was changed",
      config.id, path, kVersion);
}

/// Appends the directories of copies, including substitutes, that are on this host's mounts. If a
/// mount cannot be listed, it lists the others and returns the error.
Status ListCopyDirectories(const ClusterConfig& config, std::vector<std::string>* directories) {
  Status first_error;
  for (const AzConfig& az : config.azs) {
    for (uint32_t n = 0; n < std::min<size_t>(az.mounts.size(), 2) && config.IsLocal(az); ++n) {
      const fs::path parent = fs::path(config.CopyDir(az, n)).parent_path();
      std::error_code error;
      for (fs::directory_iterator at(parent, error), end; !error && at != end;
           at.increment(error)) {
        if (at->path().filename().string().starts_with("copy-")) directories->push_back(at->path());
      }
      if (error && error != std::errc::no_such_file_or_directory)
        first_error.Update(ErrnoStatus(error.value(), "list " + parent.string()));
    }
  }
  return first_error;
}

}  // namespace

Status CheckDataFormat(const ClusterConfig& config) {
  ASSIGN_OR_RETURN(const DataFormat found, ReadDataFormat(config));
  if (found.number <= kDataFormat) return OkStatus();
  return FailedPrecondition(
      "cluster {}: its data was written by Sixfold {} in format {} (see {}), but this is Sixfold "
      "{}, which supports formats up to {}. "
      "Install {} or later; nothing was changed",
      config.id, found.release, found.number, DataFormatFile(config), kVersion, kDataFormat,
      found.release);
}

Status RecordDataFormat(const ClusterConfig& config, uint32_t level) {
  ASSIGN_OR_RETURN(const DataFormat found, ReadDataFormat(config));
  // A new cluster can be a clone or a restore, whose log was written at any level.
  const int number = found.number == 0 ? kDataFormat : DataFormatAt(level);
  if (found.number >= number) return OkStatus();
  return ReplaceFile(DataFormatFile(config), fmt::format("{} {}\n", number, kVersion));
}

bool IsNetworkFilesystem(std::string_view type) {
  // A FUSE mount could be backed by anything, and the storage daemon rejects it too.
  return type.starts_with("fuse") || std::ranges::contains(kNetworkFilesystems, type);
}

std::string FilesystemOf(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return "";
  const std::string device = fmt::format("{}:{}", major(info.st_dev), minor(info.st_dev));
  std::ifstream stream("/proc/self/mountinfo");
  std::string type;
  for (std::string line; std::getline(stream, line);) {
    // id parent major:minor root mountpoint options [tags] - type source options
    std::istringstream fields(line);
    std::string id, parent, number;
    fields >> id >> parent >> number;
    const size_t dash = line.find(" - ");
    if (number == device && dash != std::string::npos)
      std::istringstream(line.substr(dash + 3)) >> type;
  }
  return type;
}

StatusOr<bool> AnyCopyExists(const ClusterConfig& config) {
  std::vector<std::string> directories;
  RETURN_IF_ERROR(ListCopyDirectories(config, &directories));
  for (const std::string& directory : directories) {
    std::error_code error;
    const bool empty = fs::is_empty(directory, error);
    if (error) return ErrnoStatus(error.value(), "list " + directory);
    if (!empty) return true;
  }
  return false;
}

Status CheckCopiesAreFree(const ClusterConfig& config) {
  // A disk that cannot be read takes out only its own copy; the storage daemon reports that.
  std::vector<std::string> directories;
  ListCopyDirectories(config, &directories).IgnoreError();
  for (const std::string& directory : directories) {
    const Status free = CheckDirectoryIsFree(directory, config.data_dir);
    if (absl::IsFailedPrecondition(free)) return WithContext(free, "cluster " + config.id);
  }
  return OkStatus();
}

StatusOr<bool> IsFirstStart(const ClusterConfig& config) {
  ASSIGN_OR_RETURN(const bool has_copies, AnyCopyExists(config));
  if (has_copies) return false;
  ASSIGN_OR_RETURN(const bool used_before, PathExists(DataFormatFile(config)));
  if (!used_before) return true;
  return FailedPrecondition(
      "cluster {}: it has run here before, but its control state ({}) is missing and all of its "
      "mounts are empty. If the disks are not mounted, mount them. To create a new, empty volume "
      "instead, remove {}",
      config.id, config.ControlDir(), DataFormatFile(config));
}

Status CheckDataDir(const ClusterConfig& config) {
  for (const std::string& directory :
       {config.data_dir, config.RunDir(), config.LogDir(), config.ControlDir(), config.TmpDir()})
    RETURN_IF_ERROR(MakeWritable(directory, "data_dir"));
  return OkStatus();
}

Status CheckMountIsSuitable(const ClusterConfig& config, const std::string& az,
                            const std::string& mount) {
  const std::string type = FilesystemOf(mount);
  if (IsNetworkFilesystem(type) && !config.settings.allow_network_filesystem)
    return FailedPrecondition(
        "AZ {}: mount {} is on a network file system ({}). Copies require a local file system "
        "(ext4, xfs); configure a directory on a local disk",
        az, mount, type);
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(mount, error)) {
    const std::string name = entry.path().filename().string();
    if (name.starts_with("sixfold-") && name != "sixfold-" + config.storage_id())
      return FailedPrecondition(
          "AZ {}: mount {} holds a volume of another cluster ({}). Configure another directory, or "
          "move {} away; nothing was changed",
          az, mount, name.substr(8), entry.path().string());
  }
  return OkStatus();
}

Status CheckMounts(const ClusterConfig& config) {
  ASSIGN_OR_RETURN(const bool has_run_here, PathExists(DataFormatFile(config)));
  for (const AzConfig& az : config.azs) {
    if (!config.IsLocal(az)) continue;  // The AZ's own host checks its mounts.
    for (const std::string& mount : az.mounts) {
      if (has_run_here && !MakeWritable(mount, "mount").ok()) {
        log::Warning(
            "cluster {}: mount {} is not writable by user {}; check that its disk is mounted and "
            "works",
            config.id, mount, ::geteuid());
      } else {
        RETURN_IF_ERROR(CheckMount(config, az.name, mount));
      }
    }
  }
  // Later on, the other nodes of its AZ replace a node whose mounts are unusable.
  for (const AzConfig& az : config.azs)
    for (const StorageNodeConfig& node : az.nodes)
      if (!has_run_here && config.IsLocal(node)) RETURN_IF_ERROR(CheckNodeMounts(config, node));
  return OkStatus();
}

Status CheckNodeMounts(const ClusterConfig& config, const StorageNodeConfig& node) {
  for (const std::string& mount : node.mounts) RETURN_IF_ERROR(CheckMount(config, node.az, mount));
  return OkStatus();
}

bool HasListeningProcess(const ClusterConfig& config) {
  std::vector<std::string> sockets = {config.ProxyControlSocket()};
  for (const AzConfig& az : config.azs) sockets.push_back(config.StorageControlSocket(az.name));
  return std::ranges::any_of(sockets, [](const std::string& path) {
    return topology::ConnectUnix(path, SOCK_STREAM).ok();
  });
}

}  // namespace sixfold::control

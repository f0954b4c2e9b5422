#include "core/control/store/state/data_directory.h"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "core/base/disk/disk_guard.h"
#include "core/base/disk/file_system.h"
#include "core/base/log.h"
#include "core/cluster/topology/data_dir_identity.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDataDirReserveBytes = 8 << 20;
constexpr uint64_t kDataDirReleaseBytes = 2 << 20;
constexpr uint64_t kDataDirFullBelowBytes = 256 << 10;
constexpr uint64_t kDataDirAmpleBytes = 4 * kDataDirReserveBytes;
constexpr uint64_t kDataDirPollMs = 1'000;

StatusOr<UniqueFd> LockDataDir(const ClusterConfig& config) {
  const std::string path = DataDirLockFile(config);
  UniqueFd lock(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock.valid()) return ErrnoStatus(errno, "open " + path);
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0)
    return AlreadyExists(
        "cluster {}: another sixfoldd is already running it and holds the lock {}. Stop that one "
        "first. A second cluster "
        "needs its own data_dir, mounts and ports",
        config.id, path);
  return lock;
}

Status AdjustDataDirReserve(const std::string& data_dir) {
  const auto available = AvailableBytesAt(data_dir);
  if (!available.ok()) return OkStatus();
  const std::string path = data_dir + "/reserve";
  std::error_code missing;
  const uint64_t size = std::filesystem::file_size(path, missing);
  const uint64_t held = missing ? 0 : size;
  if (*available < kDataDirFullBelowBytes && held > 0) {
    ResizeReserveFile(path, held - std::min(held, kDataDirReleaseBytes)).IgnoreError();
  } else if (*available >= kDataDirAmpleBytes && held < kDataDirReserveBytes) {
    ResizeReserveFile(path, kDataDirReserveBytes).IgnoreError();
  }
  return OkStatus();
}

}  // namespace

StatusOr<std::unique_ptr<DataDirectory>> DataDirectory::Open(const ClusterConfig& config,
                                                             uint64_t now_ms) {
  std::unique_ptr<DataDirectory> directory(new DataDirectory(config));
  RETURN_IF_ERROR(CheckDataDir(config));
  ASSIGN_OR_RETURN(directory->lock_,
                   AccessDisk(config.data_dir, std::bind_front(LockDataDir, config)));
  RETURN_IF_ERROR(CheckDataFormat(config));
  directory->reserve_.Poll(now_ms);
  ASSIGN_OR_RETURN(directory->state_, ControlState::Open(config.ControlDir()));
  // A full disk must not keep the cluster from starting.
  if (const Status assigned = topology::AssignDataDirIdentity(config); !assigned.ok())
    log::Warning(
        "a copy of data_dir {} could change this cluster's backup until sixfoldd is restarted: {}",
        config.data_dir, MessageOf(assigned));
  return directory;
}

void DataDirReserve::Poll(uint64_t now_ms) {
  if (now_ms < next_ms_ || !CheckDiskResponds(data_dir_).ok()) return;
  next_ms_ = now_ms + kDataDirPollMs;
  AccessDiskLater(data_dir_, std::bind_front(AdjustDataDirReserve, data_dir_)).IgnoreError();
}

Status CheckProcessesCanStart(const ClusterConfig& config) {
  Status disks = CheckDiskResponds(config.data_dir);
  disks.Update(CheckDiskResponds(config.LogDir()));
  return disks.ok() ? disks : WithContext(disks, "the host cannot restart processes");
}

}  // namespace sixfold::control

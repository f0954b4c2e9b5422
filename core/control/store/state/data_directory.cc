#include "core/control/store/state/data_directory.h"

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>

#include "core/base/log.h"
#include "core/cluster/topology/data_dir_identity.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {

StatusOr<std::unique_ptr<DataDirectory>> DataDirectory::Open(const ClusterConfig& config,
                                                             uint64_t now_ms) {
  std::unique_ptr<DataDirectory> directory(new DataDirectory(config));
  RETURN_IF_ERROR(CheckDataDir(config));
  RETURN_IF_ERROR(directory->Lock(config));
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

Status DataDirectory::Lock(const ClusterConfig& config) {
  const std::string path = config.RunDir() + "/sixfoldd.lock";
  lock_.Reset(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock_.valid()) return ErrnoStatus(errno, "open " + path);
  if (::flock(lock_.get(), LOCK_EX | LOCK_NB) != 0)
    return AlreadyExists(
        "cluster {}: another sixfoldd is already running it and holds the lock {}. Stop that one "
        "first. A second cluster "
        "needs its own data_dir, mounts and ports",
        config.id, path);
  return OkStatus();
}

}  // namespace sixfold::control

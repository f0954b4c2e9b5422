#include "core/base/disk/directory_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <fstream>

#include "core/base/disk/file_system.h"
#include "core/base/disk/replace_file.h"
#include "core/base/log.h"

namespace sixfold {
namespace {

constexpr std::string_view kSharedMountsAdvice =
    "Two clusters must never share mounts: stop the other cluster, or give this one mounts of its "
    "own";

struct OwnerRecord {
  std::string inodes;
  std::string data_dir;
  bool operator==(const OwnerRecord&) const = default;
};

std::string OwnerPath(const std::string& directory) { return directory + "/owner"; }

/// Returns "device:inode", or "none" if the path cannot be examined.
std::string InodeOf(const std::string& path) {
  struct stat info;
  if (::stat(path.c_str(), &info) != 0) return "none";
  return fmt::format("{}:{}", info.st_dev, info.st_ino);
}

OwnerRecord OwnerRecordFor(const std::string& directory, const std::string& data_dir) {
  std::error_code ignored;
  return {InodeOf(directory) + " " + InodeOf(data_dir),
          std::filesystem::absolute(data_dir, ignored).string()};
}

/// Returns an empty record if the directory has never had an owner.
StatusOr<OwnerRecord> ReadOwnerRecord(const std::string& directory) {
  OwnerRecord record;
  ASSIGN_OR_RETURN(const bool exists, PathExists(OwnerPath(directory)));
  if (!exists) return record;
  std::ifstream stream(OwnerPath(directory));
  if (!stream) return ErrnoStatus(errno, "open " + OwnerPath(directory));
  std::getline(stream, record.inodes);
  std::getline(stream, record.data_dir);
  return record;
}

bool NamesOtherCluster(const OwnerRecord& owner, const std::string& directory,
                       const std::string& data_dir) {
  return owner == OwnerRecordFor(directory, owner.data_dir) &&
         InodeOf(owner.data_dir) != InodeOf(data_dir);
}

bool IsSupervisorRunning(const std::string& data_dir) {
  const UniqueFd lock(::open((data_dir + "/run/sixfoldd.lock").c_str(), O_RDONLY | O_CLOEXEC));
  return lock.valid() && ::flock(lock.get(), LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

/// The owner is checked first, so that a rival never holds the lock, even briefly, while the
/// owner's daemon is trying to take it.
StatusOr<UniqueFd> AcquireDirectory(const std::string& directory, const std::string& data_dir,
                                    const OwnerRecord& owner) {
  if (NamesOtherCluster(owner, directory, data_dir) && IsSupervisorRunning(owner.data_dir)) {
    return FailedPrecondition("{} is in use by the running cluster with data_dir {}. {}", directory,
                              owner.data_dir, kSharedMountsAdvice);
  }
  UniqueFd opened(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!opened.valid()) return ErrnoStatus(errno, "open " + directory);
  if (::flock(opened.get(), LOCK_EX | LOCK_NB) == 0) return opened;
  if (errno != EWOULDBLOCK) return ErrnoStatus(errno, "lock " + directory);
  return FailedPrecondition("{} is in use by another storage daemon (last data_dir: {}). {}",
                            directory, owner.data_dir.empty() ? "unknown" : owner.data_dir,
                            kSharedMountsAdvice);
}

}  // namespace

StatusOr<UniqueFd> LockDirectory(const std::string& directory, const std::string& data_dir) {
  ASSIGN_OR_RETURN(const OwnerRecord previous, ReadOwnerRecord(directory));
  ASSIGN_OR_RETURN(UniqueFd lock, AcquireDirectory(directory, data_dir, previous));
  const OwnerRecord owner = OwnerRecordFor(directory, data_dir);
  if (owner == previous) return lock;
  const Status written = ReplaceFile(OwnerPath(directory),
                                     fmt::format("{}\n{}\n", owner.inodes, owner.data_dir), 0600);
  if (written.ok()) return lock;
  if (written.code() != StatusCode::kResourceExhausted) return written;
  // A cluster must be able to start on a full disk, and the lock still protects the directory.
  log::Warning("cannot record the owner of {}: {}", directory, MessageOf(written));
  return lock;
}

Status CheckDirectoryIsFree(const std::string& directory, const std::string& data_dir) {
  ASSIGN_OR_RETURN(const OwnerRecord owner, ReadOwnerRecord(directory));
  return AcquireDirectory(directory, data_dir, owner).status();
}

std::string FindOtherOwner(const std::string& directory, const std::string& data_dir) {
  const OwnerRecord owner = ReadOwnerRecord(directory).value_or(OwnerRecord());
  return NamesOtherCluster(owner, directory, data_dir) ? owner.data_dir : "";
}

}  // namespace sixfold

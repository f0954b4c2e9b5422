#include "core/base/disk/file_system.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cerrno>

#include "core/base/unique_fd.h"

namespace sixfold {
namespace {

bool IsNoSpaceErrno(int error_number) { return error_number == ENOSPC || error_number == EDQUOT; }

}  // namespace

StatusOr<bool> PathExists(const std::string& path) {
  struct stat info;
  if (::stat(path.c_str(), &info) == 0) return true;
  if (errno == ENOENT) return false;
  return ErrnoStatus(errno, "stat " + path);
}

StatusOr<uint64_t> AvailableBytesAt(const std::string& path) {
  struct statvfs info;
  if (::statvfs(path.c_str(), &info) != 0) return ErrnoStatus(errno, "statvfs " + path);
  if (info.f_blocks == 0) return UINT64_MAX;  // ramfs and tmpfs may have no limit.
  return uint64_t{info.f_bavail} * info.f_frsize;
}

StatusOr<uint64_t> ResizeReserveFile(const std::string& path, uint64_t bytes) {
  const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  if (!file.valid() && IsNoSpaceErrno(errno)) return 0;
  struct stat info;
  if (!file.valid() || ::fstat(file.get(), &info) != 0) return ErrnoStatus(errno, "open " + path);
  // A backup tool may have restored the file as a sparse one.
  const uint64_t held = std::min<uint64_t>(info.st_size, uint64_t{512} * info.st_blocks);
  if (bytes > held && ::fallocate(file.get(), 0, 0, static_cast<off_t>(bytes)) != 0) {
    if (!IsNoSpaceErrno(errno) && errno != EOPNOTSUPP) return ErrnoStatus(errno, "extend " + path);
    if (errno != EOPNOTSUPP) bytes = held;  // Truncation frees a partial allocation.
  }
  if (::ftruncate(file.get(), static_cast<off_t>(bytes)) != 0)
    return ErrnoStatus(errno, "truncate " + path);
  return bytes;
}

}  // namespace sixfold

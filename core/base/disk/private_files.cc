#include "core/base/disk/private_files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "core/base/disk/disk_guard.h"
#include "core/base/log.h"

namespace sixfold {
namespace {

constexpr mode_t kGroupAndOthers = S_IRWXG | S_IRWXO;

/// Returns true for directories that other programs depend on: mode 0700 would break the system.
bool IsSystemDirectory(const std::string& path) {
  constexpr const char* kShared[] = {"/",    "/dev/shm", "/etc",     "/home",   "/mnt",
                                     "/opt", "/run",     "/srv",     "/tmp",    "/usr",
                                     "/var", "/var/lib", "/var/log", "/var/tmp"};
  return std::ranges::any_of(kShared, [&path](const char* shared) {
    std::error_code missing;
    return std::filesystem::equivalent(path, shared, missing);
  });
}

/// Returns true if `path` is an entry of this type that belongs to the effective user. A failure to
/// change its mode is ignored: the directory above it is private already.
bool RestrictOwnEntry(const std::string& path, mode_t type) {
  struct stat info {};
  if (::lstat(path.c_str(), &info) != 0) return false;
  if ((info.st_mode & S_IFMT) != type || info.st_uid != ::geteuid()) return false;
  if ((info.st_mode & kGroupAndOthers) != 0) (void)::chmod(path.c_str(), info.st_mode & S_IRWXU);
  return true;
}

void RestrictEntriesBelow(const std::string& directory) {
  // A running daemon may remove entries meanwhile, so errors only end the listing.
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string path = entry->path().string();
    if (RestrictOwnEntry(path, S_IFDIR)) {
      RestrictEntriesBelow(path);
    } else {
      SecureFile(path);
    }
  }
}

Status CreateOneDirectory(const std::string& path) {
  if (::mkdir(path.c_str(), kPrivateDirectoryMode) == 0) return OkStatus();
  const int error = errno;
  // Another process may have just created it.
  if (std::error_code ignored; std::filesystem::is_directory(path, ignored)) return OkStatus();
  return ErrnoStatus(error == EEXIST ? ENOTDIR : error, "create directory " + path);
}

}  // namespace

void UsePrivateUmask() { ::umask(kGroupAndOthers); }

Status CreatePrivateDirectories(const std::string& path) {
  std::filesystem::path prefix;
  for (const auto& part : std::filesystem::path(path)) {
    prefix /= part;
    std::error_code ignored;
    if (!std::filesystem::is_directory(prefix, ignored))
      RETURN_IF_ERROR(AccessDisk(path, std::bind_front(CreateOneDirectory, prefix.string())));
  }
  return OkStatus();
}

Status SecureDirectory(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return ErrnoStatus(errno, "examine directory " + path);
  if (!S_ISDIR(info.st_mode)) return FailedPrecondition("{} is not a directory", path);
  if (IsSystemDirectory(path))
    return FailedPrecondition(
        "directory {0} is shared with other programs, and Sixfold needs a private one. Name a "
        "subdirectory, such as {0}/sixfold",
        path);
  if (info.st_uid != ::geteuid())
    return FailedPrecondition(
        "directory {0} belongs to another user (uid {1}), but Sixfold runs as uid {2}. Run Sixfold "
        "as the owner or, if you trust the contents, change the owner: chown -R {2} {0}",
        path, info.st_uid, ::geteuid());
  const mode_t mode = info.st_mode & (S_IRWXU | kGroupAndOthers);
  if (mode == kPrivateDirectoryMode) return OkStatus();
  if (::chmod(path.c_str(), kPrivateDirectoryMode) != 0)
    return ErrnoStatus(errno, "set mode 0700 on directory " + path);
  log::Info("changed the mode of directory {} from {:04o} to 0700", path, mode);
  return OkStatus();
}

Status SecureDirectoryTree(const std::string& path) {
  RETURN_IF_ERROR(SecureDirectory(path));
  RestrictEntriesBelow(path);
  return OkStatus();
}

void SecureFile(const std::string& path) { RestrictOwnEntry(path, S_IFREG); }

Status PrepareSocketFile(int socket, const std::string& path) {
  if (struct stat info{}; ::lstat(path.c_str(), &info) == 0) {
    if (!S_ISSOCK(info.st_mode))
      return AlreadyExists("{} exists and is not a socket. Remove it, or choose another path",
                           path);
    if (::unlink(path.c_str()) != 0 && errno != ENOENT)
      return ErrnoStatus(errno, "remove the old socket " + path);
  }
  // On Linux, bind() gives the socket file the mode of the descriptor.
  if (::fchmod(socket, kPrivateFileMode) != 0)
    return ErrnoStatus(errno, "set the mode of socket " + path);
  return OkStatus();
}

}  // namespace sixfold

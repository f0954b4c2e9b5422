#include "core/base/disk/replace_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "core/base/disk/disk_guard.h"
#include "core/base/unique_fd.h"

namespace sixfold {
namespace {

std::string PartialFileOf(const std::string& file) { return file + ".new"; }

Status SyncParentOf(const std::string& file) {
  const std::string parent = std::filesystem::path(file).parent_path().string();
  return SyncDirectory(parent.empty() ? "." : parent);
}

bool WriteAll(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t put = ::write(fd, bytes.data(), bytes.size());
    if (put < 0 && errno == EINTR) continue;
    if (put <= 0) return false;
    bytes.remove_prefix(static_cast<size_t>(put));
  }
  return true;
}

std::string ReadAll(const std::string& path) {
  std::ifstream stream(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(stream), {}};
}

/// Writes `partial` durably, with the mode and the owner of `file` if that exists.
Status WritePartialFile(const std::string& partial, const std::string& file, std::string_view bytes,
                        unsigned new_mode) {
  struct stat before {};
  const bool exists = ::stat(file.c_str(), &before) == 0;
  const mode_t mode = exists ? before.st_mode & 07777 : new_mode;
  const UniqueFd fd(::open(partial.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!fd.valid()) return ErrnoStatus(errno, "write " + partial);
  // If the process may not change the owner, the new file belongs to its own user.
  if (exists) (void)!::fchown(fd.get(), before.st_uid, before.st_gid);
  if (::fchmod(fd.get(), mode) == 0 && WriteAll(fd.get(), bytes) && ::fsync(fd.get()) == 0)
    return OkStatus();
  const int failure = errno;
  ::unlink(partial.c_str());
  return ErrnoStatus(failure, "write " + partial);
}

Status RenameDurably(const std::string& partial, const std::string& file) {
  if (::rename(partial.c_str(), file.c_str()) != 0) return ErrnoStatus(errno, "rename to " + file);
  return SyncParentOf(file);
}

/// Replaces the file. If `expected` is not null, the file must still have those contents.
Status Replace(const std::string& path, const std::string_view* expected, std::string_view bytes,
               unsigned new_mode) {
  std::error_code error;
  const auto target = std::filesystem::canonical(path, error);
  const std::string file = error ? path : target.string();
  const std::string partial = PartialFileOf(file);
  // With two accesses, the outcome is in doubt only if the disk begins to hang during the second.
  RETURN_IF_ERROR(AccessDisk(
      path, std::bind_front(WritePartialFile, partial, file, std::string(bytes), new_mode)));
  if (expected != nullptr && ReadAll(file) != *expected) {
    RemovePath(partial).IgnoreError();
    return Aborted("{} was modified concurrently by another process; try again", path);
  }
  return AccessDisk(path, std::bind_front(RenameDurably, partial, file));
}

}  // namespace

Status ReplaceFile(const std::string& path, std::string_view bytes, unsigned new_mode) {
  return Replace(path, nullptr, bytes, new_mode);
}

Status ReplaceFileIf(const std::string& path, std::string_view expected, std::string_view bytes) {
  return Replace(path, &expected, bytes, 0600);
}

Status RemoveDurably(const std::string& path) {
  ASSIGN_OR_RETURN(const bool had_partial, RemovePath(PartialFileOf(path)));
  ASSIGN_OR_RETURN(const bool had_file, RemovePath(path));
  return had_partial || had_file ? SyncParentOf(path) : OkStatus();
}

Status SyncDirectory(const std::string& directory) {
  return AccessDisk(directory, [directory] {
    const UniqueFd opened(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!opened.valid() || ::fsync(opened.get()) != 0)
      return ErrnoStatus(errno, "sync directory " + directory);
    return OkStatus();
  });
}

}  // namespace sixfold

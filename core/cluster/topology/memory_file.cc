#include "core/cluster/topology/memory_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "core/base/disk/disk_guard.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/text_file.h"

namespace sixfold::topology {
namespace {

StatusOr<std::string> MemoryFileName(const std::filesystem::path& path) {
  struct stat directory {};
  if (::stat(path.parent_path().c_str(), &directory) != 0)
    return ErrnoStatus(errno, "examine the directory of " + path.string());
  return fmt::format("{}-{}-{}", directory.st_dev, directory.st_ino, path.filename().string());
}

StatusOr<UniqueFd> CreateAnonymousFile(const std::string& name, std::string_view contents) {
  UniqueFd fd(::memfd_create(name.c_str(), MFD_CLOEXEC));
  if (!fd.valid() || ::fchmod(fd.get(), kPrivateFileMode) != 0 ||
      ::write(fd.get(), contents.data(), contents.size()) != std::ssize(contents))
    return ErrnoStatus(errno, "create the memory file " + name);
  return fd;
}

Status ReplaceWithLink(const std::string& path, const std::string& target) {
  const std::string temporary = fmt::format("{}.{}", path, ::getpid());
  ::unlink(temporary.c_str());
  if (::symlink(target.c_str(), temporary.c_str()) != 0 ||
      ::rename(temporary.c_str(), path.c_str()) != 0)
    return ErrnoStatus(errno, "create the link " + path);
  return OkStatus();
}

}  // namespace

StatusOr<MemoryFile> MemoryFile::Create(const std::string& path, std::string_view contents) {
  ASSIGN_OR_RETURN(std::string name, MemoryFileName(path));
  ASSIGN_OR_RETURN(UniqueFd fd, CreateAnonymousFile(name, contents));
  const std::string target = fmt::format("/proc/{}/fd/{}", ::getpid(), fd.get());
  RETURN_IF_ERROR(AccessDiskLater(path, std::bind_front(ReplaceWithLink, path, target)));
  return MemoryFile(std::move(name), std::move(fd));
}

StatusOr<UniqueFd> MemoryFile::Open(const std::string& path) {
  if (UniqueFd ordinary(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC)); ordinary.valid())
    return ordinary;
  // O_PATH has no effect on the target, which could be a pipe or a device of an unrelated process.
  const UniqueFd target(::open(path.c_str(), O_PATH | O_CLOEXEC));
  if (!target.valid()) return ErrnoStatus(errno == EACCES ? ENOENT : errno, "open " + path);
  ASSIGN_OR_RETURN(const std::string name, MemoryFileName(path));
  const std::string own_link = fmt::format("/proc/self/fd/{}", target.get());
  if (std::error_code error;
      std::filesystem::read_symlink(own_link, error) != "/memfd:" + name + " (deleted)")
    return NotFound("{} is left from another process or directory", path);
  UniqueFd fd(::open(own_link.c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd.valid()) return ErrnoStatus(errno, "open " + path);
  return fd;
}

Status MemoryFile::Replace(std::string_view contents) {
  ASSIGN_OR_RETURN(const UniqueFd next, CreateAnonymousFile(name_, contents));
  const UniqueFd previous(::fcntl(fd_.get(), F_DUPFD_CLOEXEC, 0));
  if (::dup3(next.get(), fd_.get(), O_CLOEXEC) < 0)
    return ErrnoStatus(errno, "replace the memory file " + name_);
  ::fchmod(previous.get(), kPrivateFileMode);  // This notifies the watches.
  return OkStatus();
}

Status LiveFile::Publish(std::string_view contents) {
  if (file_ && MemoryFile::Open(link_).ok()) return file_->Replace(contents);
  ASSIGN_OR_RETURN(file_, MemoryFile::Create(link_, contents));
  return OkStatus();
}

StatusOr<std::string> LiveFile::Read(const std::string& path) {
  ASSIGN_OR_RETURN(const UniqueFd file, MemoryFile::Open(LinkOf(path)));
  return ReadTextFile(fmt::format("/proc/self/fd/{}", file.get()));
}

}  // namespace sixfold::topology

#include "core/aws/cloud/directory_store.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <memory>

#include "core/aws/cloud/object_name.h"
#include "core/base/disk/private_files.h"
#include "core/base/random.h"
#include "core/base/unique_fd.h"

namespace sixfold::cloud {
namespace {

constexpr std::string_view kTemporaryPrefix = ".partial-";
constexpr int kMaxPublishAttempts = 100;

// The functions of this namespace return 0 or an error number.

int WriteDurableFile(const std::string& path, std::string_view bytes) {
  const UniqueFd file(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, kPrivateFileMode));
  if (!file.valid()) return errno;
  while (!bytes.empty()) {
    const ssize_t written = ::write(file.get(), bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return errno;
    if (written > 0) bytes.remove_prefix(static_cast<size_t>(written));
  }
  if (::fsync(file.get()) != 0) return errno;
  // Objects are rarely read, and should not displace the database from the page cache.
  ::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
  return 0;
}

int ReadRegularFile(const std::string& path, std::string* bytes) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  struct stat info;
  if (!file.valid() || ::fstat(file.get(), &info) != 0) return errno;
  if (!S_ISREG(info.st_mode)) return ENOENT;
  bytes->resize(static_cast<size_t>(info.st_size));
  for (size_t filled = 0; filled < bytes->size();) {
    const ssize_t count = ::read(file.get(), bytes->data() + filled, bytes->size() - filled);
    if (count < 0 && errno != EINTR) return errno;
    if (count == 0) bytes->resize(filled);
    if (count > 0) filled += static_cast<size_t>(count);
  }
  return 0;
}

int ReadEntryNames(const std::string& path, std::vector<std::string>* names) {
  DIR* directory = ::opendir(path.c_str());
  if (directory == nullptr) return errno;
  for (;;) {
    errno = 0;
    const dirent* entry = ::readdir(directory);
    if (entry == nullptr) break;
    names->emplace_back(entry->d_name);
  }
  const int error = errno;
  ::closedir(directory);
  return error;
}

int CreateDirectoryIfMissing(const std::string& path) {
  return ::mkdir(path.c_str(), kPrivateDirectoryMode) == 0 || errno == EEXIST ? 0 : errno;
}

int SyncDirectoryEntries(const std::string& path) {
  const UniqueFd directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return directory.valid() && ::fsync(directory.get()) == 0 ? 0 : errno;
}

int RenameFile(const std::string& from, const std::string& to, bool replace) {
  const unsigned flags = replace ? 0 : RENAME_NOREPLACE;
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), flags) == 0) return 0;
  if (replace || errno != EINVAL) return errno;
  // NFS does not support RENAME_NOREPLACE, but a new link also fails if its name exists.
  if (::link(from.c_str(), to.c_str()) != 0) return errno;
  ::unlink(from.c_str());
  return 0;
}

/// Returns the directories that contain an object, outermost first, relative to the root.
std::vector<std::string> ParentsOfObject(const std::string& name) {
  std::vector<std::string> parents;
  for (size_t end = name.find('/'); end != std::string::npos; end = name.find('/', end + 1))
    parents.push_back(name.substr(0, end));
  return parents;
}

std::string ParentPath(const std::string& path) { return path.substr(0, path.rfind('/') + 1); }

bool MeansNoSuchObject(int error_number) {
  return error_number == ENOENT || error_number == ENOTDIR || error_number == ELOOP;
}

}  // namespace

Status DirectoryStore::Put(const std::string& name, std::string_view bytes) {
  return Write(name, bytes, /*replace=*/true);
}

Status DirectoryStore::PutIfAbsent(const std::string& name, std::string_view bytes) {
  return Write(name, bytes, /*replace=*/false);
}

Status DirectoryStore::Write(const std::string& name, std::string_view bytes, bool replace) {
  RETURN_IF_ERROR(CheckNotCancelled());
  RETURN_IF_ERROR(CheckObjectName(name));
  RETURN_IF_ERROR(CheckParentExists());
  if (const int error = CreateDirectoryIfMissing(root_)) return Failure(error, "write", name);
  RemoveAbandonedFiles();
  const std::string temporary =
      PathOf(fmt::format("{}{:016x}", kTemporaryPrefix, SystemRandom().Next64()));
  const int error = WriteDurableFile(temporary, bytes);
  Status published = error ? Failure(error, "write", name) : Publish(temporary, name, replace);
  if (!published.ok()) ::unlink(temporary.c_str());
  // The writer of an existing object may have crashed before it synchronized the directories.
  if (published.ok() || absl::IsAlreadyExists(published)) RETURN_IF_ERROR(SyncParents(name));
  return published;
}

Status DirectoryStore::Publish(const std::string& temporary, const std::string& name,
                               bool replace) const {
  // A concurrent Delete() may remove a directory between its creation and the rename.
  int error = ENOENT;
  for (int attempt = 0; error == ENOENT && attempt < kMaxPublishAttempts; ++attempt) {
    error = 0;
    for (const std::string& parent : ParentsOfObject(name)) {
      if (error == 0) error = CreateDirectoryIfMissing(PathOf(parent));
    }
    if (error == 0) error = RenameFile(temporary, PathOf(name), replace);
  }
  if (error == EEXIST) return AlreadyExists("{}/{} already exists", url(), name);
  return error == 0 ? OkStatus() : Failure(error, "write", name);
}

Status DirectoryStore::SyncParents(const std::string& name) const {
  std::vector<std::string> directories = ParentsOfObject(name);
  directories.emplace_back();
  for (const std::string& directory : directories) {
    const int error = SyncDirectoryEntries(PathOf(directory));
    if (error != 0 && error != ENOENT) return Failure(error, "write", name);
  }
  // An administrator may have created the root in a directory that this user cannot read.
  const int error = SyncDirectoryEntries(ParentPath(root_));
  return error == 0 || error == EACCES ? OkStatus() : Failure(error, "write", name);
}

StatusOr<std::string> DirectoryStore::Get(const std::string& name) {
  RETURN_IF_ERROR(CheckNotCancelled());
  RETURN_IF_ERROR(CheckObjectName(name));
  std::string bytes;
  const int error = ReadRegularFile(PathOf(name), &bytes);
  if (error == 0) return bytes;
  if (!MeansNoSuchObject(error)) return Failure(error, "read", name);
  RETURN_IF_ERROR(CheckParentExists());
  return NotFound("{}/{} does not exist", url(), name);
}

StatusOr<std::vector<ObjectInfo>> DirectoryStore::List(const std::string& prefix) {
  RETURN_IF_ERROR(CheckObjectPrefix(prefix));
  RETURN_IF_ERROR(CheckParentExists());
  std::vector<ObjectInfo> objects;
  RETURN_IF_ERROR(ListRecursively(prefix, &objects));
  std::ranges::sort(objects, {}, &ObjectInfo::name);
  return objects;
}

Status DirectoryStore::ListRecursively(const std::string& prefix,
                                       std::vector<ObjectInfo>* objects) const {
  RETURN_IF_ERROR(CheckNotCancelled());
  std::vector<std::string> entries;
  const int error = ReadEntryNames(PathOf(prefix), &entries);
  if (error == ENOENT || (error == ENOTDIR && !prefix.empty())) return OkStatus();
  if (error != 0) return Failure(error, "list", prefix);
  for (const std::string& entry : entries) {
    if (!CheckObjectName(entry).ok() || entry == "lost+found") continue;
    const std::string name = prefix + entry;
    struct stat info;
    if (::lstat(PathOf(name).c_str(), &info) != 0) {
      if (errno != ENOENT) return Failure(errno, "list", name);
    } else if (S_ISDIR(info.st_mode)) {
      RETURN_IF_ERROR(ListRecursively(name + "/", objects));
    } else if (S_ISREG(info.st_mode)) {
      objects->push_back({name, static_cast<uint64_t>(info.st_size)});
    }
  }
  return OkStatus();
}

Status DirectoryStore::Delete(const std::string& name) {
  RETURN_IF_ERROR(CheckNotCancelled());
  RETURN_IF_ERROR(CheckObjectName(name));
  RETURN_IF_ERROR(CheckParentExists());
  const std::string path = PathOf(name);
  if (::unlink(path.c_str()) != 0 && !MeansNoSuchObject(errno) && errno != EISDIR)
    return Failure(errno, "delete", name);
  // A deleted manifest must not reappear after a crash without the objects that it refers to.
  const int error = SyncDirectoryEntries(ParentPath(path));
  if (error != 0 && !MeansNoSuchObject(error)) return Failure(error, "delete", name);
  std::vector<std::string> parents = ParentsOfObject(name);
  while (!parents.empty() && ::rmdir(PathOf(parents.back()).c_str()) == 0) parents.pop_back();
  return OkStatus();
}

void DirectoryStore::RemoveAbandonedFiles() {
  const int64_t now_s = std::time(nullptr);
  if (now_s < next_cleanup_s_) return;
  next_cleanup_s_ = now_s + kAbandonedAfterSeconds;
  std::vector<std::string> entries;
  ReadEntryNames(root_, &entries);  // The write that follows reports an unusable directory.
  for (const std::string& entry : entries) {
    struct stat info;
    if (entry.starts_with(kTemporaryPrefix) && ::lstat(PathOf(entry).c_str(), &info) == 0 &&
        info.st_mtime + kAbandonedAfterSeconds < now_s)
      ::unlink(PathOf(entry).c_str());
  }
}

Status DirectoryStore::CheckNotCancelled() const {
  if (!cancelled_) return OkStatus();
  return MakeStatus(StatusCode::kCancelled, "the access to {} was cancelled", url());
}

Status DirectoryStore::CheckParentExists() const {
  const std::string parent = ParentPath(root_);
  if (::access(parent.c_str(), F_OK) == 0 || !MeansNoSuchObject(errno)) return OkStatus();
  return FailedPrecondition("cannot use {}: the directory {} does not exist; create or mount it",
                            url(), parent);
}

Status DirectoryStore::Failure(int error_number, std::string_view verb,
                               std::string_view name) const {
  StatusCode code = StatusCode::kUnavailable;
  if (error_number == ENOSPC || error_number == EDQUOT) code = StatusCode::kResourceExhausted;
  if (error_number == EACCES || error_number == EPERM || error_number == EROFS)
    code = StatusCode::kPermissionDenied;
  return MakeStatus(code, "cannot {} {}/{}: {}", verb, url(), name, std::strerror(error_number));
}

}  // namespace sixfold::cloud

#include "core/base/disk/shared_memory_directories.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "core/base/checksum.h"
#include "core/base/disk/disk_guard.h"
#include "core/base/random.h"

namespace sixfold {
namespace {

constexpr size_t kNamePartBytes = 17;  // 16 hexadecimal digits and a hyphen.

/// Returns the sorted names in a directory; none if it cannot be read.
std::vector<std::string> EntryNames(const std::string& parent) {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(parent, error), end; !error && entry != end;
       entry.increment(error)) {
    names.push_back(entry->path().filename().string());
  }
  std::ranges::sort(names);
  return names;
}

bool IsOwnDirectory(const std::string& path, struct stat* info) {
  return ::lstat(path.c_str(), info) == 0 && S_ISDIR(info->st_mode) && info->st_uid == ::geteuid();
}

Status RemoveUnlessLocked(const std::string& path) {
  struct stat info;
  if (!IsOwnDirectory(path, &info)) return OkStatus();
  const auto lock = SharedMemoryDirectories::Lock(path);
  if (absl::IsFailedPrecondition(lock.status())) return OkStatus();
  return RemovePath(path).status();
}

}  // namespace

SharedMemoryDirectories::SharedMemoryDirectories(std::string_view cluster_id,
                                                 std::string_view data_dir, std::string_view az)
    : cluster_prefix_(fmt::format("sixfold-{}-", cluster_id)),
      prefix_(fmt::format("{}{:016x}-", cluster_prefix_, Checksum64(data_dir))),
      az_(az),
      disk_parent_(fmt::format("{}/run", data_dir)) {}

bool SharedMemoryDirectories::IsOwnName(std::string_view name) const {
  return name.starts_with(prefix_) && name.ends_with(az_) &&
         name.size() == prefix_.size() + kNamePartBytes + az_.size();
}

bool SharedMemoryDirectories::IsRemovableName(std::string_view name, bool on_disk) const {
  // Earlier versions used a name without the random part.
  if (!on_disk) return IsOwnName(name) || name == prefix_ + az_;
  return name.starts_with(cluster_prefix_) && name.ends_with(az_) &&
         name.size() == prefix_.size() + kNamePartBytes + az_.size();
}

std::vector<std::string> SharedMemoryDirectories::List() const {
  std::vector<std::string> paths;
  for (const std::string& parent : {std::string(kMemoryParent), disk_parent_}) {
    for (const std::string& name : EntryNames(parent)) {
      if (!IsOwnName(name)) continue;
      std::string path = fmt::format("{}/{}", parent, name);
      if (IsPrivate(path)) paths.push_back(std::move(path));
    }
  }
  return paths;
}

std::string SharedMemoryDirectories::NewName(Random& random) const {
  return fmt::format("{}{:016x}-{}", prefix_, random.Next64(), az_);
}

Status SharedMemoryDirectories::Remove(std::string_view name_to_keep) const {
  Status status;
  for (const bool on_disk : {false, true}) {
    const std::string parent = on_disk ? disk_parent_ : kMemoryParent;
    for (const std::string& name : EntryNames(parent)) {
      if (name != name_to_keep && IsRemovableName(name, on_disk))
        status.Update(RemoveUnlessLocked(fmt::format("{}/{}", parent, name)));
    }
  }
  return status;
}

Status SharedMemoryDirectories::Create(const std::string& path) {
  if (::mkdir(path.c_str(), 0700) == 0 && ::chmod(path.c_str(), 0700) == 0) return OkStatus();
  if (errno == EEXIST) return AlreadyExists("cannot create {}: it already exists", path);
  return ErrnoStatus(errno, "create " + path);
}

bool SharedMemoryDirectories::IsPrivate(const std::string& path) {
  struct stat info;
  return IsOwnDirectory(path, &info) && (info.st_mode & 077) == 0;
}

StatusOr<UniqueFd> SharedMemoryDirectories::Lock(const std::string& path) {
  UniqueFd directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!directory.valid()) return Unavailable("open {}: {}", path, std::strerror(errno));
  if (::flock(directory.get(), LOCK_EX | LOCK_NB) != 0)
    return FailedPrecondition("{} is in use by another storage daemon", path);
  return directory;
}

}  // namespace sixfold

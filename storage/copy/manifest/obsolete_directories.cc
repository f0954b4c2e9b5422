#include "storage/copy/manifest/obsolete_directories.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <set>

#include "core/base/disk/file_system.h"
#include "core/base/disk/replace_file.h"
#include "storage/copy/manifest/staged_base.h"

namespace sixfold::storage {
namespace {

Status ListUnnamedDirectories(const std::string& parent, const std::set<std::string>& named,
                              std::set<std::string>* found) {
  const std::string staging = StagedBase::StagingDirectory(parent);
  ASSIGN_OR_RETURN(const bool has_staging, PathExists(staging));
  if (has_staging) found->insert(staging);
  std::error_code error, unknown;
  for (const auto& entry : std::filesystem::directory_iterator(parent, error)) {
    // Names are compared, and not paths, which can be spelled in several ways.
    if (entry.is_directory(unknown) && !named.contains(entry.path().filename()))
      found->insert(fmt::format("{}/{}", parent, entry.path().filename().string()));
  }
  if (!error || error == std::errc::no_such_file_or_directory) return OkStatus();
  return ErrnoStatus(error.value(), "list " + parent);
}

/// Renames the directory first, so that a late reader does not find it half deleted.
Status RenameAndRemove(const std::string& directory) {
  const std::string aside = std::filesystem::path(directory).parent_path() / "gone";
  if (directory != aside) {
    RETURN_IF_ERROR(RemoveDirectoryTree(aside));
    if (::rename(directory.c_str(), aside.c_str()) != 0 && errno != ENOENT)
      return ErrnoStatus(errno, "rename " + directory);
  }
  return RemoveDirectoryTree(aside);
}

}  // namespace

Status ObsoleteDirectories::Find(const BaseOptions& options, const Manifest& manifest) {
  std::map<MountLabel, std::set<std::string>> named;
  for (size_t i = 0; i < manifest.groups.size(); ++i) {
    const std::filesystem::path directory = manifest.DirectoryOf(options.directory, i);
    named[manifest.groups[i].mount].insert(directory.filename());
  }
  std::set<std::string> found;
  RETURN_IF_ERROR(ListUnnamedDirectories(options.directory, named[kHomeMount], &found));
  for (const DataMount& mount : options.mounts) {
    if (mount.label == kHomeMount) continue;
    RETURN_IF_ERROR(ListUnnamedDirectories(mount.directory, named[mount.label], &found));
  }
  MutexLock lock(mutex_);
  directories_.assign(found.begin(), found.end());
  return OkStatus();
}

void ObsoleteDirectories::Add(std::string directory) {
  MutexLock lock(mutex_);
  directories_.push_back(std::move(directory));
}

/// The parent is created too, because a mount has no directory for a base store before its first
/// group. If the disk is not mounted, the parent's parent is missing, and that fails.
Status ObsoleteDirectories::Reuse(const std::string& directory) {
  {
    MutexLock lock(mutex_);
    std::erase(directories_, directory);
  }
  RETURN_IF_ERROR(RemoveDirectoryTree(directory));
  const std::string parent = std::filesystem::path(directory).parent_path();
  if (::mkdir(parent.c_str(), 0700) == 0) RETURN_IF_ERROR(SyncDirectory(parent + "/.."));
  if (::mkdir(directory.c_str(), 0700) != 0) return ErrnoStatus(errno, "create " + directory);
  return SyncDirectory(parent);
}

StatusOr<bool> ObsoleteDirectories::RemoveOne() {
  MutexLock lock(mutex_);
  if (directories_.empty()) return false;
  const std::string directory = directories_.back();
  lock.Unlock();
  const Status removed = RenameAndRemove(directory);
  lock.Lock();
  if (!absl::IsResourceExhausted(removed)) std::erase(directories_, directory);
  RETURN_IF_ERROR(removed);
  return true;
}

bool ObsoleteDirectories::empty() const {
  MutexLock lock(mutex_);
  return directories_.empty();
}

bool ObsoleteDirectories::AnyUnder(const std::string& parent) const {
  MutexLock lock(mutex_);
  return std::ranges::any_of(
      directories_, [prefix = parent + "/"](const auto& each) { return each.starts_with(prefix); });
}

}  // namespace sixfold::storage

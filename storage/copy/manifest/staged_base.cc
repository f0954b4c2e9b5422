#include "storage/copy/manifest/staged_base.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "core/base/disk/replace_file.h"

namespace sixfold::storage {

std::vector<std::string> StagedBase::Directories() const {
  std::vector<std::string> directories;
  for (const DataMount& mount : options_.mounts) {
    if (mount.label != kHomeMount) directories.push_back(mount.directory);
  }
  directories.push_back(options_.directory);
  return directories;
}

StatusOr<StagedBase> StagedBase::Begin(const BaseOptions& options) {
  StagedBase staged(options);
  RETURN_IF_ERROR(RemoveDirectoryTree(options.directory));  // The manifest goes before its groups.
  for (const std::string& directory : staged.Directories()) {
    const std::string staging = StagingDirectory(directory);
    RETURN_IF_ERROR(RemoveDirectoryTree(directory));
    RETURN_IF_ERROR(RemoveDirectoryTree(staging));
    if (::mkdir(staging.c_str(), 0700) != 0) return ErrnoStatus(errno, "create " + staging);
  }
  return staged;
}

StatusOr<std::string> StagedBase::MakeGroupDirectory(GroupId id, const GroupEntry& entry) const {
  const auto mount = std::ranges::find(options_.mounts, entry.mount, &DataMount::label);
  if (mount == options_.mounts.end() && entry.mount != kHomeMount)
    return NotFound("{} has no mount with the label {:016x}", options_.directory, entry.mount);
  const std::string& parent = entry.mount == kHomeMount ? options_.directory : mount->directory;
  std::string directory = GroupDirectory(StagingDirectory(parent), id, entry.incarnation);
  if (::mkdir(directory.c_str(), 0700) != 0) return ErrnoStatus(errno, "create " + directory);
  return directory;
}

Status StagedBase::Publish(Manifest manifest) const {
  manifest.volume = options_.volume;
  manifest.sequence = manifest.layout = 1;
  manifest.marks_writes = manifest.map.size() > options_.open_groups_max;
  RETURN_IF_ERROR(manifest.ResolveMounts(options_.mounts));
  RETURN_IF_ERROR(manifest.Store(StagingDirectory(options_.directory)));
  for (const std::string& directory : Directories()) {
    const std::string staging = StagingDirectory(directory);
    RETURN_IF_ERROR(SyncDirectory(staging));
    if (::rename(staging.c_str(), directory.c_str()) != 0)
      return ErrnoStatus(errno, "rename " + staging);
    RETURN_IF_ERROR(SyncDirectory(directory + "/.."));
  }
  return OkStatus();
}

}  // namespace sixfold::storage

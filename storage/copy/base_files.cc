#include "storage/copy/base_files.h"

#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>

#include "core/base/disk/file_system.h"
#include "core/base/disk/replace_file.h"

namespace sixfold::storage {
namespace {

Status CreateEmptyBase(const BaseOptions& options) {
  const std::string partial = options.directory + ".new";
  RETURN_IF_ERROR(BaseStore::Wipe(partial));
  if (::mkdir(partial.c_str(), 0700) != 0) return ErrnoStatus(errno, "create " + partial);
  const GroupMap map = GroupMap::FromSplitKeys(options.split_keys);
  for (size_t i = 0; i < map.size(); ++i) {
    const GroupId id = map.group(i).id;
    const std::string directory = GroupDirectory(partial, id);
    RETURN_IF_ERROR(BaseGroup::Open(directory, id, options.volume, options.map_bytes).status());
    RETURN_IF_ERROR(SyncDirectory(directory));
  }
  RETURN_IF_ERROR(map.Store(partial));
  if (::rename(partial.c_str(), options.directory.c_str()) != 0)
    return ErrnoStatus(errno, "rename " + partial);
  return SyncDirectory(options.directory + "/..");
}

Status RequireBaseFile(const std::string& path) {
  struct stat info;
  if (::stat(path.c_str(), &info) != 0)
    return errno == ENOENT ? Corrupt("{} is missing", path) : ErrnoStatus(errno, "stat " + path);
  return info.st_size == 0 ? Corrupt("{} is empty", path) : OkStatus();
}

}  // namespace

Status CreateBaseIfAbsent(const BaseOptions& options) {
  ASSIGN_OR_RETURN(const bool exists, PathExists(options.directory));
  std::error_code error;
  if (!exists || std::filesystem::is_empty(options.directory, error))
    return CreateEmptyBase(options);
  if (error) return ErrnoStatus(error.value(), "list " + options.directory);
  return RequireBaseFile(options.directory + "/groups");
}

Status CheckBaseFiles(const std::string& base_directory, const GroupMap& map) {
  // The list of splits is written before the map first changes, and is never removed.
  if (map.changes() > 0) RETURN_IF_ERROR(RequireBaseFile(base_directory + "/splits"));
  for (size_t i = 0; i < map.size(); ++i)
    RETURN_IF_ERROR(RequireBaseFile(GroupDirectory(base_directory, map.group(i).id) + "/data.mdb"));
  return OkStatus();
}

}  // namespace sixfold::storage

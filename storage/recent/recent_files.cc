#include "storage/recent/recent_files.h"

#include <unistd.h>

#include <cerrno>

#include "storage/recent/trie/trie_env.h"

namespace sixfold::storage {

Status FindRecentEnv(const std::string& directory) {
  if (::access((directory + "/index").c_str(), F_OK) == 0) return OkStatus();
  return ErrnoStatus(errno, "open the recent layer in " + directory);
}

StatusOr<std::unique_ptr<RecentEnv>> OpenRecentEnv(const std::string& directory) {
  RETURN_IF_ERROR(FindRecentEnv(directory));
  return TrieEnv::OpenToRead(directory);
}

Status RemoveRecentEnv(const std::string& directory) {
  for (const char* name : {"/index", "/versions"}) {
    const std::string path = directory + name;
    if (::unlink(path.c_str()) != 0 && errno != ENOENT) return ErrnoStatus(errno, "remove " + path);
  }
  if (::rmdir(directory.c_str()) != 0 && errno != ENOENT)
    return ErrnoStatus(errno, "remove " + directory);
  return OkStatus();
}

}  // namespace sixfold::storage

#include "storage/recent/recent_formats.h"

#include <unistd.h>

#include <cerrno>

#include "storage/recent/legacy/lmdb_recent_writer.h"
#include "storage/recent/trie/trie_writer.h"

namespace sixfold::storage {

StatusOr<std::unique_ptr<RecentWriter>> CreateRecentWriter(RecentFormat format,
                                                           const std::string& directory,
                                                           size_t map_bytes) {
  RETURN_IF_ERROR(RemoveRecentEnv(directory));
  if (format == RecentFormat::kTrie) return TrieWriter::Create(directory);
  return LmdbRecentWriter::Create(directory, map_bytes);
}

StatusOr<RecentFormat> RecentFormatOf(const std::string& directory) {
  if (::access((directory + "/index").c_str(), F_OK) == 0) return RecentFormat::kTrie;
  if (::access((directory + "/data.mdb").c_str(), F_OK) == 0) return RecentFormat::kLmdb;
  return ErrnoStatus(errno, "open the recent layer in " + directory);
}

StatusOr<std::unique_ptr<RecentEnv>> OpenRecentEnv(const std::string& directory) {
  ASSIGN_OR_RETURN(const RecentFormat format, RecentFormatOf(directory));
  if (format == RecentFormat::kTrie) return TrieEnv::OpenToRead(directory);
  return LmdbRecentEnv::OpenToRead(directory);
}

Status RemoveRecentEnv(const std::string& directory) {
  for (const char* name : {"/index", "/versions", "/data.mdb", "/lock.mdb", "/values"}) {
    const std::string path = directory + name;
    if (::unlink(path.c_str()) != 0 && errno != ENOENT) return ErrnoStatus(errno, "remove " + path);
  }
  if (::rmdir(directory.c_str()) != 0 && errno != ENOENT)
    return ErrnoStatus(errno, "remove " + directory);
  return OkStatus();
}

}  // namespace sixfold::storage

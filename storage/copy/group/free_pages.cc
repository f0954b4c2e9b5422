#include "storage/copy/group/free_pages.h"

#include <fcntl.h>
#include <lmdb.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

#include "storage/lmdb/free_list.h"
#include "storage/lmdb/lmdb_env.h"

namespace sixfold::storage {
namespace {

constexpr size_t kPageBytes = 4096;
constexpr size_t kRunPages = 16;  // Punching shorter runs would fragment the file.
using PageNumber = size_t;

struct FreePages {
  std::vector<PageNumber> old;  // The pages freed up to the given transaction, sorted.
  size_t later = 0;             // The number of pages freed after it.
};

/// Omits frozen pages, which are not in the data file.
StatusOr<FreePages> FindFreePages(LmdbReadTxn& read, size_t last) {
  FreePages pages;
  const uint64_t first = read.env().layers().end_page();
  RETURN_IF_ERROR(VisitFreeList(read, [&](const FreeListRecord& record) {
    for (size_t i = 0; i < record.size() && record.page(i) >= first; ++i) {
      if (record.txn > last) {
        ++pages.later;
      } else {
        pages.old.push_back(record.page(i));
      }
    }
    return OkStatus();
  }));
  std::sort(pages.old.begin(), pages.old.end());
  return pages;
}

}  // namespace

StatusOr<std::vector<bool>> FreePagesOf(LmdbReadTxn& read, size_t pages) {
  std::vector<bool> free(pages);
  RETURN_IF_ERROR(VisitFreeList(read, [&](const FreeListRecord& record) {
    for (size_t i = 0; i < record.size(); ++i) {
      if (record.page(i) < pages) free[record.page(i)] = true;
    }
    return OkStatus();
  }));
  return free;
}

StatusOr<std::optional<size_t>> PunchFreePages(const std::shared_ptr<LmdbEnv>& env, size_t last) {
  // Follow LMDB's own rule: a page is unused if the next write transaction may overwrite it.
  ASSIGN_OR_RETURN(const LmdbWriteTxn lock, LmdbWriteTxn::Begin(env));
  if (last + 1 >= mdb_txn_id(lock.get())) return std::nullopt;
  for (const LmdbReader& reader : env->Readers()) {
    if (reader.txn_id <= last) return std::nullopt;
  }
  ASSIGN_OR_RETURN(const auto read, LmdbReadTxn::Begin(env));
  ASSIGN_OR_RETURN(const FreePages found, FindFreePages(*read, last));
  const std::vector<PageNumber>& pages = found.old;
  for (size_t i = 0, end = 0; i < pages.size(); i = end) {
    for (end = i + 1; end < pages.size() && pages[end] == pages[end - 1] + 1;) ++end;
    if (end - i < kRunPages) continue;
    const auto at = static_cast<off_t>(pages[i] * kPageBytes);
    const auto bytes = static_cast<off_t>((end - i) * kPageBytes);
    if (::fallocate(env->file(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, bytes) == 0)
      continue;
    if (errno == EOPNOTSUPP) break;  // The file system does not support holes.
    return ErrnoStatus(errno, "release free pages of " + env->directory());
  }
  return found.later * kPageBytes;
}

StatusOr<size_t> AllocatedBytes(const LmdbEnv& env) {
  struct stat info;
  if (::fstat(env.file(), &info) != 0) return ErrnoStatus(errno, "stat " + env.directory());
  return static_cast<size_t>(info.st_blocks) * 512;
}

}  // namespace sixfold::storage

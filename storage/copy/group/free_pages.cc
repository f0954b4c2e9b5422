#include "storage/copy/group/free_pages.h"

#include <fcntl.h>
#include <lmdb.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <functional>
#include <string_view>

#include "core/base/bytes.h"
#include "storage/lmdb/lmdb_env.h"

namespace sixfold::storage {
namespace {

constexpr size_t kPageBytes = 4096;
constexpr size_t kRunPages = 16;    // Punching shorter runs would fragment the file.
constexpr unsigned kFreeTable = 0;  // LMDB's free list: transaction id -> count, page numbers.
using PageNumber = size_t;

struct FreePages {
  std::vector<PageNumber> old;  // The pages freed up to the given transaction, sorted.
  size_t later = 0;             // The number of pages freed after it.
};

/// Receives the pages that one transaction has freed, as a packed array of page numbers.
using FreedVisitor = std::function<void(size_t txn, std::string_view numbers)>;

PageNumber NumberAt(std::string_view numbers, size_t at) {
  return LoadFixed<PageNumber>(numbers.data() + at * sizeof(PageNumber));
}

Status VisitFreedPages(LmdbReadTxn& read, const FreedVisitor& visit) {
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(read.get(), kFreeTable, &cursor))
    return LmdbStatus(code, "open free pages");
  MDB_val key, value;
  int code = GuardedCursorGet(cursor, &key, &value, MDB_FIRST);
  for (; code == MDB_SUCCESS; code = GuardedCursorGet(cursor, &key, &value, MDB_NEXT)) {
    if (key.mv_size != sizeof(size_t) || value.mv_size < sizeof(size_t)) break;
    const std::string_view list(static_cast<const char*>(value.mv_data), value.mv_size);
    const auto count = LoadFixed<size_t>(list.data());
    if (count >= list.size() / sizeof(PageNumber)) break;
    visit(LoadFixed<size_t>(key.mv_data), list.substr(sizeof(count), count * sizeof(PageNumber)));
  }
  mdb_cursor_close(cursor);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "read free pages");
  return OkStatus();
}

StatusOr<FreePages> FindFreePages(LmdbReadTxn& read, size_t last) {
  FreePages pages;
  RETURN_IF_ERROR(VisitFreedPages(read, [&](size_t txn, std::string_view numbers) {
    const size_t count = numbers.size() / sizeof(PageNumber);
    if (txn > last) {
      pages.later += count;
      return;
    }
    for (size_t i = 0; i < count; ++i) pages.old.push_back(NumberAt(numbers, i));
  }));
  std::sort(pages.old.begin(), pages.old.end());
  return pages;
}

}  // namespace

StatusOr<std::vector<bool>> FreePagesOf(LmdbReadTxn& read, size_t pages) {
  std::vector<bool> free(pages);
  RETURN_IF_ERROR(VisitFreedPages(read, [&](size_t, std::string_view numbers) {
    for (size_t i = 0; i < numbers.size() / sizeof(PageNumber); ++i) {
      const PageNumber page = NumberAt(numbers, i);
      if (page < pages) free[page] = true;
    }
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

#include "storage/lmdb/free_list.h"

#include <lmdb.h>

#include <algorithm>
#include <memory>

#include "core/base/bytes.h"
#include "core/base/disk/write_ring.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/lmdb/lmdb_val.h"

namespace sixfold::storage {
namespace {

constexpr unsigned kFreeListTable = 0, kMainTable = 1;
constexpr uint64_t kFreeListPageBytes = 4096;

StatusOr<FreeListRecord> ParseFreeListRecord(std::string_view key, std::string_view value) {
  const size_t words = value.size() / sizeof(uint64_t);
  const uint64_t count = words == 0 ? 0 : LoadFixed<uint64_t>(value.data());
  if (key.size() != sizeof(uint64_t) || count >= words)
    return Corrupt("a record of the free list is malformed");
  return FreeListRecord{LoadFixed<uint64_t>(key.data()),
                        value.substr(0, (count + 1) * sizeof(uint64_t))};
}

}  // namespace

uint64_t FreeListRecord::page(size_t index) const {
  return LoadFixed<uint64_t>(value.data() + (index + 1) * sizeof(uint64_t));
}

Status VisitFreeList(LmdbReadTxn& read, const std::function<Status(const FreeListRecord&)>& visit) {
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(read.get(), kFreeListTable, &cursor))
    return LmdbStatus(code, "open free pages");
  const std::unique_ptr<MDB_cursor, void (*)(MDB_cursor*)> closer(cursor, mdb_cursor_close);
  MDB_val key, value;
  int code = GuardedCursorGet(cursor, &key, &value, MDB_FIRST);
  for (; code == MDB_SUCCESS; code = GuardedCursorGet(cursor, &key, &value, MDB_NEXT)) {
    ASSIGN_OR_RETURN(const FreeListRecord record, ParseFreeListRecord(ViewOf(key), ViewOf(value)));
    RETURN_IF_ERROR(visit(record));
  }
  return code == MDB_NOTFOUND ? OkStatus() : LmdbStatus(code, "read free pages");
}

/// The records are in the top file, because the free list was empty when the layers were frozen.
Status RemoveFrozenPagesFromFreeList(LmdbReadTxn& read) {
  const LmdbEnv& env = read.env();
  const uint64_t end_page = env.layers().end_page();
  const auto lower_count = [&](const FreeListRecord& record) {
    uint64_t count = record.size();
    while (count > 0 && record.page(count - 1) < end_page) --count;
    if (count == record.size()) return OkStatus();
    const auto at =
        static_cast<uint64_t>(record.value.data() - static_cast<const char*>(env.map()));
    if (at < end_page * kFreeListPageBytes) return Corrupt("the free list is on a frozen page");
    std::string bytes;
    PutFixed(&bytes, count);
    return WriteFully(env.file(), at, bytes);
  };
  return WithContext(VisitFreeList(read, lower_count), env.directory());
}

StatusOr<uint64_t> CountUnreachableBytes(LmdbReadTxn& read, uint64_t table_bytes) {
  uint64_t reachable = 2 + table_bytes / kFreeListPageBytes;  // The meta pages come first.
  for (const unsigned table : {kFreeListTable, kMainTable}) {
    MDB_stat stat;
    if (int code = GuardedMapCall([&] { return mdb_stat(read.get(), table, &stat); }))
      return LmdbStatus(code, "stat table");
    reachable += stat.ms_branch_pages + stat.ms_leaf_pages + stat.ms_overflow_pages;
  }
  const uint64_t end_page = read.env().layers().end_page();
  RETURN_IF_ERROR(VisitFreeList(read, [&](const FreeListRecord& record) {
    for (size_t i = 0; i < record.size() && record.page(i) >= end_page; ++i) ++reachable;
    return OkStatus();
  }));
  const uint64_t pages = read.env().used_bytes() / kFreeListPageBytes;
  return (pages - std::min(pages, reachable)) * kFreeListPageBytes;
}

}  // namespace sixfold::storage

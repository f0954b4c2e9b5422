#include "storage/copy/row_run.h"

#include <lmdb.h>

#include "storage/copy/format/row_value.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/lmdb/map_guard.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {
namespace {

/// Loads the same place of the next page into the processor's cache. Rows that were appended in key
/// order are on consecutive pages, but the processor does not prefetch across a page boundary.
void PrefetchNextPage(const char* entry) {
  constexpr uintptr_t kPageBytes = 4096, kCacheLineBytes = 64;
  const uintptr_t address = reinterpret_cast<uintptr_t>(entry) + kPageBytes;
  __builtin_prefetch(reinterpret_cast<const void*>(address));
  __builtin_prefetch(reinterpret_cast<const void*>(address + kCacheLineBytes));
}

/// Fills `rows` and `*run`, and returns an LMDB code. A fault abandons it without unwinding.
int FillRowRun(MDB_cursor* cursor, Lsn snapshot, std::string_view limit, std::span<RowView> rows,
               RowRun* run) {
  for (size_t count = 0;; ++count) {
    run->rows = count;
    MDB_val name, data{0, nullptr};
    if (const int code = mdb_cursor_get(cursor, &name, &data, MDB_NEXT)) return code;
    if (data.mv_data == nullptr) return MDB_CORRUPTED;
    const std::string_view key(static_cast<const char*>(name.mv_data), name.mv_size);
    const std::string_view value(static_cast<const char*>(data.mv_data), data.mv_size);
    PrefetchNextPage(key.data());
    StoredVersion version;
    if (count == rows.size() || IsLongKey(key) || !IsBelowLimit(key, limit) ||
        !TryDecodeRowValue(key, value, &version) || version.tombstone || version.lsn > snapshot) {
      TouchPages(value.data(), value.size());
      *run = {count, true, key, value};
      return MDB_SUCCESS;
    }
    rows[count] = {key, version.value, version.lsn};
  }
}

}  // namespace

StatusOr<RowRun> ReadRowRun(MDB_cursor* cursor, Lsn snapshot, std::string_view limit,
                            std::span<RowView> rows) {
  RowRun run;
  const int code = GuardedMapCall([&] { return FillRowRun(cursor, snapshot, limit, rows, &run); });
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "step rows");
  return run;
}

}  // namespace sixfold::storage

#include "storage/lmdb/insert_run.h"

#include <lmdb.h>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "storage/lmdb/lmdb_val.h"

namespace sixfold::storage {
namespace {

constexpr size_t kLeafBytes = 4096;
// Moving the entries of a leaf costs about as much as inserting this many bytes.
constexpr size_t kLongRunBytes = 2 * kLeafBytes;
constexpr size_t kLeafTailBytesMax = 64 * kLeafBytes;  // This includes values on overflow pages.

using OwnedCursor = std::unique_ptr<MDB_cursor, decltype(&mdb_cursor_close)>;

StatusOr<OwnedCursor> OpenOwnedCursor(MDB_txn* txn, unsigned table) {
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(txn, table, &cursor)) return LmdbStatus(code, "open a cursor");
  return OwnedCursor(cursor, &mdb_cursor_close);
}

uintptr_t LeafOf(const MDB_val& key) {
  return reinterpret_cast<uintptr_t>(key.mv_data) / kLeafBytes;
}

}  // namespace

void InsertRun::Begin(std::string_view gap_end) {
  DCHECK(!active());
  gap_end_ = gap_end;
  inserted_bytes_ = 0;
}

Status InsertRun::CountInsert(size_t bytes) {
  if (!active() || inserted_bytes_ >= kLongRunBytes) return OkStatus();
  inserted_bytes_ += bytes;
  return inserted_bytes_ >= kLongRunBytes ? RemoveLeafTail() : OkStatus();
}

/// This reads the committed tree, because only in the map does the address of a key reveal its
/// page. The count is a hint: any number of entries can be removed and put back.
StatusOr<size_t> InsertRun::CountLeafTail() const {
  ASSIGN_OR_RETURN(const auto read, LmdbReadTxn::Begin(env_.lock()));
  ASSIGN_OR_RETURN(const OwnedCursor cursor, OpenOwnedCursor(read->get(), table_));
  MDB_val key = ValOf(gap_end_), value;
  int code = GuardedCursorGet(cursor.get(), &key, &value, MDB_SET_RANGE);
  size_t entries = 0, bytes = 0;
  for (const uintptr_t leaf = LeafOf(key); code == MDB_SUCCESS && LeafOf(key) == leaf; ++entries) {
    bytes += key.mv_size + value.mv_size;
    if (bytes > kLeafTailBytesMax) return 0;
    code = GuardedCursorGet(cursor.get(), &key, &value, MDB_NEXT);
  }
  return code == MDB_SUCCESS || code == MDB_NOTFOUND ? entries : 0;
}

Status InsertRun::RemoveLeafTail() {
  // The hint is not worth a failure. The leaf may be corrupt, or the reader table may be full.
  const size_t entries = CountLeafTail().value_or(0);
  ASSIGN_OR_RETURN(const OwnedCursor cursor, OpenOwnedCursor(txn_, table_));
  while (removed_.size() < entries) {
    MDB_val key = ValOf(gap_end_), value;
    int code = GuardedCursorGet(cursor.get(), &key, &value, MDB_SET_RANGE);
    if (code == MDB_NOTFOUND) break;
    if (code == MDB_SUCCESS) {
      removed_.emplace_back(ViewOf(key), ViewOf(value));
      code = GuardedCursorDel(cursor.get(), 0);
    }
    if (code != MDB_SUCCESS) return LmdbStatus(code, "make room for a run of inserts");
  }
  SIM_MARK("a run of inserts moves the end of its leaf");
  return OkStatus();
}

Status InsertRun::End() {
  gap_end_.clear();
  for (const auto& [name, bytes] : removed_) {
    MDB_val key = ValOf(name), value = ValOf(bytes);
    if (int code = GuardedPut(txn_, table_, &key, &value, MDB_NOOVERWRITE))
      return LmdbStatus(code, "end a run of inserts");
  }
  removed_.clear();
  return OkStatus();
}

}  // namespace sixfold::storage

#include "storage/copy/group/logged_window_floor.h"

#include <lmdb.h>

#include "storage/copy/format/row_value.h"
#include "storage/lmdb/lmdb_val.h"
#include "storage/log/window_rows.h"

namespace sixfold::storage {
namespace {

Lsn FloorOfVersion(bool deleted, std::string_view value, Lsn lsn) {
  if (deleted) return kMaxLsn;
  const auto floor = DecodeWindowFloor(value, lsn);
  return floor.ok() ? floor->lsn : Lsn(0);
}

}  // namespace

Lsn ReadLoggedWindowFloor(MDB_txn* txn, const GroupTables& tables) {
  MDB_val key = ValOf(kWindowFloorKey), value;
  const int code = GuardedGet(txn, tables.rows, &key, &value);
  if (code != MDB_SUCCESS) return code == MDB_NOTFOUND ? kMaxLsn : Lsn(0);
  const auto row = DecodeRowValue(kWindowFloorKey, ViewOf(value));
  return row.ok() ? FloorOfVersion(row->tombstone, row->value, row->lsn) : Lsn(0);
}

StatusOr<Lsn> LoggedWindowFloorAfter(CheckpointBatch& batch, Lsn to, Lsn stored) {
  ASSIGN_OR_RETURN(const auto keys,
                   batch.Keys(kWindowFloorKey, std::string(kWindowFloorKey) + '\0'));
  Lsn floor = stored;
  std::string_view key;
  std::vector<CheckpointVersion> versions;
  while (true) {  // The versions are verified only when the iterator reaches its end.
    ASSIGN_OR_RETURN(const bool more, keys->Next(&key, &versions));
    if (!more) return floor;
    for (const CheckpointVersion& version : versions) {
      if (version.lsn > to) break;
      floor = FloorOfVersion(version.kind == MutationKind::kDelete, version.value, version.lsn);
    }
  }
}

}  // namespace sixfold::storage

#include "storage/copy/group/history_check.h"

#include <algorithm>

#include "storage/copy/format/row_value.h"
#include "storage/copy/group/base_group.h"
#include "storage/copy/group/change_index.h"
#include "storage/copy/group/retained_tombstones.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {
namespace {

using HistoryPart = HistoryPosition::Part;

Status CheckRowValuesOfBucket(std::string_view stored, std::string_view bucket) {
  std::vector<BucketEntry> entries;
  if (!ParseBucket(bucket, &entries)) return Corrupt("a bucket of the history is corrupt");
  for (const BucketEntry& entry : entries) {
    const std::string key = std::string(stored.substr(0, kMaxPlainKeyBytes)).append(entry.suffix);
    RETURN_IF_ERROR(DecodeRowValue(key, entry.payload).status());
  }
  return OkStatus();
}

Status CheckHistoryEntry(std::string_view key, std::string_view value, Lsn floor) {
  if (key.size() <= 2 * kVersionBytes) return Corrupt("a key of the history is too short");
  if (LoadBigEndian64(key.data()) <= floor.value()) return OkStatus();
  const std::string_view stored = WithoutVersion(key).substr(kVersionBytes);
  if (IsBucketKey(stored)) return CheckRowValuesOfBucket(stored, value);
  ASSIGN_OR_RETURN(const StoredVersion version, DecodeRowValue(stored, value));
  if (version.lsn == VersionOf(key)) return OkStatus();
  return Corrupt("a version of row {} is stored under the wrong LSN", ToHex(stored));
}

Status CheckEntryOfPart(HistoryPart part, const PrefixCursor& cursor, Lsn floor) {
  if (part == HistoryPart::kHistory) return CheckHistoryEntry(cursor.key(), cursor.value(), floor);
  if (part == HistoryPart::kChangeIndex) return ChangeBlock().Load(cursor);
  return CheckRowValuesOfBucket(cursor.key(), cursor.value());
}

}  // namespace

std::string_view PrefixOfHistoryPart(HistoryPart part) {
  if (part == HistoryPart::kHistory) return "";
  return part == HistoryPart::kChangeIndex ? kChangeIndexPrefix : kRetainedTombstonePrefix;
}

StatusOr<HistoryCheckResult> CheckHistory(MDB_txn* txn, const GroupTables& tables, size_t bytes,
                                          HistoryPosition* position) {
  ASSIGN_OR_RETURN(const GroupState state, ReadGroupState(txn, tables));
  ASSIGN_OR_RETURN(const Lsn window_floor, ReadWindowFloor(txn, tables, state));
  const Lsn floor = std::min(Lsn(state.floor), window_floor);
  HistoryCheckResult result;
  for (HistoryPart part = position->part; part != HistoryPart::kEnd; part = position->part) {
    PrefixCursor cursor(txn, part == HistoryPart::kHistory ? tables.history : tables.meta,
                        PrefixOfHistoryPart(part));
    RETURN_IF_ERROR(cursor.SeekForward(position->key));
    while (cursor.valid()) {
      position->key = cursor.key();
      if (result.bytes >= bytes) return result;
      result.bytes += cursor.key().size() + cursor.value().size();
      result.corruption = CheckEntryOfPart(part, cursor, floor);
      if (!result.corruption.ok()) return result;
      RETURN_IF_ERROR(cursor.Step(true));
    }
    *position = {static_cast<HistoryPart>(static_cast<int>(part) + 1), ""};
  }
  return result;
}

}  // namespace sixfold::storage

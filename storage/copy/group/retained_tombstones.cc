#include "storage/copy/group/retained_tombstones.h"

#include <lmdb.h>

#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {
namespace {

std::string RetainedTombstoneKey(std::string_view stored) {
  return std::string(kRetainedTombstonePrefix).append(stored);
}

}  // namespace

StatusOr<std::optional<std::string>> RetainedTombstones::FirstIn(std::string_view begin,
                                                                 std::string_view end) const {
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(txn_, table_, &cursor))
    return LmdbStatus(code, "open retained tombstones");
  const std::string from = RetainedTombstoneKey(begin);
  MDB_val key = ValOf(from), value;
  const int code = GuardedCursorGet(cursor, &key, &value, MDB_SET_RANGE);
  mdb_cursor_close(cursor);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND)
    return LmdbStatus(code, "read retained tombstones");
  if (code == MDB_NOTFOUND || !ViewOf(key).starts_with(kRetainedTombstonePrefix))
    return std::nullopt;
  const std::string_view stored = ViewOf(key).substr(kRetainedTombstonePrefix.size());
  if (stored < begin || stored.size() > kBucketKeyBytes)
    return Corrupt("retained tombstones are out of order");
  if (!end.empty() && stored >= end) return std::nullopt;
  return std::string(stored);
}

StatusOr<std::vector<RetainedTombstone>> RetainedTombstones::At(std::string_view stored, Lsn floor,
                                                                bool* omitted) const {
  const std::string name = RetainedTombstoneKey(stored);
  MDB_val key = ValOf(name), value;
  std::vector<RetainedTombstone> retained;
  const int code = GuardedGet(txn_, table_, &key, &value);
  if (code == MDB_NOTFOUND) return retained;
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read retained tombstones");
  std::vector<BucketEntry> entries;
  if (!ParseBucket(ViewOf(value), &entries))
    return Corrupt("a bucket of retained tombstones is corrupt");
  for (const BucketEntry& entry : entries) {
    RetainedTombstone deleted_row{
        std::string(stored.substr(0, kMaxPlainKeyBytes)).append(entry.suffix), {}};
    ASSIGN_OR_RETURN(deleted_row.tombstone, DecodeRowValue(deleted_row.user_key, entry.payload));
    if (deleted_row.tombstone.previous > floor) retained.push_back(std::move(deleted_row));
  }
  if (omitted != nullptr) *omitted = retained.size() < entries.size();
  return retained;
}

Status RetainedTombstones::Replace(std::string_view stored,
                                   const std::vector<RetainedTombstone>& retained) {
  std::string bucket;
  for (const auto& [user_key, tombstone] : retained) {
    AppendBucketEntry(&bucket, IsLongKey(user_key) ? SuffixOf(user_key) : "",
                      EncodeRowValue(user_key, tombstone));
  }
  const std::string name = RetainedTombstoneKey(stored);
  MDB_val key = ValOf(name), value = ValOf(bucket);
  const int code = retained.empty() ? GuardedDel(txn_, table_, &key, nullptr)
                                    : GuardedPut(txn_, table_, &key, &value, 0);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND)
    return LmdbStatus(code, "write retained tombstones");
  return OkStatus();
}

Status RetainedTombstones::RemoveIn(std::string_view begin, std::string_view end) {
  while (true) {
    ASSIGN_OR_RETURN(const auto stored, FirstIn(begin, end));
    if (!stored.has_value()) return OkStatus();
    RETURN_IF_ERROR(Replace(*stored, {}));
  }
}

}  // namespace sixfold::storage

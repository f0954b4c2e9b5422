#include "storage/copy/group/graves.h"

#include <lmdb.h>

#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {
namespace {

constexpr std::string_view kGravePrefix = "grave";

std::string GraveKey(std::string_view stored) { return std::string(kGravePrefix).append(stored); }

}  // namespace

StatusOr<std::optional<std::string>> Graves::FirstIn(std::string_view begin,
                                                     std::string_view end) const {
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(txn_, table_, &cursor))
    return LmdbStatus(code, "open retained tombstones");
  const std::string from = GraveKey(begin);
  MDB_val key = ValOf(from), value;
  const int code = GuardedCursorGet(cursor, &key, &value, MDB_SET_RANGE);
  mdb_cursor_close(cursor);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND)
    return LmdbStatus(code, "read retained tombstones");
  if (code == MDB_NOTFOUND || !ViewOf(key).starts_with(kGravePrefix)) return std::nullopt;
  const std::string_view stored = ViewOf(key).substr(kGravePrefix.size());
  if (stored < begin || stored.size() > kBucketKeyBytes)
    return Corrupt("retained tombstones are out of order");
  if (!end.empty() && stored >= end) return std::nullopt;
  return std::string(stored);
}

StatusOr<std::vector<Grave>> Graves::At(std::string_view stored, Lsn floor) const {
  const std::string name = GraveKey(stored);
  MDB_val key = ValOf(name), value;
  std::vector<Grave> graves;
  const int code = GuardedGet(txn_, table_, &key, &value);
  if (code == MDB_NOTFOUND) return graves;
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read retained tombstones");
  std::vector<BucketEntry> entries;
  if (!ParseBucket(ViewOf(value), &entries))
    return Corrupt("a bucket of retained tombstones is corrupt");
  for (const BucketEntry& entry : entries) {
    Grave grave{std::string(stored.substr(0, kMaxPlainKeyBytes)).append(entry.suffix), {}};
    ASSIGN_OR_RETURN(grave.tombstone, DecodeRowValue(grave.user_key, entry.payload));
    if (grave.tombstone.previous > floor) graves.push_back(std::move(grave));
  }
  return graves;
}

Status Graves::Replace(std::string_view stored, const std::vector<Grave>& graves) {
  std::string bucket;
  for (const auto& [user_key, tombstone] : graves) {
    AppendBucketEntry(&bucket, IsLongKey(user_key) ? SuffixOf(user_key) : "",
                      EncodeRowValue(user_key, tombstone));
  }
  const std::string name = GraveKey(stored);
  MDB_val key = ValOf(name), value = ValOf(bucket);
  const int code = graves.empty() ? GuardedDel(txn_, table_, &key, nullptr)
                                  : GuardedPut(txn_, table_, &key, &value, 0);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND)
    return LmdbStatus(code, "write retained tombstones");
  return OkStatus();
}

}  // namespace sixfold::storage

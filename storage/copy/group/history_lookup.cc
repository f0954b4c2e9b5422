#include "storage/copy/group/history_lookup.h"

#include <lmdb.h>

#include <vector>

#include "storage/lmdb/lmdb_env.h"
#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {
namespace {

/// Returns true if two history keys have the same checkpoint LSN and stored key.
bool SameHistoryKey(std::string_view stored, std::string_view wanted) {
  return stored.size() == wanted.size() && WithoutVersion(stored) == WithoutVersion(wanted);
}

/// Searches the versions of one row that single checkpoints have retained.
struct HistorySearch {
  /// Returns true if the checkpoint retained a version at or below the snapshot. Otherwise sets
  /// `*older` to the LSN of the next checkpoint to search.
  StatusOr<bool> InCheckpoint(Lsn checkpoint, Lsn* older, StoredVersion* version) const;
  /// Works like InCheckpoint() for a long key, whose versions are stored in a bucket.
  StatusOr<bool> InBucket(Lsn checkpoint, Lsn* older, StoredVersion* version) const;

  Status Missing(Lsn checkpoint) const {
    return Corrupt("history of row {} from the checkpoint at LSN {} is missing", ToHex(user_key),
                   checkpoint);
  }

  MDB_cursor* history;
  std::string_view user_key;
  Lsn snapshot;
};

StatusOr<bool> HistorySearch::InCheckpoint(Lsn checkpoint, Lsn* older,
                                           StoredVersion* version) const {
  KeyBuffer wanted;
  wanted.Append64(checkpoint.value());
  wanted.AppendStored(user_key);
  wanted.AppendVersion(snapshot);
  MDB_val key = ValOf(wanted.view()), value;
  int code = GuardedCursorGet(history, &key, &value, MDB_SET_RANGE);
  if (code == MDB_SUCCESS && SameHistoryKey(ViewOf(key), wanted.view())) {
    ASSIGN_OR_RETURN(*version, DecodeRowValue(user_key, ViewOf(value)));
    return true;
  }
  // All versions from this checkpoint are newer than the snapshot. The oldest of them names the
  // next checkpoint to search.
  if (code == MDB_SUCCESS || code == MDB_NOTFOUND)
    code = GuardedCursorGet(history, &key, &value, code == MDB_SUCCESS ? MDB_PREV : MDB_LAST);
  if (code == MDB_NOTFOUND || (code == MDB_SUCCESS && !SameHistoryKey(ViewOf(key), wanted.view())))
    return Missing(checkpoint);
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read history");
  ASSIGN_OR_RETURN(StoredVersion oldest, DecodeRowValue(user_key, ViewOf(value)));
  *older = oldest.previous;
  return false;
}

StatusOr<bool> HistorySearch::InBucket(Lsn checkpoint, Lsn* older, StoredVersion* version) const {
  KeyBuffer wanted;
  wanted.Append64(checkpoint.value());
  wanted.AppendStored(user_key);
  wanted.AppendVersion(kMaxLsn);
  MDB_val key = ValOf(wanted.view()), value;
  const int code = GuardedCursorGet(history, &key, &value, MDB_SET_KEY);
  if (code == MDB_NOTFOUND) return Missing(checkpoint);
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read history");
  std::vector<BucketEntry> bucket;
  if (!ParseBucket(ViewOf(value), &bucket)) return Corrupt("history bucket is corrupt");
  bool any = false;
  for (const BucketEntry& entry : bucket) {  // The versions of a suffix are ordered newest first.
    if (entry.suffix != SuffixOf(user_key)) continue;
    ASSIGN_OR_RETURN(*version, DecodeRowValue(user_key, entry.payload));
    if (version->lsn <= snapshot) return true;
    *older = version->previous;
    any = true;
  }
  if (!any) return Missing(checkpoint);
  return false;
}

}  // namespace

StatusOr<bool> FindInHistory(MDB_cursor* history, std::string_view user_key, Lsn checkpoint,
                             Lsn snapshot, StoredVersion* version) {
  const HistorySearch search{history, user_key, snapshot};
  while (checkpoint != Lsn(0)) {
    Lsn older;
    ASSIGN_OR_RETURN(const bool found, IsLongKey(user_key)
                                           ? search.InBucket(checkpoint, &older, version)
                                           : search.InCheckpoint(checkpoint, &older, version));
    if (found) return !version->tombstone;
    if (older >= checkpoint)
      return Corrupt("history of row {} is corrupt: it does not lead to an older checkpoint",
                     ToHex(user_key));
    checkpoint = older;
  }
  return false;
}

StatusOr<std::vector<StoredVersion>> ReadRetainedVersions(MDB_cursor* history,
                                                          std::string_view user_key,
                                                          Lsn checkpoint) {
  KeyBuffer newest;
  newest.Append64(checkpoint.value());
  newest.AppendStored(user_key);
  newest.AppendVersion(kMaxLsn);
  MDB_val key = ValOf(newest.view()), value;
  std::vector<BucketEntry> entries;
  int code = GuardedCursorGet(history, &key, &value, MDB_SET_RANGE);
  while (code == MDB_SUCCESS && SameHistoryKey(ViewOf(key), newest.view())) {
    if (!IsLongKey(user_key)) {
      entries.push_back({"", ViewOf(value)});
    } else if (!ParseBucket(ViewOf(value), &entries)) {
      return Corrupt("history bucket is corrupt");
    }
    code = GuardedCursorGet(history, &key, &value, MDB_NEXT);
  }
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "read history");
  std::vector<StoredVersion> versions;
  for (const BucketEntry& entry : entries) {
    if (IsLongKey(user_key) && entry.suffix != SuffixOf(user_key)) continue;
    ASSIGN_OR_RETURN(versions.emplace_back(), DecodeRowValue(user_key, entry.payload));
  }
  if (!versions.empty() && versions.back().previous < checkpoint) return versions;
  return HistorySearch{history, user_key}.Missing(checkpoint);
}

}  // namespace sixfold::storage

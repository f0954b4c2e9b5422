#include "storage/recent/legacy/recent_entries.h"

#include <lmdb.h>

#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {
namespace {

/// Compares two stored keys as KeyOrder::kVersioned does.
bool SortsBefore(std::string_view a, std::string_view b) {
  const int order = WithoutVersion(a).compare(WithoutVersion(b));
  return order != 0 ? order < 0 : VersionOf(a) > VersionOf(b);
}

}  // namespace

RecentEntries::~RecentEntries() {
  if (cursor_ != nullptr) mdb_cursor_close(cursor_);
}

Status RecentEntries::Attach(MDB_txn* txn) {
  on_predecessor_ = false;
  const int code = cursor_ == nullptr ? GuardedCursorOpen(txn, env_.table(), &cursor_)
                                      : GuardedCursorRenew(txn, cursor_);
  return code == MDB_SUCCESS ? OkStatus() : env_.Failed(LmdbStatus(code, "open a cursor"));
}

StatusOr<bool> RecentEntries::Move(int operation, std::string_view target) {
  MDB_val key = ValOf(target), value;
  const int code = GuardedCursorGet(cursor_, &key, &value, operation);
  if (code == MDB_NOTFOUND) return false;
  if (code != MDB_SUCCESS) return env_.Failed(LmdbStatus(code, "read an entry"));
  key_ = ViewOf(key);
  payload_ = ViewOf(value);
  RETURN_IF_ERROR(env_.VerifyEntry(key_, &payload_));
  return true;
}

StatusOr<bool> RecentEntries::Seek(std::string_view target) {
  on_predecessor_ = false;
  ASSIGN_OR_RETURN(const bool found, Move(MDB_SET_RANGE, target));
  if (!found) {
    RETURN_IF_ERROR(VerifyPredecessor(MDB_LAST, target));
    return false;
  }
  if (key_ == target) return true;
  if (SortsBefore(key_, target)) return env_.Failed(Corrupt("entries are out of order"));
  const std::string_view key = key_, payload = payload_;
  RETURN_IF_ERROR(VerifyPredecessor(MDB_PREV, target));
  key_ = key;
  payload_ = payload;
  on_predecessor_ = true;
  return true;
}

/// The state entry has the lowest possible key, so every other position has a predecessor.
Status RecentEntries::VerifyPredecessor(int operation, std::string_view target) {
  ASSIGN_OR_RETURN(const bool found, Move(operation));
  if (found && SortsBefore(key_, target)) return OkStatus();
  return env_.Failed(Corrupt("entries are missing or out of order"));
}

/// Most seeks are point reads, which never need the cursor again: they do not pay for this step.
Status RecentEntries::ReturnToEntry() {
  if (!std::exchange(on_predecessor_, false)) return OkStatus();
  MDB_val key, value;
  const int code = GuardedCursorGet(cursor_, &key, &value, MDB_NEXT);
  return code == MDB_SUCCESS ? OkStatus() : env_.Failed(LmdbStatus(code, "read an entry"));
}

StatusOr<bool> RecentEntries::Next() {
  RETURN_IF_ERROR(ReturnToEntry());
  return Move(MDB_NEXT);
}

StatusOr<bool> RecentEntries::Prev() {
  RETURN_IF_ERROR(ReturnToEntry());
  return Move(MDB_PREV);
}

StatusOr<bool> RecentEntries::Last() {
  on_predecessor_ = false;
  return Move(MDB_LAST);
}

Status RecentEntries::Delete() {
  RETURN_IF_ERROR(ReturnToEntry());
  const int code = GuardedCursorDel(cursor_, 0);
  return code == MDB_SUCCESS ? OkStatus() : env_.Failed(LmdbStatus(code, "delete an entry"));
}

}  // namespace sixfold::storage

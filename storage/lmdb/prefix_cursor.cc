#include "storage/lmdb/prefix_cursor.h"

#include <lmdb.h>

#include "core/base/check.h"
#include "storage/lmdb/lmdb_val.h"

namespace sixfold::storage {

PrefixCursor::~PrefixCursor() {
  if (cursor_ != nullptr) mdb_cursor_close(cursor_);
}

StatusOr<bool> PrefixCursor::Move(int operation, std::string_view from) {
  valid_ = false;
  if (cursor_ == nullptr) {
    if (int code = GuardedCursorOpen(txn_, table_, &cursor_)) return LmdbStatus(code, "open table");
  }
  MDB_val key = ValOf(from), value;
  const int code = GuardedCursorGet(cursor_, &key, &value, operation);
  if (code == MDB_NOTFOUND) return false;
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read table");
  key_ = ViewOf(key);
  value_ = ViewOf(value);
  valid_ = key_.starts_with(prefix_);
  return true;
}

Status PrefixCursor::SeekForward(std::string_view target) {
  target_.assign(prefix_).append(target);
  return Move(target_.empty() ? MDB_FIRST : MDB_SET_RANGE, target_).status();
}

Status PrefixCursor::SeekBackward(std::string_view target) {
  target_.assign(prefix_).append(target);
  if (target.empty()) {  // Seek to the first key after all that have the prefix.
    while (target_.ends_with('\xff')) target_.pop_back();
    if (target_.empty()) return Move(MDB_LAST).status();
    target_.back() = static_cast<char>(static_cast<unsigned char>(target_.back()) + 1);
  }
  ASSIGN_OR_RETURN(const bool found, Move(MDB_SET_RANGE, target_));
  return Move(found ? MDB_PREV : MDB_LAST).status();
}

Status PrefixCursor::Step(bool forward) {
  DCHECK(valid_);
  return Move(forward ? MDB_NEXT : MDB_PREV).status();
}

Status PrefixCursor::DeleteAndRewind() {
  DCHECK(valid_);
  if (int code = GuardedCursorDel(cursor_, 0)) return LmdbStatus(code, "delete entry");
  return SeekForward("");
}

Status PrefixCursor::DeleteAndAdvance() {
  DCHECK(valid_);
  target_ = key_;
  if (int code = GuardedCursorDel(cursor_, 0)) return LmdbStatus(code, "delete entry");
  return Move(MDB_SET_RANGE, target_).status();
}

}  // namespace sixfold::storage

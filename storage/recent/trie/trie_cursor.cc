#include "storage/recent/trie/trie_cursor.h"

#include "core/base/check.h"

namespace sixfold::storage {

Status TrieCursor::Renew(Lsn snapshot) {
  snapshot_ = snapshot;
  valid_ = false;
  return OkStatus();
}

StatusOr<bool> TrieCursor::Get(std::string_view user_key, RecentVersion* version) {
  valid_ = false;
  return env_.Find(user_key, snapshot_, version);
}

Status TrieCursor::SeekForward(std::string_view target) {
  return Settle(path_.Seek(target, TriePath::kForward), TriePath::kForward);
}

Status TrieCursor::SeekBackward(std::string_view target) {
  return Settle(path_.Seek(target, TriePath::kBackward), TriePath::kBackward);
}

Status TrieCursor::Next() {
  DCHECK(valid_);
  return Settle(path_.Step(TriePath::kForward), TriePath::kForward);
}

Status TrieCursor::Prev() {
  DCHECK(valid_);
  return Settle(path_.Step(TriePath::kBackward), TriePath::kBackward);
}

[[gnu::flatten]] StatusOr<size_t> TrieCursor::TakeRows(std::string_view limit,
                                                       std::span<RowView> rows) {
  size_t count = 0;
  for (; count < rows.size() && valid(); ++count) {
    if (version().tombstone || IsLongKey(key()) || !IsBelowLimit(key(), limit)) break;
    rows[count] = {key(), version().value, version().lsn};
    RETURN_IF_ERROR(Next());
  }
  return count;
}

Status TrieCursor::Settle(Status moved, TriePath::Direction direction) {
  valid_ = false;
  for (; moved.ok() && path_.valid(); moved = path_.Step(direction)) {
    if (path_.head().version.lsn <= snapshot_) [[likely]]
      return Emit(path_.head());
    LoggedVersion older = path_.head();
    if (direction == TriePath::kForward ? !end_.empty() && older.key >= end_ : older.key < begin_)
      break;
    if (!env_.log().Rewind(snapshot_, &older)) return env_.CorruptVersion();
    if (older.version.lsn <= snapshot_) return Emit(older);
  }
  return moved;
}

Status TrieCursor::Emit(const LoggedVersion& logged) {
  if (!VersionLog::VerifyValue(logged)) return env_.CorruptVersion();
  valid_ = true;
  key_ = logged.key;
  version_ = logged.version;
  return OkStatus();
}

StatusOr<std::string> TrieCursor::UnchangedUntil(std::string_view from, std::string_view to,
                                                 Lsn since) const {
  const bool forward = from < to;
  const TriePath::Direction direction = forward ? TriePath::kForward : TriePath::kBackward;
  TriePath path(env_, since);
  RETURN_IF_ERROR(path.Seek(from, direction));
  while (path.valid() && (forward ? path.head().key < to : path.head().key >= to)) {
    if (path.head().version.lsn > since) {
      std::string boundary(path.head().key);
      if (!forward) boundary += '\0';
      return boundary;
    }
    RETURN_IF_ERROR(path.Step(direction));
  }
  return std::string(to);
}

}  // namespace sixfold::storage

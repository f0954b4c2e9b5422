#include "storage/copy/history/past_view.h"

#include <lmdb.h>

#include <algorithm>
#include <map>

#include "storage/copy/group/retained_tombstones.h"
#include "storage/lmdb/lmdb_val.h"

namespace sixfold::storage {

/// Merges the rows and the retained tombstones of one group. Both are read in one transaction, so a
/// tombstone that is being moved from one table to the other is seen exactly once.
class PastView::GroupWalk {
 public:
  GroupWalk(BaseView& view, BaseView::GroupView& group, std::string_view end)
      : view_(view), group_(group), retained_(group.txn->get(), group.group.tables), end_(end) {}
  ~GroupWalk() {
    if (rows_ != nullptr) mdb_cursor_close(rows_);
  }

  /// Visits the rows of the group from `begin`. Returns false if `visit` has asked to stop.
  StatusOr<bool> Run(std::string_view begin, const RowVisitor& visit) {
    RETURN_IF_ERROR(CheckWindow());
    RETURN_IF_ERROR(Seek(begin));
    while (row_.has_value() || retained_key_.has_value()) {
      RETURN_IF_ERROR(ReadStoredKey());
      for (const auto& [key, version] : live_) {
        if (key < begin || HasDeadPrefix(dead_, key)) continue;
        ASSIGN_OR_RETURN(const bool more, visit(key, version.value, version.lsn));
        if (!more) return false;
      }
    }
    return true;
  }

 private:
  MDB_txn* txn() const { return group_.txn->get(); }
  const GroupTables& tables() const { return group_.group.tables; }
  Lsn lsn() const { return view_.snapshot_; }

  Status CheckWindow() const {
    ASSIGN_OR_RETURN(const Lsn floor, ReadWindowFloor(txn(), tables(), group_.state));
    if (lsn() >= floor) return OkStatus();
    return MakeStatus(StatusCode::kOutOfRange,
                      "cannot read at LSN {}: the history window begins at LSN {}", lsn(), floor);
  }

  Status Seek(std::string_view begin) {
    ASSIGN_OR_RETURN(dead_, ReadDeadPrefixes(txn(), tables()));
    std::erase_if(dead_, [&](const DroppedPrefix& dropped) { return dropped.lsn > lsn(); });
    KeyBuffer from;
    from.SetStored(begin);
    ASSIGN_OR_RETURN(retained_key_, retained_.FirstIn(from.view(), end_));
    if (int code = GuardedCursorOpen(txn(), tables().rows, &rows_))
      return LmdbStatus(code, "open rows");
    return StepRows(begin.empty() ? MDB_FIRST : MDB_SET_RANGE, from.view());
  }

  Status StepRows(int operation, std::string_view from) {
    MDB_val key = ValOf(from);
    const int code = GuardedCursorGet(rows_, &key, &row_value_, operation);
    if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "read rows");
    row_.reset();
    if (code == MDB_SUCCESS && (end_.empty() || ViewOf(key) < end_)) row_ = ViewOf(key);
    return OkStatus();
  }

  /// Fills `live_` from the lowest remaining stored key.
  Status ReadStoredKey() {
    live_.clear();
    const int order = !retained_key_.has_value() ? -1
                      : !row_.has_value()        ? 1
                                                 : row_->compare(*retained_key_);
    if (order <= 0) RETURN_IF_ERROR(ReadRows());
    return order >= 0 ? ReadRetainedTombstones() : OkStatus();
  }

  Status ReadRows() {
    std::vector<BucketEntry> entries;
    if (!IsBucketKey(*row_)) {
      entries.push_back({"", ViewOf(row_value_)});
    } else if (!ParseBucket(ViewOf(row_value_), &entries)) {
      return Corrupt("row bucket is corrupt");
    }
    for (const BucketEntry& entry : entries) {
      std::string key = std::string(row_->substr(0, kMaxPlainKeyBytes)).append(entry.suffix);
      StoredVersion version;
      ASSIGN_OR_RETURN(const bool lived, view_.Resolve(group_, key, entry.payload, &version));
      if (lived) live_.emplace(std::move(key), version);
    }
    return StepRows(MDB_NEXT, {});
  }

  Status ReadRetainedTombstones() {
    ASSIGN_OR_RETURN(const auto retained, retained_.At(*retained_key_, lsn()));
    for (const auto& [key, tombstone] : retained) {
      if (tombstone.lsn <= lsn()) continue;
      StoredVersion version;
      ASSIGN_OR_RETURN(const bool lived,
                       view_.FromHistory(group_, key, tombstone.previous, &version));
      if (lived) live_.emplace(key, version);
    }
    ASSIGN_OR_RETURN(retained_key_, retained_.FirstIn(*retained_key_ + '\0', end_));
    return OkStatus();
  }

  BaseView& view_;
  BaseView::GroupView& group_;
  const RetainedTombstones retained_;
  const std::string_view end_;
  // The prefixes that were dropped at or before the restore point.
  std::vector<DroppedPrefix> dead_;
  MDB_cursor* rows_ = nullptr;
  // The next stored key among the rows, and among the retained tombstones.
  std::optional<std::string_view> row_;
  std::optional<std::string> retained_key_;
  MDB_val row_value_ = {};
  std::map<std::string, StoredVersion> live_;
};

StatusOr<std::unique_ptr<PastView>> PastView::Open(const std::string& base_directory,
                                                   int64_t wall_us) {
  ASSIGN_OR_RETURN(const auto restore_points, LoadRestorePoints(base_directory));
  const auto later = std::ranges::upper_bound(restore_points, wall_us, {}, &RestorePoint::wall_us);
  if (later == restore_points.begin()) {
    return MakeStatus(
        StatusCode::kOutOfRange,
        "cannot read {}: the requested time is before its history window (history_seconds)",
        base_directory);
  }
  ASSIGN_OR_RETURN(auto reader, BaseReader::Open(base_directory));
  return std::unique_ptr<PastView>(new PastView(std::move(reader), *std::prev(later)));
}

Status PastView::Visit(std::string_view begin, const RowVisitor& visit) {
  view_.Renew(restore_point_.lsn, /*covered_from=*/restore_point_.lsn);
  Status visited = VisitGroups(std::string(begin), visit);
  view_.Release();
  return visited;
}

Status PastView::VisitGroups(std::string begin, const RowVisitor& visit) {
  while (true) {
    ASSIGN_OR_RETURN(const BaseView::Place place, view_.Enter(begin));
    const std::string& end = view_.map().group(place.index).end;
    ASSIGN_OR_RETURN(const bool more, GroupWalk(view_, *place.group, end).Run(begin, visit));
    if (!more || end.empty()) return OkStatus();
    begin = end;
  }
}

}  // namespace sixfold::storage

#include "storage/copy/group/stored_key_cursor.h"

#include "storage/copy/group/base_group.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {

Status StoredKeyCursor::OpenRuns() {
  if (!runs_.has_value()) {
    ASSIGN_OR_RETURN(runs_, OpenRunCursor(txn_, tables_));
  }
  return OkStatus();
}

Status StoredKeyCursor::SeekForward(std::string_view stored) {
  forward_ = true;
  ahead_.Reset();
  RETURN_IF_ERROR(rows_.SeekForward(stored));
  RETURN_IF_ERROR(OpenRuns());
  RETURN_IF_ERROR(runs_->SeekForward(stored));
  if (scope_ == Scope::kWindow) RETURN_IF_ERROR(retained_.SeekForward(stored));
  ChooseNearest();
  return OkStatus();
}

Status StoredKeyCursor::SeekBackward(std::string_view stored) {
  forward_ = false;
  RETURN_IF_ERROR(rows_.SeekBackward(stored));
  RETURN_IF_ERROR(OpenRuns());
  RETURN_IF_ERROR(runs_->SeekBackward(stored));
  if (scope_ == Scope::kWindow) RETURN_IF_ERROR(retained_.SeekBackward(stored));
  ChooseNearest();
  return OkStatus();
}

Status StoredKeyCursor::Advance() {
  if (on_row_) RETURN_IF_ERROR(rows_.Step(forward_));
  if (on_row_ && forward_ && rows_.valid()) ahead_.At(txn_, "rows", rows_.key());
  if (on_run_) RETURN_IF_ERROR(runs_->Advance());
  if (on_retained_) RETURN_IF_ERROR(retained_.Step(forward_));
  ChooseNearest();
  return OkStatus();
}

void StoredKeyCursor::ChooseNearest() {
  on_row_ = on_run_ = on_retained_ = false;
  const auto consider = [this](const auto& cursor, bool& is_on_key) {
    if (!cursor.valid()) return;
    const int order = valid() ? cursor.key().compare(key_) : 0;
    if (forward_ ? order > 0 : order < 0) return;
    if (order != 0) on_row_ = on_run_ = false;
    is_on_key = true;
    key_ = cursor.key();
  };
  consider(rows_, on_row_);
  consider(*runs_, on_run_);
  consider(retained_, on_retained_);
}

Status StoredKeyCursor::VisitRowValues(const RowValueVisitor& visit) const {
  if (!on_row_) return OkStatus();
  if (!IsBucketKey(key())) return visit(key(), rows_.value());
  std::vector<BucketEntry> entries;
  if (!ParseBucket(rows_.value(), &entries)) return Corrupt("row bucket is corrupt");
  std::string user_key;
  for (const BucketEntry& entry : entries) {
    user_key.assign(key().substr(0, kMaxPlainKeyBytes)).append(entry.suffix);
    RETURN_IF_ERROR(visit(user_key, entry.payload));
  }
  return OkStatus();
}

Status StoredKeyCursor::VisitChanges(Lsn since, const ChangeVisitor& visit) const {
  RETURN_IF_ERROR(VisitRowValues([&](std::string_view user_key, std::string_view bytes) -> Status {
    ASSIGN_OR_RETURN(const StoredVersion version, DecodeRowValue(user_key, bytes));
    if (version.lsn > since) visit(user_key, version.lsn);
    return OkStatus();
  }));
  if (on_run_ && runs_->Newest().lsn > since) visit(key(), runs_->Newest().lsn);
  if (!on_retained_) return OkStatus();
  ASSIGN_OR_RETURN(const auto retained, RetainedTombstones(txn_, tables_).At(key(), since));
  for (const auto& [user_key, tombstone] : retained) {
    if (tombstone.lsn > since) visit(user_key, tombstone.lsn);
  }
  return OkStatus();
}

}  // namespace sixfold::storage

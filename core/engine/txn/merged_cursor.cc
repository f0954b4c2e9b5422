#include "core/engine/txn/merged_cursor.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

void ThrowStorageError(const Status& status) {
  // Pass the full status to the client, because the operator needs to know which file of which copy
  // failed.
  throw SqlError(ErrorCode::kUnknownError, "HY000", "storage: " + ToString(status));
}

namespace {
void MustRead(const Status& status) {
  if (!status.ok()) ThrowStorageError(status);
}

/// Replaces a bound that is longer than any key with a shorter one that selects the same keys.
std::string ShortBound(std::string_view bound) {
  return bound.size() > kMaxKeyBytes ? PrefixEnd(bound.substr(0, kMaxKeyBytes))
                                     : std::string(bound);
}
}  // namespace

MergedCursor::MergedCursor(storage::ReadView& view, const WriteSet* changes,
                           uint32_t statement_limit, std::string_view begin, std::string_view end)
    : view_(view),
      changes_(changes),
      statement_limit_(statement_limit),
      begin_(ShortBound(begin)),
      end_(ShortBound(end)),
      base_(view.NewCursor(begin_, end_)) {}

bool MergedCursor::SetRange(std::string_view begin, std::string_view end) {
  if (std::max(begin.size(), end.size()) > kMaxKeyBytes) return false;
  begin_ = begin;
  end_ = end;
  valid_ = false;
  return base_->SetRange(begin_, end_);
}

bool MergedCursor::InRange(const WriteSet::Entry* entry) const {
  return entry->key >= begin_ && (end_.empty() || entry->key < end_);
}

void MergedCursor::Use(const WriteSet::Version* version) {
  valid_ = true;
  from_changes_ = true;
  value_ = version->value;
}

void MergedCursor::UseBase() {
  valid_ = true;
  from_changes_ = false;
  value_ = base_->row().value;
}

void MergedCursor::NotePassed() {
  const WriteSet::Version* newest = entry_->newest;
  if (newest == nullptr) return;
  passed_.has_hidden_row |= newest->kind != storage::MutationKind::kDelete;
  passed_.statement = std::max(passed_.statement, newest->statement);
}

const WriteSet::DeletedRun* MergedCursor::UsableRun() const {
  const WriteSet::DeletedRun* run = changes_ == nullptr ? nullptr : changes_->deleted_run();
  // Views that show the CommitOverlay all report kMaxLsn, although their rows may differ.
  const bool usable = run != nullptr && run->statement < statement_limit_ &&
                      run->lsn == view_.lsn() && run->lsn != kMaxLsn;
  return usable ? run : nullptr;
}

bool MergedCursor::PassedLongRun() const {
  constexpr size_t kMinRunRows = 16;
  return passed_.deleted_rows >= kMinRunRows && !passed_.has_hidden_row;
}

void MergedCursor::SkipForward() {
  while (entry_ != nullptr && InRange(entry_) && entry_->Visible(statement_limit_) == nullptr) {
    NotePassed();
    entry_ = WriteSet::Next(entry_);
  }
  if (entry_ != nullptr && !InRange(entry_)) entry_ = nullptr;
}

void MergedCursor::SkipBackward() {
  while (entry_ != nullptr && InRange(entry_) && entry_->Visible(statement_limit_) == nullptr) {
    NotePassed();
    entry_ = changes_->Before(entry_->key);
  }
  if (entry_ != nullptr && !InRange(entry_)) entry_ = nullptr;
}

void MergedCursor::SettleForward() {
  for (;;) {
    if (changes_ != nullptr) SkipForward();
    const bool base = base_->Valid();
    if (entry_ == nullptr) {
      if (!base)
        valid_ = false;
      else
        UseBase();
      return;
    }
    const int order = base ? base_->row().key.compare(entry_->key) : 1;
    if (order < 0) return UseBase();
    const WriteSet::Version* version = entry_->Visible(statement_limit_);
    if (version->kind != storage::MutationKind::kDelete) return Use(version);
    NotePassed();
    ++passed_.deleted_rows;
    passed_.last_deleted = entry_->key;
    if (order == 0) MustRead(base_->Next());
    entry_ = WriteSet::Next(entry_);
  }
}

void MergedCursor::SettleBackward() {
  for (;;) {
    if (changes_ != nullptr) SkipBackward();
    const bool base = base_->Valid();
    if (entry_ == nullptr) {
      if (!base)
        valid_ = false;
      else
        UseBase();
      return;
    }
    const int order = base ? base_->row().key.compare(entry_->key) : -1;
    if (order > 0) return UseBase();
    const WriteSet::Version* version = entry_->Visible(statement_limit_);
    if (version->kind != storage::MutationKind::kDelete) return Use(version);
    NotePassed();
    ++passed_.deleted_rows;
    passed_.last_deleted = entry_->key;
    if (order == 0) MustRead(base_->Prev());
    entry_ = changes_->Before(entry_->key);
  }
}

void MergedCursor::SeekForward(std::string_view target) {
  if (target.size() > kMaxKeyBytes) return SeekForward(ShortBound(target));
  if (target < begin_) target = begin_;
  std::string_view run_begin = target;
  passed_ = {};
  if (const auto* run = UsableRun(); run != nullptr && run->begin <= target && target < run->end) {
    valid_ = false;
    if (!end_.empty() && run->end >= end_) return;
    run_begin = run->begin;
    target = run->end;
    passed_.statement = run->statement;
  }
  MustRead(base_->SeekForward(target));
  entry_ = changes_ == nullptr ? nullptr : changes_->LowerBound(target, end_);
  SettleForward();
  if (!PassedLongRun()) return;
  changes_->RecordDeletedRun(
      {std::string(run_begin), std::string(passed_.last_deleted), view_.lsn(), passed_.statement});
}

void MergedCursor::SeekBackward(std::string_view target) {
  if (target.size() > kMaxKeyBytes) return SeekBackward(ShortBound(target));
  if (target.empty() || (!end_.empty() && target > end_)) target = end_;
  std::string_view run_end = target;
  passed_ = {};
  if (const auto* run = UsableRun(); run != nullptr && run->begin < target && target <= run->end) {
    valid_ = false;
    if (run->begin <= begin_) return;
    run_end = run->end;
    target = run->begin;
    passed_.statement = run->statement;
  }
  MustRead(base_->SeekBackward(target));
  entry_ = changes_ == nullptr ? nullptr : changes_->Before(target);
  SettleBackward();
  if (!PassedLongRun()) return;
  changes_->RecordDeletedRun(
      {std::string(passed_.last_deleted), std::string(run_end), view_.lsn(), passed_.statement});
}

void MergedCursor::Next() {
  DCHECK(valid_);
  if (from_changes_) {
    if (base_->Valid() && base_->row().key == entry_->key) MustRead(base_->Next());
    entry_ = WriteSet::Next(entry_);
  } else {
    MustRead(base_->Next());
  }
  SettleForward();
}

size_t MergedCursor::TakeRows(std::span<storage::RowView> rows) {
  DCHECK(valid_);
  if (entry_ != nullptr) return 0;
  const StatusOr<size_t> taken = base_->TakeRows(rows);
  MustRead(taken.status());
  SettleForward();
  return *taken;
}

void MergedCursor::Prev() {
  DCHECK(valid_);
  if (from_changes_) {
    if (base_->Valid() && base_->row().key == entry_->key) MustRead(base_->Prev());
    entry_ = changes_->Before(entry_->key);
  } else {
    MustRead(base_->Prev());
  }
  SettleBackward();
}

bool MergedGet(storage::ReadView& view, const WriteSet* changes, uint32_t statement_limit,
               std::string_view key, std::string_view* value) {
  if (changes != nullptr && !changes->empty()) {
    if (const WriteSet::Entry* entry = changes->Find(key); entry != nullptr) {
      if (const WriteSet::Version* version = entry->Visible(statement_limit)) {
        if (version->kind == storage::MutationKind::kDelete) return false;
        *value = version->value;
        return true;
      }
    }
  }
  storage::RowView row;
  const StatusOr<bool> found = view.Get(key, &row);
  if (!found.ok()) ThrowStorageError(found.status());
  if (*found) *value = row.value;
  return *found;
}

}  // namespace sixfold::txn

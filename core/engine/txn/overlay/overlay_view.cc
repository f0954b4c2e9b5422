#include "core/engine/txn/overlay/overlay_view.h"

#include <algorithm>
#include <string>

#include "core/base/check.h"

namespace sixfold::txn {

/// Merges the changes of the overlay into a cursor over storage. At each step, it searches the
/// overlay only as far as the next stored row, so it keeps no position in the shared index.
class OverlayView::Cursor final : public storage::RowCursor {
 public:
  Cursor(OverlayView& view, std::string_view begin, std::string_view end)
      : view_(view), begin_(begin), end_(end), stored_(view.stored_->NewCursor(begin, end)) {}

  Status SeekForward(std::string_view target) override {
    forward_ = true;
    on_change_ = false;
    if (!view_.uses_overlay()) return stored_->SeekForward(target);
    bound_ = std::max<std::string_view>(target, begin_);
    RETURN_IF_ERROR(stored_->SeekForward(bound_));
    return Settle();
  }

  Status SeekBackward(std::string_view target) override {
    forward_ = false;
    on_change_ = false;
    if (!view_.uses_overlay()) return stored_->SeekBackward(target);
    const bool to_end = target.empty() || (!end_.empty() && target > end_);
    bound_ = to_end ? std::string_view(end_) : target;
    RETURN_IF_ERROR(stored_->SeekBackward(bound_));
    return Settle();
  }

  Status Next() override {
    if (!view_.uses_overlay()) return stored_->Next();
    return forward_ ? Step() : SeekForward(std::string(row().key) + '\0');
  }

  Status Prev() override {
    if (!view_.uses_overlay()) return stored_->Prev();
    return forward_ ? SeekBackward(std::string(row().key)) : Step();
  }

  bool SetRange(std::string_view begin, std::string_view end) override {
    if (!stored_->SetRange(begin, end)) return false;
    begin_ = begin;
    end_ = end;
    on_change_ = false;
    return true;
  }

  StatusOr<size_t> TakeRows(std::span<storage::RowView> rows) override {
    if (view_.uses_overlay()) return size_t{0};
    return stored_->TakeRows(rows);
  }

  bool Valid() const override { return on_change_ || stored_->Valid(); }
  const storage::RowView& row() const override { return on_change_ ? change_ : stored_->row(); }

 private:
  Status Step() {
    Pass(row().key);
    if (!std::exchange(on_change_, false)) RETURN_IF_ERROR(StepInStorage());
    return Settle();
  }

  Status StepInStorage() { return forward_ ? stored_->Next() : stored_->Prev(); }

  void Pass(std::string_view key) {
    bound_ = key;
    if (forward_) bound_ += '\0';
  }

  /// Returns the keys from `bound_` to the next stored row, including that row.
  OverlayRange RangeToStoredRow() const {
    if (!stored_->Valid())
      return forward_ ? OverlayRange{bound_, end_} : OverlayRange{begin_, bound_};
    const std::string_view key = stored_->row().key;
    return forward_ ? OverlayRange{bound_, key, true} : OverlayRange{key, bound_};
  }

  /// Makes the nearer of the next change and the next stored row current, and skips deleted rows.
  Status Settle() {
    for (;;) {
      ASSIGN_OR_RETURN(const auto change, view_.FindChange(RangeToStoredRow(), forward_));
      if (!change.has_value()) return OkStatus();
      if (stored_->Valid() && stored_->row().key == change->key) RETURN_IF_ERROR(StepInStorage());
      if (change->kind != storage::MutationKind::kDelete) {
        change_ = {change->key, change->value, view_.lsn()};
        on_change_ = true;
        return OkStatus();
      }
      Pass(change->key);
    }
  }

  OverlayView& view_;
  std::string begin_, end_;
  const std::unique_ptr<storage::RowCursor> stored_;
  /// The lowest key that is still ahead of a forward scan, or the key that a backward scan has
  /// passed last.
  std::string bound_;
  storage::RowView change_;
  bool on_change_ = false;  // True if `change_` is the current row. `stored_` is then beyond it.
  bool forward_ = true;
};

Lsn OverlayView::lsn() const { return uses_overlay() ? kMaxLsn : stored_->lsn(); }

StatusOr<bool> OverlayView::Get(std::string_view key, storage::RowView* row) {
  if (!uses_overlay() || key.empty()) return stored_->Get(key, row);
  ASSIGN_OR_RETURN(const auto change, FindChange({key, key, true}, /*forward=*/true));
  if (!change.has_value()) return stored_->Get(key, row);
  if (change->kind == storage::MutationKind::kDelete) return false;
  *row = {change->key, change->value, lsn()};
  return true;
}

std::unique_ptr<storage::RowCursor> OverlayView::NewCursor(std::string_view begin,
                                                           std::string_view end) {
  return std::make_unique<Cursor>(*this, begin, end);
}

StatusOr<std::optional<storage::Mutation>> OverlayView::FindChange(OverlayRange range,
                                                                   bool forward) {
  std::optional<OverlayRow> found =
      forward ? overlay_.First(range, scope_, *pinned_) : overlay_.Last(range, scope_, *pinned_);
  if (scope_.submitted != 0 && scope_.chain->AbandonedUpTo(scope_.submitted))
    return MakeStatus(StatusCode::kAborted, "a commit that the statement has read was refused");
  if (!found.has_value()) return std::optional<storage::Mutation>();
  if (held_.empty() || held_.back() != found->commit) held_.push_back(std::move(found->commit));
  return std::optional(found->change);
}

Status OverlayView::Renew(Lsn lsn) {
  Unpin();
  scope_ = next_scope_;
  if (scope_.submitted != 0 || scope_.durable > lsn) lsn = pinned_.emplace(overlay_.Pin(lsn));
  Status renewed;
  if (stored_ != nullptr) {
    renewed = stored_->Renew(lsn);
  } else if (auto opened = reader_.OpenView(lsn); opened.ok()) {
    stored_ = *std::move(opened);
  } else {
    renewed = opened.status();
  }
  if (!renewed.ok()) Unpin();
  return renewed;
}

void OverlayView::Release() {
  Unpin();
  if (stored_ != nullptr) stored_->Release();
}

void OverlayView::Unpin() {
  if (!uses_overlay()) return;
  overlay_.Unpin(*std::exchange(pinned_, std::nullopt));
  held_.clear();
}

}  // namespace sixfold::txn

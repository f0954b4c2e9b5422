#include "core/engine/txn/state/view_slot.h"

#include <utility>

#include "core/base/check.h"
#include "core/engine/txn/merged_cursor.h"

namespace sixfold::txn {

void ViewSlot::Open() {
  CHECK(has_lsn());
  if (view_ == nullptr) {
    auto view = reader_.OpenView(lsn_);
    if (!view.ok()) ThrowStorageError(view.status());
    own_view_ = std::move(view).value();
    view_ = own_view_.get();
  } else if (const Status renewed = view_->Renew(lsn_); !renewed.ok()) {
    ThrowStorageError(renewed);
  }
  open_ = needs_release_ = true;
  opened_ns_ = clock_.RecentNanos();
}

void ViewSlot::RecordFault() {
  if (open_ && fault_.ok()) fault_ = view_->Verify();
}

void ViewSlot::Verify() {
  RecordFault();
  if (!fault_.ok()) ThrowStorageError(fault_);
}

void ViewSlot::Pause() {
  RecordFault();
  Release();
}

void ViewSlot::MoveTo(Lsn lsn) {
  if (lsn == lsn_ && open_) return;
  lsn_ = lsn;
  Invalidate();
}

void ViewSlot::Invalidate() {
  RecordFault();
  ++generation_;
  open_ = false;
}

void ViewSlot::Release() {
  if (!std::exchange(needs_release_, false)) return;
  DCHECK(view_ != nullptr);
  view_->Release();
  open_ = false;
  ++generation_;
}

}  // namespace sixfold::txn

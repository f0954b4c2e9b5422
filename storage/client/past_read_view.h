// A ReadView at an LSN of the backtrack window. Each renewal checks that the window still includes
// the LSN, and chooses an AZ whose copy has the history. Local keys (system_keys.h) have no
// history, so the view does not show them.
#pragma once

#include <memory>

#include "storage/client/read_view.h"
#include "storage/client/window_locator.h"

namespace sixfold::storage {

/// The reader must outlive the view. One thread at a time.
class PastReadView final : public ReadView {
 public:
  explicit PastReadView(MappedVolumeReader& reader)
      : locator_(reader), view_(reader, MappedReadView::Mode::kWindow) {}

  Lsn lsn() const override { return view_.lsn(); }
  StatusOr<bool> Get(std::string_view key, RowView* row) override {
    return IsLocalKey(key) ? false : view_.Get(key, row);
  }
  std::unique_ptr<RowCursor> NewCursor(std::string_view begin, std::string_view end) override {
    return view_.NewCursor(std::max(begin, kLocalKeysEnd), end);
  }
  Status Renew(Lsn lsn) override {
    view_.Release();
    ASSIGN_OR_RETURN(AzMaps* const az, locator_.AzWithHistory(lsn, lsn));
    return view_.RenewIn(*az, lsn);
  }
  Status Verify() const override { return view_.Verify(); }
  void Release() override { view_.Release(); }

 private:
  WindowLocator locator_;
  MappedReadView view_;
};

}  // namespace sixfold::storage

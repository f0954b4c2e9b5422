// OverlayView is a ReadView of storage with the commits of an OverlayScope on top. While storage
// has applied all of those commits, it passes every call through and does not touch the overlay.
//
// The view starts released. The rows that it has returned stay valid until it is renewed or
// released. A read fails with Aborted if a commit that the view shows has been abandoned.
//
// Threads: one thread at a time.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/txn/overlay/commit_overlay.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

class OverlayView final : public storage::ReadView {
 public:
  OverlayView(storage::VolumeReader& reader, CommitOverlay& overlay)
      : reader_(reader), overlay_(overlay) {}
  ~OverlayView() override { Unpin(); }

  /// Sets the commits that the view shows after the next Renew().
  void set_scope(OverlayScope scope) { next_scope_ = std::move(scope); }
  const OverlayScope& scope() const { return next_scope_; }

  /// Returns the LSN at which storage has the same rows, or kMaxLsn if the view uses the overlay.
  Lsn lsn() const override;
  StatusOr<bool> Get(std::string_view key, storage::RowView* row) override;
  std::unique_ptr<storage::RowCursor> NewCursor(std::string_view begin,
                                                std::string_view end) override;
  /// Reads storage at `lsn`, or at a later LSN if the overlay no longer has the commits after it.
  Status Renew(Lsn lsn) override;
  Status Verify() const override { return stored_->Verify(); }
  void Release() override;

 private:
  class Cursor;

  bool uses_overlay() const { return pinned_.has_value(); }
  /// Returns the first change in `range` in the given direction, if there is one.
  StatusOr<std::optional<storage::Mutation>> FindChange(OverlayRange range, bool forward);
  void Unpin();

  storage::VolumeReader& reader_;
  CommitOverlay& overlay_;
  std::unique_ptr<storage::ReadView> stored_;
  OverlayScope scope_, next_scope_;
  std::optional<Lsn> pinned_;  // The LSN of `stored_`, if the view uses the overlay.
  std::vector<std::shared_ptr<const OverlayCommit>> held_;  // The owners of the returned rows.
};

}  // namespace sixfold::txn

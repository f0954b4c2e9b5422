// ViewSlot holds a storage::ReadView at one LSN. It opens the view on first use and can release it
// in between, so that a transaction does not keep an LMDB read transaction open while it waits.
//
// The generation number grows whenever pointers into the view become invalid. A cursor compares it
// with the value it saw last, and seeks again if it has changed.
//
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <memory>

#include "core/base/clock.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

class ViewSlot {
 public:
  /// Reads through `view`, which must outlive the slot. If it is null, opens a view of `reader`.
  ViewSlot(storage::VolumeReader& reader, const Clock& clock, storage::ReadView* view = nullptr)
      : reader_(reader), clock_(clock), view_(view) {}

  bool has_lsn() const { return lsn_ != Lsn(0); }
  bool open() const { return open_; }
  /// Returns true if the view is open and was opened before `recent_ns` (Clock::RecentNanos()).
  bool OpenedBefore(uint64_t recent_ns) const { return open_ && opened_ns_ < recent_ns; }
  Lsn lsn() const { return lsn_; }
  uint64_t generation() const { return generation_; }

  /// Returns the view at lsn(), opening it if necessary. The slot must have an LSN. Throws SqlError
  /// if storage cannot provide the view.
  storage::ReadView& Use() {
    if (!open_) Open();
    return *view_;
  }

  /// Throws SqlError if a fault has occurred since ClearFault(). A fault means that a storage page
  /// could not be read, so the rows that the view returned may be wrong.
  void Verify();
  void ClearFault() { fault_ = OkStatus(); }

  /// Sets the LSN of the next Use(). Invalidates the view unless it is already open at `lsn`.
  void MoveTo(Lsn lsn);
  /// Makes the next Use() renew the view.
  void Invalidate();
  /// Releases the view. The next Use() opens it again at the same LSN.
  void Release();
  /// Releases the view in the middle of a statement, and keeps any fault for a later Verify().
  void Pause();

 private:
  void Open();
  void RecordFault();

  storage::VolumeReader& reader_;
  const Clock& clock_;
  std::unique_ptr<storage::ReadView> own_view_;
  storage::ReadView* view_;
  Lsn lsn_{0};
  bool open_ = false;
  bool needs_release_ = false;  // True from Open() until Release(), even if the view is invalid.
  uint64_t opened_ns_ = 0;      // Clock::RecentNanos()
  uint64_t generation_ = 0;
  Status fault_;  // the first fault since ClearFault()
};

}  // namespace sixfold::txn

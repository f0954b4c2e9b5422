// Implements ReadView and RowCursor on the memory maps of an AZ. At snapshot S, the visible version
// of a key is its newest version with an LSN <= S. It is looked up first in the recent layer, which
// holds the newest row versions in shared memory, and then in the base store, which holds the
// checkpointed rows on disk.
//
// A view reads from the same AZ from one Renew() to the next. Get() does not allocate memory.
#pragma once

#include <memory>
#include <vector>

#include "storage/client/az_maps.h"
#include "storage/client/volume.h"
#include "storage/client/volume_reader.h"
#include "storage/copy/base_reader.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/recent/env/recent_cursor.h"

namespace sixfold::storage {

/// A cursor that its view can detach from the read transactions.
class DetachableCursor : public RowCursor {
 public:
  /// Closes the underlying LMDB cursors. The next seek reopens them.
  virtual void Detach() = 0;
};

/// A ReadView that reads from whichever AZ its MappedVolumeReader chooses. The reader must outlive
/// it.
class MappedReadView final : public ReadView {
 public:
  enum class Mode {
    /// The LSN is recent or registered as a snapshot.
    kSnapshot,
    /// The LSN is in the backtrack window. Renew() checks that, and chooses an AZ whose copy has
    /// the
    /// history. Local keys (system_keys.h) have no history, so the view does not show them.
    kWindow,
  };

  explicit MappedReadView(MappedVolumeReader& reader, Mode mode = Mode::kSnapshot)
      : reader_(reader), mode_(mode) {}
  ~MappedReadView() override;

  Lsn lsn() const override { return lsn_; }
  StatusOr<bool> Get(std::string_view key, RowView* row) override;
  std::unique_ptr<RowCursor> NewCursor(std::string_view begin, std::string_view end) override;
  Status Sample(std::string_view begin, std::string_view end, size_t keys,
                KeySample* sample) override;
  Status Renew(Lsn lsn) override;
  Status Verify() const override;
  void Release() override;

  bool reads_window() const { return mode_ == Mode::kWindow; }
  /// Makes Renew() use only the AZ with this name, whose characters must outlive the view.
  void PinTo(std::string_view az) { pinned_az_ = az; }
  /// Works like Renew(), but reads in `az`. At kMaxLsn, the view shows the newest version of each
  /// row that the AZ has, and may then include only a part of a transaction.
  Status RenewIn(AzMaps& az, Lsn lsn);
  /// Returns the read transactions. Requires a successful renewal, and no Release() since.
  ReadState& state() const { return *state_; }
  /// Returns `status` unchanged. Reports a failure to the reader, which may then switch to another
  /// AZ.
  Status Reported(Status status) const {
    if (!status.ok()) [[unlikely]]
      RecordFailure(status);
    return status;
  }

 private:
  template <typename Base>
  friend class MergedCursor;
  /// Closes the underlying cursors, and returns the read transactions to their pool.
  void DetachState();
  void RecordFailure(const Status& status) const;

  MappedVolumeReader& reader_;
  const Mode mode_;
  std::string_view pinned_az_;
  std::unique_ptr<ReadState> state_;  // Null while the view is released.
  Status released_fault_;             // The result of Verify() when the view was released.
  Lsn lsn_;
  bool active_ = false;
  uint64_t renewals_ = 0;  // Cursors compare this count to detect that they must renew.
  /// The open cursors. They are detached when `state_` is replaced.
  std::vector<DetachableCursor*> cursors_;
};

/// Merges the recent layer and the base store in key order. A version in the recent layer hides the
/// version of the same key in the base store. `Base` is BaseCursor or PastCursor.
template <typename Base>
class MergedCursor final : public DetachableCursor {
 public:
  MergedCursor(MappedReadView& view, std::string_view begin, std::string_view end);
  ~MergedCursor() override;

  Status SeekForward(std::string_view target) override;
  Status SeekBackward(std::string_view target) override;
  Status Next() override;
  Status Prev() override;
  bool Valid() const override { return valid_; }
  const RowView& row() const override { return row_; }
  StatusOr<size_t> TakeRows(std::span<RowView> rows) override;
  bool SetRange(std::string_view begin, std::string_view end) override;
  void Detach() override;

 private:
  /// The underlying cursors that are positioned on the current key.
  enum class Source { kRecent, kBase, kBoth };

  /// Opens or renews the underlying cursors if the view was renewed since they were last used.
  Status Prepare();
  Status Position(bool forward, std::string_view target);
  Status ReverseDirection(bool forward);
  /// Moves every underlying cursor that is on the current key one step in the scan direction.
  Status Advance();
  /// Finds the next live row within the range, starting at the positions of the underlying cursors
  /// and skipping tombstones.
  Status FindLiveRow();
  /// Makes the nearer row of the underlying cursors the current one. Returns false if that row is
  /// deleted, and true if it is live or the range has ended.
  bool SelectRow();
  /// Continues FindLiveRow() in a long run of deleted rows (deleted_ranges.h).
  Status CrossDeletedRun();
  /// TakeBaseRows() and TakeRecentRows() take the current row, and the following rows that come
  /// from the same source. `rows` must not be empty.
  StatusOr<size_t> TakeBaseRows(std::span<RowView> rows);
  StatusOr<size_t> TakeRecentRows(std::span<RowView> rows);
  bool RecentValid() const { return recent_ != nullptr && recent_->valid(); }
  bool InRange(std::string_view key) const {
    return forward_ ? end_.empty() || key < end_ : key >= begin_;
  }

  MappedReadView& view_;
  std::string begin_;
  std::string end_;
  std::unique_ptr<RecentCursor> recent_;  // Null if the view does not read the recent layer.
  std::unique_ptr<Base> base_;
  uint64_t renewals_ = 0;
  bool forward_ = true;
  bool valid_ = false;
  Source source_ = Source::kRecent;
  RowView row_;
};

}  // namespace sixfold::storage

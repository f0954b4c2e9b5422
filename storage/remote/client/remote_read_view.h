// Implements ReadView and RowCursor on the cache and the read servers.
//
// A view keeps every block that it has read until it is renewed or released, because the values
// that it has returned point into them. From its first miss on, it also keeps its LSN in the
// leases, so that it can move to another AZ however long the first one takes to fail.
//
// A view of the backtrack window does not use the cache. One thread at a time.
#pragma once

#include <memory>
#include <vector>

#include "storage/remote/client/reader_parts.h"

namespace sixfold::storage::remote {

class RemoteReadView final : public ReadView {
 public:
  /// `parts` must outlive the view, which is unusable until Renew() has succeeded.
  RemoteReadView(ReaderParts& parts, bool in_window) : parts_(parts), point_{Lsn(), in_window} {}
  ~RemoteReadView() override { Release(); }

  Lsn lsn() const override { return point_.lsn; }
  StatusOr<bool> Get(std::string_view key, RowView* row) override;
  bool WantsPrefetch() const override { return wants_prefetch_; }
  void Prefetch(std::span<const std::string> keys) override;
  std::unique_ptr<RowCursor> NewCursor(std::string_view begin, std::string_view end) override;
  Status Sample(std::string_view begin, std::string_view end, size_t keys,
                KeySample* sample) override;
  Status Renew(Lsn lsn) override;
  void Release() override;

  // The following functions are for cursors. Blocks live until the view is renewed or released.

  /// Returns a block that shows `position` at the view's LSN, or null if that needs a request.
  const RowBlock* FindBlock(const KeyPosition& position);
  /// Requests about `max_bytes` of the rows at which a scan of `range` starts.
  StatusOr<const RowBlock*> FetchBlock(KeyRange range, bool backward, size_t max_bytes);

 private:
  /// Works like RowBlock::Find() on everything that the view and the cache have.
  std::optional<bool> FindRow(std::string_view key, RowView* row);
  RowBlockPtr FindInCache(const KeyPosition& position) const;
  const RowBlock* Keep(RowBlockPtr block);
  void HoldSnapshot();
  Status CheckWindowIncludesLsn();

  ReaderParts& parts_;
  ReadPoint point_;
  std::vector<RowBlockPtr> kept_;
  std::vector<RowBlockPtr> prefetched_;  // The last Prefetch(), in key order.
  std::unique_ptr<SnapshotHold> hold_;
  uint64_t hits_ = 0;  // They are added to the shared counter when the view is released.
  bool wants_prefetch_ = false;
};

}  // namespace sixfold::storage::remote

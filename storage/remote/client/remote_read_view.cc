#include "storage/remote/client/remote_read_view.h"

#include <algorithm>

#include "core/base/memory_account.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/system_keys.h"
#include "storage/remote/client/remote_cursor.h"

namespace sixfold::storage::remote {
namespace {

// A lookup also fetches the rows that follow its key. They cost little, and show that the keys in
// between do not exist, which is what inserts ask.
constexpr size_t kLookupBytes = 2 << 10;
constexpr size_t kLargeScanBytes = 128 << 10;

}  // namespace

Status RemoteReadView::Renew(Lsn lsn) {
  const bool moves = lsn != point_.lsn;
  // The snapshot must not drop out of the leases for a moment if the view stays at it.
  std::unique_ptr<SnapshotHold> hold = moves ? nullptr : std::move(hold_);
  Release();
  hold_ = std::move(hold);
  if (lsn > parts_.progress.applied())
    return FailedPrecondition("cannot read at LSN {}: this instance has not received it yet", lsn);
  point_.lsn = lsn;
  return point_.in_window && moves ? CheckWindowIncludesLsn() : OkStatus();
}

Status RemoteReadView::CheckWindowIncludesLsn() {
  Status status = FetchBlock(KeyRange::Of(kLocalKeysEnd), /*backward=*/false, 0).status();
  if (!status.ok()) point_.lsn = Lsn();
  return status;
}

void RemoteReadView::Release() {
  kept_.clear();
  prefetched_.clear();
  hold_.reset();
  if (hits_ > 0) parts_.hits.fetch_add(std::exchange(hits_, 0), std::memory_order_relaxed);
}

std::unique_ptr<RowCursor> RemoteReadView::NewCursor(std::string_view begin, std::string_view end) {
  return std::make_unique<RemoteCursor>(*this, KeyRange{std::string(begin), std::string(end)});
}

Status RemoteReadView::Sample(std::string_view begin, std::string_view end, size_t keys,
                              KeySample* sample) {
  HoldSnapshot();
  return parts_.fetcher.Sample({point_, {std::string(begin), std::string(end)}, keys}, sample);
}

// ---- blocks ----

const RowBlock* RemoteReadView::Keep(RowBlockPtr block) {
  if (kept_.empty() || kept_.back() != block) kept_.push_back(std::move(block));
  return kept_.back().get();
}

void RemoteReadView::HoldSnapshot() {
  if (hold_ == nullptr && !point_.in_window)
    hold_ = parts_.snapshots->Hold(point_.lsn, ConnectionId(0));
}

RowBlockPtr RemoteReadView::FindInCache(const KeyPosition& position) const {
  return point_.in_window ? nullptr : parts_.cache.Find(position);
}

const RowBlock* RemoteReadView::FindBlock(const KeyPosition& position) {
  const bool is_in_last = !kept_.empty() && kept_.back()->range().Contains(position) &&
                          kept_.back()->IsValidAt(point_.lsn);
  if (!is_in_last) {
    RowBlockPtr cached = FindInCache(position);
    if (cached == nullptr || !cached->IsValidAt(point_.lsn)) return nullptr;
    Keep(std::move(cached));
  }
  ++hits_;
  return kept_.back().get();
}

StatusOr<const RowBlock*> RemoteReadView::FetchBlock(KeyRange range, bool backward,
                                                     size_t max_bytes) {
  const SharedWorkScope shared;  // The block outlives the statement.
  HoldSnapshot();
  ASSIGN_OR_RETURN(RowBlockPtr block,
                   parts_.fetcher.Scan({point_, std::move(range), backward, max_bytes}));
  if (!point_.in_window) {
    parts_.cache.Insert(block, max_bytes < kLargeScanBytes ? RangeCache::Admission::kAlways
                                                           : RangeCache::Admission::kIfRoom);
  }
  return Keep(std::move(block));
}

// ---- single rows ----

std::optional<bool> RemoteReadView::FindRow(std::string_view key, RowView* row) {
  if (!kept_.empty() && kept_.back()->range().Contains(key)) {
    if (const auto found = kept_.back()->Find(key, point_.lsn, row)) return found;
  }
  const auto prefetched = std::ranges::lower_bound(
      prefetched_, key, {},
      [](const RowBlockPtr& block) { return std::string_view(block->range().begin); });
  const bool is_prefetched = prefetched != prefetched_.end() && (*prefetched)->range().begin == key;
  RowBlockPtr block = is_prefetched ? *prefetched : FindInCache({key});
  if (block == nullptr) return std::nullopt;
  const std::optional<bool> found = block->Find(key, point_.lsn, row);
  if (found.has_value()) Keep(std::move(block));
  return found;
}

StatusOr<bool> RemoteReadView::Get(std::string_view key, RowView* row) {
  if (key.size() > kMaxUserKeyBytes) return false;
  if (const std::optional<bool> found = FindRow(key, row)) {
    ++hits_;
    return *found;
  }
  wants_prefetch_ = true;
  KeyRange range = {std::string(key), point_.in_window ? "" : parts_.cache.NextBound(key)};
  ASSIGN_OR_RETURN(const RowBlock* const block,
                   FetchBlock(std::move(range), /*backward=*/false, kLookupBytes));
  return *block->Find(key, point_.lsn, row);
}

/// A failure is ignored, because the lookups will meet it again.
void RemoteReadView::Prefetch(std::span<const std::string> keys) {
  GetRequest request = {point_};
  RowView row;
  for (const std::string& key : keys) {
    // The range of a single key ends at a longer one, at which a later scan may start.
    if (key.size() < kMaxUserKeyBytes && !FindRow(key, &row).has_value())
      request.keys.push_back(key);
  }
  wants_prefetch_ = !request.keys.empty();
  if (request.keys.empty()) return;
  std::ranges::sort(request.keys);
  request.keys.erase(std::unique(request.keys.begin(), request.keys.end()), request.keys.end());
  const SharedWorkScope shared;
  HoldSnapshot();
  prefetched_ = parts_.fetcher.Get(request).value_or(std::vector<RowBlockPtr>());
  if (point_.in_window) return;
  for (const RowBlockPtr& block : prefetched_)
    parts_.cache.Insert(block, RangeCache::Admission::kAlways);
}

}  // namespace sixfold::storage::remote

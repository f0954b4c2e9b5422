#include "storage/node/apply/recent_feeder.h"

#include <absl/cleanup/cleanup.h>

#include <cstring>
#include <span>
#include <utility>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/placement/placement.h"

namespace sixfold::storage {

namespace {

constexpr size_t kApplyRoundBytes = 1 << 20;
constexpr size_t kReplayReadBytes = 4 << 20;
constexpr size_t kMaxCachedBytes = 2 * kMaxAheadBytes;

}  // namespace

uint64_t LogFingerprint(const Uuid& volume, Epoch epoch, Lsn end, uint64_t batch_checksum) {
  char bytes[sizeof(volume.bytes) + 2 * sizeof(uint64_t)];
  std::memcpy(bytes, volume.bytes.data(), sizeof(volume.bytes));
  StoreFixed(bytes + sizeof(volume.bytes), epoch.value());
  StoreFixed(bytes + sizeof(volume.bytes) + sizeof(uint64_t), end.value());
  return Checksum64({bytes, sizeof(bytes)}, batch_checksum);
}

Status RecentFeeder::Reset(Lsn base_applied, std::string_view base_directory) {
  assembler_ = RecordAssembler();
  ready_.Clear();
  next_ready_ = 0;
  in_use_.clear();
  from_log_.clear();
  position_ = changes_from_ = base_applied;
  dropped_.clear();
  group_changes_.clear();
  Status status = recent_->Reset(base_applied, base_directory);
  // The layer would lack the changes between its old position and the new one.
  if (!status.ok()) recent_->MarkCorrupt(status);
  return status;
}

void RecentFeeder::CacheBatch(const SharedBatch& batch) {
  if (batch.header.first_lsn < position_) return;
  if (!cached_.empty() && batch.header.first_lsn <= cached_.back().header.first_lsn) {
    if (cached_.back().header.checksum == batch.header.checksum) return;
    SIM_MARK("a remembered batch is overtaken");
    cached_.clear();  // The batches were resent or truncated. The log is authoritative.
  }
  cached_.push_back(batch);
  if (batch.header.end_lsn - cached_.front().header.first_lsn > kMaxCachedBytes)
    cached_.pop_front();
}

StatusOr<bool> RecentFeeder::Advance(CopyHost* copy) {
  CHECK(copy != nullptr || in_round());
  RefundOverflow();
  if (MustWait()) return false;
  Lsn limit;
  if (copy != nullptr)
    limit = applies_unwritten_ ? copy->state().vdl() : copy->state().applicable();
  const Lsn before = position_;
  if (!in_round()) {
    open_before_round_ = assembler_.oldest_open_part();
    RETURN_IF_ERROR(Gather(*copy, limit));
  }
  RETURN_IF_ERROR(ApplySlice());
  return !ready_.records.empty() || (position_ > before && limit > position_);
}

void RecentFeeder::RefundOverflow() {
  if (!recent_->full()) return overflow_.Clear();
  if (recent_->bytes() < layer_bytes_) overflow_.Refund(layer_bytes_ - recent_->bytes());
  layer_bytes_ = recent_->bytes();
}

Status RecentFeeder::Gather(CopyHost& copy, Lsn limit) {
  const std::deque<BatchEntry>& index = copy.log().index();
  auto entry = std::lower_bound(index.begin(), index.end(), position_,
                                [](const BatchEntry& e, Lsn lsn) { return e.first < lsn; });
  // Skipping a gap would hide its changes from every reader in this AZ.
  if (entry != index.end()) CHECK_LE(entry->prev_end, std::max(position_, kFirstLogLsn));
  size_t bytes = 0;
  for (; entry != index.end() && entry->end <= limit && bytes < kApplyRoundBytes; ++entry) {
    while (!cached_.empty() && cached_.front().header.first_lsn < entry->first) cached_.pop_front();
    // The index is authoritative, because a new epoch may have truncated a cached batch.
    if (cached_.empty() || cached_.front().header.checksum != entry->checksum) {
      return in_use_.empty() ? GatherFromLog(copy, entry->first, limit) : OkStatus();
    }
    in_use_.push_back(std::move(cached_.front()));
    cached_.pop_front();
    const BatchView batch =
        BatchView::Verified(in_use_.back().header, in_use_.back().padded->view());
    RETURN_IF_ERROR(AddBatch(batch, entry->end));
    bytes += batch.bytes().size();
  }
  return OkStatus();
}

Status RecentFeeder::GatherFromLog(CopyHost& copy, Lsn from, Lsn limit) {
  SIM_MARK("the recent layer is fed from the log");
  RETURN_IF_ERROR(copy.log().Read(from, std::min(limit, copy.state().applicable()),
                                  kReplayReadBytes, &from_log_));
  for (std::string_view rest = from_log_; !rest.empty();) {
    ASSIGN_OR_RETURN(const BatchView batch, BatchView::Parse(rest));
    rest.remove_prefix(batch.bytes().size());
    RETURN_IF_ERROR(AddBatch(batch, batch.header().end_lsn));
  }
  return OkStatus();
}

Status RecentFeeder::AddBatch(const BatchView& batch, Lsn end) {
  const size_t before = ready_.records.size();
  const uint64_t part_bytes = assembler_.part_bytes();
  // The round ends before a batch that fails, so it must not keep any of the batch's records.
  absl::Cleanup discard = [&] {
    ready_.records.erase(ready_.records.begin() + static_cast<ptrdiff_t>(before),
                         ready_.records.end());
    ready_.group_changes.clear();
  };
  RETURN_IF_ERROR(assembler_.Add(batch, &ready_));
  const auto records = std::span(ready_.records).subspan(before);
  std::vector<DroppedPrefix> dropped;
  for (const AssembledRecord& each : records) {
    if (each.record.dropped_count() == 0) continue;
    ASSIGN_OR_RETURN(const auto prefixes, each.record.DroppedPrefixes());
    for (const std::string_view prefix : prefixes)
      dropped.push_back({std::string(prefix), each.lsn});
  }
  std::move(discard).Cancel();

  // A large transaction is charged part by part, or it would use up the allowance in one step. Its
  // row versions will take about half as much again as its log records.
  if (IsOverflowing()) overflow_.Charge((assembler_.part_bytes() - part_bytes) * 3 / 2);
  for (GroupChange& change : std::exchange(ready_.group_changes, {}))
    group_changes_.push_back(std::move(change));
  dropped_.insert(dropped_.end(), dropped.begin(), dropped.end());
  for (const AssembledRecord& each : records)
    if (each.record.changes_catalog()) NotePlacementRow(each.record);
  position_ = end;
  const BatchHeader& header = batch.header();
  fingerprint_ = LogFingerprint(header.volume, header.epoch, end, header.checksum);
  return OkStatus();
}

/// The writer logs a placement as a record of its own.
void RecentFeeder::NotePlacementRow(const RecordView& record) {
  Mutation first;
  if (record.mutations().Next(&first) && first.key == kPlacementKey) placement_row_ = first.value;
}

/// Applies the next slice of the round. A slice that fails is retried by the next call, because
/// none of it may be missing when a later LSN is published.
Status RecentFeeder::ApplySlice() {
  records_.clear();
  const size_t first = next_ready_;
  size_t bytes = 0;
  for (; next_ready_ < ready_.records.size() && bytes < kApplyRoundBytes; ++next_ready_) {
    const AssembledRecord& ready = ready_.records[next_ready_];
    if (ready.lsn <= recent_->applied()) continue;
    records_.push_back({ready.lsn, ready.record.changes_catalog(), ready.record.mutations()});
    bytes += ready.record.bytes().size();
  }
  const bool last = next_ready_ == ready_.records.size();
  const bool is_charged = IsOverflowing() && ready_.parts.empty();
  const size_t bytes_before = recent_->bytes();
  Status status;
  if (!last) {
    status = recent_->ApplySlice(records_);
  } else if (position_ > recent_->applied()) {
    status = recent_->Apply(records_, position_, fingerprint_);
  }
  layer_bytes_ = recent_->bytes();
  if (is_charged) overflow_.Charge(layer_bytes_ - std::min(layer_bytes_, bytes_before));
  if (!status.ok()) {
    SIM_MARK("a round is applied again");
    next_ready_ = first;
  }
  if (!status.ok() || !last) return status;
  ready_.Clear();
  next_ready_ = 0;
  in_use_.clear();
  from_log_.clear();
  return OkStatus();
}

std::vector<DroppedPrefix> RecentFeeder::Dropped(Lsn from, Lsn to) const {
  std::vector<DroppedPrefix> dropped;
  for (const DroppedPrefix& d : dropped_) {
    if (d.lsn > from && d.lsn <= to) dropped.push_back(d);
  }
  return dropped;
}

std::vector<GroupChange> RecentFeeder::GroupChanges(Lsn from, Lsn to) const {
  std::vector<GroupChange> changes;
  for (const GroupChange& change : group_changes_) {
    if (change.lsn > from && change.lsn <= to) changes.push_back(change);
  }
  return changes;
}

void RecentFeeder::ForgetCheckpointed(Lsn lsn) {
  lsn = std::min(lsn, checkpoint_limit());
  changes_from_ = std::max(changes_from_, lsn);
  std::erase_if(dropped_, [&](const DroppedPrefix& d) { return d.lsn <= lsn; });
  std::erase_if(group_changes_, [&](const GroupChange& change) { return change.lsn <= lsn; });
}

}  // namespace sixfold::storage

#include "storage/node/disk/disk_space_monitor.h"

#include <algorithm>
#include <utility>

#include "core/base/log.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kMeasureEveryMs = 100;
constexpr uint64_t kFullAfterFailureMs = 1'000;  // This exceeds the delay between two attempts.
constexpr uint64_t kMinReserveBytes = 4 << 20;
constexpr uint64_t kLastReserveStepBytes = 1 << 20;
constexpr uint64_t kMarginBytes = 2 << 20;  // The free space per copy that commits may never use.
// A copy becomes full below the first amount of room, and stays full below the second.
constexpr uint64_t kFullBelowBytes = 256 << 10;
constexpr uint64_t kFullUntilBytes = 1 << 20;
constexpr uint64_t kUnlimitedFromBytes = uint64_t{4} << 30;  // This exceeds any transaction.

uint64_t SaturatingMinus(uint64_t a, uint64_t b) { return a - std::min(a, b); }

/// Log is recycled by whole segments, so that much may have to be checkpointed to free any.
uint64_t LargestReserveBytes(uint64_t segment_bytes) {
  return kMinReserveBytes + 2 * segment_bytes;
}

/// Returns the room below which a copy frees all the space that it can. Another copy on the file
/// system may have released its reserve, and stays full until there is this much room.
uint64_t LowBelowBytes(uint64_t segment_bytes) {
  return LargestReserveBytes(segment_bytes) / 2 + kFullUntilBytes;
}

/// Returns the bytes of log that have not been checkpointed yet. A difference of LSNs would
/// overstate them, because every epoch skips a range.
uint64_t CheckpointBacklogBytes(CopyHost& host) {
  const std::deque<BatchEntry>& index = host.log().index();
  auto entry = std::ranges::upper_bound(index, host.base_applied(), {}, &BatchEntry::end);
  uint64_t bytes = 0;
  while (entry != index.end()) {
    const auto next_epoch =
        std::ranges::upper_bound(entry, index.end(), entry->epoch, {}, &BatchEntry::epoch);
    bytes += std::prev(next_epoch)->end - entry->first;
    entry = next_epoch;
  }
  return bytes;
}

}  // namespace

uint64_t SpaceLeftToOwner(uint64_t segment_bytes) {
  return LargestReserveBytes(segment_bytes) + segment_bytes + kMarginBytes;
}

std::string DescribeFullDisk(const CopySlot& slot) {
  if (slot.space.data_available_bytes != UINT64_MAX) {
    return fmt::format(
        "No space left on one of the disks of {} (see `sixfoldctl disk list`). Free some space, "
        "add a disk, or drop or truncate a table; the copy resumes by itself",
        slot.directory);
  }
  return fmt::format(
      "No space left on the disk of {}. Free some space, enlarge the disk, or drop or truncate a "
      "table; the copy resumes by itself",
      slot.directory);
}

DiskSpaceMonitor::DiskSpaceMonitor(Disk& disk, const std::vector<std::unique_ptr<CopySlot>>& slots,
                                   uint64_t segment_bytes,
                                   std::array<uint32_t, 2> copies_on_file_system,
                                   bool borrows_disks)
    : disk_(disk), slots_(slots), segment_bytes_(segment_bytes), borrows_disks_(borrows_disks) {
  for (size_t n = 0; n < accounts_.size(); ++n) accounts_[n].copies = copies_on_file_system[n];
}

bool DiskSpaceMonitor::Tick(uint64_t now_ms, const CopySlot* served, Lsn last_drop) {
  if (now_ms < next_ms_) return false;
  next_ms_ = now_ms + kMeasureEveryMs;
  for (const auto& slot : slots_) {
    Account& account = accounts_[slot->number];
    // A disk that fails or disappears is noticed by the log and by CopySwitch.
    if (!slot->online() || !Measure(*slot, account, now_ms, last_drop).ok())
      account = {.copies = account.copies};
    UpdateLagging(*slot, served);
  }
  return true;
}

Status DiskSpaceMonitor::Measure(CopySlot& slot, Account& account, uint64_t now_ms, Lsn last_drop) {
  SegmentLog& segments = slot.host->log();
  const uint64_t wanted =
      std::min(kMinReserveBytes + segments.bytes_on_disk(), LargestReserveBytes(segment_bytes_));
  if (!account.reserve_known) RETURN_IF_ERROR(ResizeReserve(slot, account, wanted));
  if (std::exchange(slot.space.write_failed, false) || absl::IsResourceExhausted(segments.room())) {
    account.last_failure_ms = now_ms;
    const uint64_t held = account.reserve_bytes;
    if (held > 0)
      RETURN_IF_ERROR(ResizeReserve(slot, account, held > kLastReserveStepBytes ? held / 2 : 0));
  }
  const bool failing =
      account.last_failure_ms != 0 && now_ms < account.last_failure_ms + kFullAfterFailureMs;

  ASSIGN_OR_RETURN(const DiskSpace space, disk_.Space(slot.directory));
  const uint64_t backlog = slot.log_only() ? 0 : CheckpointBacklogBytes(*slot.host);
  const uint64_t missing = SaturatingMinus(wanted, account.reserve_bytes);
  const uint64_t share = space.available_bytes / account.copies;
  const uint64_t margin = kMarginBytes + (borrows_disks_ ? SpaceLeftToOwner(segment_bytes_) : 0);
  // The next checkpoint may write everything to one data mount.
  const uint64_t room =
      std::min(SaturatingMinus(share, missing + backlog + margin) / 2,
               SaturatingMinus(slot.space.data_available_bytes, backlog + margin));
  if (borrows_disks_ && share <= LargestReserveBytes(segment_bytes_) + kMarginBytes)
    RETURN_IF_ERROR(ProtectOwner(slot, account, space.available_bytes, now_ms, last_drop));
  const bool full = failing || room < (slot.space.full() ? kFullUntilBytes : kFullBelowBytes);
  if (!full && missing > 0) RETURN_IF_ERROR(ResizeReserve(slot, account, wanted));
  if (!full) account.owner_bytes.reset();

  account.room_bytes = full ? 0 : room < kUnlimitedFromBytes ? room : SpaceReport::kUnlimited;
  const bool low = room < std::max(backlog, LowBelowBytes(segment_bytes_));
  SetLevel(slot, full ? SpaceLevel::kFull : low ? SpaceLevel::kLow : SpaceLevel::kAmple);
  return OkStatus();
}

/// Holds back the writes to a base store on a borrowed disk, unless its own reserve pays for them.
Status DiskSpaceMonitor::ProtectOwner(CopySlot& slot, Account& account, uint64_t available_bytes,
                                      uint64_t now_ms, Lsn last_drop) {
  if (!account.owner_bytes.has_value() && slot.serves() && last_drop > slot.host->base_applied()) {
    account.owner_bytes = available_bytes;
    return ResizeReserve(slot, account, 0);
  }
  if (available_bytes <= account.owner_bytes.value_or(UINT64_MAX))
    slot.space.retry_at_ms = now_ms + kFullAfterFailureMs;
  return OkStatus();
}

Status DiskSpaceMonitor::ResizeReserve(const CopySlot& slot, Account& account, uint64_t bytes) {
  ASSIGN_OR_RETURN(account.reserve_bytes, disk_.ResizeReserve(slot.directory + "/reserve", bytes));
  account.reserve_known = true;
  return OkStatus();
}

void DiskSpaceMonitor::SetLevel(CopySlot& slot, SpaceLevel level) {
  const bool was_full = slot.space.full();
  slot.space.level = level;
  slot.host->log().SetLowOnSpace(slot.space.low());
  if (slot.serves()) slot.base->SetSpaceLevel(level);
  if (slot.space.full() == was_full) return;
  if (was_full) {
    log::Info("copy {} at {}: its disk has free space again", slot.id(), slot.directory);
  } else {
    log::Warning("copy {}: {}", slot.id(), DescribeFullDisk(slot));
  }
}

/// Readers were moved to the sibling by an earlier tick, so none starts a read on this base store.
void DiskSpaceMonitor::UpdateLagging(CopySlot& slot, const CopySlot* served) {
  const bool sibling_is_served = served != nullptr && served != &slot && served->serves();
  const bool behind = sibling_is_served && slot.serves() &&
                      slot.host->base_applied() < served->host->base_applied();
  slot.space.lagging = behind && (slot.space.full() || slot.space.lagging);
}

bool DiskSpaceMonitor::ShouldServeSibling(const CopySlot& served) const {
  const CopySlot& sibling = *slots_[1 - served.number];
  if (!served.space.full() || !served.serves() || !sibling.serves() || sibling.space.lagging)
    return false;
  return !sibling.space.full() || sibling.host->base_applied() > served.host->base_applied();
}

SpaceReport DiskSpaceMonitor::Report() const {
  SpaceReport report;
  for (const auto& slot : slots_) {
    if (slot->id() != CopyId())
      report.copies.push_back({slot->id(), accounts_[slot->number].room_bytes, slot->directory});
  }
  return report;
}

}  // namespace sixfold::storage

#include "storage/node/probe_service.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kDiskProbeIntervalMs = 1'000;
constexpr uint64_t kDiskProbeValidMs = 2'000;
constexpr uint64_t kReportedStallMs = 1'000;
/// Allows for rounding, and for clocks that run at slightly different rates.
constexpr uint64_t kLeaseMarginMs = 5;

}  // namespace

void ProbeService::OnPromise(Epoch epoch) {
  if (epoch <= epoch_) return;
  epoch_ = epoch;
  progress_ms_ = clock_.MonotonicMillis();
  reports_progress_ = false;
}

void ProbeService::OnVdl(Lsn vdl) {
  if (!reports_progress_ || vdl <= vdl_) return;
  vdl_ = vdl;
  progress_ms_ = clock_.MonotonicMillis();
}

ProbeReply ProbeService::Answer(const Probe& probe) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  const bool is_writer = probe.epoch != Epoch() && probe.epoch >= std::max(epoch_, lease_epoch_);
  if (is_writer) {
    progress_ms_ = std::max(progress_ms_, now_ms - std::min(now_ms, probe.stalled_ms));
    reports_progress_ = probe.stalled_ms < kReportedStallMs;
  }
  if (probe.lease_ms == 0 && probe.epoch == lease_epoch_) lease_end_ms_ = 0;
  const bool grants = is_writer && probe.lease_ms != 0 && GrantLease(probe, now_ms);
  ProbeReply reply{.epoch = epoch_,
                   .silent_ms = serving_.writer_silence_ms(),
                   .stalled_ms = now_ms - progress_ms_,
                   .padded = probe.padded};
  const bool acknowledges = serving_.apply_status().backpressure_ms == 0;
  uint64_t least_overdue_ms = UINT64_MAX;
  for (const auto& slot : copies_.slots()) {
    if (!slot->online()) continue;
    const CopyState& state = slot->host->state();
    if (grants && state.promised() <= probe.epoch) reply.granting.push_back(slot->id());
    if (!slot->serves_log()) continue;
    const uint64_t overdue_ms = ProbeDisk(*slot, now_ms);
    least_overdue_ms = std::min(least_overdue_ms, overdue_ms);
    if (acknowledges && overdue_ms == 0 && state.tail().end >= serving_.writer_vdl())
      reply.writable.push_back(slot->id());
  }
  reply.read_stall_ms = ReadStallMs(least_overdue_ms);
  probed_ms_ = now_ms;
  return reply;
}

bool ProbeService::GrantLease(const Probe& probe, uint64_t now_ms) {
  CHECK_GE(probe.epoch, std::max(epoch_, lease_epoch_));  // Invariant 1.
  if (now_ms < started_ms_ + probe.lease_ms + kLeaseMarginMs) return false;
  if (probe.epoch != lease_epoch_ && now_ms < lease_end_ms_) return false;
  lease_epoch_ = probe.epoch;
  lease_end_ms_ = now_ms + probe.lease_ms + kLeaseMarginMs;
  return true;
}

uint64_t ProbeService::ProbeDisk(CopySlot& slot, uint64_t now_ms) {
  DiskActivity& disk = disks_.at(slot.number);
  const uint64_t writes = slot.host->completed_writes();
  if (writes > std::exchange(disk.writes, writes)) disk.written_ms = probed_ms_;
  if (now_ms - disk.written_ms >= kDiskProbeIntervalMs) slot.host->WriteProbe();
  return now_ms - std::min(now_ms, disk.written_ms + kDiskProbeValidMs);
}

/// An AZ applies only the log that one of its copies has stored.
uint64_t ProbeService::ReadStallMs(uint64_t disk_overdue_ms) const {
  if (!serving_.readable()) return UINT64_MAX;
  return std::max(disk_overdue_ms, serving_.apply_status().FailoverStallMs());
}

}  // namespace sixfold::storage

#include "storage/node/placement/log_follower.h"

#include <algorithm>

#include "core/base/log.h"
#include "storage/placement/placement.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kFollowTimeoutMs = 300;  // It doubles with each timeout, for a slow network.
constexpr size_t kFollowDoublingsMax = 4;
constexpr uint64_t kFollowAwayMs = 30'000;
constexpr uint64_t kFollowBacklogBytes = 32 << 20;  // A copy with more unwritten log takes none.
constexpr uint64_t kFollowGapBytes = 1 << 20;       // A copy that is further behind is not awaited.

}  // namespace

LogFollower::LogFollower(const NodeSeams& seams, const NodeOptions& options, CopySet& copies,
                         ServingState& serving)
    : seams_(seams),
      copies_(copies),
      serving_(serving),
      links_(
          seams.network, seams.clock, {options.cluster_id, "storage " + options.az},
          [&copies] { return copies.volume(); }, options.peers),
      reader_(links_, seams.clock,
              {.first_daemon = options.az_index,
               .return_after_ms = kFollowAwayMs,
               .timeout_ms = kFollowTimeoutMs,
               .timeout_doublings = kFollowDoublingsMax,
               .follows = true}) {
  CHECK_EQ(options.peers.size(), kPlacementAzs);
}

void LogFollower::Tick() {
  links_.KeepConnected();
  reader_.Tick();
  if (!reader_.busy()) SendRequest();
}

std::vector<CopyHost*> LogFollower::Receivers() const {
  std::vector<CopyHost*> receivers;
  for (const auto& slot : copies_.slots()) {
    if (slot->serves_log() && slot->host->log().unwritten_bytes() < kFollowBacklogBytes)
      receivers.push_back(slot->host.get());
  }
  return receivers;
}

void LogFollower::SendRequest() {
  Lsn lowest = kMaxLsn, highest;
  for (const CopyHost* copy : Receivers()) {
    lowest = std::min(lowest, copy->state().vdl());
    highest = std::max(highest, copy->state().vdl());
  }
  if (lowest == kMaxLsn || links_.greeted() == 0) return;
  const Lsn from = skips_slower_copy_ || highest - lowest > kFollowGapBytes ? highest : lowest;
  reader_.Read(from, [this](const LogReply& reply) { OnLog(reply); });
}

void LogFollower::OnLog(const LogReply& reply) {
  if (!reply.answered) return;
  skips_slower_copy_ = reply.result == FetchResult::kRecycled;
  if (const Status appended = Append(reply); !appended.ok()) {
    log::Warning("discarded log from {}: {}", links_.peers()[reply.daemon]->address,
                 ToString(appended));
    reader_.Leave(reply.daemon);
  } else if (reply.result == FetchResult::kOk) {
    SendRequest();  // After a failure, the next tick does that.
  }
  seams_.disk.Flush();
  serving_.AdvanceRecent();
}

Status LogFollower::Append(const LogReply& reply) {
  if (reply.has_writer || reply.vdl > serving_.writer_vdl())
    serving_.RecordWriterProgress(std::max(reply.epoch, serving_.writer_epoch()), reply.vdl,
                                  seams_.clock.MonotonicNanos());
  const std::vector<CopyHost*> receivers = Receivers();
  for (std::string_view rest = reply.batches; !rest.empty();) {
    ASSIGN_OR_RETURN(const BatchView view, BatchView::Parse(rest));
    RETURN_IF_ERROR(view.CheckRecords());
    if (view.header().volume != copies_.volume())
      return InvalidArgument("the batch belongs to another volume");
    rest.remove_prefix(view.bytes().size());
    const SharedBatch batch = SharedBatch::CopyOf(view);
    bool accepted = false;
    for (CopyHost* copy : receivers)
      accepted |= copy->OnPeerBatch(batch, reply.vdl) <= CopyState::AppendVerdict::kDuplicate;
    if (!accepted && !receivers.empty()) return Unavailable("it does not continue the node's log");
    serving_.feeder().CacheBatch(batch);
    for (CopyHost* copy : receivers) copy->log().Expedite();
  }
  return OkStatus();
}

}  // namespace sixfold::storage

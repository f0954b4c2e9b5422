#include "storage/node/scrub/log_scrub.h"

#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

constexpr size_t kPieceBytes = 1 << 20;
constexpr uint64_t kAnswerLimitMs = 5'000;

}  // namespace

LogScrub::LogScrub(const Clock& clock, const ScrubOptions& options, const CopySet& copies,
                   ServingState& serving, PeerLinks& links, PeerCatchUp& catch_up)
    : clock_(clock),
      options_(options),
      copies_(copies),
      serving_(serving),
      links_(links),
      catch_up_(catch_up) {
  links_.AddClient(*this);
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (ScrubProgress& progress : progress_) progress.next_ms = now_ms + options_.FirstMs();
}

void LogScrub::Tick() {
  if (!serving_.started()) return;
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (const auto& slot : copies_.slots()) ScrubSlot(*slot, progress_[slot->number], now_ms);
}

void LogScrub::ScrubSlot(CopySlot& slot, ScrubProgress& progress, uint64_t now_ms) {
  if (progress.reading) return;
  if (!slot.serves_log()) {
    progress.in_pass = false;
    progress.corrupt.clear();
    progress.tag = 0;
    return;
  }
  if (!progress.corrupt.empty()) return RepairNext(slot, progress, now_ms);
  if (slot.log_suspect != Lsn()) {
    progress.in_pass = true;
    progress.next = std::exchange(slot.log_suspect, Lsn());
    progress.end = slot.host->state().applicable();
    progress.next_ms = now_ms;
  }
  if (now_ms < progress.next_ms || !(progress.in_pass || Begin(slot, progress, now_ms))) return;
  ReadNext(slot, progress, now_ms);
}

bool LogScrub::Begin(CopySlot& slot, ScrubProgress& progress, uint64_t now_ms) {
  if (options_.interval_ms == 0) return false;
  progress.in_pass = true;
  progress.next = Lsn();
  progress.end = slot.host->state().applicable();
  CheckSuperblock(slot);
  return true;
}

void LogScrub::CheckSuperblock(CopySlot& slot) {
  // The repair is counted only once it is durable, so that the count never overstates the disk.
  if (!slot.host->RepairSuperblock([&slot] { ++slot.corruptions_repaired; })) return;
  SIM_MARK("a corrupt superblock is rewritten");
  ++slot.corruptions_found;
  log::Warning("copy {}: its superblock is corrupt on disk; rewriting it from memory", slot.id());
}

void LogScrub::ReadNext(CopySlot& slot, ScrubProgress& progress, uint64_t now_ms) {
  auto piece = std::make_shared<LogPiece>(
      slot.host->log().PieceAt(progress.next, progress.end, kPieceBytes));
  if (piece->batches.empty()) {
    progress.in_pass = false;
    ++progress.passes;
    progress.next_ms = now_ms + std::max<uint64_t>(options_.interval_ms, 1);
    return;
  }
  progress.next = piece->batches.back().end;
  progress.next_ms = now_ms + options_.PauseMs(progress.next - piece->batches.front().first);
  progress.reading = true;
  auto corruption = std::make_shared<LogCorruption>();
  // The piece refers to a file of the home thread, so it must be released on that thread.
  serving_.checkpoint_thread().Run(
      [raw = piece.get(), corruption] { *corruption = FindCorruption(*raw); },
      [this, &slot, &progress, piece, corruption, alive = alive_] {
        if (!*alive) return;
        progress.reading = false;
        const uint64_t pause_ms =
            serving_.checkpoint_thread().budget().DeferAfterLastStep() / 1'000;
        progress.next_ms = std::max(progress.next_ms, clock_.MonotonicMillis() + pause_ms);
        if (slot.serves_log()) OnRead(slot, progress, *piece, *corruption);
      });
}

void LogScrub::OnRead(CopySlot& slot, ScrubProgress& progress, const LogPiece& piece,
                      const LogCorruption& corruption) {
  for (const BatchEntry& entry : corruption.batches) {
    if (!slot.host->log().Holds(entry)) continue;  // It was truncated or recycled meanwhile.
    ++slot.corruptions_found;
    progress.corrupt.push_back(entry);
  }
  progress.peers_tried = 0;
  if (!corruption.header || !slot.host->log().Holds(piece.batches.front())) return;
  SIM_MARK("a corrupt segment header is rewritten");
  ++slot.corruptions_found;
  log::Warning(
      "copy {}: the header of the log segment at LSN {} is corrupt; rewriting it from memory",
      slot.id(), piece.segment_start);
  slot.host->log().RepairHeader(piece.segment_start,
                                [&slot, host = slot.host.get()](Status written) {
                                  if (!written.ok()) return host->Fail(written);
                                  ++slot.corruptions_repaired;
                                });
}

void LogScrub::RepairNext(CopySlot& slot, ScrubProgress& progress, uint64_t now_ms) {
  if (progress.tag != 0 && now_ms < progress.requested_at_ms + kAnswerLimitMs) return;
  progress.tag = 0;
  if (!slot.host->log().Holds(progress.corrupt.front())) return progress.corrupt.pop_front();
  if (RepairFromSibling(slot, progress)) return;
  links_.KeepConnected();
  PeerLinks::Peer* const peer = links_.Next(&turn_);
  if (peer == nullptr) return;
  if (progress.peers_tried++ >= 2 * links_.peers().size()) return AbandonRepair(slot, progress);
  progress.tag = links_.NewTag();
  progress.requested_from = peer;
  progress.requested_at_ms = now_ms;
  Fetch fetch;
  fetch.tag = progress.tag;
  fetch.from = progress.corrupt.front().first;
  fetch.max_bytes = 1;  // This fetches a single batch.
  PeerLinks::SendRequest(*peer, MessageType::kFetch, fetch);
}

/// Abandons the repair of a batch. If the batch still has to be applied or checkpointed, the base
/// store is rebuilt instead.
void LogScrub::AbandonRepair(CopySlot& slot, ScrubProgress& progress) {
  const BatchEntry entry = progress.corrupt.front();
  const Lsn checkpointed = slot.host->base_applied();
  const bool unapplied =
      serving_.feeder().position() < entry.end ||
      (checkpointed < entry.end && checkpointed < serving_.feeder().complete_from());
  const bool needed = unapplied && !slot.log_only();
  log::Warning("copy {}: log batch at LSN {} is corrupt and no reachable peer has a copy; {}",
               slot.id(), entry.first,
               needed            ? "rebuilding its base store from the other copies"
               : slot.log_only() ? "a full copy that still lacks it will be rebuilt"
                                 : "the batch has already been applied");
  progress.corrupt.pop_front();
  progress.peers_tried = 0;
  if (needed) catch_up_.Rebuild(slot);
}

bool LogScrub::RepairFromSibling(CopySlot& slot, ScrubProgress& progress) {
  const BatchEntry& entry = progress.corrupt.front();
  for (const auto& other : copies_.slots()) {
    if (other.get() == &slot || !other->serves_log() || !other->host->log().Holds(entry)) continue;
    std::string batch;
    if (!other->host->log().Read(entry.first, entry.end, 1, &batch).ok()) continue;
    return Repair(slot, progress, batch, fmt::format("copy {}", other->id()));
  }
  return false;
}

/// Rewrites the first corrupt batch from `batches`. Returns false if they do not begin with that
/// batch. `from` names their source in the log message.
bool LogScrub::Repair(CopySlot& slot, ScrubProgress& progress, std::string_view batches,
                      std::string_view from) {
  const BatchEntry entry = progress.corrupt.front();
  const auto view = BatchView::Parse(batches);
  if (!view.ok() || view->header().first_lsn != entry.first ||
      view->header().checksum != entry.checksum)
    return false;
  auto padded = std::make_shared<AlignedBuffer>(view->header().padded_bytes());
  padded->Append(view->bytes());
  padded->PadToBlock();
  SIM_MARK("a corrupt batch is repaired");
  log::Warning("copy {}: log batch at LSN {} is corrupt; repairing it from {}", slot.id(),
               entry.first, from);
  progress.corrupt.pop_front();
  progress.peers_tried = 0;
  slot.host->log().RepairBatch(std::move(padded), entry,
                               [&slot, host = slot.host.get()](Status written) {
                                 if (!written.ok()) return host->Fail(written);
                                 ++slot.corruptions_repaired;
                               });
  return true;
}

bool LogScrub::OnReply(PeerLinks::Peer& peer, MessageType, uint64_t tag, std::string_view body) {
  for (const auto& slot : copies_.slots()) {
    ScrubProgress& progress = progress_[slot->number];
    if (progress.tag != tag || progress.requested_from != &peer) continue;
    progress.tag = 0;
    const auto reply = FetchReply::Decode(body);
    if (!reply.ok() || !slot->serves_log() || progress.corrupt.empty()) return true;
    if (slot->host->log().Holds(progress.corrupt.front()))
      (void)Repair(*slot, progress, reply->batches, "AZ " + peer.hello.az);
    return true;
  }
  return false;
}

void LogScrub::OnDisconnect(PeerLinks::Peer& peer) {
  for (ScrubProgress& progress : progress_) {
    if (progress.requested_from == &peer) progress.tag = 0;
  }
}

}  // namespace sixfold::storage

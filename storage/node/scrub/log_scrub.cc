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
  links_.AddUser(*this);
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (Place& place : places_) place.next_ms = now_ms + options_.FirstMs();
}

void LogScrub::Tick() {
  if (!serving_.started()) return;
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (const auto& slot : copies_.slots()) Look(*slot, places_[slot->number], now_ms);
}

void LogScrub::Look(CopySlot& slot, Place& place, uint64_t now_ms) {
  if (place.reading) return;
  if (!slot.serves()) {
    place.passing = false;
    place.damaged.clear();
    place.tag = 0;
    return;
  }
  if (!place.damaged.empty()) return MendNext(slot, place, now_ms);
  if (slot.log_suspect != Lsn()) {
    place.passing = true;
    place.next = std::exchange(slot.log_suspect, Lsn());
    place.end = slot.host->state().applicable();
    place.next_ms = now_ms;
  }
  if (now_ms < place.next_ms || !(place.passing || Begin(slot, place, now_ms))) return;
  ReadNext(slot, place, now_ms);
}

bool LogScrub::Begin(CopySlot& slot, Place& place, uint64_t now_ms) {
  if (options_.interval_ms == 0) return false;
  place.passing = true;
  place.next = Lsn();
  place.end = slot.host->state().applicable();
  CheckSuperblock(slot);
  return true;
}

void LogScrub::CheckSuperblock(CopySlot& slot) {
  // The repair is counted only once it is durable, so that the count never overstates the disk.
  if (!slot.host->MendSuperblock([&slot] { ++slot.corruptions_repaired; })) return;
  SIM_MARK("a corrupt superblock is rewritten");
  ++slot.corruptions_found;
  log::Warning("copy {}: its superblock is corrupt on disk; rewriting it from memory", slot.id());
}

void LogScrub::ReadNext(CopySlot& slot, Place& place, uint64_t now_ms) {
  auto piece =
      std::make_shared<LogPiece>(slot.host->log().PieceAt(place.next, place.end, kPieceBytes));
  if (piece->batches.empty()) {
    place.passing = false;
    ++place.passes;
    place.next_ms = now_ms + std::max<uint64_t>(options_.interval_ms, 1);
    return;
  }
  place.next = piece->batches.back().end;
  place.next_ms = now_ms + options_.PauseMs(place.next - piece->batches.front().first);
  place.reading = true;
  auto damage = std::make_shared<LogDamage>();
  // The piece refers to a file of the home thread, so it must be released on that thread.
  serving_.drainer().RunInBackground([raw = piece.get(), damage] { *damage = FindDamage(*raw); },
                                     [this, &slot, &place, piece, damage, alive = alive_] {
                                       if (!*alive) return;
                                       place.reading = false;
                                       if (slot.serves()) OnRead(slot, place, *piece, *damage);
                                     });
}

void LogScrub::OnRead(CopySlot& slot, Place& place, const LogPiece& piece,
                      const LogDamage& damage) {
  for (const BatchEntry& entry : damage.batches) {
    if (!slot.host->log().Holds(entry)) continue;  // It was truncated or recycled meanwhile.
    ++slot.corruptions_found;
    place.damaged.push_back(entry);
  }
  place.peers_asked = 0;
  if (!damage.header || !slot.host->log().Holds(piece.batches.front())) return;
  SIM_MARK("a corrupt segment header is rewritten");
  ++slot.corruptions_found;
  log::Warning(
      "copy {}: the header of the log segment at LSN {} is corrupt; rewriting it from memory",
      slot.id(), piece.segment_start);
  slot.host->log().MendHeader(piece.segment_start, [&slot, host = slot.host.get()](Status written) {
    if (!written.ok()) return host->Fail(written);
    ++slot.corruptions_repaired;
  });
}

void LogScrub::MendNext(CopySlot& slot, Place& place, uint64_t now_ms) {
  if (place.tag != 0 && now_ms < place.asked_ms + kAnswerLimitMs) return;
  place.tag = 0;
  if (!slot.host->log().Holds(place.damaged.front())) return place.damaged.pop_front();
  if (MendFromSibling(slot, place)) return;
  links_.KeepConnected();
  PeerLinks::Peer* const peer = links_.Next(&turn_);
  if (peer == nullptr) return;
  if (place.peers_asked++ >= 2 * links_.peers().size()) return GiveUp(slot, place);
  place.tag = links_.NewTag();
  place.asked = peer;
  place.asked_ms = now_ms;
  Fetch fetch;
  fetch.tag = place.tag;
  fetch.from = place.damaged.front().first;
  fetch.max_bytes = 1;  // This fetches a single batch.
  PeerLinks::Ask(*peer, MessageType::kFetch, fetch);
}

/// Abandons the repair of a batch. If the batch still has to be applied or checkpointed, the base
/// store is rebuilt instead.
void LogScrub::GiveUp(CopySlot& slot, Place& place) {
  const BatchEntry entry = place.damaged.front();
  const Lsn drained = slot.host->base_applied();
  const bool needed = serving_.feeder().position() < entry.end ||
                      (drained < entry.end && drained < serving_.feeder().complete_from());
  log::Warning("copy {}: log batch at LSN {} is corrupt and no reachable peer has a copy; {}",
               slot.id(), entry.first,
               needed ? "rebuilding its base store from the other copies"
                      : "the batch has already been applied");
  place.damaged.pop_front();
  place.peers_asked = 0;
  if (needed) catch_up_.Rebuild(slot);
}

bool LogScrub::MendFromSibling(CopySlot& slot, Place& place) {
  const BatchEntry& entry = place.damaged.front();
  for (const auto& other : copies_.slots()) {
    if (other.get() == &slot || !other->serves() || !other->host->log().Holds(entry)) continue;
    std::string batch;
    if (!other->host->log().Read(entry.first, entry.end, 1, &batch).ok()) continue;
    return Mend(slot, place, batch, fmt::format("copy {}", other->id()));
  }
  return false;
}

/// Rewrites the first corrupt batch from `batches`. Returns false if they do not begin with that
/// batch. `from` names their source in the log message.
bool LogScrub::Mend(CopySlot& slot, Place& place, std::string_view batches, std::string_view from) {
  const BatchEntry entry = place.damaged.front();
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
  place.damaged.pop_front();
  place.peers_asked = 0;
  slot.host->log().MendBatch(std::move(padded), entry,
                             [&slot, host = slot.host.get()](Status written) {
                               if (!written.ok()) return host->Fail(written);
                               ++slot.corruptions_repaired;
                             });
  return true;
}

bool LogScrub::OnAnswer(PeerLinks::Peer& peer, MessageType, uint64_t tag, std::string_view body) {
  for (const auto& slot : copies_.slots()) {
    Place& place = places_[slot->number];
    if (place.tag != tag || place.asked != &peer) continue;
    place.tag = 0;
    const auto reply = FetchReply::Decode(body);
    if (!reply.ok() || !slot->serves() || place.damaged.empty()) return true;
    if (slot->host->log().Holds(place.damaged.front()))
      (void)Mend(*slot, place, reply->batches, "AZ " + peer.hello.az);
    return true;
  }
  return false;
}

void LogScrub::OnGone(PeerLinks::Peer& peer) {
  for (Place& place : places_) {
    if (place.asked == &peer) place.tag = 0;
  }
}

}  // namespace sixfold::storage

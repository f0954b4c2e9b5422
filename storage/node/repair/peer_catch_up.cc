#include "storage/node/repair/peer_catch_up.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/node/repair/base_fetch.h"
#include "storage/node/repair/sibling_base.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kAnswerTimeoutMs = 10'000;
// After this long a base store is requested, even if some peer might still have the log.
constexpr uint64_t kHopeForLogMs = 5'000;
constexpr int kPatienceTicks = 2;  // The writer usually closes a gap by itself.
// These limit the log that a copy takes from its sibling in one tick. Commits wait for a large
// write, but a step must exceed the log that arrives in the meantime.
constexpr size_t kStepBytes = 4 << 20;
constexpr size_t kStepBesideCommitsBytes = 1 << 20;
constexpr size_t kStepsAhead = 3;
constexpr uint64_t kLogBytesWorthADrain = 16 << 20;
constexpr uint64_t kCheckpointStartMs = 200;  // A checkpoint that is due starts within this time.

}  // namespace

/// Holds the catch-up state of one slot.
struct PeerCatchUp::Need {
  CopySlot* slot = nullptr;
  Lsn seen;  // The acknowledged LSN at the last tick.
  int ticks_stuck = 0;
  uint64_t tag = 0;  // The tag of the outstanding request, or 0.
  Peer* asked = nullptr;
  uint64_t asked_at_ms = 0;
  size_t next_peer = 0;
  size_t recycled = 0;  // The number of consecutive replies that the missing log was recycled.
  // The time of the first such reply since the copy last made progress.
  uint64_t recycled_since_ms = 0;
  bool wants_base = false;
  std::unique_ptr<BaseRebuild> base;  // The running rebuild, or null.
  size_t bases_begun = 0;
  uint64_t checkpoint_wait_until_ms = 0;  // For the sibling's checkpoint; 0 if none was requested.
  Lsn log_from = kMaxLsn;  // After a rebuild from the sibling, its log is needed from here on.
};

PeerCatchUp::PeerCatchUp(const NodeSeams& seams, const NodeOptions& options, CopySet& copies,
                         ServingState& serving, SessionSet& sessions, PeerLinks& links)
    : seams_(seams),
      options_(options),
      copies_(copies),
      serving_(serving),
      sessions_(sessions),
      links_(links) {
  links_.AddUser(*this);
  for (const auto& slot : copies_.slots()) {
    needs_.push_back(std::make_unique<Need>());
    needs_.back()->slot = slot.get();
    needs_.back()->wants_base = !slot->out && (slot->host == nullptr || slot->rebuilding);
  }
}

PeerCatchUp::~PeerCatchUp() = default;

bool PeerCatchUp::Leave(CopySlot& slot) {
  // A rebuild of the other copy may be reading this copy's files.
  Need &need = *needs_[slot.number], &other = *needs_[1 - slot.number];
  const bool is_read = other.base != nullptr && other.base->peer() == nullptr;
  if (need.base != nullptr && need.base->writing()) return false;
  if (is_read && other.base->writing()) return false;
  if (is_read) other.base.reset();
  need.base.reset();
  need.log_from = kMaxLsn;
  need.tag = 0;
  need.wants_base = false;
  need.ticks_stuck = 0;
  return true;
}

void PeerCatchUp::Enter(CopySlot& slot) {
  needs_[slot.number]->wants_base = slot.host == nullptr || slot.rebuilding;
}

bool PeerCatchUp::Rebuild(CopySlot& slot) {
  return !std::exchange(needs_[slot.number]->wants_base, true);
}

void PeerCatchUp::Tick() {
  came_bytes_ = serving_.heard_vdl() - heard_vdl_;
  heard_vdl_ = serving_.heard_vdl();
  bool wanted = false;
  for (const auto& need : needs_) {
    Look(*need->slot);
    wanted |= need->wants_base || need->ticks_stuck >= kPatienceTicks;
  }
  if (!wanted) return;
  links_.KeepConnected();
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  for (const auto& need : needs_) {
    if (need->tag != 0 && now_ms - need->asked_at_ms > kAnswerTimeoutMs) need->tag = 0;
    if (need->base != nullptr) TendBase(*need);
    if (need->tag != 0 || need->base != nullptr || need->slot->out) continue;
    if (need->wants_base) {
      if (now_ms >= need->slot->space.retry_at_ms) BeginBase(*need->slot, *need);
    } else if (need->ticks_stuck >= kPatienceTicks && !TakeFromSibling(*need->slot)) {
      AskForLog(*need->slot, *need);
    }
  }
}

/// Advances a running rebuild. Preallocates log segments for the log that arrives meanwhile, so
/// that they are ready when the base store is.
void PeerCatchUp::TendBase(Need& need) {
  const Lsn image = need.base->image();
  if (image != Lsn() && heard_vdl_ > image && !need.slot->out)
    need.slot->host->log().MakeRoom(heard_vdl_ - image + options_.log.segment_bytes);
  if (!need.base->Tick()) need.base.reset();
}

size_t PeerCatchUp::StepBytes() const {
  if (came_bytes_ == 0) return kStepBytes;
  return std::clamp<size_t>(kStepsAhead * came_bytes_, kStepBesideCommitsBytes, kStepBytes);
}

/// Counts the ticks for which the copy has been missing log without making progress.
void PeerCatchUp::Look(CopySlot& slot) {
  Need& need = *needs_[slot.number];
  if (!slot.takes_part() || need.wants_base || !slot.host->health().ok()) {
    need.ticks_stuck = 0;
    return;
  }
  CopyState& state = slot.host->state();
  const bool lacks = state.acknowledged() < std::max(state.vdl_heard(), serving_.heard_vdl());
  const bool moves = state.acknowledged() != need.seen || state.writes_under_way();
  need.seen = state.acknowledged();
  if (need.log_from != kMaxLsn) need.log_from = lacks ? state.applicable() : kMaxLsn;
  if (!lacks) {
    need.ticks_stuck = 0;
    need.recycled_since_ms = 0;
  } else if (!moves) {
    ++need.ticks_stuck;
  }
}

void PeerCatchUp::OnGone(Peer& peer) {
  for (const auto& need : needs_) {
    if (need->asked == &peer) need->tag = 0;
    if (need->base != nullptr) need->base->OnGone(peer);
  }
}

bool PeerCatchUp::OnAnswer(Peer& peer, MessageType type, uint64_t tag, std::string_view body) {
  for (const auto& need : needs_) {
    if (need->base != nullptr && need->base->OnAnswer(peer, tag, body)) return true;
    if (need->tag != tag || need->asked != &peer) continue;
    const auto reply = FetchReply::Decode(body);
    if (reply.ok()) OnLog(*need->slot, *need, *reply);
    return true;
  }
  return false;
}

/// Copies missing log from the other copy of this AZ, which is the nearest source. Returns false if
/// that copy cannot supply it.
bool PeerCatchUp::TakeFromSibling(CopySlot& slot) {
  if (slot.host->state().writes_under_way()) return true;  // The last step is still being written.
  const Lsn from = slot.host->state().applicable();
  for (const auto& other : copies_.slots()) {
    if (other.get() == &slot || !other->serves()) continue;
    const Lsn vdl = other->host->state().given_to_peers();
    if (vdl <= from || other->host->log().start() > from) continue;
    std::string batches;
    const Status status = other->host->log().Read(from, vdl, StepBytes(), &batches);
    if (!status.ok()) {
      log::Warning("copy {}: cannot read its log for the other copy of the AZ: {}", other->id(),
                   ToString(status));
      other->log_suspect = from;
      continue;
    }
    if (batches.empty()) continue;
    SIM_MARK("log from the sibling");
    TakeBatches(slot, batches, vdl);
    return true;
  }
  return false;
}

void PeerCatchUp::AskForLog(CopySlot& slot, Need& need) {
  Peer* const peer = links_.Next(&need.next_peer);
  if (peer == nullptr) return;
  need.tag = links_.NewTag();
  need.asked = peer;
  need.asked_at_ms = seams_.clock.MonotonicMillis();
  Fetch fetch;
  fetch.tag = need.tag;
  fetch.from = slot.host->state().applicable();
  PeerLinks::Ask(*peer, MessageType::kFetch, fetch);
}

void PeerCatchUp::OnLog(CopySlot& slot, Need& need, const FetchReply& reply) {
  need.tag = 0;
  if (slot.host == nullptr) return;
  if (reply.result != FetchResult::kOk && reply.result != FetchResult::kRecycled) return;
  if (reply.batches.empty()) {
    if (reply.result == FetchResult::kRecycled) return NoteRecycled(slot, need, reply.log_start);
    need.recycled = 0;
    return;
  }
  need.recycled = need.recycled_since_ms = 0;
  const Lsn before = slot.host->state().tail().end;
  TakeBatches(slot, reply.batches, reply.vdl);
  // Request the next piece at once, while this one is being written.
  if (slot.host->state().tail().end > before) need.ticks_stuck = kPatienceTicks;
}

/// Handles a reply that the missing log was recycled. Another peer may still have it, such as the
/// one that supplied the base store. The wait is limited, because the peers that have not recycled
/// it may be as far behind as this copy, and then never give a definite answer.
void PeerCatchUp::NoteRecycled(CopySlot& slot, Need& need, Lsn log_start) {
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  if (need.recycled_since_ms == 0) need.recycled_since_ms = now_ms;
  if (++need.recycled < links_.greeted() && now_ms < need.recycled_since_ms + kHopeForLogMs) return;
  need.recycled = need.recycled_since_ms = 0;
  log::Info(
      "copy {}: its peers have recycled the log that it needs (their log starts at LSN {}, its "
      "own ends at LSN {}); rebuilding its base store from the other copies",
      slot.host->state().copy(), log_start, slot.host->state().applicable());
  SIM_MARK("peers recycled the log that is missing");
  need.wants_base = true;
}

void PeerCatchUp::TakeBatches(CopySlot& slot, std::string_view batches, Lsn vdl) {
  while (!batches.empty()) {
    auto view = BatchView::Parse(batches);
    if (!view.ok())
      return log::Warning("copy {}: discarded invalid log from another copy: {}", slot.id(),
                          ToString(view.status()));
    batches.remove_prefix(view->bytes().size());
    auto padded = std::make_shared<AlignedBuffer>(view->header().padded_bytes());
    padded->Append(view->bytes());
    padded->PadToBlock();
    const auto verdict = slot.host->OnPeerBatch({view->header(), std::move(padded)}, vdl);
    if (verdict > CopyState::AppendVerdict::kDuplicate) break;
  }
  seams_.disk.Flush();
  copies_.MarkChanged();
}

/// Formats an empty directory as a copy with a new id. It counts toward no quorum until it has been
/// rebuilt and admitted.
void PeerCatchUp::Adopt(CopySlot& slot) {
  for (const auto& peer : links_.peers()) {
    if (!peer->greeted || peer->hello.copies.empty()) continue;
    const Membership* newest = &peer->hello.copies[0].membership;
    for (const CopyReport& report : peer->hello.copies) {
      if (report.membership.NewerThan(*newest)) newest = &report.membership;
    }
    copies_.SetVolumeIfUnknown(peer->hello.volume);
    const CopyId id(1000 + seams_.random.Next64() % (uint64_t{1} << 40));
    const Status formatted = CopyHost::Format(seams_.disk, slot.directory,
                                              {copies_.volume(), options_.cluster_id, options_.az},
                                              id, CopyStanding::kRebuilding, *newest);
    if (const Status opened = formatted.ok() ? copies_.OpenCopy(slot) : formatted; !opened.ok()) {
      const std::string reason = fmt::format("cannot create a new copy: {}", MessageOf(opened));
      if (std::exchange(slot.waits_for, reason) != reason)
        log::Error("{}: {}", slot.directory, reason);
      return;
    }
    slot.waits_for.clear();
    slot.base.reset();
    slot.rebuilding = true;
    log::Warning("{} holds no copy; rebuilding it there as copy {}", slot.directory, id);
    // Make the writer reconnect, so that it requests a promise from the new copy.
    sessions_.CloseWriters(Unavailable("a copy came online, so the writer must reconnect"));
    return;
  }
}

void PeerCatchUp::BeginBase(CopySlot& slot, Need& need) {
  if (slot.host == nullptr) Adopt(slot);
  if (slot.host == nullptr || !serving_.started()) {
    if (slot.host != nullptr) {
      const Status started = serving_.Start();
      if (!started.ok()) log::Error("cannot serve the volume: {}", ToString(started));
    }
    return;
  }
  if (!slot.rebuilding) {
    // The base store is about to be discarded, so no reader or checkpoint may use it.
    if (serving_.drainer().busy()) return;
    slot.rebuilding = true;
    serving_.ChooseServedCopy();
  }
  need.log_from = kMaxLsn;
  // Alternate between the sibling and the peers. The sibling's base store may be corrupt, or older
  // than what this copy has acknowledged.
  const CopySlot& sibling = copies_.sibling(slot);
  if (need.bases_begun % 2 == 0 && sibling.serves()) {
    if (serving_.drainer().busy() || DrainsFirst(sibling, need)) return;
    ++need.bases_begun;
    if (CopyFrom(sibling, slot, need)) return;
  }
  Peer* const peer = links_.Next(&need.next_peer);
  if (peer == nullptr) return;
  ++need.bases_begun;
  need.base = std::make_unique<BaseFetch>(
      BaseRebuild::Context{seams_, copies_, serving_}, links_, slot, *peer,
      [this, &slot, &need](Lsn image) { FinishBase(slot, need, image); });
}

/// Returns true while the rebuild should wait for a checkpoint of the sibling. Whatever the
/// sibling's base store lacks would be written twice here, to the log and then to the base store.
bool PeerCatchUp::DrainsFirst(const CopySlot& sibling, Need& need) {
  const CopyHost& host = *sibling.host;
  const bool lacks_much = host.state().applicable() > host.base_applied() + kLogBytesWorthADrain;
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  if (lacks_much && need.checkpoint_wait_until_ms == 0) {
    serving_.drainer().DrainSoon();
    need.checkpoint_wait_until_ms = now_ms + options_.drain.age_min_ms + kCheckpointStartMs;
  }
  if (lacks_much && now_ms < need.checkpoint_wait_until_ms) return true;
  need.checkpoint_wait_until_ms = 0;
  return false;
}

bool PeerCatchUp::CopyFrom(const CopySlot& sibling, CopySlot& slot, Need& need) {
  serving_.drainer().DrainForPeer();
  auto rebuild =
      SiblingBase::Begin({seams_, copies_, serving_}, slot, sibling,
                         [this, &slot, &need](Lsn image) { FinishBase(slot, need, image); });
  if (rebuild == nullptr) return false;
  need.log_from = rebuild->image();
  need.base = std::move(rebuild);
  return true;
}

/// Without this pin, the next checkpoint would recycle the log.
Lsn PeerCatchUp::LogPin() const {
  Lsn pin = kMaxLsn;
  for (const auto& need : needs_) pin = std::min(pin, need->log_from);
  return pin;
}

void PeerCatchUp::FinishBase(CopySlot& slot, Need& need, Lsn image) {
  log::Info("copy {}: base store rebuilt up to LSN {}; catching up from the log",
            slot.host->state().copy(), image);
  slot.host->OnRebuilt(image);
  slot.rebuilding = false;
  slot.waits_for.clear();
  slot.answer = AckState::kGap;  // It has missed the batches that were sent during the rebuild.
  need.wants_base = false;
  need.ticks_stuck = kPatienceTicks;
  need.recycled = 0;
  need.bases_begun = 0;
  // Ask the source first. It retains the log after its image, which others may have recycled.
  for (size_t i = 0; i < links_.peers().size(); ++i) {
    if (links_.peers()[i].get() == need.base->peer()) need.next_peer = i;
  }
  SIM_MARK("a base is rebuilt");
  serving_.ResetRecentIfStranded();
  copies_.MarkChanged();
}

}  // namespace sixfold::storage

#include "storage/node/repair/peer_catch_up.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/node/disk/copy_seed.h"
#include "storage/node/repair/base_fetch.h"
#include "storage/node/repair/empty_base.h"
#include "storage/node/repair/sibling_base.h"
#include "storage/node/state/mounts.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kAnswerTimeoutMs = 10'000;
// After this long a base store is requested, even if some peer might still have the log.
constexpr uint64_t kLogSearchTimeoutMs = 5'000;
constexpr uint64_t kPeerVdlPollMs = 2'000;
constexpr int kStalledTicks = 2;  // The writer usually closes a gap by itself.
// These limit the log that a copy takes from its sibling in one tick. Commits wait for a large
// write, but a step must exceed the log that arrives in the meantime.
constexpr size_t kStepBytes = 4 << 20;
constexpr size_t kThrottledStepBytes = 1 << 20;
constexpr size_t kStepsAhead = 3;
constexpr uint64_t kMinBacklogForCheckpointBytes = 16 << 20;
constexpr uint64_t kCheckpointStartMs = 200;  // A checkpoint that is due starts within this time.

}  // namespace

/// Holds the catch-up state of one slot.
struct PeerCatchUp::CatchUp {
  CatchUp(CopySlot& copy, PeerLinks& links, const Clock& clock)
      : slot(&copy), reader(links, clock, {.timeout_ms = kAnswerTimeoutMs}) {}

  CopySlot* slot;
  LogReader reader;
  Lsn seen;  // The acknowledged LSN at the last tick.
  int ticks_stuck = 0;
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
                         ServingState& serving, SessionSet& sessions, PeerLinks& links,
                         const LogOnlyKeeper& log_only)
    : seams_(seams),
      options_(options),
      copies_(copies),
      serving_(serving),
      sessions_(sessions),
      links_(links),
      log_only_(log_only) {
  links_.AddClient(*this);
  for (const auto& slot : copies_.slots()) {
    catch_ups_.push_back(std::make_unique<CatchUp>(*slot, links_, seams_.clock));
    catch_ups_.back()->wants_base = !slot->offline && (slot->host == nullptr || slot->rebuilding);
  }
}

PeerCatchUp::~PeerCatchUp() = default;

bool PeerCatchUp::TakeOffline(CopySlot& slot) {
  // A rebuild of the other copy may be reading this copy's files.
  CatchUp &catch_up = *catch_ups_[slot.number], &other = *catch_ups_[1 - slot.number];
  const bool is_read = other.base != nullptr && other.base->peer() == nullptr;
  if (catch_up.base != nullptr && catch_up.base->writing()) return false;
  if (is_read && other.base->writing()) return false;
  if (is_read) other.base.reset();
  catch_up.base.reset();
  catch_up.log_from = kMaxLsn;
  catch_up.reader.Cancel();
  catch_up.wants_base = false;
  catch_up.ticks_stuck = 0;
  return true;
}

void PeerCatchUp::OnCopyOnline(CopySlot& slot) {
  catch_ups_[slot.number]->wants_base = slot.host == nullptr || slot.rebuilding;
}

bool PeerCatchUp::Rebuild(CopySlot& slot) {
  slot.base_corrupt = true;
  return !std::exchange(catch_ups_[slot.number]->wants_base, true);
}

void PeerCatchUp::LearnVdlFromPeers() {
  if (!serving_.started() || serving_.writer_silence_ms() < kPeerVdlPollMs) return;
  if (const uint64_t now_ms = seams_.clock.MonotonicMillis(); now_ms >= next_vdl_poll_ms_) {
    next_vdl_poll_ms_ = now_ms + kPeerVdlPollMs;
    links_.KeepConnected();
    links_.RefreshReports();
  }
  for (const auto& peer : links_.peers()) {
    // A copy that has lost log reports a VDL above its end, which nobody may be able to supply.
    for (const CopyReport& report : peer->hello.copies)
      if (peer->greeted && report.vdl <= report.tail.end) serving_.RecordVdl(report.vdl);
  }
}

void PeerCatchUp::Tick() {
  LearnVdlFromPeers();
  new_log_bytes_ = serving_.writer_vdl() - writer_vdl_;
  writer_vdl_ = serving_.writer_vdl();
  bool wanted = false;
  for (const auto& catch_up : catch_ups_) {
    CheckProgress(*catch_up->slot);
    // A finished rebuild holds a read transaction on its source until TickRebuild() destroys it.
    wanted |=
        catch_up->wants_base || catch_up->base != nullptr || catch_up->ticks_stuck >= kStalledTicks;
  }
  if (!wanted) return;
  links_.KeepConnected();
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  for (const auto& catch_up : catch_ups_) {
    catch_up->reader.Tick();
    if (catch_up->base != nullptr) TickRebuild(*catch_up);
    if (catch_up->reader.busy() || catch_up->base != nullptr || catch_up->slot->offline) continue;
    if (catch_up->wants_base) {
      if (now_ms >= catch_up->slot->space.retry_at_ms) BeginRebuild(*catch_up->slot, *catch_up);
    } else if (catch_up->ticks_stuck >= kStalledTicks && !CopyLogFromSibling(*catch_up->slot)) {
      RequestLog(*catch_up->slot, *catch_up);
    }
  }
}

/// Advances a running rebuild. Preallocates log segments for the log that arrives meanwhile, so
/// that they are ready when the base store is.
void PeerCatchUp::TickRebuild(CatchUp& catch_up) {
  const Lsn image = catch_up.base->image();
  if (image != Lsn() && writer_vdl_ > image && !catch_up.slot->offline)
    catch_up.slot->host->log().MakeRoom(writer_vdl_ - image + options_.log.segment_bytes);
  if (!catch_up.base->Tick()) catch_up.base.reset();
}

size_t PeerCatchUp::StepBytes() const {
  if (new_log_bytes_ == 0) return kStepBytes;
  return std::clamp<size_t>(kStepsAhead * new_log_bytes_, kThrottledStepBytes, kStepBytes);
}

/// Counts the ticks for which the copy has been missing log without making progress.
void PeerCatchUp::CheckProgress(CopySlot& slot) {
  CatchUp& catch_up = *catch_ups_[slot.number];
  if (!slot.online() || catch_up.wants_base || !slot.host->health().ok()) {
    catch_up.ticks_stuck = 0;
    return;
  }
  CopyState& state = slot.host->state();
  const bool lacks = state.acknowledged() < std::max(state.known_vdl(), serving_.writer_vdl());
  const bool moves = state.acknowledged() != catch_up.seen || state.writes_in_flight();
  catch_up.seen = state.acknowledged();
  if (catch_up.log_from != kMaxLsn) catch_up.log_from = lacks ? state.applicable() : kMaxLsn;
  if (!lacks) {
    catch_up.ticks_stuck = 0;
    catch_up.recycled_since_ms = 0;
  } else if (!moves) {
    ++catch_up.ticks_stuck;
  }
}

void PeerCatchUp::OnDisconnect(Peer& peer) {
  for (const auto& catch_up : catch_ups_) {
    if (catch_up->base != nullptr) catch_up->base->OnDisconnect(peer);
  }
}

bool PeerCatchUp::OnReply(Peer& peer, MessageType type, uint64_t tag, std::string_view body) {
  for (const auto& catch_up : catch_ups_) {
    if (catch_up->base != nullptr && catch_up->base->OnReply(peer, tag, body)) return true;
  }
  return false;
}

/// Copies missing log from the other copy of this AZ, which is the nearest source. Returns false if
/// that copy cannot supply it.
bool PeerCatchUp::CopyLogFromSibling(CopySlot& slot) {
  if (slot.host->state().writes_in_flight()) return true;  // The last step is still being written.
  const Lsn from = slot.host->state().applicable();
  for (const auto& other : copies_.slots()) {
    if (other.get() == &slot || !other->serves_log()) continue;
    const Lsn vdl = other->host->state().peer_read_limit();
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
    AppendBatches(slot, batches, vdl);
    return true;
  }
  return false;
}

void PeerCatchUp::RequestLog(CopySlot& slot, CatchUp& catch_up) {
  catch_up.reader.Read(
      slot.host->state().applicable(),
      [this, &slot, &catch_up](const LogReply& reply) { OnLog(slot, catch_up, reply); });
}

void PeerCatchUp::OnLog(CopySlot& slot, CatchUp& catch_up, const LogReply& reply) {
  if (!reply.answered) return;
  // The peers take turns, so one whose log this copy rejects cannot stall it.
  catch_up.reader.Leave(reply.daemon);
  if (slot.host == nullptr) return;
  if (reply.result != FetchResult::kOk && reply.result != FetchResult::kRecycled) return;
  if (reply.batches.empty()) {
    if (reply.result == FetchResult::kRecycled)
      return OnLogRecycled(slot, catch_up, reply.log_start);
    catch_up.recycled = 0;
    return;
  }
  catch_up.recycled = catch_up.recycled_since_ms = 0;
  const Lsn before = slot.host->state().tail().end;
  AppendBatches(slot, reply.batches, reply.vdl);
  // Request the next piece at once, while this one is being written.
  if (slot.host->state().tail().end > before) catch_up.ticks_stuck = kStalledTicks;
}

/// Handles a reply that the missing log was recycled. Another peer may still have it, such as the
/// one that supplied the base store. The wait is limited, because the peers that have not recycled
/// it may be as far behind as this copy, and then never give a definite answer.
void PeerCatchUp::OnLogRecycled(CopySlot& slot, CatchUp& catch_up, Lsn log_start) {
  // An additional node may have the last replica of a range. One first node's word is not enough.
  if (options_.spread.additional && links_.greeted() < 2) return;
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  if (catch_up.recycled_since_ms == 0) catch_up.recycled_since_ms = now_ms;
  if (++catch_up.recycled < links_.greeted() &&
      now_ms < catch_up.recycled_since_ms + kLogSearchTimeoutMs)
    return;
  catch_up.recycled = catch_up.recycled_since_ms = 0;
  log::Info(
      "copy {}: its peers have recycled the log that it needs (their log starts at LSN {}, its "
      "own ends at LSN {}); rebuilding its {} from the other copies",
      slot.host->state().copy(), log_start, slot.host->state().applicable(),
      slot.log_only() ? "log" : "base store");
  SIM_MARK("peers recycled the log that is missing");
  catch_up.wants_base = true;
}

void PeerCatchUp::AppendBatches(CopySlot& slot, std::string_view batches, Lsn vdl) {
  while (!batches.empty()) {
    auto view = BatchView::Parse(batches);
    if (const Status valid = view.ok() ? view->CheckRecords() : view.status(); !valid.ok())
      return log::Warning("copy {}: discarded invalid log from another copy: {}", slot.id(),
                          ToString(valid));
    batches.remove_prefix(view->bytes().size());
    const auto verdict = slot.host->OnPeerBatch(SharedBatch::CopyOf(*view), vdl);
    if (verdict > CopyState::AppendVerdict::kDuplicate) break;
  }
  seams_.disk.Flush();
  copies_.MarkChanged();
  // Batches that the copy already had are now known to be durable, and no completion follows.
  if (!slot.host->state().writes_in_flight()) serving_.AdvanceRecent();
}

/// Formats an empty directory as a copy with a new id. It counts toward no quorum until it has been
/// rebuilt and admitted.
void PeerCatchUp::CreateCopy(CopySlot& slot) {
  for (const auto& peer : links_.peers()) {
    if (!peer->greeted || peer->hello.copies.empty()) continue;
    const Membership* newest = &peer->hello.copies[0].membership;
    for (const CopyReport& report : peer->hello.copies) {
      if (report.membership.NewerThan(*newest)) newest = &report.membership;
    }
    copies_.SetVolumeIfUnknown(peer->hello.volume);
    const CopyId id = NewCopyId(seams_.random.Next64());
    Superblock first =
        CopyHost::FirstSuperblock({copies_.volume(), options_.cluster_id, options_.az}, id,
                                  MembershipState::kRebuilding, *newest);
    first.lineage = peer->hello.lineage;
    first.role = options_.RoleOfNewCopy(slot.number);
    Status formatted = ProtectClusterDirectory(options_, slot.directory);
    if (formatted.ok()) formatted = CopyHost::Format(seams_.disk, slot.directory, first);
    if (const Status opened = formatted.ok() ? copies_.OpenCopy(slot) : formatted; !opened.ok()) {
      const std::string reason = fmt::format("cannot create a new copy: {}", MessageOf(opened));
      if (std::exchange(slot.blocked_reason, reason) != reason)
        log::Error("{}: {}", slot.directory, reason);
      return;
    }
    slot.blocked_reason.clear();
    slot.base.reset();
    slot.rebuilding = true;
    log::Warning("{} holds no copy; rebuilding a copy there, with ID {}", slot.directory, id);
    // Make the writer reconnect, so that it requests a promise from the new copy.
    sessions_.CloseWriters(Unavailable("a copy came online, so the writer must reconnect"));
    return;
  }
}

void PeerCatchUp::BeginRebuild(CopySlot& slot, CatchUp& catch_up) {
  if (slot.host == nullptr) CreateCopy(slot);
  if (slot.host == nullptr || !serving_.started()) {
    if (slot.host != nullptr) {
      const Status started = serving_.Start();
      if (!started.ok()) log::Error("cannot serve the volume: {}", ToString(started));
    }
    return;
  }
  if (slot.log_only()) return RestartLog(slot, catch_up);
  serving_.checkpointer().Hurry();
  if (!slot.rebuilding) {
    // The base store is about to be discarded, so no reader or checkpoint may use it.
    if (serving_.checkpoint_thread().busy()) return;
    slot.rebuilding = true;
    serving_.ChooseServedCopy();
  }
  catch_up.log_from = kMaxLsn;
  // Alternate between the sibling and the peers. The sibling's base store may be corrupt, or older
  // than what this copy has acknowledged.
  const CopySlot& sibling = copies_.sibling(slot);
  if (catch_up.bases_begun % 2 == 0 && sibling.serves()) {
    if (serving_.checkpoint_thread().busy() || WaitsForCheckpoint(sibling, catch_up)) return;
    ++catch_up.bases_begun;
    if (CopyFrom(sibling, slot, catch_up)) return;
  }
  Peer* const peer = catch_up.reader.TakeTurn();
  if (peer == nullptr) return;
  // A peer keeps one image for each connection, so a second fetch would cancel the sibling's.
  const BaseRebuild* const of_sibling = catch_ups_[sibling.number]->base.get();
  if (!options_.spread.additional && of_sibling != nullptr && of_sibling->peer() == peer) {
    SIM_MARK("the sibling is fetching an image from the same peer");
    return;
  }
  ++catch_up.bases_begun;
  const BaseRebuild::Context context{seams_, copies_, serving_};
  const auto built = [this, &slot, &catch_up](Lsn image) { FinishRebuild(slot, catch_up, image); };
  if (options_.spread.additional) {
    catch_up.base = std::make_unique<EmptyBase>(context, links_, slot, *peer, built);
  } else {
    catch_up.base = std::make_unique<BaseFetch>(context, links_, slot, *peer, built);
  }
}

/// Rebuilds a log-only copy, by discarding its log and continuing from a full copy's checkpoint.
void PeerCatchUp::RestartLog(CopySlot& slot, CatchUp& catch_up) {
  slot.rebuilding = true;
  const std::optional<Lsn> position = log_only_.RestartPosition(slot);
  if (!position.has_value() || !slot.host->idle()) return;
  SIM_MARK("a log-only copy begins a new log");
  FinishRebuild(slot, catch_up, *position);
}

/// Returns true while the rebuild should wait for a checkpoint of the sibling. Whatever the
/// sibling's base store lacks would be written twice here, to the log and then to the base store.
bool PeerCatchUp::WaitsForCheckpoint(const CopySlot& sibling, CatchUp& catch_up) {
  const CopyHost& host = *sibling.host;
  const bool lacks_much =
      host.state().applicable() > host.base_applied() + kMinBacklogForCheckpointBytes;
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  if (lacks_much && catch_up.checkpoint_wait_until_ms == 0) {
    serving_.checkpointer().ForceCheckpoint();
    catch_up.checkpoint_wait_until_ms =
        now_ms + options_.checkpoint.age_min_ms + kCheckpointStartMs;
  }
  if (lacks_much && now_ms < catch_up.checkpoint_wait_until_ms) return true;
  catch_up.checkpoint_wait_until_ms = 0;
  return false;
}

bool PeerCatchUp::CopyFrom(const CopySlot& sibling, CopySlot& slot, CatchUp& catch_up) {
  serving_.checkpointer().CheckpointForRebuild();
  auto rebuild = SiblingBase::Begin(
      {seams_, copies_, serving_}, slot, sibling,
      [this, &slot, &catch_up](Lsn image) { FinishRebuild(slot, catch_up, image); });
  if (rebuild == nullptr) return false;
  catch_up.log_from = rebuild->image();
  catch_up.base = std::move(rebuild);
  return true;
}

/// Without this pin, the next checkpoint would recycle the log.
Lsn PeerCatchUp::LogPin() const {
  Lsn pin = kMaxLsn;
  for (const auto& catch_up : catch_ups_) pin = std::min(pin, catch_up->log_from);
  return pin;
}

void PeerCatchUp::FinishRebuild(CopySlot& slot, CatchUp& catch_up, Lsn image) {
  log::Info("copy {}: {} LSN {}; catching up from the log", slot.host->state().copy(),
            slot.log_only() ? "log restarted at" : "base store rebuilt up to", image);
  slot.host->OnRebuilt(image);
  if (std::exchange(slot.base_corrupt, false)) ++slot.corruptions_repaired;
  slot.rebuilding = false;
  slot.blocked_reason.clear();
  slot.answer = AckState::kGap;  // It has missed the batches that were sent during the rebuild.
  catch_up.wants_base = false;
  catch_up.ticks_stuck = kStalledTicks;
  catch_up.recycled = 0;
  catch_up.bases_begun = 0;
  // Ask the source first. It retains the log after its image, which others may have recycled.
  for (size_t i = 0; catch_up.base != nullptr && i < links_.peers().size(); ++i) {
    if (links_.peers()[i].get() == catch_up.base->peer()) catch_up.reader.Prefer(i);
  }
  SIM_MARK("a base is rebuilt");
  serving_.ResetRecentIfStranded();
  copies_.MarkChanged();
}

}  // namespace sixfold::storage

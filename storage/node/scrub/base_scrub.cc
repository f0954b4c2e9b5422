#include "storage/node/scrub/base_scrub.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/transfer/replacement_rows.h"
#include "storage/node/scrub/copy_vote.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kStageLimitMs = 3'000;
constexpr uint64_t kBetweenSessionsMs = 200;
// The extra delay if our base stores are ahead, so that the peer can checkpoint too.
constexpr uint64_t kAheadMs = 300;
// Spaces the urgent passes if the corruption cannot be repaired.
constexpr uint64_t kBetweenUrgentPassesMs = 10'000;

std::string NameOfRange(std::string_view begin) {
  return begin.empty() ? "some of the first rows"
                       : fmt::format("some rows from key {} on", ToHex(begin));
}

}  // namespace

BaseScrub::BaseScrub(TaskLoop& loop, const Clock& clock, const ScrubOptions& options,
                     const CopySet& copies, ServingState& serving, PeerLinks& links,
                     PeerCatchUp& catch_up, RangeSources& sources)
    : loop_(loop),
      clock_(clock),
      options_(options),
      copies_(copies),
      serving_(serving),
      links_(links),
      catch_up_(catch_up),
      sources_(sources),
      next_ms_(clock.MonotonicMillis() + options.FirstMs()) {
  links_.AddClient(*this);
}

void BaseScrub::Tick() {
  if (!serving_.started() || options_.interval_ms == 0) return;
  const uint64_t now_ms = clock_.MonotonicMillis();
  TakeRequestOfReaders(now_ms);
  if (stage_ == Stage::kIdle && hold_until_ms_ != 0 && now_ms >= hold_until_ms_) return End();
  const bool works = stage_ == Stage::kReading || stage_ == Stage::kRepairing;
  if (stage_ != Stage::kIdle && !works && now_ms >= until_ms_) return End();
  if (stage_ == Stage::kAligning) return TryAlign();
  if (stage_ != Stage::kIdle || now_ms < next_ms_) return;
  session_ == 0 ? Begin() : SendRequest(CopyId());
}

/// A pass that is under way may have passed the corrupt rows. A regular pass therefore starts
/// again, and during an urgent one the request waits for its end.
void BaseScrub::TakeRequestOfReaders(uint64_t now_ms) {
  if (urgent_ || stage_ != Stage::kIdle || now_ms < next_urgent_ms_) return;
  if (serving_.feeder().recent().progress().page().scrub_requested.exchange(0) == 0) return;
  log::Warning(
      "an instance has read corrupt data in this AZ or cannot find a file; starting a scrub");
  urgent_ = true;
  position_.clear();
  undecided_ = 0;
  suspect_ = false;
  End();
}

void BaseScrub::Begin() {
  const auto serves = [](const auto& slot) { return slot->serves(); };
  if (std::none_of(copies_.slots().begin(), copies_.slots().end(), serves)) return;
  if (serving_.checkpointer().checkpointing()) return;  // It may pass the LSN of every peer.
  if (!SkipToHeldKeys()) return EndPass();
  peer_ = sources_.Next(position_, &turn_);
  if (peer_ == nullptr) return;
  begun_ms_ = clock_.MonotonicMillis();
  HoldCheckpointsIfStarved();
  SendRequest(CopyId());
}

/// If checkpoints follow each other without a gap, each passes the peer's LSN before a range has
/// been read. They are then suspended for a short time, in which a peer can overtake this AZ.
void BaseScrub::HoldCheckpointsIfStarved() {
  constexpr size_t kCheckpointsWithoutProgressMax = 3;
  const Lsn checkpointed = serving_.checkpointer().checkpointed();
  if (std::exchange(checkpointed_, checkpointed) == checkpointed) return;
  if (++checkpoints_without_progress_ < kCheckpointsWithoutProgressMax) return;
  checkpoints_without_progress_ = 0;
  hold_until_ms_ = begun_ms_ + kStageLimitMs;
  serving_.checkpointer().HoldAt(checkpointed);
}

bool BaseScrub::SkipToHeldKeys() {
  KeySet held({position_, ""});
  for (const auto& slot : copies_.slots()) {
    if (slot->serves()) held = held.Intersect(slot->base->map().held().keys());
  }
  if (held.empty()) return false;
  position_ = held.spans().front().begin;
  session_end_ = held.spans().front().end;
  return true;
}

/// Requests the hashes of the next range or, if `rows_of` names a copy, that copy's rows of the
/// current range.
void BaseScrub::SendRequest(CopyId rows_of) {
  stage_ = rows_of == CopyId() ? Stage::kRequesting : Stage::kFetching;
  until_ms_ = clock_.MonotonicMillis() + kStageLimitMs;
  tag_ = links_.NewTag();
  Compare request;
  request.tag = tag_;
  request.session = session_;
  request.copy = rows_of;
  request.begin = position_;
  request.max_bytes = options_.range_bytes;
  request.end = rows_of != CopyId() ? peer_reply_.end : session_end_;
  request.urgent = urgent_;
  PeerLinks::SendRequest(*peer_, MessageType::kCompare, request);
}

bool BaseScrub::OnReply(PeerLinks::Peer& peer, MessageType, uint64_t tag, std::string_view body) {
  if (tag != tag_ || &peer != peer_) return false;
  tag_ = 0;
  auto reply = CompareReply::Decode(body);
  if (!reply.ok() || reply->result != FetchResult::kOk) {
    End();
  } else if (stage_ == Stage::kRequesting) {
    OnHashes(std::move(*reply));
  } else if (stage_ == Stage::kFetching) {
    Repair(std::move(reply->rows), correct_hash_);
  }
  return true;
}

void BaseScrub::OnDisconnect(PeerLinks::Peer& peer) {
  if (&peer != peer_) return;
  if (stage_ == Stage::kReading || stage_ == Stage::kRepairing) {
    peer_ = nullptr;  // The running job ends the session when it finishes.
  } else {
    End();
  }
}

void BaseScrub::OnHashes(CompareReply reply) {
  peer_reply_ = std::move(reply);
  session_ = peer_reply_.session;
  stage_ = Stage::kAligning;
  if (suspect_) serving_.checkpointer().HoldAt(peer_reply_.at);
  TryAlign();
}

std::unique_ptr<CheckpointBatch> BaseScrub::ChangesSince(Lsn applied) const {
  RecentFeeder& feeder = serving_.feeder();
  if (applied < feeder.complete_from() || feeder.recent().applied() < peer_reply_.at)
    return nullptr;
  auto changes = UnverifiedBatchFromRecent(feeder.recent(), applied, peer_reply_.at);
  for (const DroppedPrefix& dropped : feeder.Dropped(applied, peer_reply_.at))
    changes->AddDropped(dropped.prefix, dropped.lsn);
  return changes;
}

/// Base stores that are already beyond the peer's LSN are not compared.
void BaseScrub::TryAlign() {
  own_.clear();
  for (const auto& slot : copies_.slots()) {
    if (!slot->serves()) continue;
    const Lsn applied = slot->base->applied_lsn();
    if (applied > peer_reply_.at) continue;
    LocalCopy& own = own_.emplace_back(LocalCopy{slot.get()});
    if (applied == peer_reply_.at) continue;
    if (!suspect_) own.changes = ChangesSince(applied);
    if (own.changes == nullptr) return own_.clear();
  }
  if (own_.empty()) {
    End();
    next_ms_ += kAheadMs;
  } else if (!serving_.checkpoint_thread().busy()) {
    Read();
  }
}

Status BaseScrub::LocalCopy::Read(std::string_view begin, const std::string& end, size_t bytes) {
  ASSIGN_OR_RETURN(const auto base, slot->base->Export());
  LogCheckpointBatch none;
  const auto read =
      DigestWithChanges(*base, changes != nullptr ? *changes : none, begin, end, bytes);
  if (absl::IsUnavailable(read.status()) || IsNotHeld(read.status())) return read.status();
  digest = read.value_or(RangeDigest{.end = end, .corruption = read.status()});
  return OkStatus();
}

void BaseScrub::Read() {
  stage_ = Stage::kReading;
  auto status = std::make_shared<Status>();
  serving_.checkpoint_thread().RunExclusive(
      [this, status] {
        for (LocalCopy& own : own_)
          status->Update(own.Read(position_, peer_reply_.end, options_.range_bytes));
      },
      [this, status, alive = alive_] {
        if (!*alive) return;
        serving_.checkpoint_thread().budget().DeferAfterLastStep();  // The peer paces this session.
        if (absl::IsUnavailable(*status)) log::Info("scrub: postponed: {}", MessageOf(*status));
        // The next step may need to run an exclusive job, and this one has not ended yet.
        loop_.Post([this, status, alive] {
          if (*alive) status->ok() && peer_ != nullptr ? CompareDigests() : End();
        });
      });
}

std::vector<BaseScrub::LocalCopy*> BaseScrub::WrongCopies(uint64_t correct_hash) {
  std::vector<LocalCopy*> wrong;
  for (LocalCopy& own : own_) {
    if (!own.slot->serves()) continue;
    if (!own.digest.corruption.ok() || own.digest.hash != correct_hash) wrong.push_back(&own);
  }
  return wrong;
}

/// This happens if a copy retains the rows of a dropped table, which the peer has already removed.
bool BaseScrub::ShortenRange() {
  std::string_view end = peer_reply_.end;
  for (const LocalCopy& own : own_) end = LowerEnd(end, own.digest.end);
  if (end == peer_reply_.end) return false;
  SIM_MARK("a scrub shortens a range");
  session_end_ = end;
  SendRequest(CopyId());
  return true;
}

void BaseScrub::CompareDigests() {
  if (ShortenRange()) return;
  std::vector<CopyVote> votes;
  for (const LocalCopy& own : own_) votes.push_back({own.digest.corruption.ok(), own.digest.hash});
  for (const ComparedCopy& copy : peer_reply_.copies) votes.push_back({copy.readable, copy.hash});
  const std::optional<uint64_t> correct_hash = MajorityHash(votes);
  const bool agrees = correct_hash.has_value() && WrongCopies(*correct_hash).empty();
  if (!agrees &&
      std::ranges::any_of(own_, [](const LocalCopy& own) { return own.changes != nullptr; })) {
    SIM_MARK("a scrub aligns the base stores to examine a difference");
    suspect_ = true;
    return SendRequest(CopyId());
  }
  if (correct_hash.has_value()) {
    undecided_ = 0;
    return agrees ? AdvanceRange() : Fetch(*correct_hash);
  }
  if (++undecided_ < links_.peers().size()) return End();  // Try another peer.
  log::Error(
      "scrub: {} differ between copies at LSN {}, and no majority shows which are correct; they "
      "were not repaired",
      NameOfRange(position_), peer_reply_.at);
  undecided_ = 0;
  AdvanceRange();
}

/// Gets the rows that have the given hash from the sibling or from the peer, and starts the repair.
void BaseScrub::Fetch(uint64_t correct_hash) {
  for (const LocalCopy& own : own_) {
    if (own.slot->serves() && own.digest.corruption.ok() && own.digest.hash == correct_hash)
      return Repair("", correct_hash);
  }
  for (const ComparedCopy& copy : peer_reply_.copies) {
    if (!copy.readable || copy.hash != correct_hash) continue;
    correct_hash_ = correct_hash;
    return SendRequest(copy.copy);
  }
  End();
}

/// Holds the repair of one range, which runs on the checkpoint thread.
struct BaseScrub::RangeRepair {
  ReplacementRows rows;
  BaseStore* from = nullptr;  // The source of the rows, unless a peer has sent them.
  struct Target {
    CopySlot* slot;
    Status corruption;  // The read error, or OK if the rows only differed.
    Status repaired;
  };
  std::vector<Target> targets;

  void Run() {
    const Status source = from != nullptr ? rows.ReadFrom(*from) : OkStatus();
    for (Target& target : targets)
      target.repaired = source.ok() ? rows.WriteTo(*target.slot->base) : source;
  }
};

void BaseScrub::Repair(std::string rows, uint64_t correct_hash) {
  if (serving_.checkpoint_thread().busy()) return End();  // A later session finds the range again.
  auto repair = std::make_shared<RangeRepair>();
  repair->rows = {position_, peer_reply_.end, correct_hash, std::move(rows)};
  for (const LocalCopy* own : WrongCopies(correct_hash)) {
    if (own->slot->base->applied_lsn() != peer_reply_.at) return End();
    // The repair discards the old row versions that readers may need.
    serving_.MoveReadersOff(*own->slot);
    repair->targets.push_back({own->slot, own->digest.corruption, {}});
  }
  for (const LocalCopy& own : own_) {
    const bool is_correct = own.digest.corruption.ok() && own.digest.hash == correct_hash;
    if (!repair->rows.chunk.empty() || !is_correct || !own.slot->serves()) continue;
    if (own.slot->base->applied_lsn() != peer_reply_.at) return End();
    repair->from = own.slot->base.get();
  }
  stage_ = Stage::kRepairing;
  serving_.checkpoint_thread().RunExclusive([repair] { repair->Run(); },
                                            [this, repair, alive = alive_] {
                                              if (*alive) OnRepaired(*repair);
                                            });
}

void BaseScrub::OnRepaired(const RangeRepair& repair) {
  for (const RangeRepair::Target& target : repair.targets) {
    CopySlot& slot = *target.slot;
    const std::string what = fmt::format(
        "copy {}: {} {}", slot.id(), NameOfRange(repair.rows.begin),
        target.corruption.ok() ? "differed from those of the other copies"
                               : fmt::format("were corrupt ({})", MessageOf(target.corruption)));
    if (target.repaired.ok()) {
      SIM_MARK("corrupt rows are repaired");
      ++slot.corruptions_found;
      ++slot.corruptions_repaired;
      log::Warning("{}; they were repaired from another copy", what);
    } else if (target.repaired.code() == StatusCode::kDataLoss) {
      ++slot.corruptions_found;
      log::Error("{}, and the repair failed: {}; rebuilding its base store from the other copies",
                 what, ToString(target.repaired));
      catch_up_.Rebuild(slot);
    } else {
      log::Warning("{}, and the repair failed: {}; the next scrub pass tries again", what,
                   ToString(target.repaired));
    }
  }
  peer_ != nullptr ? AdvanceRange() : End();
}

/// Moves on to the next range, or ends the session or the pass.
void BaseScrub::AdvanceRange() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  suspect_ = false;
  checkpoints_without_progress_ = 0;
  hold_until_ms_ = 0;
  position_ = peer_reply_.end;
  if (position_.empty()) return EndPass();
  if (position_ == session_end_ || now_ms >= begun_ms_ + options_.session_ms) return End();
  stage_ = Stage::kIdle;
  next_ms_ = now_ms + options_.PauseMs(options_.range_bytes);
}

void BaseScrub::EndPass() {
  log::Info("finished a scrub of the rows");
  ++passes_;
  position_.clear();
  End();
  const uint64_t now_ms = clock_.MonotonicMillis();
  next_ms_ = now_ms + options_.interval_ms;
  if (std::exchange(urgent_, false)) next_urgent_ms_ = now_ms + kBetweenUrgentPassesMs;
}

void BaseScrub::End() {
  stage_ = Stage::kIdle;
  peer_ = nullptr;
  session_ = 0;
  tag_ = 0;
  own_.clear();
  if (clock_.MonotonicMillis() >= hold_until_ms_) {
    hold_until_ms_ = 0;
    serving_.checkpointer().HoldAt(Lsn());
  }
  next_ms_ = clock_.MonotonicMillis() + kBetweenSessionsMs;
}

}  // namespace sixfold::storage

#include "storage/node/scrub/base_scrub.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/node/scrub/copy_vote.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kStageLimitMs = 3'000;
constexpr uint64_t kBetweenSessionsMs = 200;
// The extra delay if our base stores are ahead, so that the peer can checkpoint too.
constexpr uint64_t kAheadMs = 300;

std::string NameOfRange(std::string_view begin) {
  return begin.empty() ? "rows from the first key on"
                       : fmt::format("rows from key {} on", ToHex(begin));
}

}  // namespace

BaseScrub::BaseScrub(TaskLoop& loop, const Clock& clock, const ScrubOptions& options,
                     const CopySet& copies, ServingState& serving, PeerLinks& links,
                     PeerCatchUp& catch_up)
    : loop_(loop),
      clock_(clock),
      options_(options),
      copies_(copies),
      serving_(serving),
      links_(links),
      catch_up_(catch_up),
      next_ms_(clock.MonotonicMillis() + options.FirstMs()) {
  links_.AddUser(*this);
}

void BaseScrub::Tick() {
  if (!serving_.started() || options_.interval_ms == 0) return;
  const uint64_t now_ms = clock_.MonotonicMillis();
  const bool works = stage_ == Stage::kReading || stage_ == Stage::kMending;
  if (stage_ != Stage::kResting && !works && now_ms >= until_ms_) return End();
  if (stage_ == Stage::kMeeting) return TryMeeting();
  if (stage_ != Stage::kResting || now_ms < next_ms_) return;
  session_ == 0 ? Begin() : Ask(CopyId());
}

void BaseScrub::Begin() {
  const auto serves = [](const auto& slot) { return slot->serves(); };
  if (std::none_of(copies_.slots().begin(), copies_.slots().end(), serves)) return;
  links_.KeepConnected();
  peer_ = links_.Next(&turn_);
  if (peer_ == nullptr) return;
  begun_ms_ = clock_.MonotonicMillis();
  Ask(CopyId());
}

/// Requests the hashes of the next range or, if `rows_of` names a copy, that copy's rows of the
/// current range.
void BaseScrub::Ask(CopyId rows_of) {
  stage_ = rows_of == CopyId() ? Stage::kAsking : Stage::kFetching;
  until_ms_ = clock_.MonotonicMillis() + kStageLimitMs;
  tag_ = links_.NewTag();
  Compare question;
  question.tag = tag_;
  question.session = session_;
  question.copy = rows_of;
  question.begin = position_;
  question.max_bytes = options_.range_bytes;
  if (rows_of != CopyId()) question.end = theirs_.end;
  PeerLinks::Ask(*peer_, MessageType::kCompare, question);
}

bool BaseScrub::OnAnswer(PeerLinks::Peer& peer, MessageType, uint64_t tag, std::string_view body) {
  if (tag != tag_ || &peer != peer_) return false;
  tag_ = 0;
  auto reply = CompareReply::Decode(body);
  if (!reply.ok() || reply->result != FetchResult::kOk) {
    End();
  } else if (stage_ == Stage::kAsking) {
    OnHashes(std::move(*reply));
  } else if (stage_ == Stage::kFetching) {
    Mend(std::move(reply->rows), right_);
  }
  return true;
}

void BaseScrub::OnGone(PeerLinks::Peer& peer) {
  if (&peer != peer_) return;
  if (stage_ == Stage::kReading || stage_ == Stage::kMending) {
    peer_ = nullptr;  // The running job ends the session when it finishes.
  } else {
    End();
  }
}

void BaseScrub::OnHashes(CompareReply reply) {
  theirs_ = std::move(reply);
  session_ = theirs_.session;
  stage_ = Stage::kMeeting;
  serving_.drainer().MeetAt(theirs_.at);
  TryMeeting();
}

/// Starts reading once our base stores have been checkpointed to the peer's LSN. Those that are
/// already beyond it are not compared.
void BaseScrub::TryMeeting() {
  own_.clear();
  for (const auto& slot : copies_.slots()) {
    if (!slot->serves()) continue;
    const Lsn applied = slot->base->applied_lsn();
    if (applied < theirs_.at) return;
    if (applied == theirs_.at) own_.push_back({slot.get(), {}});
  }
  if (own_.empty()) {
    End();
    next_ms_ += kAheadMs;
  } else if (!serving_.drainer().busy()) {
    Read();
  }
}

void BaseScrub::Read() {
  stage_ = Stage::kReading;
  auto status = std::make_shared<Status>();
  serving_.drainer().RunAlone(
      [this, status] {
        std::vector<std::unique_ptr<BaseExport>> bases;
        std::vector<const BaseExport*> compared;
        for (const Own& own : own_) {
          auto base = own.slot->base->Export();
          status->Update(base.status());
          if (!base.ok()) return;
          compared.push_back(base->get());
          bases.push_back(std::move(*base));
        }
        for (size_t i = 0; i < own_.size(); ++i) {
          auto digests = DigestRange({&compared[i], 1}, position_, theirs_.end, SIZE_MAX);
          own_[i].digest = digests.ok() ? std::move(digests->front())
                                        : RangeDigest{theirs_.end, 0, digests.status()};
        }
      },
      [this, status, alive = alive_] {
        if (!*alive) return;
        // The next step may need to run an exclusive job, and this one has not ended yet.
        loop_.Post([this, status, alive] {
          if (*alive) status->ok() && peer_ != nullptr ? Judge() : End();
        });
      });
}

std::vector<BaseScrub::Own*> BaseScrub::Wrong(uint64_t right) {
  std::vector<Own*> wrong;
  for (Own& own : own_) {
    if (!own.slot->serves()) continue;
    if (!own.digest.damage.ok() || own.digest.hash != right) wrong.push_back(&own);
  }
  return wrong;
}

void BaseScrub::Judge() {
  std::vector<CopyVote> votes;
  for (const Own& own : own_) votes.push_back({own.digest.damage.ok(), own.digest.hash});
  for (const ComparedCopy& copy : theirs_.copies) votes.push_back({copy.sound, copy.hash});
  const std::optional<uint64_t> right = MostAgreed(votes);
  if (right.has_value()) {
    undecided_ = 0;
    return Wrong(*right).empty() ? GoOn() : Fetch(*right);
  }
  if (++undecided_ < links_.peers().size()) return End();  // Try another peer.
  log::Error(
      "scrub: {} differ between copies at LSN {}, and no majority shows which are correct; they "
      "were not repaired",
      NameOfRange(position_), theirs_.at);
  undecided_ = 0;
  GoOn();
}

/// Gets the rows that have the given hash from the sibling or from the peer, and starts the repair.
void BaseScrub::Fetch(uint64_t right) {
  for (const Own& own : own_) {
    if (own.slot->serves() && own.digest.damage.ok() && own.digest.hash == right)
      return Mend("", right);
  }
  for (const ComparedCopy& copy : theirs_.copies) {
    if (!copy.sound || copy.hash != right) continue;
    right_ = right;
    return Ask(copy.copy);
  }
  End();
}

/// Holds the repair of one range, which runs on the checkpoint thread.
struct BaseScrub::Mending {
  std::string begin, end;
  uint64_t right;
  std::string rows;  // If this is empty, the rows are read from `from`.
  BaseStore* from = nullptr;
  struct Patient {
    CopySlot* slot;
    Status damage;  // The read error, or OK if the rows only differed.
    Status mended;
  };
  std::vector<Patient> patients;

  void Run() {
    Status source;
    if (from != nullptr) {
      auto base = from->Export();
      auto chunk = base.ok() ? (*base)->ChunkOf(begin, end) : StatusOr<std::string>(base.status());
      source = chunk.status();
      if (chunk.ok()) rows = std::move(*chunk);
    }
    const auto hash = HashOfChunk(rows);
    if (source.ok() && (!hash.ok() || *hash != right))
      source = Unavailable("the replacement rows do not have the expected hash");
    for (Patient& patient : patients)
      patient.mended = source.ok() ? MendOne(*patient.slot->base) : source;
  }
  Status MendOne(BaseStore& base) const {
    RETURN_IF_ERROR(base.ReplaceRows(begin, end, rows));
    ASSIGN_OR_RETURN(const auto now, base.Export());
    const BaseExport* const copy = now.get();
    ASSIGN_OR_RETURN(const auto digests, DigestRange({&copy, 1}, begin, end, SIZE_MAX));
    RETURN_IF_ERROR(digests[0].damage);
    return digests[0].hash == right ? OkStatus()
                                    : Corrupt("the repaired rows read back with a different hash");
  }
};

void BaseScrub::Mend(std::string rows, uint64_t right) {
  if (serving_.drainer().busy()) return End();  // A later session finds the range again.
  auto mending = std::make_shared<Mending>();
  mending->begin = position_;
  mending->end = theirs_.end;
  mending->right = right;
  mending->rows = std::move(rows);
  for (const Own* own : Wrong(right)) {
    if (own->slot->base->applied_lsn() != theirs_.at) return End();
    // The repair discards the old row versions that readers may need.
    serving_.MoveReadersOff(*own->slot);
    mending->patients.push_back({own->slot, own->digest.damage, {}});
  }
  for (const Own& own : own_) {
    const bool is_right = own.digest.damage.ok() && own.digest.hash == right;
    if (!mending->rows.empty() || !is_right || !own.slot->serves()) continue;
    if (own.slot->base->applied_lsn() != theirs_.at) return End();
    mending->from = own.slot->base.get();
  }
  stage_ = Stage::kMending;
  serving_.drainer().RunAlone([mending] { mending->Run(); },
                              [this, mending, alive = alive_] {
                                if (*alive) OnMended(*mending);
                              });
}

void BaseScrub::OnMended(const Mending& mending) {
  for (const Mending::Patient& patient : mending.patients) {
    CopySlot& slot = *patient.slot;
    const std::string what = fmt::format(
        "copy {}: {} {}", slot.id(), NameOfRange(mending.begin),
        patient.damage.ok() ? "differed from those of the other copies"
                            : fmt::format("were corrupt ({})", MessageOf(patient.damage)));
    if (patient.mended.ok()) {
      SIM_MARK("corrupt rows are repaired");
      ++slot.corruptions_found;
      ++slot.corruptions_repaired;
      log::Warning("{}; they were repaired from another copy", what);
    } else if (patient.mended.code() == StatusCode::kDataLoss) {
      ++slot.corruptions_found;
      log::Error("{}, and the repair failed: {}; rebuilding its base store from the other copies",
                 what, ToString(patient.mended));
      catch_up_.Rebuild(slot);
    } else {
      log::Warning("{}, and the repair failed: {}; the next scrub pass tries again", what,
                   ToString(patient.mended));
    }
  }
  peer_ != nullptr ? GoOn() : End();
}

/// Moves on to the next range, or ends the session or the pass.
void BaseScrub::GoOn() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  position_ = theirs_.end;
  if (position_.empty()) {
    ++passes_;
    End();
    next_ms_ = now_ms + options_.interval_ms;
    return;
  }
  if (now_ms >= begun_ms_ + options_.session_ms) return End();
  stage_ = Stage::kResting;
  next_ms_ = now_ms + options_.PauseMs(options_.range_bytes);
}

void BaseScrub::End() {
  stage_ = Stage::kResting;
  peer_ = nullptr;
  session_ = 0;
  tag_ = 0;
  own_.clear();
  serving_.drainer().MeetAt(Lsn());
  next_ms_ = clock_.MonotonicMillis() + kBetweenSessionsMs;
}

}  // namespace sixfold::storage

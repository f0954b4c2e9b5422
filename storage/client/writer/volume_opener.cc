#include "storage/client/writer/volume_opener.h"

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kGracePeriodUs = 100'000;
constexpr uint64_t kStartOverMinUs = 2'000;
constexpr uint64_t kStartOverSpreadUs = 30'000;

}  // namespace

VolumeOpener::VolumeOpener(TaskLoop& loop, const Clock& clock, Random& random,
                           CommitSequence& sequence,
                           std::vector<std::unique_ptr<DaemonLink>>& links, Epoch min_epoch,
                           Done done)
    : loop_(loop),
      clock_(clock),
      random_(random),
      sequence_(sequence),
      links_(links),
      min_epoch_(min_epoch),
      done_(std::move(done)),
      writer_(Uuid::Generate(random)) {
  grace_timer_ = loop_.After(kGracePeriodUs, [this] {
    in_grace_period_ = false;
    if (!finished_ && !session_.has_value()) StartWhenGreeted();
  });
}

void VolumeOpener::Proceed() {
  held_ = false;
  StartWhenGreeted();
}

void VolumeOpener::OnLinkChanged(DaemonLink& link) {
  if (finished_) return;
  if (link.state() >= DaemonLink::State::kGreeted && compared_.insert(&link).second)
    clocks_.Add(link.hello().clock_us, clock_, started_ms_);
  if (!session_.has_value()) return StartWhenGreeted();
  for (const auto& [id, copy] : link.copies())
    if (counted_.insert(id).second) session_->OnPromise(copy.report);
  if (link.state() == DaemonLink::State::kDown && shipping_)
    return StartOver();  // The lost daemon may have been the source of the log.
  Advance();
}

bool VolumeOpener::AllAnswered() const {
  for (const auto& link : links_) {
    if (!link->tried() || link->state() == DaemonLink::State::kGreeting) return false;
    if (link->state() == DaemonLink::State::kGreeted ||
        link->state() == DaemonLink::State::kPromising || link->awaits_promise())
      return false;
  }
  return true;
}

/// Starts recovery with an epoch above all reported ones, once every daemon has replied or failed.
/// A daemon may hang, so after a short grace period a write quorum of replies is enough.
void VolumeOpener::StartWhenGreeted() {
  if (held_) return;
  Epoch highest;
  size_t copies = 0;
  for (const auto& link : links_) {
    const bool no_reply = !link->tried() || link->state() == DaemonLink::State::kGreeting;
    if (no_reply && in_grace_period_) return;
    if (link->state() < DaemonLink::State::kGreeted) continue;
    if (link->hello().volume.IsNil()) continue;  // Its disks are not mounted, so it has no copy.
    if (volume_.IsNil()) volume_ = link->hello().volume;
    if (link->hello().volume != volume_) {
      return Finish(FailedPrecondition(
          "the storage daemons hold different volumes, {} and {}; check their mounts",
          volume_.ToString(), link->hello().volume.ToString()));
    }
    for (const CopyReport& report : link->hello().copies) {
      ++copies;
      highest = std::max({highest, report.promised, report.tail.epoch});
      const Membership& known = report.membership;
      const bool counts = SIM_BROKEN(kOldMembership)
                              ? membership_.members.empty() || membership_.NewerThan(known)
                              : known.NewerThan(membership_);
      if (counts) membership_ = known;
    }
  }
  // The links keep reconnecting, and each change of their state leads here again.
  if (copies < WriteQuorumOf(membership_.members)) return;
  StartSession(std::max(highest + 1, min_epoch_));
}

void VolumeOpener::StartSession(Epoch epoch) {
  session_.emplace(membership_, epoch);
  counted_.clear();
  shipping_ = false;
  opening_.reset();
  for (const auto& link : links_) link->RequestPromise({epoch, writer_});
}

/// Restarts recovery with a higher epoch after a short random delay.
void VolumeOpener::StartOver() {
  if (restarting_ || finished_) return;
  SIM_MARK("a candidate starts over");
  restarting_ = true;
  membership_ = session_->membership();
  const Epoch next = std::max(session_->above_epoch(), session_->epoch()) + 1;
  // The random delay keeps two candidates from outbidding each other forever.
  restart_ = loop_.After(kStartOverMinUs + random_.Uniform(kStartOverSpreadUs), [this, next] {
    restarting_ = false;
    if (!yields_to_rivals_ || !HasLostToRival()) return StartSession(next);
    Finish(Aborted("another instance is being promoted in epoch {}", session_->above_epoch()));
  });
}

/// Breaks a tie in favor of the candidate that the first copy has promised.
bool VolumeOpener::HasLostToRival() const {
  std::vector<bool> taken;
  for (const auto& link : links_) {
    if (link->state() < DaemonLink::State::kGreeted) continue;
    for (const CopyReport& greeting : link->hello().copies) {
      // A refusal needs no write, so a copy that has not answered is likely to accept.
      const auto copy = link->copies().find(greeting.copy);
      taken.push_back(copy != link->copies().end() && !copy->second.report.accepted &&
                      copy->second.report.promised >= session_->epoch());
    }
  }
  const auto lead = 2 * std::ranges::count(taken, true) - std::ssize(taken);
  return !taken.empty() && (lead == 0 ? taken.front() : lead > 0);
}

void VolumeOpener::ChooseLog() {
  for (const auto& link : links_) {
    if (link->state() < DaemonLink::State::kGreeted) continue;
    for (const CopyReport& report : link->hello().copies) session_->OnGreeting(report);
  }
  session_->Choose(AllAnswered());
}

/// Performs the action that the session's current step requires.
void VolumeOpener::Advance() {
  using Step = RecoverySession::Step;
  if (finished_ || restarting_ || !session_.has_value()) return;
  if (session_->step() == Step::kCollect) ChooseLog();
  switch (session_->step()) {
    case Step::kCollect:
      return;
    case Step::kShip:
      return BeginShipping();
    case Step::kOpen:
      return SendOpening();
    case Step::kRestart:
      return StartOver();
    case Step::kFailed:
      return Finish(session_->status());
    case Step::kDone:
      return Finish(OkStatus());
  }
}

DaemonLink* VolumeOpener::LinkOf(CopyId copy) {
  for (const auto& link : links_) {
    if (link->state() == DaemonLink::State::kReady && link->copies().contains(copy))
      return link.get();
  }
  return nullptr;
}

/// Starts copying the recovered log from its source to the copies that lack part of it.
void VolumeOpener::BeginShipping() {
  if (shipping_) return;
  DaemonLink* source = LinkOf(session_->source());
  if (source == nullptr) return StartOver();
  const Lsn log_start = source->copies()[session_->source()].report.log_start;
  // Send at least the last batch, which verifies the log of a copy that already has it.
  ship_position_ = session_->chosen().last_lsn;
  for (const RecoverySession::LaggingCopy& lagging : session_->lagging()) {
    if (lagging.from >= log_start) ship_position_ = std::min(ship_position_, lagging.from);
  }
  shipping_ = true;
  // A copy may have been offline for so long that the source no longer has the log that it lacks.
  // The VDL shows it that it is behind, and it then fetches the log or a whole base store from its
  // peers.
  const VdlNotice durable{session_->epoch(), session_->vdl(), clock_.MonotonicNanos()};
  for (const auto& link : links_)
    if (link->state() == DaemonLink::State::kReady) link->Send(MessageType::kVdl, durable.Encode());
  log::Info(
      "recovery of epoch {}: using the log of copy {}, which ends at LSN {}; sending it to the "
      "other copies from LSN {}",
      session_->epoch(), session_->source(), session_->chosen().end, ship_position_);
  FetchNextBatches();
}

void VolumeOpener::FetchNextBatches() {
  DaemonLink* source = LinkOf(session_->source());
  if (source == nullptr) return StartOver();
  Fetch fetch;
  fetch.epoch = session_->epoch();
  fetch.copy = session_->source();
  fetch.from = ship_position_;
  source->Send(MessageType::kFetch, fetch.Encode());
}

void VolumeOpener::OnFetchReply(DaemonLink& link, const FetchReply& reply) {
  if (finished_ || !shipping_ || !session_.has_value() ||
      session_->step() != RecoverySession::Step::kShip)
    return;
  if (reply.result != FetchResult::kOk) {
    log::Warning(
        "recovery: the storage daemon of {} could not provide its log (fetch result {}); "
        "restarting recovery",
        link.az(), static_cast<int>(reply.result));
    return StartOver();
  }
  std::string_view rest = reply.batches;
  const Lsn before = ship_position_;
  while (!rest.empty()) {
    auto batch = BatchView::Parse(rest);
    if (!batch.ok()) {
      log::Warning(
          "recovery: the storage daemon of {} sent an invalid log batch: {}; restarting recovery",
          link.az(), ToString(batch.status()));
      return StartOver();
    }
    for (const auto& target : links_) SendTo(*target, batch->bytes());
    rest.remove_prefix(batch->bytes().size());
    ship_position_ = batch->header().end_lsn;
  }
  if (ship_position_ < session_->chosen().end && ship_position_ > before) FetchNextBatches();
}

void VolumeOpener::SendTo(DaemonLink& link, std::string_view unpadded) {
  if (link.state() != DaemonLink::State::kReady) return;
  link.Send(MessageType::kAppend, AppendView::EncodeHead(session_->epoch()), unpadded);
}

void VolumeOpener::OnAck(DaemonLink&, const Ack& ack) {
  if (finished_ || !session_.has_value() || ack.epoch != session_->epoch()) return;
  for (const CopyAck& copy : ack.copies) {
    if (copy.state == AckState::kFenced) return StartOver();
    session_->OnAck(copy.copy, copy.end);
  }
  Advance();
}

void VolumeOpener::SendOpening() {
  if (opening_.has_value()) return;
  const LogTail& chosen = session_->chosen();
  const Lsn start = session_->opening_lsn();
  BatchBuilder builder(start);
  std::string record;
  const EpochOpening content{chosen.end, start, std::string(writer_.view())};
  EncodeControlRecord({.kind = RecordKind::kEpochOpening, .epoch = session_->epoch()},
                      content.Encode(), &record);
  builder.Append(record);
  BatchHeader header;
  header.flags = kBatchOpensEpoch;
  header.volume = volume_;
  header.epoch = session_->epoch();
  chosen.Chain(&header);
  sequence_.ContinueFrom(session_->chosen_stamp(), clocks_);
  sequence_.Stamp(0, &header);
  opening_ = SentBatch{.header = header};
  opening_->Finish(builder, sequence_.segment().offset_us());
  session_->OnOpening(opening_->header.end_lsn);
  for (const auto& link : links_) SendTo(*link, opening_->bytes);
}

static std::string_view DescribeRecoveryStep(RecoverySession::Step step) {
  switch (step) {
    case RecoverySession::Step::kCollect:
      return "waiting for enough usable copies";
    case RecoverySession::Step::kShip:
      return "sending the end of the log to copies that lack it";
    case RecoverySession::Step::kOpen:
      return "waiting for its first write to become durable";
    default:
      return "in progress";
  }
}

Status VolumeOpener::TimeoutStatus() const {
  std::string text;
  for (const auto& link : links_) {
    if (link->state() == DaemonLink::State::kDown)
      text += "; " + std::string(MessageOf(link->down_reason()));
  }
  if (!session_.has_value())
    return Unavailable("fewer than {} copies are reachable{}", WriteQuorumOf(membership_.members),
                       text);
  return Unavailable("recovery for epoch {} is still {}; {} copies have accepted the new writer{}",
                     session_->epoch(), DescribeRecoveryStep(session_->step()),
                     session_->promises(), text);
}

void VolumeOpener::Finish(Status status) {
  finished_ = true;
  if (!status.ok()) return done_(std::move(status));
  CHECK(session_->step() == RecoverySession::Step::kDone && opening_.has_value());
  done_(Opened{volume_, session_->epoch(), session_->membership(), std::move(*opening_)});
}

}  // namespace sixfold::storage

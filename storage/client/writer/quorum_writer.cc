#include "storage/client/writer/quorum_writer.h"

#include <pthread.h>

#include <chrono>
#include <future>
#include <mutex>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/memory_account.h"
#include "core/base/net/posix_network.h"
#include "core/base/random.h"
#include "core/base/runtime/background_thread.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/sim_hooks.h"
#include "storage/client/batch_trailer.h"
#include "storage/client/commit_time_index.h"
#include "storage/client/volume_fault.h"
#include "storage/lmdb/version_key.h"
#include "storage/placement/placement.h"
#include "storage/placement/placement_messages.h"
#include "storage/quorum/loss_declaration.h"

namespace sixfold::storage {

namespace {

constexpr size_t kRecordBytesMax = kMaxAheadBytes - (2 << 20);  // A record must fit into one batch.
constexpr size_t kTrailerEntryBytesMax = 4 << 20;
constexpr uint64_t kStalledMs = 1'000;
constexpr uint64_t kTickUs = 50'000;
constexpr uint64_t kIdleTickUs =
    125'000;  // Readers leave an AZ that has missed 200 ms of heartbeats.
constexpr uint64_t kRewindAgainMs = 200;

}  // namespace

/// The production implementations of the seams, and the thread that runs the loop.
struct QuorumWriter::Home {
  explicit Home(const TlsIdentity* tls) : network(loop, tls) {}

  SystemClock clock;
  SystemRandom random;
  EventLoop loop;
  PosixNetwork network;
  std::promise<Status> opened;
  std::once_flag reported;
  BackgroundThread thread;

  Seams seams() { return {loop, clock, random, network}; }
  /// Sets `opened`. Any thread may call it, and only the first call has an effect.
  void ReportOpened(const Status& status) {
    std::call_once(reported, [&] { opened.set_value(status); });
  }
};

QuorumWriter::QuorumWriter(const VolumeOptions& options, std::unique_ptr<Home> home)
    : QuorumWriter(options, home->seams()) {
  home_ = std::move(home);
}

QuorumWriter::QuorumWriter(const VolumeOptions& options, const Seams& seams)
    : options_(options),
      loop_(seams.loop),
      clock_(seams.clock),
      random_(seams.random),
      network_(seams.network),
      inbox_(options.batch_bytes),
      group_commit_timer_(loop_.MakeOneShot([this] { TakeQueued(); })),
      commit_delay_timer_(loop_.MakeOneShot([this] { TakeQueued(); })),
      tick_(loop_, clock_, kTickUs, [this] { return Tick(); }) {
  for (const std::string& address : options.storage_sockets) {
    links_.push_back(std::make_unique<DaemonLink>(loop_, network_, address, options.cluster_id,
                                                  fmt::format("writer in {}", options.az), *this));
  }
}

StatusOr<std::unique_ptr<QuorumWriter>> QuorumWriter::Open(const VolumeOptions& options,
                                                           const Candidacy& candidacy,
                                                           const std::stop_token& stop) {
  if (options.storage_sockets.size() != 3)
    return InvalidArgument("cannot open the volume: exactly three storage daemons are required");
  std::unique_ptr<QuorumWriter> writer(
      new QuorumWriter(options, std::make_unique<Home>(options.tls)));
  Home& home = *writer->home_;
  std::future<Status> opened = home.opened.get_future();
  home.thread = BackgroundThread([&home, &candidacy, raw = writer.get()] {
    pthread_setname_np(pthread_self(), "volume-writer");
    raw->Start(std::bind_front(&Home::ReportOpened, &home), candidacy);
    home.loop.Run();
  });
  const std::stop_callback cancel(
      stop, [&home] { home.ReportOpened(absl::CancelledError("the instance is stopping")); });
  RETURN_IF_ERROR(opened.get());
  return writer;
}

std::unique_ptr<QuorumWriter> QuorumWriter::OpenOn(const Seams& seams, const VolumeOptions& options,
                                                   const OpenedCallback& opened,
                                                   const Candidacy& candidacy) {
  CHECK_EQ(options.storage_sockets.size(), 3u);
  std::unique_ptr<QuorumWriter> writer(new QuorumWriter(options, seams));
  writer->Start(opened, candidacy);
  return writer;
}

void QuorumWriter::Start(const OpenedCallback& opened, const Candidacy& candidacy) {
  opener_ =
      std::make_unique<VolumeOpener>(loop_, clock_, random_, sequence_, links_, candidacy.min_epoch,
                                     [this, opened](StatusOr<VolumeOpener::Opened> result) {
                                       OnOpened(std::move(result), opened);
                                     });
  if (candidacy.last_az_is_unread) shipper_.DelayLastAz();
  prober_.emplace(loop_, clock_, options_, links_, candidacy);
  if (candidacy.condition) {
    opener_->Hold();
    prober_->StartVote(*candidacy.condition, [this, opened](const Status& verdict) {
      if (!verdict.ok()) return OnOpened(verdict, opened);
      LimitRecovery(opened);
      opener_->Proceed();
    });
  } else {
    LimitRecovery(opened);
  }
  for (const auto& link : links_) link->Connect();
}

/// Starts the timeout of recovery.
void QuorumWriter::LimitRecovery(const OpenedCallback& opened) {
  recovery_timeout_ = loop_.After(options_.quorum_loss_timeout_ms * 1000, [this, opened] {
    log::Warning("cannot open the volume for writing: {}", ToString(opener_->TimeoutStatus()));
    opened(opener_->TimeoutStatus());
    StopLoop();
  });
}

/// Stops the writer's own loop, if it has one, after opening the volume has failed.
void QuorumWriter::StopLoop() {
  if (home_ != nullptr) home_->loop.Stop();
}

QuorumWriter::~QuorumWriter() {
  inbox_.Close();
  // On a clean shutdown, send the final VDL to every AZ.
  const auto announce = [this] {
    if (!tracker_.has_value()) return;
    if (!fenced()) shipper_.SendHeartbeat();
    prober_->ReleaseLease();
  };
  if (home_ == nullptr) {
    announce();
  } else {
    loop_.Post(announce);
    home_->loop.Stop();
    home_->thread.Join();
  }
  for (InFlight& commit : in_flight_) {
    if (commit.done) commit.done(CommitOutcome::kUnknown, commit.lsn);
  }
  inbox_.TakeInto(&waiting_);
  for (PendingCommit& commit : waiting_) {
    if (commit.done)
      commit.done(commit.handed_over() ? CommitOutcome::kUnknown : CommitOutcome::kRefused, Lsn());
  }
}

void QuorumWriter::OnOpened(StatusOr<VolumeOpener::Opened> opened, const OpenedCallback& result) {
  recovery_timeout_.Cancel();
  if (!opened.ok()) {
    result(opened.status());
    return StopLoop();
  }
  volume_ = opened->volume;
  epoch_ = opened->epoch;
  const BatchHeader header = opened->opening.header;
  recovered_ = header.end_lsn;
  tail_ = LogTail::After(header);
  last_placement_ = header.end_lsn;
  tracker_.emplace(opened->membership, header.end_lsn);
  durable_.store(header.end_lsn.value());
  shipper_.Start(std::move(opened->opening));
  for (const auto& link : links_) {
    if (link->state() == DaemonLink::State::kReady) JoinStream(*link);
  }
  UpdateWritable();
  OnDurable();
  contested_since_ms_ = clock_.MonotonicMillis();
  tick_.Start();
  log::Info("volume {} is open for writing in epoch {}, which starts at LSN {}", volume_.ToString(),
            epoch_, header.first_lsn);
  // Only a few copies may know of an unfinished membership change or of a declaration of lost
  // copies, so the record is logged again.
  const Membership& membership = tracker_->membership();
  if (!membership.next.empty() || membership.vacancies() > 0)
    SendMembership(membership.WithNextVersion());
  SendClockSegment();
  prober_->AcquireLease(epoch_, result);
}

// ---- Commits ----

void QuorumWriter::Commit(const CommitRequest& request, CommitCallback done) {
  const SharedWorkScope for_instance;
  PendingCommit commit = EncodeCommit(request, epoch_, options_.part_bytes, [&] {
    return HasRoomToCompress(request, room_bytes()) && options_.allows_compression();
  });
  commit.done = std::move(done);
  commit.since_ms = clock_.MonotonicMillis();
  if (const uint64_t delay_us = pace_.commit_delay().DelayUs(request.duration_us); delay_us > 0)
    commit.delayed_until_us = NowUs() + delay_us;
  commit.chain = request.chain;
  commit.depends_on_chain = request.depends_on_chain;
  // Every durable record must be applied, so a record that cannot be applied would stop all copies.
  // Such commits are refused here.
  const auto is_record = [](const std::string& record) { return record.size() <= kRecordBytesMax; };
  const auto has_key = [](const Mutation& mutation) {
    return !mutation.key.empty() && mutation.key.size() <= kMaxUserKeyBytes;
  };
  const bool fits = std::ranges::all_of(commit.records, is_record) &&
                    std::ranges::all_of(request.mutations, has_key) &&
                    request.trailer_entry.size() <= kTrailerEntryBytesMax;
  const auto verdict = fits ? inbox_.Put(commit) : CommitInbox::Verdict::kClosed;
  if (verdict == CommitInbox::Verdict::kClosed) return commit.Refuse();
  if (verdict == CommitInbox::Verdict::kWake) loop_.Post([this] { TakeQueued(); });
}

void QuorumWriter::Simulate(const VolumeFault& fault) {
  using Kind = VolumeFault::Kind;
  FaultRequest order;
  order.kind = fault.kind == Kind::kDiskFailure      ? FaultRequest::Kind::kDiskFailure
               : fault.kind == Kind::kDiskCongestion ? FaultRequest::Kind::kDiskCongestion
                                                     : FaultRequest::Kind::kReplicaFailure;
  order.copies = fault.copies;
  order.min_us = fault.min_us;
  order.max_us = fault.max_us;
  order.for_us = fault.for_us;
  order.percent_millis = static_cast<uint64_t>(fault.percent * 1000);
  order.reader = fault.reader.empty() ? 0 : InstanceHash(fault.reader);
  loop_.Post([this, order]() mutable {
    order.epoch = epoch_;
    for (const auto& link : links_) {
      if (link->state() == DaemonLink::State::kReady)
        link->Send(MessageType::kFault, order.Encode());
    }
  });
}

void QuorumWriter::BreakConnections() {
  loop_.Post([this] {
    for (const auto& link : links_) link->Break(Unavailable("closed by fault injection"));
  });
}

void QuorumWriter::TakeQueued() {
  inbox_.TakeInto(&waiting_);
  if (fenced()) return ExpireCommits(UINT64_MAX);
  SendReadyBatches();
}

/// Returns the directory of a full disk if full disks leave no write quorum for `commit`.
/// `bytes_ahead` is the size of the batch to which the commit would be added.
std::optional<std::string> QuorumWriter::FullDiskFor(const PendingCommit& commit,
                                                     uint64_t bytes_ahead) const {
  if (commit.handed_over() || commit.frees_space()) return std::nullopt;
  const uint64_t bytes = RoundUpToBlock(bytes_ahead + commit.bytes());
  if (space_.FitsEverywhere(bytes)) return std::nullopt;
  return space_.FindFullDisk(bytes, tracker_->membership(), FollowingCopies());
}

/// Refuses commits from the front of the queue until one fits on the disks of a write quorum and
/// does not depend on a refused commit.
void QuorumWriter::RefuseCommitsThatCannotBeLogged() {
  while (!waiting_.empty() && !fenced()) {
    if (waiting_.front().lost_dependency()) {
      SIM_MARK("a commit is refused together with one that it depends on");
      RefuseFirst(RefusingFullDisk());
      continue;
    }
    std::optional<std::string> full_disk = FullDiskFor(waiting_.front(), 0);
    if (!full_disk.has_value()) return;
    RefuseFirst(*std::move(full_disk));
  }
}

/// Refuses the first waiting commit. `full_disk` is the directory to blame, or empty.
void QuorumWriter::RefuseFirst(std::string full_disk) {
  const PendingCommit commit = std::move(waiting_.front());
  waiting_.pop_front();
  {
    MutexLock lock(mutex_);
    refusing_full_disk_ = std::move(full_disk);
  }
  commit.Refuse();
}

std::string QuorumWriter::RefusingFullDisk() {
  MutexLock lock(mutex_);
  return fenced() ? "" : refusing_full_disk_;
}

void QuorumWriter::OnSpaceReport(const SpaceReport& report) {
  const uint64_t pending_bytes = tracker_.has_value() ? tracker_->sent() - tracker_->vdl() : 0;
  for (const SpaceReport::Copy& copy : report.copies) space_.OnReport(copy, pending_bytes);
}

bool QuorumWriter::MaySendBatch() {
  RefuseCommitsThatCannotBeLogged();
  if (waiting_.empty() || fenced()) return false;
  // Without a write quorum, only the remaining parts of a partly sent transaction get an LSN.
  if (!writable() && !waiting_.front().handed_over()) return false;
  if (!pace_.MaySend(open_batches_.size(), waiting_.size(), IsBatchFull(), NowUs())) return false;
  const PendingCommit& next = waiting_.front();
  const uint64_t bytes = RoundUpToBlock(kBatchHeaderBytes + next.records[next.next].size() +
                                        next.NextTrailerBytes() + kCommitTimeRecordBytesMax);
  return std::max<uint64_t>(bytes, options_.batch_bytes) <= tracker_->room();
}

/// Returns true if the waiting records fill a batch.
bool QuorumWriter::IsBatchFull() const {
  size_t bytes = 0;
  for (const PendingCommit& commit : waiting_) {
    for (size_t i = commit.next; i < commit.records.size(); ++i) bytes += commit.records[i].size();
    if (bytes >= options_.batch_bytes) return true;
  }
  return false;
}

void QuorumWriter::SendReadyBatches() {
  const uint64_t delay_us = RemainingCommitDelayUs();
  while (delay_us == 0 && MaySendBatch()) BuildAndSendBatch();
  if (ScheduleWakeUp(delay_us)) loop_.Post([this] { TakeQueued(); });
}

/// Returns the time until the first of the waiting commits ends its delay, or 0 if they need not
/// wait for more commits.
uint64_t QuorumWriter::RemainingCommitDelayUs() const {
  const uint64_t now_us = NowUs();
  uint64_t until_us = UINT64_MAX;
  for (const PendingCommit& commit : waiting_) {
    until_us = std::min(until_us, commit.delayed_until_us);
    if (until_us <= now_us) return 0;
  }
  return waiting_.empty() || IsBatchFull() ? 0 : until_us - now_us;
}

/// Arranges the next wake-up of the writer's thread, given the remaining commit delay. Returns true
/// if the wake-up is due already.
bool QuorumWriter::ScheduleWakeUp(uint64_t delay_us) {
  if (delay_us == 0 || !open_batches_.empty()) return inbox_.WakeAt(WakeThreshold());
  SIM_MARK("commits wait for more commits on a busy host");
  commit_delay_timer_->Arm(delay_us);
  return inbox_.WakeAtUrgentCommit();
}

/// Returns the number of new commits for which the writer's thread should be woken. Starts the
/// group commit timer if the waiting commits are being delayed.
size_t QuorumWriter::WakeThreshold() {
  if (!open_batches_.empty() && !fenced()) return SIZE_MAX;
  if (waiting_.empty() || fenced() || !writable()) return 1;
  const size_t enough = pace_.TargetCommits(NowUs());
  if (waiting_.size() >= enough) return 1;
  group_commit_timer_->Arm(BatchPace::kGroupCommitDelayUs);
  return enough - waiting_.size();
}

/// Builds one batch from the waiting commits, which gives them their LSNs, and sends it.
void QuorumWriter::BuildAndSendBatch() {
  BatchBuilder builder(tail_.end);
  uint16_t flags = 0;
  size_t commits = 0;
  std::shared_ptr<BatchTrailer> trailer;
  size_t trailer_bytes = 0;
  const uint64_t now_ms = clock_.MonotonicMillis();
  while (!waiting_.empty()) {
    PendingCommit& commit = waiting_.front();
    std::string& record = commit.records[commit.next];
    trailer_bytes += commit.NextTrailerBytes();
    const size_t bytes =
        builder.unpadded_bytes() + record.size() + trailer_bytes + kCommitTimeRecordBytesMax;
    if (trailer != nullptr && commit.trailer != nullptr && commit.trailer != trailer) break;
    if (!builder.empty() && bytes > options_.batch_bytes) break;
    if (!builder.empty() && FullDiskFor(commit, builder.unpadded_bytes()).has_value()) break;
    if (!builder.empty() && commit.lost_dependency()) break;
    const Lsn lsn = builder.Append(record);
    flags |= commit.batch_flags;
    record = std::string();
    if (++commit.next < commit.records.size()) continue;
    if (commit.trailer != nullptr) {
      trailer = std::move(commit.trailer);
      trailer->Add(commit.trailer_entry, commit.depends_on_chain, clock_.WallMicros());
    }
    CHECK(in_flight_.empty() || in_flight_.back().lsn < lsn);
    in_flight_.push_back({commit.txn, lsn, now_ms, std::move(commit.done)});
    waiting_.pop_front();
    ++commits;
  }
  if (trailer != nullptr) builder.Append(trailer->TakeRecord(epoch_));
  SendBatch(builder, flags, commits);
}

void QuorumWriter::SendBatch(BatchBuilder& builder, uint16_t flags, size_t commits) {
  CHECK(!builder.empty());
  CHECK_EQ(tracker_->sent(), tail_.end);
  SentBatch batch;
  batch.header.flags = flags;
  batch.header.volume = volume_;
  batch.header.epoch = epoch_;
  tail_.Chain(&batch.header);
  batch.header.vdl = tracker_->vdl();
  sequence_.Stamp(commits, &batch.header);
  const std::vector<ClockSegment> segments = sequence_.TakeNewSegments();
  if (options_.indexes_commit_times && (commits > 0 || !segments.empty()))
    builder.Append(EncodeCommitTimeRecord(epoch_, batch.header.commit_time_us, segments));
  batch.Finish(builder, sequence_.segment().offset_us());
  tail_ = LogTail::After(batch.header);
  tracker_->OnSent(tail_.end);
  space_.Spend(batch.header.padded_bytes());
  if (open_batches_.empty()) progress_ms_ = clock_.MonotonicMillis();
  open_batches_.push_back({tail_.end, commits});
  tick_.Hurry();
  pace_.OnSent(NowUs());
  pace_.commit_delay().CountCommits(commits);
  shipper_.Ship(std::move(batch));
}

void QuorumWriter::SendClockSegment() {
  const bool due = (options_.indexes_commit_times && sequence_.has_new_segments()) ||
                   sequence_.HasClockStepped();
  if (!due || !writable() || tracker_->room() < options_.batch_bytes) return;
  BatchBuilder builder(tail_.end);
  std::string record;  // It changes nothing, but carries the clock time.
  EncodeRecord({.epoch = epoch_}, {}, {}, &record);
  builder.Append(record);
  SendBatch(builder, 0, 0);
}

// ---- The stream of batches to each daemon ----

/// Starts sending batches to a daemon that has replied to the promise request. Ends the epoch
/// instead if the reply shows a newer epoch or a declaration of lost copies.
void QuorumWriter::JoinStream(DaemonLink& link) {
  std::vector<Lsn> positions;
  for (auto& [id, copy] : link.copies()) {
    const CopyReport& report = copy.report;
    if (DeclaresLoss(report.membership, tracker_->membership())) {
      log::Warning("ending epoch {}: copies were declared lost, so the volume must be reopened",
                   epoch_);
      return EndEpoch();
    }
    if (!report.accepted) {
      if (report.promised > epoch_) return Fence(report.promised);
      continue;
    }
    // If the copy's last batch is of this epoch, its whole log matches ours. Otherwise only the
    // part up to its VDL is known to match.
    const bool ours = report.tail.epoch == epoch_;
    // The copy's last batch is sent again, which verifies its log (CopyState::verified).
    positions.push_back(ours ? std::min(report.tail.last_lsn, tail_.end) : report.vdl);
  }
  shipper_.Join(link, positions);
}

void QuorumWriter::OnLinkChanged(DaemonLink& link) {
  std::set<CopyId> connected;
  for (const auto& each : links_) {
    for (const auto& [id, copy] : each->copies()) connected.insert(id);
  }
  space_.RetainOnly(connected);
  if (!tracker_.has_value()) return opener_->OnLinkChanged(link);
  if (fenced()) return;
  if (link.state() == DaemonLink::State::kReady) JoinStream(link);
  UpdateWritable();
  SendReadyBatches();
}

void QuorumWriter::OnAck(DaemonLink& link, const Ack& ack) {
  if (!tracker_.has_value()) return opener_->OnAck(link, ack);
  bool moved = false;
  bool states_changed = false;
  for (const CopyAck& copy_ack : ack.copies) {
    // A rejection that names this writer's own epoch was meant for an older writer.
    if (copy_ack.state == AckState::kFenced && copy_ack.promised > epoch_)
      return Fence(copy_ack.promised);
    auto found = link.copies().find(copy_ack.copy);
    if (found == link.copies().end()) continue;
    DaemonLink::Copy& copy = found->second;
    // If peers have filled the gap and nothing was sent since, the copy has the whole log.
    const bool closed = copy_ack.state == AckState::kGap && copy_ack.end >= tail_.end;
    const AckState state = closed ? AckState::kFollowing : copy_ack.state;
    states_changed |= copy.state != state;
    copy.state = state;
    if (copy_ack.end > copy.end) prober_->OnAck(link);
    copy.end = std::max(copy.end, copy_ack.end);
    moved |= tracker_->OnAck(copy_ack.copy, copy_ack.end);
    if (state != AckState::kGap) continue;
    const uint64_t now_ms = clock_.MonotonicMillis();
    if (copy.rewound_to == copy_ack.end && now_ms - copy.rewound_ms < kRewindAgainMs) continue;
    copy.rewound_to = copy_ack.end;
    copy.rewound_ms = now_ms;
    shipper_.Resend(link, copy_ack.end);
  }
  if (states_changed) UpdateWritable();
  if (moved) OnDurable();
}

void QuorumWriter::OnFetchReply(DaemonLink& link, const FetchReply& reply) {
  if (!tracker_.has_value()) opener_->OnFetchReply(link, reply);
}

// ---- Durability ----

/// Publishes the new VDL, sends the next batch and completes the commits that became durable.
void QuorumWriter::OnDurable() {
  const Lsn vdl = tracker_->vdl();
  CHECK_GE(vdl, durable());
  CHECK_LE(vdl, tail_.end);
  durable_.store(vdl.value(), std::memory_order_release);
  shipper_.OnDurable(vdl);
  size_t decided = 0;
  for (; !open_batches_.empty() && open_batches_.front().end <= vdl; open_batches_.pop_front())
    decided += open_batches_.front().commits;
  inbox_.TakeInto(&waiting_);
  pace_.OnDurable(decided, waiting_.size(), NowUs());
  progress_ms_ = clock_.MonotonicMillis();
  prober_->OnDurable(progress_ms_);
  if (!writable()) UpdateWritable();
  SendReadyBatches();  // The next batch carries the VDL and is sent before the callbacks run.
  shipper_.AnnounceVdl();
  DecideInFlight();
}

void QuorumWriter::DecideInFlight() {
  const Lsn vdl = tracker_->vdl();
  CHECK_EQ(vdl, durable());  // A session must find its commit in the next snapshot.
  while (!in_flight_.empty() && in_flight_.front().lsn <= vdl) {
    InFlight commit = std::move(in_flight_.front());
    in_flight_.pop_front();
    if (commit.done) {
      commit.done(CommitOutcome::kDurable, commit.lsn);
    } else {
      MutexLock lock(mutex_);
      SIM_MARK("an unknown commit becomes durable");
      decided_.push_back({commit.txn, commit.lsn});
    }
  }
}

std::vector<DecidedCommit> QuorumWriter::TakeDecided() {
  MutexLock lock(mutex_);
  return std::exchange(decided_, {});
}

// ---- Timeouts ----

uint64_t QuorumWriter::Tick() {
  if (fenced()) return kIdleTickUs;
  room_bytes_.store(space_.QuorumRoom(tracker_->membership(), FollowingCopies()),
                    std::memory_order_relaxed);
  inbox_.TakeInto(&waiting_);
  pace_.commit_delay().Update(NowUs(), options_.cpus_are_busy);
  shipper_.SendHeartbeat();
  UpdateWritable();
  prober_->Tick(writable());
  AdvanceMembership();
  SendClockSegment();
  ExpireCommits(clock_.MonotonicMillis());
  EndContestedEpoch(clock_.MonotonicMillis());
  SendReadyBatches();
  return shipper_.delays_last_az() && writable() ? kIdleTickUs : kTickUs;
}

void QuorumWriter::OnProbeReply(DaemonLink& link, uint64_t sent_ms, const ProbeReply& reply) {
  if (!tracker_.has_value()) return prober_->OnVote(link, reply);
  const bool is_idle = writable() && open_batches_.empty();
  prober_->OnReply(link, sent_ms, reply, tracker_->membership(), is_idle);
}

/// Refuses the waiting commits that have timed out, and reports timed-out commits that have an LSN
/// as unknown. Once the writer is fenced, every commit counts as timed out.
void QuorumWriter::ExpireCommits(uint64_t now_ms) {
  // A timeout runs only while the VDL stands still. As long as it advances, every commit will be
  // reached eventually.
  const auto waited = [&](uint64_t since_ms, uint64_t limit_ms) {
    return fenced() || now_ms >= std::max(since_ms, progress_ms_) + limit_ms;
  };
  while (!waiting_.empty() && !waiting_.front().handed_over() &&
         waited(waiting_.front().since_ms, options_.quorum_loss_timeout_ms)) {
    SIM_MARK("a commit is refused");
    RefuseFirst(
        space_.FindFullDisk(kBlockBytes, tracker_->membership(), FollowingCopies()).value_or(""));
  }
  // If some parts of a large transaction have an LSN, the remaining parts must still be sent, but
  // the client need not wait for them.
  if (!waiting_.empty() && waiting_.front().handed_over() && waiting_.front().done &&
      waited(waiting_.front().since_ms, options_.commit_timeout_ms)) {
    std::exchange(waiting_.front().done, nullptr)(CommitOutcome::kUnknown, Lsn());
  }
  for (InFlight& commit : in_flight_) {
    if (!waited(commit.since_ms, options_.commit_timeout_ms)) break;
    if (commit.done) std::exchange(commit.done, nullptr)(CommitOutcome::kUnknown, commit.lsn);
  }
}

void QuorumWriter::Fence(Epoch by) {
  if (fenced()) return;
  log::Warning(
      "the writer of epoch {} is fenced: a copy has promised epoch {} to another writer; "
      "this writer accepts no more commits",
      epoch_, by);
  EndEpoch();
}

void QuorumWriter::EndEpoch() {
  fenced_.store(true, std::memory_order_release);
  writable_.store(false, std::memory_order_release);
  if (inbox_.WakeAt(1)) loop_.Post([this] { TakeQueued(); });  // New commits are refused at once.
  TakeQueued();
  // Commits that are queued after a partly sent large transaction are refused too.
  while (!waiting_.empty()) {
    PendingCommit commit = std::move(waiting_.front());
    waiting_.pop_front();
    if (commit.done)
      commit.done(commit.handed_over() ? CommitOutcome::kUnknown : CommitOutcome::kRefused, Lsn());
  }
}

/// Returns true if copies that promised this same epoch to another candidate are needed for a write
/// quorum, or if one of them is waiting to become a member. Such copies never accept batches from
/// this writer.
bool QuorumWriter::NeedsCopiesPromisedToRival() const {
  const Membership& membership = tracker_->membership();
  std::set<CopyId> reachable = FollowingCopies();
  const bool enough = membership.IsWriteQuorum(reachable);
  for (const auto& link : links_) {
    for (const auto& [id, copy] : link->copies()) {
      const CopyReport& report = copy.report;
      // The epoch that it promised is not newer, or this writer would be fenced.
      if (report.accepted) continue;
      if (report.promised == epoch_ && SeeksAdmission(membership, report)) return true;
      reachable.insert(id);
    }
  }
  return !enough && membership.IsWriteQuorum(reachable);
}

/// Ends the epoch if copies that promised it to another candidate have been needed for longer than
/// the quorum loss timeout. Those copies can promise the next epoch.
void QuorumWriter::EndContestedEpoch(uint64_t now_ms) {
  if (!NeedsCopiesPromisedToRival()) {
    contested_since_ms_ = now_ms;
  } else if (now_ms - contested_since_ms_ >= options_.quorum_loss_timeout_ms) {
    log::Warning(
        "ending epoch {}: copies that this writer needs have promised the same epoch to another "
        "candidate, so the volume must be reopened",
        epoch_);
    EndEpoch();
  }
}

/// Returns the connected copies that have promised this epoch and accept its batches.
std::set<CopyId> QuorumWriter::FollowingCopies() const {
  std::set<CopyId> following;
  for (const auto& link : links_) {
    if (link->state() != DaemonLink::State::kReady) continue;
    for (const auto& [id, copy] : link->copies()) {
      if (copy.report.accepted && copy.state == AckState::kFollowing) following.insert(id);
    }
  }
  return following;
}

void QuorumWriter::UpdateWritable() {
  const std::set<CopyId> following = FollowingCopies();
  shipper_.OnCopiesChanged(tracker_->membership(), following);
  // A daemon that hangs keeps its connection, so only missing acknowledgements reveal it.
  const bool stalled =
      !open_batches_.empty() && clock_.MonotonicMillis() - progress_ms_ > kStalledMs;
  const bool now = !fenced() && !stalled && tracker_->membership().IsWriteQuorum(following);
  if (now == writable()) return;
  writable_.store(now, std::memory_order_release);
  if (now) {
    log::Info("a write quorum is available; commits can proceed");
  } else {
    log::Warning(
        "the write quorum is lost: {}; commits wait until it is restored",
        stalled ? "too few copies acknowledge writes"
                : fmt::format("only {} copies are reachable and up to date", following.size()));
  }
}

// ---- Membership ----

void QuorumWriter::SendMembership(Membership membership) {
  membership.epoch = epoch_;
  BatchBuilder builder(tail_.end);
  std::string record;
  EncodeControlRecord({.kind = RecordKind::kMembership, .epoch = epoch_}, membership.Encode(),
                      &record);
  builder.Append(record);
  // The new membership applies from this record on. During a change, the record is therefore
  // durable only once a write quorum of each set has it.
  tracker_->SetMembership(membership);
  SendBatch(builder, kBatchMembership, 0);
  membership_changer_.OnRecordSent(tail_.end);
}

void QuorumWriter::AdvanceMembership() {
  if (!writable() || tracker_->room() < options_.batch_bytes) return;
  auto next = membership_changer_.NextRecord(tracker_->membership(), tracker_->vdl());
  if (next.has_value()) SendMembership(*std::move(next));
}

// ---- Splits and merges of protection groups ----

/// Logs the requested splits and merges. A request is ignored unless the daemon's base store
/// already includes the changes that were logged last, so that no change is logged twice.
void QuorumWriter::OnGroupChangeRequest(const GroupChangeRequest& wanted) {
  if (!tracker_.has_value() || !writable() || wanted.known < last_group_change_) return;
  if (wanted.changes.empty() || tracker_->room() < options_.batch_bytes) return;
  BatchBuilder builder(tail_.end);
  for (const GroupChangeRequest::Change& change : wanted.changes) {
    const bool merge = change.key.empty();
    RecordHeader header{.epoch = epoch_};
    header.kind = merge ? RecordKind::kGroupMerge : RecordKind::kGroupSplit;
    std::string record;
    EncodeControlRecord(header,
                        merge ? GroupMergeRecord{change.group}.Encode()
                              : GroupSplitRecord{change.group, change.key}.Encode(),
                        &record);
    last_group_change_ = builder.Append(record);
    log::Info("protection group {} {}", change.group,
              merge ? "has shrunk; merging it into the preceding group"
                    : fmt::format("has reached its size limit; splitting it at key {}",
                                  ToHex(change.key)));
  }
  SendBatch(builder, 0, 0);
}

// ---- The placement ----

/// Logs a placement only if the daemon has derived it from the newest one.
void QuorumWriter::OnChangePlacement(const ChangePlacement& request) {
  if (!tracker_.has_value() || !writable() || request.known < last_placement_) return;
  const Mutation put{MutationKind::kPut, kPlacementKey, request.placement};
  std::string record;
  EncodeRecord({.flags = kChangesCatalog, .epoch = epoch_}, {&put, 1}, {}, &record);
  if (tracker_->room() < options_.batch_bytes + RoundUpToBlock(record.size())) return;
  BatchBuilder builder(tail_.end);
  last_placement_ = builder.Append(record);
  SendBatch(builder, 0, 0);
}

StatusOr<std::unique_ptr<VolumeWriter>> OpenVolumeWriter(const VolumeOptions& options) {
  ASSIGN_OR_RETURN(auto writer, QuorumWriter::Open(options));
  return std::unique_ptr<VolumeWriter>(std::move(writer));
}

}  // namespace sixfold::storage

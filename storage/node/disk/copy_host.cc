#include "storage/node/disk/copy_host.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

std::string SuperblockPath(const std::string& directory) { return directory + "/superblock"; }

/// The most log that may wait for a copy's disk. It is twice what the writer sends ahead of the
/// VDL.
constexpr size_t kUnwrittenBytesMax = 2 * kMaxAheadBytes;

/// Advances `newest` to the newest membership in the batch. Returns an error if the batch or one of
/// its membership records cannot be decoded; `newest` then reflects the records that can.
Status ReadMemberships(const SharedBatch& batch, Membership* newest) {
  ASSIGN_OR_RETURN(const BatchView view, BatchView::Parse(batch.padded->view()));
  Status decoded = OkStatus();
  RETURN_IF_ERROR(view.ForEachRecord([&](const RecordView& record) {
    if (record.kind() != RecordKind::kMembership) return OkStatus();
    auto membership = Membership::Decode(record.payload());
    decoded.Update(membership.status());
    if (membership.ok() && membership->NewerThan(*newest)) *newest = std::move(*membership);
    return OkStatus();
  }));
  return decoded;
}

}  // namespace

SharedBatch SharedBatch::CopyOf(const BatchView& view) {
  auto padded = std::make_shared<AlignedBuffer>(view.header().padded_bytes());
  padded->Append(view.bytes());
  padded->PadToBlock();
  return {view.header(), std::move(padded)};
}

Superblock CopyHost::FirstSuperblock(const Identity& identity, CopyId copy,
                                     MembershipState membership_state,
                                     const Membership& membership) {
  Superblock first;
  first.sequence = 1;
  first.volume = identity.volume;
  first.copy = copy;
  first.membership_state = membership_state;
  first.cluster_id = identity.cluster_id;
  first.az = identity.az;
  first.membership = membership.Encode();
  return first;
}

Status CopyHost::Format(Disk& disk, const std::string& directory, const Superblock& first) {
  RETURN_IF_ERROR(disk.MakeDirectories(directory));
  return SuperblockFile::Create(disk, SuperblockPath(directory), first).status();
}

Status CopyHost::Format(Disk& disk, const std::string& directory, const Identity& identity,
                        CopyId copy, MembershipState membership_state,
                        const Membership& membership) {
  return Format(disk, directory, FirstSuperblock(identity, copy, membership_state, membership));
}

StatusOr<bool> CopyHost::Exists(Disk& disk, const std::string& directory) {
  return disk.Exists(SuperblockPath(directory));
}

StatusOr<Superblock> CopyHost::Peek(Disk& disk, const std::string& directory) {
  ASSIGN_OR_RETURN(const auto file, SuperblockFile::Open(disk, SuperblockPath(directory)));
  return file->current();
}

StatusOr<std::unique_ptr<CopyHost>> CopyHost::Open(Disk& disk, const std::string& directory,
                                                   const SegmentLogOptions& options,
                                                   std::optional<Lsn> base_applied,
                                                   std::function<void()> changed) {
  std::unique_ptr<CopyHost> host(new CopyHost(directory, std::move(changed)));
  ASSIGN_OR_RETURN(host->superblock_, SuperblockFile::Open(disk, SuperblockPath(directory)));
  const Superblock& superblock = host->superblock_->current();
  ASSIGN_OR_RETURN(host->log_, SegmentLog::Open(disk, LogDirectory(directory), superblock.volume,
                                                options, base_applied));
  host->base_applied_ = base_applied.value_or(Lsn());
  CopyState::StartupState found;
  found.copy = superblock.copy;
  found.membership_state = superblock.membership_state;
  found.promised = superblock.promised;
  found.writer = superblock.writer;
  ASSIGN_OR_RETURN(found.membership, Membership::Decode(superblock.membership));
  found.tail = host->log_->tail();
  found.index = host->log_->index();
  found.log_start = host->log_->start();
  // Only log that is known to be durable is recycled.
  const Lsn recycled = std::min(host->base_applied_, found.log_start);
  found.vdl = std::max({host->log_->vdl_seen(), recycled, kFirstLogLsn});
  // The log extent was durable when it was recorded, and no later epoch reuses its LSNs.
  if (found.tail.end >= superblock.log_extent)
    found.vdl = std::max(found.vdl, superblock.log_extent);
  found.corrupt_tail = host->log_->corrupt_at_tail() && !SIM_BROKEN(kCorruptionAsTornWrite);
  host->state_ = std::make_unique<CopyState>(found);
  host->state_->OnCheckpointFound(host->base_applied_);
  return host;
}

void CopyHost::OnPromise(Epoch epoch, const Uuid& writer, ReportDone done) {
  const auto verdict = state_->OnPromise(epoch, writer);
  if (!health_.ok()) return done(Report());
  if (verdict == CopyState::PromiseVerdict::kRefused) {
    CopyReport report = Report();
    // A rival's promise may not be on disk yet.
    report.promised = std::max(report.promised, epoch);
    return done(std::move(report));
  }
  if (verdict == CopyState::PromiseVerdict::kHeld) {
    CopyReport report = Report();
    report.accepted = true;
    return done(std::move(report));
  }
  pending_promises_.push_back({epoch, writer, std::move(done)});
  PersistPromises();
}

/// Writes the pending promises, once no log write is in progress. Such writes belong to the older
/// epoch, and the tail in the reply must include them.
void CopyHost::PersistPromises() {
  if (pending_promises_.empty() || (state_->writes_in_flight() && health_.ok())) return;
  std::vector<PendingPromise> pending;
  pending.swap(pending_promises_);
  for (PendingPromise& promise : pending) {
    Superblock next = superblock_->newest();
    CHECK_GE(promise.epoch, next.promised);  // A promise on disk is never taken back.
    next.promised = promise.epoch;
    next.writer = promise.writer;
    next.membership = state_->membership().Encode();
    next.membership_state = state_->membership_state();
    WriteSuperblock(std::move(next), [this, promise = std::move(promise)](const Status& status) {
      const bool accepted = status.ok() && promise.epoch >= state_->promised();
      if (accepted) state_->PromisePersisted(promise.epoch);
      CopyReport report = Report();
      report.accepted = accepted;
      promise.done(std::move(report));
    });
  }
}

void CopyHost::WriteSuperblock(Superblock next, std::function<void(const Status&)> done) {
  ++superblock_writes_;
  superblock_->Write(std::move(next),
                     [this, alive = alive_, done = std::move(done)](Status status) {
                       if (!*alive) return;
                       CHECK_GT(superblock_writes_, 0u);
                       --superblock_writes_;
                       if (!status.ok()) Fail(status);
                       done(status);
                     });
}

CopyState::AppendVerdict CopyHost::OnAppend(Epoch sender, const SharedBatch& batch) {
  if (!health_.ok()) return CopyState::AppendVerdict::kUnpromised;
  if (HasWriteBacklog(sender)) return CopyState::AppendVerdict::kBackpressure;
  const auto verdict = state_->OnAppend(sender, batch.header);
  Write(batch, verdict);
  if (verdict <= CopyState::AppendVerdict::kTruncateThenAppend) log_->Expedite();
  return verdict;
}

CopyState::AppendVerdict CopyHost::OnPeerBatch(const SharedBatch& batch, Lsn vdl) {
  if (!health_.ok()) return CopyState::AppendVerdict::kUnpromised;
  const auto verdict = state_->OnPeerBatch(batch.header, vdl);
  Write(batch, verdict);
  return verdict;
}

/// Returns true if too much log is waiting for the disk. A full or stalled disk must not exhaust
/// the memory, so further batches are dropped and fetched from peers later. A writer of an older
/// epoch is still told that it is fenced.
bool CopyHost::HasWriteBacklog(Epoch sender) const {
  return sender >= state_->promised() && log_->unwritten_bytes() >= kUnwrittenBytesMax;
}

void CopyHost::Write(const SharedBatch& batch, CopyState::AppendVerdict verdict) {
  using Verdict = CopyState::AppendVerdict;
  CHECK(health_.ok(), "a failed copy accepts no writes");
  if (verdict == Verdict::kDiverged) {
    log::Error(
        "copy {}: refused the batch at LSN {} of epoch {}, because it conflicts with the copy's "
        "log, which ends at LSN {} and is durable up to LSN {}",
        state_->copy(), batch.header.first_lsn, batch.header.epoch, state_->tail().end,
        state_->vdl());
  }
  if (verdict > Verdict::kTruncateThenAppend || verdict == Verdict::kDuplicate) return;
  if (verdict == Verdict::kTruncateThenAppend) log_->TruncateTo(batch.header.prev_end);
  AdoptMembership(batch);
  log_->ClearTailCorruption();
  const Lsn first = batch.header.first_lsn;
  const Epoch epoch = batch.header.epoch;
  log_->Append(batch.padded, batch.header, [this, alive = alive_, first, epoch](Status status) {
    if (!*alive) return;
    if (!status.ok()) return Fail(status);
    ++completed_writes_;
    OnBatchWritten(first, epoch);
  });
  CHECK(log_->tail() == state_->tail());
}

void CopyHost::OnBatchWritten(Lsn first, Epoch epoch) {
  if (membership_writes_ > 0) {
    held_back_.emplace_back(first, epoch);
    return;
  }
  state_->OnWritten(first, epoch);
  PersistPromises();
  changed_();
}

void CopyHost::AdoptMembership(const SharedBatch& batch) {
  if (!(batch.header.flags & kBatchMembership)) return;
  Membership newest = state_->membership();
  if (const Status read = ReadMemberships(batch, &newest); !read.ok()) {
    log::Error(
        "copy {}: cannot decode a membership record in the log: {}; the copy may use an outdated "
        "membership",
        state_->copy(), MessageOf(read));
  }
  if (!newest.NewerThan(state_->membership())) return;
  state_->set_membership(newest);
  if (newest.Contains(state_->copy())) state_->set_membership_state(MembershipState::kMember);
  Superblock next = superblock_->newest();
  next.membership = newest.Encode();
  next.membership_state = state_->membership_state();
  ++membership_writes_;
  WriteSuperblock(std::move(next), [this](const Status& status) {
    CHECK_GT(membership_writes_, 0u);
    if (!status.ok() || --membership_writes_ > 0) return;
    std::vector<std::pair<Lsn, Epoch>> held;
    held.swap(held_back_);
    for (const auto& [first, epoch] : held) OnBatchWritten(first, epoch);
  });
}

void CopyHost::StoreMembership(const Membership& membership, std::function<void(Status)> done) {
  CHECK(membership.NewerThan(state_->membership()));
  CHECK(!writing_superblock());
  state_->set_membership(membership);
  Superblock next = superblock_->newest();
  next.membership = membership.Encode();
  WriteSuperblock(std::move(next), std::move(done));
}

bool CopyHost::RepairSuperblock(std::function<void()> repaired) {
  if (superblock_->IsOnDisk()) return false;
  WriteSuperblock(superblock_->newest(), [repaired = std::move(repaired)](const Status& status) {
    if (status.ok()) repaired();
  });
  return true;
}

void CopyHost::WriteProbe() {
  if (!idle() || !health_.ok()) return;
  WriteSuperblock(superblock_->newest(),
                  [this](const Status& status) { completed_writes_ += status.ok(); });
}

/// Only a durable LSN is recorded, because no later epoch truncates the log below it.
void CopyHost::RecordLogExtent() {
  if (log_->index().empty() || writing_superblock()) return;
  const auto has_passed = [this](Lsn position) {
    return superblock().log_extent <= position && position < state_->applicable();
  };
  // If the copy lost its newest segment, it would seem to end at the start of that segment or at
  // the base store. Every epoch opening starts a segment, so each successful one is recorded too.
  if (has_passed(log_->newest_segment_start()) || has_passed(base_applied_))
    RecordDurableLsn([] {});
}

void CopyHost::RecordDurableLsn(std::function<void()> done) {
  if (!health_.ok() || state_->applicable() <= superblock().log_extent) return done();
  Superblock next = superblock_->newest();
  next.log_extent = state_->applicable();
  WriteSuperblock(std::move(next), [done = std::move(done)](const Status&) { done(); });
}

void CopyHost::OnVdl(Epoch epoch, Lsn vdl) { state_->OnVdl(epoch, vdl); }

void CopyHost::RecycleBefore(Lsn lsn) {
  log_->RecycleBefore(std::min(lsn, state_->applicable()));
  state_->set_log_start(log_->start());
}

void CopyHost::OnRebuilt(Lsn applied) {
  const LogTail tail{.end = std::max(applied, kFirstLogLsn)};
  log_->RestartAt(tail);
  state_->OnRebuilt(tail);
  if (superblock().role == CopyRole::kFull) base_applied_ = applied;
}

CopyReport CopyHost::Report() const {
  CHECK_LE(state_->promised(), superblock().promised);  // A promise is on disk before the reply.
  CopyReport report = state_->Report();
  report.log_start = log_->start();
  report.applied = base_applied_;
  report.place = place_;
  report.tail_stamp = log_->tail_stamp();
  if (log_is_incomplete()) {
    report.uncertain = true;
    report.vdl = std::max(report.vdl, superblock().log_extent);
  }
  return report;
}

void CopyHost::Fail(const Status& status) {
  if (!health_.ok()) return;
  SIM_MARK("a copy fails");
  health_ = status;
  log::Error("copy {} at {} was taken offline: {}", state_->copy(), directory_, ToString(status));
  PersistPromises();
  changed_();
}

std::string DescribeIncompleteLog(const CopyHost& host) {
  return fmt::format(
      "files in {}/log are missing or corrupt: the log ends at LSN {}, but had reached {}. The "
      "rest is fetched from the other copies; if none has it, restore the files",
      host.directory(), host.state().durable(), host.superblock().log_extent);
}

}  // namespace sixfold::storage

#include "storage/quorum/recovery_session.h"

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

bool Newer(const LogTail& a, const LogTail& b) {
  if (SIM_BROKEN(kShortestTailKept)) return a.end < b.end;
  return a.epoch != b.epoch ? a.epoch > b.epoch : a.end > b.end;
}

}  // namespace

RecoverySession::RecoverySession(const Membership& membership, Epoch epoch)
    : membership_(membership), epoch_(epoch), above_epoch_(epoch) {}

void RecoverySession::OnGreeting(const CopyReport& report) {
  if (membership_.Contains(report.copy)) greeted_vdl_ = std::max(greeted_vdl_, report.vdl);
}

void RecoverySession::OnPromise(const CopyReport& report) {
  if (step_ == Step::kRestart || step_ == Step::kFailed) return;
  if (report.membership.NewerThan(membership_) && !SIM_BROKEN(kOldMembership)) {
    membership_ = report.membership;
    step_ = Step::kRestart;
    return;
  }
  if (!report.accepted) {
    above_epoch_ = std::max(above_epoch_, report.promised);
    // The copy promised this epoch to another writer, or a newer epoch to a later candidate.
    if (report.promised >= epoch_ && membership_.Contains(report.copy)) {
      SIM_MARK("an epoch was taken by another candidate");
      step_ = Step::kRestart;
    }
    return;
  }
  if (!membership_.Contains(report.copy) || report.membership_state != MembershipState::kMember)
    return;
  if (report.promised != epoch_) return;  // This answers an earlier request.
  promised_.emplace(report.copy, report);
}

bool RecoverySession::has_quorum() const {
  std::set<CopyId> copies;
  for (const auto& [copy, report] : promised_) copies.insert(copy);
  return membership_.IsWriteQuorum(copies);
}

void RecoverySession::Choose(bool all_answered) {
  if (step_ != Step::kCollect || !has_quorum()) return;
  std::set<CopyId> certain;
  Lsn vdl;
  const CopyReport* best = nullptr;
  for (const auto& [copy, report] : promised_) {
    if (!report.uncertain) certain.insert(copy);
    vdl = std::max(vdl, report.vdl);
    if (best == nullptr || Newer(report.tail, best->tail)) best = &report;
  }
  CHECK(best != nullptr);
  if (!membership_.IsReadQuorum(certain)) {
    SIM_MARK("too few certain tails");
    if (!all_answered) return;  // A copy that has not replied yet may hold more.
  }
  if (const Lsn durable = std::max(vdl, greeted_vdl_); best->tail.end < durable) {
    if (!all_answered) return;
    return Fail(Corrupt(
        "cannot recover the volume: the log is known to be durable up to LSN {}, but no "
        "reachable copy holds it beyond LSN {}; bring back the missing copies, or restore a "
        "backup",
        durable, best->tail.end));
  }
  chosen_ = best->tail;
  vdl_ = vdl;
  // Among the copies that hold the chosen log, the one whose log starts earliest can serve the most
  // lagging copies.
  source_ = best->copy;
  for (const auto& [copy, report] : promised_) {
    // The times of other logs count too, in case only an earlier release holds the chosen one.
    chosen_stamp_.time_us = std::max(chosen_stamp_.time_us, report.tail_stamp.time_us);
    if (report.tail != chosen_) continue;
    chosen_stamp_.number = std::max(chosen_stamp_.number, report.tail_stamp.number);
    caught_up_.insert(copy);
    if (report.log_start < promised_.at(source_).log_start) source_ = copy;
  }
  CHECK_LE(vdl_, chosen_.end);  // Rule 4.
  CHECK(caught_up_.contains(source_));
  step_ = Step::kShip;
  CheckCaughtUp();
}

std::vector<RecoverySession::LaggingCopy> RecoverySession::lagging() const {
  std::vector<LaggingCopy> lagging;
  for (const auto& [copy, report] : promised_) {
    if (caught_up_.contains(copy)) continue;
    // Each epoch has one writer, so a log whose last batch has the chosen log's epoch is a prefix
    // of the chosen log. Any other log is known to match only up to its VDL.
    const bool is_prefix = report.tail.epoch == chosen_.epoch && report.tail.end <= chosen_.end;
    // A copy that has lost log files knows a VDL beyond the end of its log. Only its base store is
    // then known to match.
    const Lsn known_good =
        report.vdl <= report.tail.end ? report.vdl : std::max(report.applied, report.log_start);
    lagging.push_back({copy, is_prefix ? report.tail.end : known_good});
  }
  return lagging;
}

void RecoverySession::OnAck(CopyId copy, Lsn end) {
  if (!promised_.contains(copy)) return;
  if (step_ == Step::kShip && end >= chosen_.end) {
    caught_up_.insert(copy);
    CheckCaughtUp();
  } else if (step_ == Step::kOpen && opening_end_ != Lsn() && end >= opening_end_) {
    caught_up_.insert(copy);
    at_opening_.insert(copy);
    if (membership_.IsWriteQuorum(at_opening_) || SIM_BROKEN(kAnnouncedEarly)) step_ = Step::kDone;
  }
}

void RecoverySession::OnOpening(Lsn end) {
  CHECK(step_ == Step::kOpen);
  CHECK_EQ(end, opening_lsn() + kBlockBytes);
  opening_end_ = end;
}

void RecoverySession::CheckCaughtUp() {
  CHECK(step_ == Step::kShip);
  if (membership_.IsWriteQuorum(caught_up_) || SIM_BROKEN(kOpenedEarly)) step_ = Step::kOpen;
}

void RecoverySession::Fail(Status status) {
  step_ = Step::kFailed;
  status_ = std::move(status);
}

}  // namespace sixfold::storage

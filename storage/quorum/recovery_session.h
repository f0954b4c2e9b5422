// The recovery protocol of a candidate writer, from collecting promises until its epoch-opening
// record is durable. With a promise, a copy commits to refusing all older epochs. This is a pure
// state machine without I/O.
//
// Steps
//   kCollect  The candidate collects promises of its epoch until it has a write quorum.
//   kShip     A log was chosen. The candidate sends it to the copies that lack part of it.
//   kOpen     A write quorum holds the chosen log. The candidate sends the epoch-opening batch.
//   kDone     A write quorum holds that batch. The chosen log is durable and the volume is open.
//   kRestart  A newer membership or a competing epoch was found. The candidate must start again
//             with membership() and an epoch higher than above_epoch().
//   kFailed   Recovery is impossible. status() gives the reason.
//
// Rules (docs/internals/quorum.md)
// 1. No log is chosen before a write quorum has promised.
// 2. The chosen log is the one whose last batch has the highest epoch, and among those the longest.
//    It is enough that one copy holds it.
// 3. A read quorum must confirm the end of the chosen log. A copy with a corrupt tail does not
//    count towards it, unless all reachable copies have replied and form at least a write quorum.
// 4. The chosen log must not end below a VDL that any copy has reported, with or without a promise.
//    A write quorum lacks durable batches only if its files were restored from an older backup.
// 5. The volume is open only once a write quorum holds the opening batch itself.
#pragma once

#include <map>
#include <set>

#include "core/base/sim_hooks.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

/// One attempt to recover the log and open one epoch.
class RecoverySession {
 public:
  enum class Step { kCollect, kShip, kOpen, kDone, kRestart, kFailed };

  RecoverySession(const Membership& membership, Epoch epoch);

  /// Records the state that a copy reported before its promise was requested (rule 4).
  void OnGreeting(const CopyReport& report);
  /// Records a copy's reply to the promise request. May move to kRestart.
  void OnPromise(const CopyReport& report);
  /// Chooses the log and leaves kCollect if the promises are sufficient. `all_answered` means that
  /// every reachable copy has replied. Moves to kFailed, with DataLoss, if rule 4 cannot be met.
  void Choose(bool all_answered);
  /// Records, in kShip or kOpen, that `copy` has acknowledged the log up to `end` in this epoch.
  void OnAck(CopyId copy, Lsn end);
  /// Records that the epoch-opening batch, which ends at `end`, was built. Requires kOpen.
  void OnOpening(Lsn end);

  Step step() const { return step_; }
  const Status& status() const { return status_; }
  Epoch epoch() const { return epoch_; }
  const Membership& membership() const { return membership_; }
  /// Returns the highest epoch seen so far. The next attempt must use a higher one.
  Epoch above_epoch() const { return above_epoch_; }
  size_t promises() const { return promised_.size(); }
  /// Returns true if a write quorum has promised.
  bool has_quorum() const;

  // Returns the tail of the chosen log. This and the following functions are valid from kShip on.
  const LogTail& chosen() const { return chosen_; }
  /// Returns the commit time and number from which the new epoch continues.
  const CommitStamp& chosen_stamp() const { return chosen_stamp_; }
  /// Returns the LSN up to which the chosen log is known to be durable.
  Lsn vdl() const { return vdl_; }
  /// Returns a copy that holds the chosen log up to its end.
  CopyId source() const { return source_; }
  /// A copy that lacks part of the chosen log, and the LSN from which the log must be sent to it.
  struct LaggingCopy {
    CopyId copy;
    Lsn from;
  };
  /// Returns the copies that have promised and do not hold the whole chosen log yet.
  std::vector<LaggingCopy> lagging() const;
  /// Returns the position of the epoch-opening batch. The LSNs between the end of the chosen log
  /// and this position are never used.
  ///
  /// The position depends on the epoch, so candidates that choose the same log open at different
  /// LSNs. An opening that never reached its quorum may remain on some copy, and no position may be
  /// used twice. An opening batch takes one block.
  Lsn opening_lsn() const {
    if (SIM_BROKEN(kPositionsUsedTwice)) return chosen_.end;
    // The empty log of a restored or cloned volume may end within a block.
    return Lsn(RoundUpToBlock(chosen_.end.value())) + kMaxAheadBytes + epoch_.value() * kBlockBytes;
  }

 private:
  void Fail(Status status);
  void CheckCaughtUp();

  Membership membership_;
  Epoch epoch_;
  Epoch above_epoch_;
  Step step_ = Step::kCollect;
  Status status_;
  std::map<CopyId, CopyReport> promised_;
  Lsn greeted_vdl_;  // The highest VDL that any member reported in its greeting.
  LogTail chosen_;
  CommitStamp chosen_stamp_;
  Lsn vdl_;
  CopyId source_;
  /// The copies that hold the whole chosen log.
  std::set<CopyId> caught_up_;
  Lsn opening_end_;
  /// The copies that hold the epoch-opening batch.
  std::set<CopyId> at_opening_;
};

}  // namespace sixfold::storage

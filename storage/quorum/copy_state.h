// One copy's side of the quorum protocol: which epochs it promises, which batches it appends, and
// how far it may acknowledge and apply the log. This is a pure state machine without I/O, clocks or
// threads. The storage daemon or the simulator reports incoming messages and completed writes, and
// acts on the returned verdicts. To promise an epoch is to commit to refusing all older ones. The
// VDL (volume durable LSN) is the LSN up to which a write quorum has stored the log.
//
// Log positions
//   tail          The end of the batches accepted so far, on disk or in flight.
//   durable       The end of the gapless prefix that is on this copy's disk. At most `tail`.
//   verified      The end of the prefix that is known to be in the current epoch's log, because
//                 its writer sent or confirmed it, or because a VDL covers it. A tail left by
//                 an older epoch is durable but not verified.
//   acknowledged  min(verified, durable). The copy reports this position to the writer.
//   applicable    min(known VDL, acknowledged). The copy may apply the log up to here.
//
// Rules
// 1. An append is refused if its sender's epoch is below the promised epoch or the tail's epoch.
// 2. An epoch is promised to only one writer. The promise is on disk before the reply is sent.
//    Appends of older epochs are refused from the moment that the promise is requested.
// 3. A batch is appended only if it chains to the tail, and only an epoch-opening batch may follow
//    a batch of another epoch. The tail is truncated in only two cases. A batch from the current
//    epoch's writer may truncate it, but never below `verified`. A batch that a peer reports as
//    durable may truncate it, but never below the known VDL.
// 4. A writer that recovered from empty logs knows where the log ends, but not its last batch. Its
//    opening may follow only a verified batch, because a failed opening can end at the same LSN.
#pragma once

#include <deque>

#include "core/base/sim_hooks.h"
#include "storage/log/segment_log.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

/// The protocol state of one copy.
class CopyState {
 public:
  struct StartupState {  // The state that is read from the superblock and the log at startup.
    CopyId copy;
    MembershipState membership_state = MembershipState::kMember;
    Epoch promised;
    Uuid writer;
    Membership membership;
    LogTail tail;
    std::deque<BatchEntry> index;
    Lsn log_start;
    Lsn vdl;
    /// True if the log ends in a torn or corrupt batch.
    bool corrupt_tail = false;
  };
  explicit CopyState(const StartupState& found);

  /// The action that the caller must take for a promise request.
  enum class PromiseVerdict {
    /// Wait until no log write is in flight, write the epoch and the writer to the superblock, and
    /// then call PromisePersisted().
    kPersist,
    kHeld,  // The epoch is already promised to this writer. Reply at once.
    /// A newer epoch is known, or this one was promised to another writer. Reply with a refusal.
    kRefused,
  };
  /// Handles the request of `writer` for a promise of `epoch`.
  PromiseVerdict OnPromise(Epoch epoch, const Uuid& writer);
  /// Records that the promise of `epoch` is durable in the superblock.
  void PromisePersisted(Epoch epoch);

  /// The action that the caller must take for a batch. Callers depend on the order of the values.
  enum class AppendVerdict {
    kAppend,              // Write the batch, which is now the tail.
    kTruncateThenAppend,  // Truncate the log at header.prev_end, and then write the batch.
    kDuplicate,           // The copy already has the batch. Acknowledge it.
    kGap,                 // Refused: earlier batches are missing.
    kFenced,              // Refused: the sender's epoch is outdated.
    kUnpromised,          // Refused: the sender's epoch has not been promised here yet.
    kDiverged,            // Refused: it contradicts the known log, which means a bug or corruption.
    kBackpressure,        // Refused by CopyHost: too much data already waits for the disk.
  };
  /// Handles a batch from the writer or candidate of the epoch `sender`.
  AppendVerdict OnAppend(Epoch sender, const BatchHeader& header);
  /// Handles a batch from a peer, which guarantees that the log is durable up to `vdl`. Every later
  /// epoch contains such a batch. Conflicting batches therefore came from a superseded writer and
  /// are truncated, whichever writer holds this copy's promise.
  AppendVerdict OnPeerBatch(const BatchHeader& header, Lsn vdl);
  /// Records that the batch of `epoch` at `first` is on disk. Ignores batches that were truncated
  /// in the meantime.
  void OnWritten(Lsn first, Epoch epoch);
  /// Records that the writer of `epoch` reports the log as durable up to `vdl`. Ignores the report
  /// unless `epoch` is the promised epoch.
  void OnVdl(Epoch epoch, Lsn vdl);
  /// Records that a checkpoint, complete or not, was found to end at `end`. A checkpoint contains
  /// only durable batches, but may have been written from another copy's log. It therefore advances
  /// the VDL only if this log has a batch that ends there and is not an epoch opening (rule 8).
  void OnCheckpointFound(Lsn end);
  /// Records that the base store was replaced by a peer's image at `tail.end`. The log continues
  /// from there.
  void OnRebuilt(const LogTail& tail);
  void set_membership(const Membership& membership) { membership_ = membership; }
  void set_membership_state(MembershipState membership_state) {
    membership_state_ = membership_state;
  }
  void set_log_start(Lsn start) { log_start_ = start; }

  CopyId copy() const { return copy_; }
  MembershipState membership_state() const { return membership_state_; }
  Epoch promised() const { return promised_; }
  const Uuid& writer() const { return writer_; }
  const Membership& membership() const { return membership_; }
  const LogTail& tail() const { return tail_; }
  Lsn durable() const { return durable_; }
  Lsn verified() const { return verified_; }
  Lsn vdl() const { return vdl_; }
  /// Returns the highest VDL that was reported to this copy, which may be beyond the end of its
  /// log.
  Lsn known_vdl() const { return known_vdl_; }
  Lsn acknowledged() const {
    return SIM_BROKEN(kAckBeforeDisk) ? verified_ : std::min(verified_, durable_);
  }
  Lsn applicable() const {
    return SIM_BROKEN(kAppliedAhead) ? acknowledged() : std::min(vdl_, acknowledged());
  }
  /// Returns the LSN up to which peers may fetch the log. They get only batches that are known to
  /// be durable in the volume. All other batches must come from the writer.
  Lsn peer_read_limit() const { return SIM_BROKEN(kNonDurableServed) ? durable_ : applicable(); }
  /// Returns the LSN up to which the candidate of `epoch` may fetch the log: everything on disk if
  /// that epoch is the promised one, and otherwise 0.
  Lsn candidate_read_limit(Epoch epoch) const { return epoch == promised_ ? durable_ : Lsn(); }
  bool writes_in_flight() const { return durable_ != tail_.end; }
  /// Returns true if the log ends in a torn or corrupt batch that may have been acknowledged.
  bool uncertain() const { return corrupt_tail_; }
  /// Returns the copy's state for a reply. The caller fills in `place`, `accepted` and `applied`.
  CopyReport Report() const;

 private:
  struct TrackedBatch {  // A batch that is above the VDL or not on disk yet.
    BatchEntry entry;
    bool written = false;
  };
  /// Decides where a batch fits into the log, and updates the state. Never truncates the log below
  /// `truncation_floor`.
  AppendVerdict Place(const BatchHeader& header, Lsn truncation_floor);
  void Push(const BatchHeader& header);
  void LearnVdl(Lsn vdl);
  void AdvanceDurable();
  void CheckInvariants() const;
  /// Returns true if exactly this batch is in `tracked_`.
  bool MatchesHeld(const BatchHeader& header) const;

  CopyId copy_;
  MembershipState membership_state_;
  Epoch promised_;
  Epoch requested_;  // The highest epoch that is promised or being persisted.
  Uuid writer_;
  Membership membership_;
  /// The tail of the log before the first batch of tracked_. It is at or below the VDL.
  LogTail anchor_;
  std::deque<TrackedBatch> tracked_;
  LogTail tail_;
  Lsn durable_;
  Lsn verified_;
  Lsn vdl_;  // Never above verified_.
  Lsn known_vdl_;
  Lsn log_start_;
  bool corrupt_tail_;
};

}  // namespace sixfold::storage

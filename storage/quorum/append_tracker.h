// Computes the volume durable LSN (VDL), up to which a write quorum has stored the log. The writer
// derives it from the cumulative acknowledgements of the copies. This is a pure state machine
// without I/O.
//
// Invariants
// 1. The acknowledged LSN of a copy never decreases.
// 2. The VDL never decreases and never exceeds the end of the log that was sent.
// 3. A copy that is not a member does not count towards any quorum.
#pragma once

#include <map>

#include "core/base/ids.h"
#include "storage/quorum/membership.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

/// Tracks how far the log of one epoch has been sent, acknowledged and made durable.
class AppendTracker {
 public:
  /// Starts with the log durable up to `opened`, the end of the epoch-opening batch.
  AppendTracker(const Membership& membership, Lsn opened);

  /// Records that the log was sent up to `end`. The new bytes must not exceed room().
  void OnSent(Lsn end);
  /// Returns the number of bytes of log that may still be sent. LSNs run at most kMaxAheadBytes
  /// ahead of the VDL, because that is the range which the opening of the next epoch annuls.
  uint64_t room() const { return kMaxAheadBytes - (sent_ - vdl_); }
  /// Records that `copy` has stored the log up to `end`. Returns true if the VDL advanced. Copies
  /// acknowledge whole batches, so the VDL never falls inside a record.
  bool OnAck(CopyId copy, Lsn end);
  /// Switches to a newer membership, whose write quorum decides durability from now on. During a
  /// change, a write quorum of both sets is required. Returns true if the VDL advanced.
  bool SetMembership(const Membership& membership);

  Lsn vdl() const { return vdl_; }
  Lsn sent() const { return sent_; }
  const Membership& membership() const { return membership_; }

 private:
  /// Recomputes the VDL from the acknowledgements. Returns true if it advanced.
  bool Recount();

  Membership membership_;
  std::map<CopyId, Lsn> acks_;
  Lsn vdl_;
  Lsn sent_;
};

}  // namespace sixfold::storage

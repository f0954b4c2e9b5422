// PreVote decides whether a candidate may ask for the promises of a new epoch, which fence the
// current writer. As in Raft (Ongaro, "Consensus: Bridging Theory and Practice", section 9.6), the
// candidate first makes sure that it can win and that it would not disturb a working writer.
//
// The vote passes when all of these hold:
// 1. The daemons of a write quorum answer the candidate's probes.
// 2. None of them knows of a working writer. Such a writer reaches a write quorum too, so at least
//    one of them would know of it.
// 3. If a stalled writer is still running, the candidate could commit where that writer cannot.
//
// Data safety does not depend on the vote. This is a pure state machine without I/O.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "storage/quorum/messages.h"

namespace sixfold::storage {

/// Says when the current writer counts as failed.
struct FailoverCondition {
  uint64_t stall_ms = 0;  // Any writer has failed if it could not commit for this long.
  /// The writers up to this epoch have also failed if they have been silent for `silence_ms`.
  Epoch suspect_epoch;
  uint64_t silence_ms = 0;
  bool is_writer_gone = false;  // True if the caller knows that rule 3 does not apply.
};

class PreVote {
 public:
  static constexpr uint64_t kTimeoutMs = 3'000;

  PreVote(const FailoverCondition& condition, uint64_t now_ms)
      : condition_(condition), started_ms_(now_ms) {}

  /// Records the reply of the daemon that has greeted the candidate with `hello`.
  void OnReply(const HelloReply& hello, const ProbeReply& reply, uint64_t now_ms);
  /// Records for how long the candidate has been unable to read new commits.
  void OnReadStall(uint64_t stall_ms, uint64_t now_ms);
  /// Returns OK if the vote has passed, Aborted if it has failed, and nothing while it continues.
  std::optional<Status> Decide(uint64_t now_ms);

 private:
  struct Vote {
    ProbeReply reply;
    size_t copies = 0;
    uint64_t received_ms = 0;
  };

  bool Objects(const ProbeReply& reply) const;
  /// Returns the first rule that the current votes violate.
  Status CheckRules(uint64_t now_ms);
  Status CheckCanCommit(uint64_t now_ms) const;

  const FailoverCondition condition_;
  const uint64_t started_ms_;
  Membership membership_;
  std::map<std::string, Vote> votes_;  // By AZ.
  uint64_t readable_ms_ = 0;           // The last time at which the candidate could read.
  uint64_t unable_ms_ = started_ms_;   // The last time at which it could not have committed.
};

}  // namespace sixfold::storage

// StateWriter is the volume's writer for one epoch of a replicator. Each of its commits changes the
// rows and the member state together, which is why every commit of the primary is applied exactly
// once.
//
// Opening the volume fences the previous writer and decides its commits. The state that is read
// afterward is therefore final.
//
// Invariant: the commits that become durable are a prefix of those that were submitted. After the
// first one that fails, the object must be replaced, and the next one reads how far it got.
//
// Must be used only on the thread of the event loop, and not be destroyed by one of its callbacks.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "storage/client/commit_chain.h"
#include "storage/global/global_rows.h"
#include "storage/global/replicator_parts.h"

namespace sixfold::storage::global {

class StateWriter {
 public:
  /// Starts to open the volume in an epoch of at least `min_epoch`. `parts` must outlive it.
  StateWriter(const ReplicatorParts& parts, Epoch min_epoch);
  /// Uses a writer that is already open, and that calls back on the thread of the event loop.
  StateWriter(const ReplicatorParts& parts, std::unique_ptr<VolumeWriter> writer);
  ~StateWriter();

  /// Completes the opening and detects fencing. Call it every few milliseconds.
  void Tick();
  /// Returns the reason why this object must be replaced, or OK.
  const Status& error() const { return error_; }
  /// Returns true if the volume is open. The functions below require that.
  bool opened() const { return durable_.has_value(); }

  /// Returns true if the epoch is at least `epoch`. Otherwise it fails this object, so that the
  /// next one has such an epoch. IDs in rows contain epochs, which a later writer must not use
  /// again.
  bool RequireEpoch(Epoch epoch);
  /// Returns true if the volume must be reopened with a newer epoch.
  bool needs_newer_epoch() const;
  /// Returns the epoch that the next StateWriter must have.
  Epoch min_epoch() const { return min_epoch_; }

  /// Commits `changes` together with the rows of `next` that differ from submitted().
  void Commit(const MemberState& next, CommitRequest changes = {});
  /// Calls `then` once all commits that have been submitted are durable, possibly at once.
  void WhenDurable(std::function<void()> then);

  const MemberState& submitted() const { return submitted_; }
  const MemberState& durable() const { return *durable_; }
  /// Returns true if all commits are durable and readable on this host.
  bool settled() const;
  /// Returns the volume durable LSN.
  Lsn durable_lsn() const;

 private:
  class CancelableLoop;
  struct Undecided {
    MemberState state;
    std::vector<std::function<void()>> waiters;
  };

  void OnDecided(CommitOutcome outcome);

  const ReplicatorParts& parts_;
  Epoch min_epoch_;
  Status error_;
  bool recovered_ = false;
  std::optional<MemberState> durable_;
  MemberState submitted_;
  std::deque<Undecided> undecided_;
  uint64_t commits_ = 0;
  const std::shared_ptr<CommitChain> chain_ = std::make_shared<CommitChain>();
  std::unique_ptr<CancelableLoop> loop_;
  std::unique_ptr<VolumeWriter> writer_;
};

}  // namespace sixfold::storage::global

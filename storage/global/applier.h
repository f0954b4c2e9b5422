// Applier turns the stream of a primary into commits of a secondary's volume.
//
// Each batch of the primary becomes one commit, so readers see only states that the primary had.
// Seeding has three phases (global_rows.h), during which a marker keeps instances from reading.
//
// Must be used only on the thread of the event loop.
#pragma once

#include <optional>

#include "storage/global/logged_commit.h"
#include "storage/global/state_writer.h"
#include "storage/global/stream_messages.h"

namespace sixfold::storage::global {

/// Returns `state` as it is at the start of seeding. See Seeding for `own_drops`.
MemberState BeginSeeding(MemberState state, Lsn own_drops);

class Applier {
 public:
  /// The references must outlive the applier.
  Applier(const ReplicatorParts& parts, StateWriter& writer) : parts_(parts), writer_(writer) {}

  /// Returns true while the earlier rows are being deleted. No stream may be started then.
  bool clearing() const;
  /// Deletes some more of the earlier rows if that is possible now. Returns the reason if it has to
  /// wait for something other than its own commits.
  Status ContinueClearing();
  /// Marks the volume as being seeded, and starts to delete its rows.
  void Reseed();
  /// Records that the volume may have commits that the primary lacks. It affects the next Reseed().
  void SuspectDivergence() { may_have_diverged_ = true; }

  /// Prepares for a stream that continues from `start`.
  void BeginStream(const Position& start);
  /// These functions apply the next message of the stream. They fail with OutOfRange if the volume
  /// has to be seeded again, and with other errors if the stream has to be started again.
  Status ApplyLog(std::string_view batches);
  Status ApplyChunk(const ChunkMessage& chunk);

 private:
  /// Returns Unavailable while a copy may have rows that only this volume has dropped.
  Status AwaitRemovalOfDroppedRows(Lsn own_drops);
  Status ApplyBatch(const LoggedBatch& batch, MemberState& next);
  /// Commits `changes` with `next`, from which it removes the seeding marker if that is due.
  Status Commit(MemberState& next, CommitRequest changes, Epoch epoch);

  const ReplicatorParts& parts_;
  StateWriter& writer_;
  std::optional<CommitDecoder> decoder_;
  bool may_have_diverged_ = false;
  uint64_t next_checkpoint_ms_ = 0;
  /// The prefixes that were dropped during seeding. Chunks still show their rows for a while.
  std::vector<std::string> dropped_;
};

}  // namespace sixfold::storage::global

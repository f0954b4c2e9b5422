// Feeds an AZ's recent layer (the AZ's newest row versions, in shared memory) with durable batches
// in log order, from whichever copy of the AZ has them. Batches that have just arrived come from
// memory. Older ones, as after a restart, are read from the log.
//
// The work is done in rounds. A round gathers some batches, applies their records in bounded
// slices, and publishes the new LSN with the last slice.
//
// The feeder also records what a checkpoint needs but the recent layer cannot hold: dropped
// prefixes, splits and merges of protection groups, and the start of the oldest open large
// transaction. Must be used only on the home thread, which runs the daemon's event loop.
#pragma once

#include <deque>
#include <optional>
#include <span>

#include "storage/copy/checkpoint/checkpoint_batch.h"
#include "storage/node/apply/feed_choice.h"
#include "storage/node/apply/recent_overflow.h"
#include "storage/node/disk/copy_host.h"
#include "storage/recent/recent_layer.h"
#include "storage/stream/record_assembler.h"

namespace sixfold::storage {

/// Returns a number that identifies the batch that ends at `end`, and through the chain of
/// checksums the whole log up to there.
uint64_t LogFingerprint(const Uuid& volume, Epoch epoch, Lsn end, uint64_t batch_checksum);

class RecentFeeder {
 public:
  /// Feeds an empty layer from the LSN at which it starts.
  explicit RecentFeeder(std::unique_ptr<RecentLayer> recent)
      : recent_(std::move(recent)),
        overflow_(recent_->full_bytes()),
        position_(recent_->applied()) {}

  /// Caches a batch that a copy has accepted, so that it can be applied without reading the log.
  void CacheBatch(const SharedBatch& batch);
  /// Lets cached batches be applied before this daemon has written them, which suits an additional
  /// node: its batches are already durable elsewhere, and its readers wait for them.
  void set_applies_unwritten(bool applies) { applies_unwritten_ = applies; }
  /// Applies one bounded slice of the durable log of `copy`, so that the event loop is not held up.
  /// Returns true if there is more to do at once. After an error, the next call retries the slice.
  ///
  /// The log of `copy` must have no gap at position(). `copy` may be null only if in_round() is
  /// true.
  StatusOr<bool> Advance(CopyHost* copy);
  /// Returns true if a round has been gathered but not fully applied. Finishing it needs no copy.
  bool in_round() const { return !ready_.records.empty(); }
  /// Empties the layer and restarts it from the base store in `base_directory`, which is
  /// checkpointed up to `base_applied`. If that fails, the layer is marked as corrupt.
  Status Reset(Lsn base_applied, std::string_view base_directory);

  RecentLayer& recent() { return *recent_; }
  /// Returns the LSN at which the next batch to gather starts.
  Lsn position() const { return position_; }
  /// Returns the highest LSN to which base stores may be checkpointed. It never passes the start of
  /// a large transaction that is still open, or complete but not published, because a daemon that
  /// restarts or rebuilds from the base store needs all parts of the transaction.
  Lsn checkpoint_limit() const {
    const Lsn open = in_round() ? std::min(open_before_round_, assembler_.oldest_open_part())
                                : assembler_.oldest_open_part();
    return std::min({position_, recent_->applied(), open});
  }
  /// Returns true if the layer is full and a checkpoint can make room. If there is nothing to
  /// checkpoint, a single transaction has filled the layer, and it must be applied to its end.
  bool IsOverflowing() const {
    return recent_->full() && checkpoint_limit() > recent_->covered_from();
  }
  /// Returns true if no further round may begin until a checkpoint has made room.
  bool MustWait() const { return IsOverflowing() && overflow_.exhausted() && !in_round(); }
  const RecentOverflow& overflow() const { return overflow_; }

  /// Returns the lowest LSN that a base store must have to be checkpointed from the recent layer.
  /// Above it the layer has every row, and Dropped() and GroupChanges() are complete. A base store
  /// that is further behind needs its own log.
  Lsn complete_from() const { return std::max(recent_->covered_from(), changes_from_); }
  /// Returns the key prefixes that were dropped in (from, to].
  std::vector<DroppedPrefix> Dropped(Lsn from, Lsn to) const;
  /// Returns the LSN of the newest drop that has not been forgotten, or 0 if there is none.
  Lsn last_drop() const { return dropped_.empty() ? Lsn() : dropped_.back().lsn; }
  /// Returns the splits and merges of protection groups that were logged in (from, to].
  std::vector<GroupChange> GroupChanges(Lsn from, Lsn to) const;
  /// Forgets the drops, splits and merges up to `lsn`, which the base stores now contain.
  void ForgetCheckpointed(Lsn lsn);
  /// Returns the newest placement row up to position(), unless an earlier call has returned it.
  std::optional<std::string> TakePlacementRow() { return std::exchange(placement_row_, {}); }

 private:
  /// Starts a round by collecting batches from position() up to at most `limit`.
  Status Gather(CopyHost& copy, Lsn limit);
  Status GatherFromLog(CopyHost& copy, Lsn from, Lsn limit);
  Status AddBatch(const BatchView& batch, Lsn end);
  void NotePlacementRow(const RecordView& record);
  Status ApplySlice();
  void RefundOverflow();

  std::unique_ptr<RecentLayer> recent_;
  RecentOverflow overflow_;
  size_t layer_bytes_ = 0;  // The size of the layer after the last slice.
  RecordAssembler assembler_;
  Lsn position_;
  uint64_t fingerprint_ = 0;  // Identifies the batch that ends at position_.
  /// The batches that CacheBatch() has received.
  std::deque<SharedBatch> cached_;
  Lsn changes_from_;  // The next two lists are complete above this LSN.
  std::vector<DroppedPrefix> dropped_;
  std::vector<GroupChange> group_changes_;
  std::optional<std::string> placement_row_;
  bool applies_unwritten_ = false;
  // The state of the current round.
  AssembledLog ready_;
  size_t next_ready_ = 0;
  /// The start of the oldest open transaction when the round began.
  Lsn open_before_round_ = kMaxLsn;
  // The records in ready_ point into these two buffers, unless they are parts.
  std::vector<SharedBatch> in_use_;
  std::string from_log_;
  std::vector<DurableRecord> records_;
};

}  // namespace sixfold::storage

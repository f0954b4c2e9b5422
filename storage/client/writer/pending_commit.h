// The form in which the writer queues a commit. The committing thread encodes the records, so that
// the writer's thread only has to copy them into batches.
#pragma once

#include <absl/functional/function_ref.h>

#include <functional>
#include <string>
#include <vector>

#include "core/base/check.h"
#include "storage/client/commit_chain.h"
#include "storage/client/volume.h"
#include "storage/log/batch.h"

namespace sixfold::storage {

/// An encoded commit that is not yet completely in batches.
struct PendingCommit {
  TxnId txn;
  std::vector<std::string> records;  // One record, or the parts of a large transaction.
  size_t next = 0;                   // The index of the first record that is not in a batch yet.
  uint16_t batch_flags = 0;          // The BatchFlags that its batches must have.
  bool drops_rows = false;           // It drops a prefix, or is a step toward purging one.
  uint64_t since_ms = 0;  // The time at which the commit was submitted, on the monotonic clock.
  uint64_t delayed_until_us = 0;  // The end of its commit delay (commit_delay.h), or 0.
  CommitCallback done;
  std::shared_ptr<CommitChain> chain;  // May be null.
  bool depends_on_chain = false;
  std::shared_ptr<BatchTrailer> trailer;  // May be null.
  std::string trailer_entry;

  /// Returns true if the commit must be refused because it may have read a refused commit.
  bool lost_dependency() const { return depends_on_chain && !handed_over() && chain->broken(); }
  /// Returns true if some of its records have an LSN, so that the commit can no longer be refused.
  bool handed_over() const { return next > 0; }
  /// Breaks the commit's chain, if it has one, and reports the commit as refused.
  void Refuse() const {
    CHECK(!handed_over(), "a commit that has an LSN cannot be refused");
    if (chain != nullptr) chain->Break();
    if (done) done(CommitOutcome::kRefused, Lsn());
  }
  /// Returns the total size of the records that are not in a batch yet.
  size_t bytes() const;
  /// Returns an upper bound of the size that its next record adds to the trailer of a batch. Must
  /// be called on the writer's thread.
  size_t NextTrailerBytes() const;
  /// Returns true for a small commit that drops a table or an index, or shortens the backtrack
  /// window. Such a commit may use the reserve of a full disk.
  bool frees_space() const { return drops_rows && records.size() == 1; }
};

/// Returns true if `room_bytes` of disk space are so ample that `request` may be compressed. The
/// storage daemons estimate the space for a checkpoint from the size of its log, which is too low
/// for compressed parts.
bool HasRoomToCompress(const CommitRequest& request, uint64_t room_bytes);

/// Encodes `request` with its mutations sorted by key. A request that is larger than `part_bytes`
/// is split into records of about that size, which are compressed if `may_compress` returns true.
/// The caller sets `done` and `since_ms`.
PendingCommit EncodeCommit(const CommitRequest& request, Epoch epoch, size_t part_bytes,
                           absl::FunctionRef<bool()> may_compress);

}  // namespace sixfold::storage

// Decodes the transactions that a RecordAssembler finds in a log into the changes that a global
// database replicates.
//
// Not thread-safe.
#pragma once

#include <absl/functional/function_ref.h>

#include <span>
#include <string_view>
#include <vector>

#include "storage/global/global_rows.h"
#include "storage/stream/record_assembler.h"

namespace sixfold::storage::global {

/// One commit. Its bytes belong to the decoder or to its input.
struct LoggedCommit {
  Lsn lsn;
  TxnId txn;
  bool changes_catalog = false;
  /// False if the commit's first parts precede the point at which the decoder started.
  bool complete = true;
  std::string_view position_row;  // The value that it gives to kGlobalPositionKey, if any.
  /// Its changes to keys that are not local (system_keys.h).
  std::vector<Mutation> mutations;
  std::vector<std::string_view> dropped_prefixes;

  bool changes_rows() const { return !complete || !mutations.empty() || !dropped_prefixes.empty(); }
};

/// The commits that take effect in one batch.
struct LoggedBatch {
  BatchHeader header;
  int64_t clock_time_us = 0;
  std::vector<LoggedCommit> commits;
  /// The points from which a new decoder would find the commits of this batch, and of the next.
  LogPoint reread;
  LogPoint resume;
};

/// Returns changes, sorted and with one for each key, that have the effect of all `commits` in
/// their order.
std::vector<Mutation> MergeMutations(std::span<const LoggedCommit> commits);

class CommitDecoder {
 public:
  /// Receives a batch, which is valid during the call.
  using Visitor = absl::FunctionRef<Status(const LoggedBatch&)>;

  /// The first batch must follow `start`, unless its LSN is 0.
  explicit CommitDecoder(LogPoint start)
      : assembler_({.chain_start = start, .allow_incomplete_until = kMaxLsn}) {}

  /// Visits `batches`, which are concatenated without padding. Fails with DataLoss if they are
  /// corrupt or do not continue the log, or with the visitor's error. It must not be used then.
  Status Add(std::string_view batches, Visitor visit);
  /// Returns the end of the last batch.
  const LogPoint& end() const { return assembler_.end(); }

 private:
  Status AddBatch(const BatchView& view, Visitor visit);

  RecordAssembler assembler_;
};

}  // namespace sixfold::storage::global

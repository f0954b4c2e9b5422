// CommitAssembler turns consecutive batches of a log into whole commits. It verifies the checksums
// and the chain of the batches, expands compressed records, and holds the parts of a large
// transaction in memory until the last one arrives.
//
// A writer sends the parts of one transaction after another, so at most one is unfinished.
//
// Not thread-safe.
#pragma once

#include <absl/functional/function_ref.h>

#include <deque>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/global/global_rows.h"
#include "storage/log/batch.h"

namespace sixfold::storage::global {

/// One commit. Its bytes belong to the assembler or to its input.
struct LoggedCommit {
  Lsn lsn;
  TxnId txn;
  bool changes_catalog = false;
  /// False if the commit's first parts precede the point at which the assembler started.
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
  /// The points from which a new assembler would find the commits of this batch, and of the next.
  LogPoint reread;
  LogPoint resume;
};

/// Returns true if the batch directly follows `point`.
bool Follows(const BatchHeader& header, const LogPoint& point);

/// Returns changes, sorted and with one for each key, that have the effect of all `commits` in
/// their order.
std::vector<Mutation> MergeMutations(std::span<const LoggedCommit> commits);

class CommitAssembler {
 public:
  /// Receives a batch, which is valid during the call.
  using Visitor = absl::FunctionRef<Status(const LoggedBatch&)>;

  /// The first batch must follow `start`, unless its LSN is 0.
  explicit CommitAssembler(LogPoint start) : end_(start) {}

  /// Visits `batches`, which are concatenated without padding. Fails with DataLoss if they are
  /// corrupt or do not continue the log, or with the visitor's error. It must not be used then.
  Status Add(std::string_view batches, Visitor visit);
  /// Returns the end of the last batch.
  const LogPoint& end() const { return end_; }

 private:
  struct UnfinishedCommit {
    LogPoint start;
    LoggedCommit commit;
    uint32_t next_part = 0;
    std::deque<std::string> records;  // `commit` points into them.
  };

  Status AddBatch(const BatchView& view, Visitor visit);
  Status AddPart(const RecordView& record, LoggedBatch& batch);
  LogPoint ResumePoint() const { return unfinished_ ? unfinished_->start : end_; }

  LogPoint end_;
  std::optional<UnfinishedCommit> unfinished_;
  std::deque<std::deque<std::string>> finished_records_;  // They belong to the current batch.
};

}  // namespace sixfold::storage::global

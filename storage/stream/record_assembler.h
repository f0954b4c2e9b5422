// Turns durable batches, in log order, into records that are ready to apply. The storage daemons,
// restores and secondary clusters all use it, so they agree on the commits that a log contains.
//
// Invariants:
// 1. The parts of a large transaction are held until its last part arrives. Then all of them are
//    released together, expanded, and with the LSN of the last part.
// 2. A batch that opens an epoch discards the parts that are being held.
// 3. A large transaction is complete only if its parts are numbered consecutively from 0.
//
// Not thread-safe.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "storage/log/batch.h"
#include "storage/stream/log_point.h"

namespace sixfold::storage {

/// A commit record and the LSN at which it takes effect, which the parts of a transaction share.
struct AssembledRecord {
  Lsn lsn;
  RecordView record;
  bool complete = true;  // False if its transaction lacks parts.
};

/// The output of an assembler, in log order.
struct AssembledLog {
  std::vector<AssembledRecord> records;    // They point into their batches or into `parts`.
  std::vector<GroupChange> group_changes;  // The splits and merges of protection groups.
  std::vector<std::string> parts;

  void Clear();
};

struct AssemblerOptions {
  /// If set, each batch must follow the previous one, and the first must follow this point unless
  /// its LSN is 0. Leave it unset only for batches from a copy's own log, which verifies the chain.
  std::optional<LogPoint> chain_start;
  /// An incomplete transaction that ends at or below this LSN is released and marked, instead of
  /// being an error. This lets the input begin inside a large transaction.
  Lsn allow_incomplete_until;
  /// Records above this LSN are ignored.
  Lsn last_lsn = kMaxLsn;
};

class RecordAssembler {
 public:
  RecordAssembler() = default;
  explicit RecordAssembler(const AssemblerOptions& options)
      : options_(options), end_(options.chain_start.value_or(LogPoint())) {}

  /// Adds the next batch, and appends the records that take effect in it to `*out`. The bytes of
  /// the batch must outlive them. Fails with DataLoss if the batch breaks the chain, a record is
  /// malformed or a large transaction lacks parts. The batch may then have been added in part.
  Status Add(const BatchView& batch, AssembledLog* out);

  /// Returns the end of the last batch, or the start of the chain before the first batch.
  const LogPoint& end() const { return end_; }
  /// Returns the start of the first batch that has a part of an open transaction, if one is open.
  /// That batch may also end an earlier transaction, which a new assembler would find incomplete.
  std::optional<LogPoint> first_open_batch() const;
  /// Returns the LSN from which the log must be read again to get all parts of the open
  /// transactions, and of transactions that ended in a batch in which an open one began. Returns
  /// kMaxLsn if none is open.
  Lsn oldest_open_part() const;
  /// Returns the expanded size of all parts that have been added so far.
  uint64_t part_bytes() const { return part_bytes_; }

 private:
  struct OpenTransaction {
    LogPoint first_batch;
    // The LSN of `first_batch`. If another large transaction ended earlier in that batch, this is
    // that transaction's `replay_from` instead.
    Lsn replay_from;
    bool consecutive = true;
    std::vector<std::string> parts;
  };

  Status AddRecord(const BatchHeader& batch, const RecordView& record, AssembledLog* out);
  Status AddPart(const BatchHeader& batch, const RecordView& part, AssembledLog* out);
  Status Release(OpenTransaction transaction, const RecordView& last, AssembledLog* out);

  AssemblerOptions options_;
  LogPoint end_;
  Lsn replay_from_;  // The value for a transaction that begins with the current record.
  std::map<TxnId, OpenTransaction> open_;
  uint64_t part_bytes_ = 0;
};

}  // namespace sixfold::storage

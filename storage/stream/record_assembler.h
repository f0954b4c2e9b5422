// Turns durable batches, in log order, into records that are ready to apply. The parts of a large
// transaction are held until its last part arrives. Then all of them are released with the LSN of
// the last part. A batch that opens an epoch discards the parts that are being held. Compressed
// parts are expanded as they arrive.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "storage/log/batch.h"

namespace sixfold::storage {

class RecordAssembler {
 public:
  /// Holds a record and the LSN at which it takes effect.
  struct Ready {
    Lsn lsn;
    RecordView record;
    /// The first part of a large transaction. Its parts are consecutive.
    bool first_of_large = false;
    bool last_of_large = false;
  };

  /// Adds the next batch, and appends the records that have become ready to *out. They point into
  /// the batch or, for parts, into strings that are appended to *buffers. Both must outlive them.
  /// Returns DataLoss if a record is malformed or a large transaction lacks parts.
  Status Add(const BatchView& batch, std::vector<Ready>* out, std::vector<std::string>* buffers);
  /// Returns the splits and merges of protection groups that were added since the last call.
  std::vector<GroupChange> TakeGroupChanges() { return std::exchange(group_changes_, {}); }
  /// Returns the LSN from which the log must be read again to get all parts of the open
  /// transactions, and of transactions that ended in a batch in which an open one began. Returns
  /// kMaxLsn if none is open.
  Lsn oldest_open_part() const;
  bool has_open_parts() const { return !parked_.empty(); }

 private:
  /// An open large transaction, whose parts are held until the last one arrives.
  struct Parked {
    // The LSN of the batch with the first part. If another large transaction ended earlier in that
    // batch, this is that transaction's position instead.
    Lsn position;
    std::vector<std::string> parts;
  };
  Status FinishLarge(const RecordView& last, std::vector<Ready>* out,
                     std::vector<std::string>* buffers);

  std::map<TxnId, Parked> parked_;
  std::vector<GroupChange> group_changes_;
};

}  // namespace sixfold::storage

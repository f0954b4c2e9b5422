// BinlogSequencer gives transactions their GTIDs and positions at the moment when their commits get
// an LSN, and produces the rows that store them. Those rows are in the same batch as the commits.
//
// Invariants
// 1. GTID numbers and positions are dense and ascend with the LSN, because a refused commit never
//    gets here.
// 2. A durable GTID or position is never assigned again. If a batch does not become durable, its
//    epoch ends, and the next writer starts a new sequencer from the durable rows.
// 3. All transactions of one commit are in the same file.
//
// An entry is a sequence of StoredTransactions. An empty entry starts a new file.
//
// Threads: only the thread of the volume writer, except where noted.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>

#include "core/engine/txn/binlog/binlog_store.h"
#include "storage/client/batch_trailer.h"

namespace sixfold::txn {

/// Counts what this process has logged as the writer. Thread-safe.
struct BinlogCounters {
  std::atomic<uint64_t> transactions{0};
  std::atomic<uint64_t> bytes{0};
};

class BinlogSequencer final : public storage::BatchTrailer {
 public:
  /// Continues the log after `head`. If `identity` is for another volume than that of the head's
  /// file, the first entry starts a new file with that identity. `counters` must outlive the last
  /// call of Add().
  BinlogSequencer(BinlogHead head, const BinlogIdentity& identity, BinlogCounters& counters);

  /// Sets the size from which a file takes no more commits. Thread-safe.
  void set_max_file_bytes(uint64_t bytes) { max_file_bytes_.store(bytes); }

  size_t MaxBytes(std::string_view entry) const override;
  void Add(std::string_view entry, bool depends_on_batch, int64_t time_us) override;
  Rows TakeRows() override;

 private:
  void StartFile(int64_t time_us);
  void Append(StoredTransaction stored, bool depends_on_batch, int64_t time_us);
  void AssignGtid(binlog::Gtid* gtid);
  /// Moves the open segment, if there is one, to `rows_`.
  void CloseSegment();

  const BinlogIdentity identity_;
  BinlogCounters& counters_;
  std::atomic<uint64_t> max_file_bytes_{uint64_t{128} << 20};
  BinlogHead head_;
  size_t gtids_bytes_;  // An upper bound of the size of `head_.gtids` in binary form.

  // These members describe the current batch.
  Rows rows_;
  std::string segment_;  // The value of the open segment, or empty.
  uint64_t segment_position_ = 0;
  /// The sequence number that every further transaction of the batch must wait for on a replica.
  uint64_t barrier_;
  bool has_foreign_gtids_ = false;
};

}  // namespace sixfold::txn

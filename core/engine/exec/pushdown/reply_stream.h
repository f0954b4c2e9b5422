// ReplyStream sends the requests of one pushed-down scan, and returns their rows in key order.
//
// A server answers a request after a few milliseconds, and divides the keys that remain. The
// requests for the next key ranges are sent at the same time, on the threads of parallel query.
// These threads only wait for replies, and share no state with the execution.
//
// The methods run on the session's thread.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/parallel/fragment.h"
#include "core/engine/exec/pushdown/scan_messages.h"
#include "core/engine/txn/table/key_slice.h"

namespace sixfold::exec::pushdown {

class ReplyStream {
 public:
  /// Evaluates the key ranges of `scan`. The rows of the replies fill `slots`. Returns null if the
  /// scan must use plain reads, as it must if the transaction has changes.
  static std::unique_ptr<ReplyStream> Open(const plan::TableScan& scan, std::string program,
                                           SlotRange slots, const PlanMemory& memory,
                                           Execution& execution);

  /// Returns the next rows, which are valid until the next call. Returns null at the end, and once
  /// a request has failed.
  RowBatch* Next();
  /// Returns the key ranges whose rows have not been returned because a request has failed, in
  /// order. Call it after Next() has returned null.
  std::vector<txn::KeySlice> Unfinished() const;

 private:
  struct Part {
    txn::KeySlice keys;
    bool starts_range = false;  // True unless it is the rest of one of the scan's key ranges.
    std::optional<StatusOr<ScanReply>> reply;
  };

  ReplyStream(const TableAccess& access, std::string program, SlotRange slots, Lsn lsn,
              Execution& execution);
  /// Makes the reply for the first part the current one. Returns false if there is none.
  bool TakeReply();
  /// Gets the replies for the first parts.
  void SendRequests();
  void CountRowsExamined(TableId store, uint64_t rows);
  /// Counts the start of a key range as a plain scan does.
  void CountSeek();
  void DecodeRows();

  const TableAccess& access_;
  const std::string program_;
  const SlotRange slots_;
  const Lsn lsn_;
  Execution& execution_;
  const uint32_t threads_;
  std::deque<Part> parts_;
  bool has_sent_ = false;
  ScanReply current_;
  ByteReader unread_{""};  // The rows of `current_` that have not been returned.
  RowBatch batch_;
};

}  // namespace sixfold::exec::pushdown

// TransactionQueue passes decoded transactions from the receiver to the applier. It takes the place
// of MySQL's relay log, but is only in memory: whatever is lost is fetched from the source again.
//
// Invariants:
// 1. The queue holds exactly the transactions between the applied and the received position. One
//    leaves it only after its commit, so that the applier can retry it.
// 2. The receiver waits while the queue holds more than its capacity.
//
// Thread-safe, for one receiver and one applier.
#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "core/base/mutex.h"
#include "core/engine/binlog/decode/source_transaction.h"
#include "core/server/replication/replica/stop_signal.h"

namespace sixfold::server {

class TransactionQueue {
 public:
  struct Summary {
    binlog::SourcePosition received;  // The end of the last transaction that was added.
    binlog::GtidSet received_gtids;   // All GTIDs that were added since Reset().
    size_t bytes = 0;
    uint32_t oldest_timestamp = 0;  // The time of the first transaction, or 0 if there is none.
  };

  explicit TransactionQueue(size_t capacity_bytes) : capacity_bytes_(capacity_bytes) {}

  /// Empties the queue, which then continues at `applied`. Neither thread may be running.
  void Reset(binlog::SourcePosition applied);
  /// Adds a transaction, and then waits until there is room for another or `stop` is raised.
  void Push(std::unique_ptr<binlog::SourceTransaction> transaction, const StopSignal& stop);
  /// Waits briefly for a transaction, and returns the first ones up to about `max_bytes`. They stay
  /// valid until Pop(). Returns none if none has come or `stop` is raised.
  std::vector<const binlog::SourceTransaction*> Peek(size_t max_bytes, const StopSignal& stop);
  /// Removes the first `count` transactions.
  void Pop(size_t count);
  /// Makes the waiting threads test their StopSignal.
  void Wake();
  Summary Summarize() const;

 private:
  const size_t capacity_bytes_;
  mutable Mutex mutex_;
  ConditionVariable changed_;
  std::deque<std::unique_ptr<binlog::SourceTransaction>> transactions_ ABSL_GUARDED_BY(mutex_);
  Summary summary_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

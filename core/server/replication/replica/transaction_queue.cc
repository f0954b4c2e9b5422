#include "core/server/replication/replica/transaction_queue.h"

#include "core/base/check.h"

namespace sixfold::server {

void TransactionQueue::Reset(binlog::SourcePosition applied) {
  MutexLock lock(mutex_);
  transactions_.clear();
  summary_ = {.received = std::move(applied)};
}

void TransactionQueue::Push(std::unique_ptr<binlog::SourceTransaction> transaction,
                            const StopSignal& stop) {
  MutexLock lock(mutex_);
  summary_.received = transaction->end;
  summary_.bytes += transaction->bytes();
  if (transaction->origin.gtid) summary_.received_gtids.Add(*transaction->origin.gtid);
  transactions_.push_back(std::move(transaction));
  changed_.NotifyAll();
  while (summary_.bytes > capacity_bytes_ && !stop.raised()) changed_.Wait(mutex_);
}

std::vector<const binlog::SourceTransaction*> TransactionQueue::Peek(size_t max_bytes,
                                                                     const StopSignal& stop) {
  MutexLock lock(mutex_);
  constexpr int64_t kMaxPeekUs = 250'000;
  if (transactions_.empty() && !stop.raised()) changed_.WaitFor(mutex_, kMaxPeekUs);
  std::vector<const binlog::SourceTransaction*> first;
  size_t bytes = 0;
  for (const auto& transaction : transactions_) {
    bytes += transaction->bytes();
    if (stop.raised() || (!first.empty() && bytes > max_bytes)) break;
    first.push_back(transaction.get());
    if (transaction->has_statements) break;  // The applier commits it alone.
  }
  return first;
}

void TransactionQueue::Pop(size_t count) {
  std::vector<std::unique_ptr<binlog::SourceTransaction>> removed;  // Freed after the unlock.
  MutexLock lock(mutex_);
  CHECK_LE(count, transactions_.size());
  for (; count > 0; --count) {
    summary_.bytes -= transactions_.front()->bytes();
    removed.push_back(std::move(transactions_.front()));
    transactions_.pop_front();
  }
  changed_.NotifyAll();
}

void TransactionQueue::Wake() {
  MutexLock lock(mutex_);
  changed_.NotifyAll();
}

TransactionQueue::Summary TransactionQueue::Summarize() const {
  MutexLock lock(mutex_);
  Summary summary = summary_;
  for (const auto& transaction : transactions_) {
    summary.oldest_timestamp = transaction->timestamp;
    if (summary.oldest_timestamp != 0) break;
  }
  return summary;
}

}  // namespace sixfold::server

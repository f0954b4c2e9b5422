// Outbox stores messages that must be sent if, and only if, the transaction that added them
// commits. This is the transactional outbox pattern.
//
// A message is a few rows of the catalog (docs/internals/formats/catalog.md) in the write set of
// its transaction. Rollbacks, savepoints, XA and recovery therefore treat it like any other change,
// and no SQL statement can write it. The rows have unique keys and never change, so they need no
// locks.
//
// Each message belongs to a named queue, in which it is ordered by its sequence number. The number
// is taken when the message is added, so a later commit can add a message before those that a
// reader has seen. The listener learns of every such commit. A reader thus never has to poll, nor
// to pass over the deleted rows at the start of a queue again.
//
// Storage errors are thrown as SqlError. All members are thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/uuid.h"

namespace sixfold::txn {

class Transaction;
class TransactionManager;
struct TransactionCore;

struct OutboxMessage {
  std::string queue;       // It contains no zero byte.
  uint64_t sequence = 0;   // Unique on the volume.
  Uuid id;                 // Also unique among clones and restored copies of the volume.
  int64_t created_us = 0;  // Microseconds since 1970.
  std::string account;     // The sender, as user@host.
  uint64_t payload_bytes = 0;
  std::string payload;  // Empty if the message was read without it.
};

/// Learns of changes to the outbox on the writer. The calls come from any thread, and must neither
/// block nor call the Outbox.
class OutboxListener {
 public:
  virtual ~OutboxListener() = default;
  /// Reports a commit that may have added or discarded messages of `queue` from `sequence` on.
  virtual void QueueChanged(std::string_view queue, uint64_t sequence) = 0;
  /// Reports that any queue may have messages that were not announced, as after a promotion.
  virtual void AnyQueueChanged() = 0;
};

class Outbox {
 public:
  enum class Payloads { kOmit, kInclude };

  explicit Outbox(TransactionManager& manager) : manager_(manager) {}

  /// Adds a message as a change of the running statement, and assigns its `sequence` and
  /// `payload_bytes`. Throws the errors of TransactionContext::RequireWritable().
  static void Add(Transaction& transaction, OutboxMessage message);
  /// Deletes a message as a change of the running statement. Only `queue`, `sequence` and
  /// `payload_bytes` are used. Throws as Add() does.
  static void Discard(Transaction& transaction, const OutboxMessage& message);
  /// Deletes messages in a transaction of its own, without telling the listener. Blocks until that
  /// is durable, and throws if it may not be.
  void RemoveSent(const std::vector<OutboxMessage>& messages);

  /// Returns the sorted names of the queues that have committed messages.
  std::vector<std::string> ListQueues();
  /// Returns the first committed messages of `queue` whose sequence number is at least `from`. The
  /// result is limited to `max_messages` and to a few MiB, and is empty only if there are none.
  std::vector<OutboxMessage> Read(std::string_view queue, uint64_t from, size_t max_messages,
                                  Payloads payloads);

  /// Sets the only listener, which may be null. The previous one gets no calls after this returns.
  void SetListener(OutboxListener* listener);

  // The remaining functions are for the TransactionManager.
  /// Announces the changes of a durable commit, which new snapshots must already include.
  void AnnounceCommit(const TransactionCore& core);
  void AnnouncePromotion();

 private:
  TransactionManager& manager_;
  Mutex mutex_;
  OutboxListener* listener_ ABSL_GUARDED_BY(mutex_) = nullptr;
};

}  // namespace sixfold::txn

// Defines the objects that the receiver and the applier share.
#pragma once

#include <cstddef>

#include "core/server/replication/replica/replica_status.h"
#include "core/server/replication/replica/transaction_queue.h"

namespace sixfold::server {

class Server;

/// The objects outlive both threads.
struct ReplicaContext {
  Server& server;
  TransactionQueue& queue;
  SharedReplicaStatus& status;

  /// Returns the memory that one decoded transaction may take.
  size_t MaxTransactionBytes() const;
  /// Returns the value of the numeric global variable `name`.
  uint64_t Variable(std::string_view name) const;
  /// Throws ER_REPLICA_FATAL_ERROR (13117) if the cluster can still return to a release that cannot
  /// read tagged GTIDs. Call it before storing one. It reads a small file.
  void RequireTaggedGtids() const;
  /// Shows an error in the status of a thread. Logs it, unless it repeats the previous one.
  void ReportError(ReplicaThreadStatus ReplicaStatus::*thread, uint16_t number,
                   const std::string& message) const;
  void ReportState(ReplicaThreadStatus ReplicaStatus::*thread, std::string_view state) const;
};

}  // namespace sixfold::server

// Holds what the replication threads report about themselves. None of it is durable.
#pragma once

#include <absl/functional/function_ref.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/base/mutex.h"

namespace sixfold::server {

/// The state of the receiver or the applier.
struct ReplicaThreadStatus {
  bool running = false;
  std::string state;
  uint16_t error_number = 0;  // The last error, or 0.
  std::string error_message;
  int64_t error_time_us = 0;
};

/// Counts what the applier of this process has committed.
struct ApplierCounts {
  uint64_t transactions = 0;
  uint64_t commits = 0;  // One commit holds many transactions of the source.
  uint64_t rows = 0;
  uint64_t filtered_events = 0;
  uint64_t system_schema_events = 0;  // Events that were ignored because they change mysql or sys.
  uint64_t skipped_transactions = 0;  // Skipped through sql_replica_skip_counter.
  uint64_t retries = 0;

  void Add(const ApplierCounts& other) {
    transactions += other.transactions;
    commits += other.commits;
    rows += other.rows;
    filtered_events += other.filtered_events;
    system_schema_events += other.system_schema_events;
    skipped_transactions += other.skipped_transactions;
    retries += other.retries;
  }
};

struct ReplicaStatus {
  ReplicaThreadStatus receiver, applier;
  bool connected = false;
  uint32_t source_server_id = 0;
  std::string source_uuid;
  int64_t clock_difference_s = 0;  // The local time minus the source's.
  uint64_t received_bytes = 0;
  ApplierCounts counts;

  /// Returns the counters by the names from which status variables and metrics are derived.
  std::vector<std::pair<const char*, uint64_t>> Counters() const {
    return {{"applier_transactions", counts.transactions},
            {"applier_commits", counts.commits},
            {"applier_rows", counts.rows},
            {"applier_filtered_events", counts.filtered_events},
            {"applier_system_schema_events", counts.system_schema_events},
            {"applier_skipped_transactions", counts.skipped_transactions},
            {"applier_retries", counts.retries},
            {"receiver_bytes", received_bytes}};
  }
};

/// Shares a ReplicaStatus between threads.
class SharedReplicaStatus {
 public:
  ReplicaStatus Get() const {
    MutexLock lock(mutex_);
    return status_;
  }
  /// Calls `change` with the mutex held.
  void Update(absl::FunctionRef<void(ReplicaStatus&)> change) {
    MutexLock lock(mutex_);
    change(status_);
  }

 private:
  mutable Mutex mutex_;
  ReplicaStatus status_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

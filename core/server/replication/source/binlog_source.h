// BinlogSource is the part of the Server that makes the cluster a replication source. It connects
// the binary log (core/engine/txn/binlog) to the parameters and system variables, removes expired
// files, and lists the clients that are reading the log from this instance.
//
// Thread-safe, except where noted.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/server/replication/source/dump_request.h"

namespace sixfold::txn {
class BinaryLog;
}

namespace sixfold::server {

class GlobalVariables;
class Instance;
class ServerVariables;

class BinlogSource {
 public:
  /// A client that is receiving events.
  struct Client {
    ReplicaRegistration registration;  // Its server ID is 0 unless it has registered.
    std::string uuid;
  };
  struct File {
    std::string name;
    uint64_t bytes = 0;
  };
  struct Metrics {
    uint64_t files = 0, stored_bytes = 0;
    uint64_t transactions = 0, written_bytes = 0;  // Logged by this process.
    uint64_t clients = 0, sent_bytes = 0;
  };

  /// The instance must have opened the volume, and no other thread may use the variables yet.
  BinlogSource(const Clock& clock, Instance& instance, ServerVariables& variables);

  txn::BinaryLog& log() { return log_; }
  /// Applies the current values of the global variables. `needs_column_names` overrules
  /// binlog_row_metadata.
  void Configure(bool needs_column_names);
  /// Removes the oldest file if it has expired. Call it once a second, from one thread.
  void PurgeExpired();

  /// Returns the files in order, or none if the log is off. Throws SqlError if they are unreadable.
  std::vector<File> ListFiles();
  /// Returns the metrics without waiting. Those of the files are 0 while they are unreadable.
  Metrics metrics();

  void AddClient(ConnectionId connection, Client client);
  void RemoveClient(ConnectionId connection);
  std::vector<Client> clients() const;
  void CountSentBytes(uint64_t bytes) { sent_bytes_.fetch_add(bytes, std::memory_order_relaxed); }

 private:
  void DefineComputedVariables();

  const Clock& clock_;
  GlobalVariables& globals_;
  txn::BinaryLog& log_;
  uint64_t next_purge_ms_ = 0;
  std::atomic<uint64_t> sent_bytes_{0};
  mutable Mutex mutex_;
  std::map<ConnectionId, Client> clients_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

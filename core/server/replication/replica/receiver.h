// Receiver is the thread that MySQL calls the replication I/O thread. It reads the source's binary
// log, decodes it, and adds complete transactions to the TransactionQueue.
//
// If the connection fails, it drops the incomplete transaction, connects again, and continues after
// the last one in the queue. Any other error ends the thread, and stays in the status.
#pragma once

#include "core/base/runtime/background_thread.h"
#include "core/engine/replication/source_connection.h"
#include "core/server/replication/replica/replica_context.h"
#include "core/server/replication/replica/stop_signal.h"

namespace sixfold {
class SqlError;
}
namespace sixfold::binlog {
class TransactionDecoder;
}

namespace sixfold::server {

class Receiver {
 public:
  /// Starts the thread.
  Receiver(const ReplicaContext& context, replication::SourceSettings settings);
  /// Stops the thread and waits for it.
  ~Receiver();

 private:
  void Run();
  /// Connects and receives until that fails. Returns true if another attempt could succeed.
  bool RunConnection();
  replication::SourceDescription Connect();
  void RequestEvents(const replication::SourceDescription& source);
  /// Requests the events, and receives them until an error is thrown or the thread is stopped.
  void Receive(const replication::SourceDescription& source);
  std::unique_ptr<binlog::SourceTransaction> Decode(binlog::TransactionDecoder& decoder,
                                                    std::string_view event);
  void ReportConnectionError(std::string_view activity, const SqlError& error);

  const ReplicaContext context_;
  const replication::SourceSettings settings_;
  StopSignal stop_;
  replication::SourceConnection connection_;
  uint64_t failed_attempts_ = 0;  // Since a source last sent an event.
  BackgroundThread thread_;
};

}  // namespace sixfold::server

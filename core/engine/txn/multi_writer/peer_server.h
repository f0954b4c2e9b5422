// PeerServer runs a PeerSession for each connection of a peer, on a thread of its own.
//
// Threads: all members are thread-safe.
#pragma once

#include <list>
#include <memory>

#include "core/base/mutex.h"
#include "core/engine/txn/multi_writer/lock_service.h"
#include "core/engine/txn/multi_writer/multi_writer.h"

namespace sixfold::txn {

class PeerServer {
 public:
  PeerServer(LockService& service, uint64_t silence_ms, MultiWriterCounters& counters);
  ~PeerServer();

  /// Makes Serve() accept connections.
  void Start();
  /// Serves the connection, or closes it if the server is not started or has too many.
  void Serve(WriterSocket socket);
  /// Closes all connections, and waits until their sessions have ended.
  void Stop();

 private:
  struct Connection;

  void Run(Connection& connection);

  LockService& service_;
  const uint64_t silence_ms_;
  MultiWriterCounters& counters_;
  Mutex mutex_;
  bool is_started_ ABSL_GUARDED_BY(mutex_) = false;
  std::list<std::unique_ptr<Connection>> connections_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn

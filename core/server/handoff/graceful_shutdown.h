// GracefulShutdown ends a compute process while disturbing as few clients as possible. It has two
// phases, of which the first is optional:
//
// 1. DrainConnections() gives open transactions time to finish, while all existing clients are
//    still served. A reader stops accepting new clients. The writer continues to accept them,
//    because no other instance can serve them.
// 2. StopGracefully() hands each client back to the proxy as soon as nothing prevents that (see
//    HandoffBlocker). The server closes the connections that remain afterward.
//
// Each phase ends when no connection needs more time, or when its timeout expires. Call all methods
// on the main loop. The callbacks run there too.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold::server {

class Connection;
class ConnectionRegistry;
class HandoffPort;
class Instance;
class ServerState;
class WorkerPool;

class GracefulShutdown {
 public:
  using Done = std::function<void()>;

  GracefulShutdown(const Clock& clock, const Instance& instance, ServerState& state,
                   ConnectionRegistry& connections, WorkerPool& pool, EventLoop& loop,
                   HandoffPort& handoffs)
      : clock_(clock),
        instance_(instance),
        state_(state),
        connections_(connections),
        pool_(pool),
        loop_(loop),
        handoffs_(handoffs) {}

  /// Starts draining connections. Calls `done` once the transactions that are open now have ended,
  /// or after `timeout_ms` at the latest. A reader instance also waits for the clients that cannot
  /// be handed off (HandoffBlocker::kPinned) to leave.
  void DrainConnections(uint64_t timeout_ms, Done done);
  /// Stops waiting for connections to drain and calls the pending callback. Does nothing once
  /// StopGracefully() has been called.
  void CancelConnectionDraining();
  /// Hands the clients back to the proxy. Calls `done` when no more of them can be handed off, or
  /// after three seconds.
  void StopGracefully(Done done);

 private:
  void Poll();
  bool NeedsMoreTime(Connection& connection, uint64_t elapsed_ms) const;
  void Finish();

  const Clock& clock_;
  const Instance& instance_;
  ServerState& state_;
  ConnectionRegistry& connections_;
  WorkerPool& pool_;
  EventLoop& loop_;
  HandoffPort& handoffs_;
  EventLoop::Watch watch_;  // Active during either phase.
  std::vector<Done> done_;
  /// The wall-clock time at which connection draining began. Older transactions have had their time
  /// to finish.
  int64_t draining_since_us_ = 0;
  uint64_t phase_start_ms_ = 0;
  uint64_t timeout_ms_ = 0;
  bool handoff_finished_ = false;
};

}  // namespace sixfold::server

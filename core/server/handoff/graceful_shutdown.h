// GracefulShutdown ends a compute process while disturbing as few clients as possible. It has two
// phases, of which the first is optional:
//
// 1. DrainConnections() gives open transactions time to finish, while all existing clients are
//    still served. A reader stops accepting new clients. The writer continues to accept them,
//    because no other instance can serve them.
// 2. StopGracefully() hands each client back to the proxy as soon as nothing prevents that (see
//    HandoffBlocker). The server closes the connections that remain afterward.
//
// Each phase ends when no connection needs more time, or when its timeout expires.
//
// In an upgrade, HoldSessions() is the first phase. It brings all sessions to a transaction
// boundary at the same moment, without letting a long transaction stall the others:
//
//   serving --no long transaction is open--> holding --all sessions are idle--> done
//      ^---- the time limit has passed, and doubles --'
//
// While the sessions are held, the next command of an idle one stays in its socket.
//
// Call the methods on the main loop unless they are marked thread-safe. The callbacks run there
// too.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold::instance {
class ServerState;
}

namespace sixfold::server {

class Connection;
class ConnectionRegistry;
class HandoffPort;
class Instance;
class WorkerPool;

class GracefulShutdown {
 public:
  using Done = std::function<void()>;

  GracefulShutdown(const Clock& clock, const Instance& instance, instance::ServerState& state,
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

  /// Calls `done` with the number of sessions once all of them are held between two transactions.
  /// After `timeout_ms`, it no longer waits for long transactions and statements. `done` must call
  /// StopGracefully(). Returns false, and does nothing, if the process is stopping already.
  bool HoldSessions(uint64_t timeout_ms, std::function<void(size_t sessions)> done);
  /// Returns true while idle sessions must not start another command. Thread-safe.
  bool holds_sessions() const { return holding_.load(std::memory_order_relaxed); }

 private:
  /// Counts the sessions, and those that are in a transaction, a statement or a login.
  struct Activity {
    size_t sessions = 0;
    size_t recent = 0;
    size_t long_running = 0;
  };

  /// Returns for how long the connection has been in its transaction or command.
  uint64_t BusyMillis(Connection& connection) const;
  Activity CountActivity() const;
  void PollHold();
  void SetHolding(bool holding);
  void Poll();
  bool NeedsMoreTime(Connection& connection, uint64_t elapsed_ms) const;
  void Finish();

  const Clock& clock_;
  const Instance& instance_;
  instance::ServerState& state_;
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

  EventLoop::Watch hold_watch_;  // Active from HoldSessions() until the sessions are held.
  std::function<void(size_t)> held_;
  std::atomic<bool> holding_{false};
  uint64_t hold_deadline_ms_ = 0;
  uint64_t hold_limit_ms_ = 0;    // The longest time for which the current attempt holds sessions.
  uint64_t hold_changed_ms_ = 0;  // When `holding_` last changed.
};

}  // namespace sixfold::server

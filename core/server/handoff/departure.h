// Departure: how this process ends with as few clients as possible noticing (docs/operations.md).
//
//   serving --Prepare()--> preparing --(nobody needs more time, or it is over)--> prepared
//   any --Leave()--> leaving --(nobody is on the way, or the time is over)--> left
//
// While preparing, everybody is served on and transactions may end; a reader takes no new clients,
// a writer does: there is nowhere else. Leaving gives each client back to the proxy as soon as
// nothing holds it (Hold). Who is here after that is closed. Everything at the main loop.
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

class Departure {
 public:
  using Done = std::function<void()>;

  Departure(const Clock& clock, const Instance& instance, ServerState& state,
            ConnectionRegistry& connections, WorkerPool& pool, EventLoop& loop,
            HandoffPort& handoffs)
      : clock_(clock),
        instance_(instance),
        state_(state),
        connections_(connections),
        pool_(pool),
        loop_(loop),
        handoffs_(handoffs) {}

  /// Transactions open now, and on a reader clients that cannot go elsewhere, get so much time.
  void Prepare(uint64_t patience_ms, Done done);
  /// Who waits for the preparation is told that it is over.
  void StopPreparing();
  void Leave(Done done);

 private:
  void Look();
  bool NeedsTime(Connection& connection, uint64_t elapsed_ms) const;
  void Finish();

  const Clock& clock_;
  const Instance& instance_;
  ServerState& state_;
  ConnectionRegistry& connections_;
  WorkerPool& pool_;
  EventLoop& loop_;
  HandoffPort& handoffs_;
  EventLoop::Watch watch_;  // while preparing or leaving
  std::vector<Done> done_;
  int64_t prepared_us_ = 0;  // transactions that began before this had their time; UTC
  uint64_t began_ms_ = 0;
  uint64_t patience_ms_ = 0;
  bool left_ = false;
};

}  // namespace sixfold::server

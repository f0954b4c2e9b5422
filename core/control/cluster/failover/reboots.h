// Reboots is the queue of requested restarts of this host's instances, for example to pick up a new
// version or new settings. It restarts one instance at a time.
//
//   waiting -> draining -> starting -> ready
//   waiting -> starting -> ready               (the writer, if a reader can take over)
//
// While an instance drains its connections, new clients are sent elsewhere and open transactions
// can finish. A writer fails over instead, which ends its process.
//
// An exiting process hands its idle clients back to the proxy. They continue on another instance,
// or on the next process of the same instance. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <list>

#include "core/base/status.h"
#include "core/control/host/supervisor/call.h"

namespace sixfold::control {

class Election;
class Instance;

class Reboots {
 public:
  using Answer = std::function<void(const Status&)>;

  /// Makes another instance the writer, by way of whichever host is the leader.
  using Failover = std::function<void(uint64_t drain_timeout_ms, const Call::Done& answer)>;

  Reboots(Election& election, Failover failover)
      : election_(election), failover_(std::move(failover)) {}

  /// Queues a restart of `instance`. Sessions that cannot move to another instance get
  /// `drain_timeout_ms` to finish. `answer` receives OK when the new process is ready,
  /// DeadlineExceeded if it does not become ready in time, or the error of a failed failover.
  void Add(Instance& instance, uint64_t drain_timeout_ms, Answer answer);
  /// Cancels all restarts of an instance that is being removed. Their callbacks receive Aborted.
  void Forget(const Instance& instance);
  /// Advances the restart at the front of the queue.
  void Poll(uint64_t now_ms);

 private:
  enum class Phase { kWaiting, kDraining, kStarting };
  struct Reboot {
    Instance* instance;
    uint64_t drain_timeout_ms;
    Answer answer;
    Phase phase = Phase::kWaiting;
    uint64_t old_pid = 0;
    bool failing_over = false;  // A failover is in progress.
    /// The monotonic time by which the new process must be ready.
    uint64_t until_ms = 0;
    Call drain;
  };

  void Begin(Reboot& reboot, uint64_t now_ms);
  void Finish(const Status& status);

  Election& election_;
  const Failover failover_;
  std::list<Reboot> queue_;  // The first entry is in progress.
};

}  // namespace sixfold::control

// PauseProtocol makes the hosts of a cluster pause and resume together. One host, the coordinator,
// takes all of them through each step before it begins the next. A single host runs the same code.
//
//   running -> held -> instances stopped -> paused
//
// Storage stops last, because the writer and the backup need the copies of the other hosts. Any
// host can end a pause, without the coordinator and without etcd.
//
// Invariants
// 1. No instance stops before every proxy is held. A held proxy has no client and accepts none.
// 2. Between the first and the last step, a host runs again only if the coordinator cancels the
//    attempt or seems to have failed. It therefore sends no client to an instance that is stopping.
// 3. A paused host resumes when it sees that another one runs, so a lost message only causes a
// delay.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/control/cluster/pause/pause_record.h"
#include "core/control/host/supervisor/callbacks.h"

namespace sixfold::control {

/// Tells another host to take a step. The reply is sent when the step is complete.
struct PauseStepCommand {
  static constexpr char kCommand[] = "pause_step";
  enum class Step { kHold, kStopInstances, kStopStorage, kCancel, kResume };

  Step step = Step::kResume;
  std::string coordinator = {};
  uint64_t attempt = 0;
  std::optional<PauseRecord> record = {};  // For kStopStorage, the record of the coordinator.
};
JSON_STRUCT(PauseStepCommand) {
  JSON_REQUIRED(step, coordinator, attempt);
  JSON_OPTIONAL(record);
}

/// Performs the steps of PauseProtocol on this host. The simulator has its own implementation.
class PausingHost {
 public:
  virtual ~PausingHost() = default;

  /// Keeps new clients waiting for five seconds. Fails if this host is using the cluster.
  virtual void HoldProxy(StatusCallback done) = 0;
  /// Makes the coordinator's last check, when no client can change its result anymore.
  virtual void Confirm(StatusCallback done) = 0;
  virtual void StopInstances(StatusCallback done) = 0;
  /// Stops all other processes and stores the record. `agreed` is empty on the coordinator.
  virtual void StopStorage(const std::optional<PauseRecord>& agreed,
                           ResultCallback<PauseRecord> done) = 0;
  /// Undoes all steps. It is never called while one of them is in progress.
  virtual void Run() = 0;

  /// Sends a command to all other hosts, and passes the first error to `done` when each has
  /// replied or timed out.
  virtual void Broadcast(const PauseStepCommand& command, StatusCallback done) = 0;
  virtual bool IsReachable(const std::string& host) const = 0;
  /// Returns true if another host has reported running() in a report that was requested after
  /// `since_ms`.
  virtual bool AnotherHostRuns(uint64_t since_ms) const = 0;
};

class PauseProtocol {
 public:
  /// The references must outlive the object.
  PauseProtocol(const Clock& clock, PausingHost& host, bool is_paused)
      : clock_(clock), host_(host), phase_(is_paused ? Phase::kPaused : Phase::kRunning) {}

  /// Pauses the cluster, with this host as the coordinator. `done` receives OK when all hosts are
  /// paused. After an error, they run again.
  void Coordinate(const std::string& this_host, StatusCallback done);
  void Handle(const PauseStepCommand& command, const StatusCallback& answer);
  /// Makes all hosts run again as soon as possible.
  void Wake();
  /// Checks the timeouts and the reports of the other hosts.
  void Poll();

  bool running() const { return phase_ == Phase::kRunning; }
  bool coordinating() const { return done_ != nullptr; }

 private:
  using Step = PauseStepCommand::Step;
  enum class Phase { kRunning, kHeld, kInstancesStopped, kPaused };

  /// Describes the attempt in which this host takes part.
  struct Attempt {
    std::string coordinator = {};
    uint64_t number = 0;
    bool is_needed = false;  // A host needs the cluster.
    bool is_cancelled = false;
  };

  /// Returns a callback that runs `next` if the attempt can continue, and cancels it otherwise.
  StatusCallback Then(void (PauseProtocol::*next)());
  void TakeStepOnAllHosts(Step step, const StatusCallback& done);
  void OnAllHeld();
  void OnConfirmed();
  void OnAllInstancesStopped();
  void OnOwnStorageStopped();
  void Finish(const Status& status);

  bool TakesPartIn(const PauseStepCommand& command) const;
  /// Enters a phase, and returns the callback for the end of its work.
  StatusCallback Enter(Phase phase, StatusCallback answer);
  bool MustRun() const;

  const Clock& clock_;
  PausingHost& host_;
  Phase phase_;
  bool is_working_ = false;
  uint64_t entered_ms_ = clock_.MonotonicMillis();
  Attempt attempt_;
  PauseStepCommand command_;  // The last command of this host as the coordinator.
  StatusCallback done_;
};

}  // namespace sixfold::control

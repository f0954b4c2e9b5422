// PauseController stops all processes of an idle serverless cluster, and starts them again for the
// next client. sixfoldd keeps the listening sockets, in whose queues clients wait meanwhile.
//
// clang-format off
//   running --(idle and prepared)--> pausing --(all processes have exited)--> paused
//      ^                                |                                       |
//      |                                | (needed again, or backup incomplete)  | (needed again)
//      |                                v                                       |
//      +-------(has a writer)------- resuming <---------------------------------+
// clang-format on
//
// The preparation (pause_preparation.h) belongs to the state running, and any use of the cluster
// abandons it. Each host has a controller. That of the leader decides when to pause, and
// pause_protocol.h keeps the hosts in step.
//
// Invariants
// 1. Processes are stopped only while the proxy is held and no instance has a session, so a pause
//    disconnects no client of an endpoint.
// 2. The pause record exists only while no process runs and the backup has every commit. After a
//    crash at any other step, the next sixfoldd finds no record and starts the cluster as usual.
// 3. Data safety does not depend on this class. A pause is an orderly stop, and a resume is
// ordinary
//    recovery with a new epoch.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/health/health.h"
#include "core/control/cluster/pause/pause_conditions.h"
#include "core/control/cluster/pause/pause_protocol.h"
#include "core/control/cluster/pause/pause_record.h"
#include "core/control/host/peers/host_report.h"
#include "core/control/host/supervisor/callbacks.h"

namespace sixfold::control {

class BackupMonitor;
class Election;
class EndpointSockets;
class Operations;
class PausePreparation;
class PeerHosts;
class StorageDaemons;
class TopologyStore;
class Supervisor;

class PauseController final : private PausingHost {
 public:
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    const ClusterConfig& config;
    ControlState& state;
    EndpointSockets& sockets;
    Supervisor& supervisor;
    StorageDaemons& storage;
    Election& election;
    BackupMonitor& backup;
    const Operations& operations;
    PeerHosts& peers;
    const TopologyStore& store;
  };
  struct Hooks {
    /// Evaluates the health of the processes, regardless of a pause.
    std::function<Health()> check_health;
    /// Requests frequent polls for a while.
    std::function<void()> hurry;
    /// Records that the cluster has been "paused" or "resumed".
    std::function<void(std::string_view verb)> record_event;
  };
  /// Prevents a pause for as long as it or a copy exists. It may outlive the controller.
  using Hold = std::shared_ptr<const void>;

  /// The dependencies must outlive the controller. With a record, the cluster starts paused, and
  /// the supervisor must be suspended.
  PauseController(const Dependencies& dependencies, Hooks hooks,
                  const std::optional<PauseRecord>& record);
  ~PauseController() override;

  /// Advances the state machine. Call it after the instances have been polled.
  void Poll(uint64_t now_ms);
  /// Stops the controller for good, without changing the record. Pending callbacks receive
  /// Unavailable.
  void Stop();

  /// Pauses the cluster without waiting for `pause_after_s`. `done` receives OK once it is paused,
  /// and FailedPrecondition if an obstacle persists for a few seconds.
  void Pause(StatusCallback done);
  /// Resumes the cluster if necessary, and restarts its idle time. `done` receives OK once it is
  /// running, which may be at once, and Unavailable if it has no writer after a minute. `cause`
  /// names the need for the log, such as "a snapshot".
  void WhenRunning(std::string_view cause, StatusCallback done);
  /// Implements Reconfigurer::PauseCheck. A change that needs no process is applied during a pause,
  /// but never during a resume, when the proxy could miss it.
  bool DefersChange(bool needs_processes, StatusCallback resumed);
  /// Prevents further pauses while the result exists, but does not resume the cluster.
  [[nodiscard]] Hold KeepRunning();

  PauseStatus Describe() const;
  PauseReport Report() const;
  PauseState state() const { return status_.state; }
  const ClientActivity& activity() const { return activity_; }

 private:
  void HoldProxy(StatusCallback done) override;
  void Confirm(StatusCallback done) override;
  void StopInstances(StatusCallback done) override;
  void StopStorage(const std::optional<PauseRecord>& agreed,
                   ResultCallback<PauseRecord> done) override;
  void Run() override;
  void Broadcast(const PauseStepCommand& command, StatusCallback done) override;
  bool IsReachable(const std::string& host) const override;
  bool AnotherHostRuns(uint64_t since_ms) const override;

  void PollRunning(uint64_t now_ms);
  void PollPaused();
  void PollResuming(uint64_t now_ms);
  /// Returns the obstacle that the configuration, a client or background work puts up.
  Status CheckCanPause() const;
  /// Returns true if no host has used the cluster for `pause_after_s`.
  bool IsIdle(uint64_t now_ms) const;
  void ForwardPause(const StatusCallback& done);
  void AbandonPreparation();
  /// Records an obstacle, and fails the requests for a pause if they have waited long enough.
  void Postpone(const Status& obstacle);
  void OnPrepared(const Status& prepared);
  void OnAttemptFinished(const Status& paused);
  /// Returns this host's record, once its processes have exited.
  StatusOr<PauseRecord> MakeRecord(const std::optional<PauseRecord>& agreed,
                                   int64_t instances_stopped_us);
  void EnterPaused(const PauseRecord& record);
  /// Updates the readiness checks and the end of the backup during a pause.
  void CheckOtherHosts();
  void AwaitClient();
  /// Resumes the cluster now if it is paused, or as soon as its processes have exited.
  void RequestResume(std::string_view cause);
  void Resume();
  void Enter(PauseState state);

  const Dependencies parts_;
  const Hooks hooks_;
  const Hold hold_ = std::make_shared<bool>();
  ClientActivity activity_;
  PauseStatus status_;
  uint64_t entered_ms_;               // When the current state began.
  int64_t started_us_;                // When the processes were last started, as a Unix time.
  uint64_t next_attempt_ms_ = 0;      // The earliest time for another attempt to pause.
  uint64_t request_deadline_ms_ = 0;  // An obstacle after this time fails `pause_requests_`.
  std::string resume_cause_;          // Set from the request for a resume until it has finished.
  std::unique_ptr<PausePreparation> preparation_;
  std::vector<StatusCallback> pause_requests_;  // Both are bounded by the number of API clients.
  std::vector<StatusCallback> resume_requests_;
  PauseProtocol protocol_;
  Call proxy_call_;
  Call confirmation_;
};

}  // namespace sixfold::control

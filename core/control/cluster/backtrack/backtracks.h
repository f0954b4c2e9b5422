// Backtracks starts and observes the backtracks of one cluster.
//
// The writer instance performs a backtrack, and the volume holds all of its state. sixfoldd only
// asks for it and follows it, as an operation (backtrack_task.h). A backtrack that has begun
// therefore continues if the host that accepted it fails, and every host sees the same history.
//
// All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/backtrack_status.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/operations/operation_record.h"

namespace sixfold::control {

class Election;
class InstanceList;
class Operations;

using messages::BacktrackEntry;
using messages::BacktrackStatus;

/// Returns the object `Backtrack` of docs/openapi.yaml.
nlohmann::ordered_json BacktrackEntryJson(const BacktrackEntry& entry);
/// Returns the object `BacktrackStatus` of docs/openapi.yaml. `window_s` is the configured length,
/// which is shown only if the instance has not reported its own.
nlohmann::ordered_json BacktrackStatusJson(const BacktrackStatus& status, uint64_t window_s,
                                           bool with_history);

/// Sends a request about backtracks to an instance. `done` receives the reply, the error that the
/// instance has reported, or Unavailable if there is no such instance or it does not answer. It
/// never runs before this function returns.
Call SendBacktrackRequest(EventLoop& loop, const InstanceList& instances,
                          const std::string& instance_id, const std::string& request,
                          Call::Done done);

class Backtracks {
 public:
  /// The objects that are used. They must outlive this one.
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    const ClusterConfig& config;
    const InstanceList& instances;
    const Election& election;
    Operations& operations;
  };

  /// Registers the kind of operation, which resumes an unfinished one.
  explicit Backtracks(const Dependencies& dependencies);

  /// Refreshes latest() every few seconds, if the cluster has a window.
  void Poll(uint64_t now_ms);
  /// Returns the status that the writer has reported recently, if it has.
  const std::optional<BacktrackStatus>& latest() const { return latest_; }
  /// Returns FailedPrecondition if this host knows of a backtrack that has not finished.
  Status CheckNoneInProgress() const;

  /// Asks the writer for the status. If `target_us` is set, `done` receives the reason instead if a
  /// backtrack to that time would be refused.
  void Describe(std::optional<int64_t> target_us, ResultCallback<BacktrackStatus> done);
  /// Checks the target like Describe(), and records the operation.
  void Start(int64_t target_us, ResultCallback<OperationRecord> done);

  uint64_t window_s() const { return parts_.config.settings.backtrack_window_s; }

 private:
  void Remember(const BacktrackStatus& status);

  const Dependencies parts_;
  std::optional<BacktrackStatus> latest_;
  uint64_t latest_ms_ = 0;
  uint64_t next_poll_ms_ = 0;
  bool polling_ = false;
  OpenCalls calls_;
};

}  // namespace sixfold::control

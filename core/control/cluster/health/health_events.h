// Records an event and writes a line to sixfoldd's log whenever the cluster's health changes. A
// "reason" is one problem that makes the cluster degraded (HealthReason).
//
// A reason that concerns one of the volume's six copies (ReasonKind::kCopy) is logged at once.
// Reasons of all other kinds are logged only after they have lasted for two seconds, so that a
// reboot or a failover does not fill the log. Nothing is logged at startup until all processes and
// endpoints are up or ten seconds have passed.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "core/control/cluster/health/health.h"
#include "core/control/host/supervisor/instance_list.h"
#include "core/control/monitoring/events/event_history.h"

namespace sixfold::control {

class HealthEvents {
 public:
  HealthEvents(EventHistory& events, std::string cluster, uint64_t started_ms)
      : events_(events), cluster_(std::move(cluster)), started_ms_(started_ms) {}

  /// Returns true if it is time for the next periodic call of Record().
  bool Due(uint64_t now_ms) const { return now_ms >= recorded_ms_ + kIntervalMs; }
  /// Logs the differences between `health` and what was logged before.
  void Record(const Health& health, uint64_t now_ms);

 private:
  static constexpr uint64_t kIntervalMs = 250;
  /// Identifies a reason across health checks by its kind and its subject.
  using ReasonKey = std::pair<ReasonKind, std::string>;
  /// Tracks a reason from the check that first reports it until it is resolved.
  struct TrackedReason {
    /// When the reason first appeared.
    uint64_t since_ms = 0;
    bool logged = false;
    /// The HealthReason::state that was last logged.
    std::string state;
  };

  void Report(bool is_problem, const std::string& text);
  void LogNewReasons(const Health& health, uint64_t now_ms);
  void LogResolvedReasons(const Health& health);
  /// Logs the overall state of the cluster, such as "ok" or "degraded", if it has changed.
  void LogState(const Health& health);

  EventHistory& events_;
  const std::string cluster_;
  const uint64_t started_ms_;
  uint64_t recorded_ms_ = 0;
  bool starting_ = true;
  std::map<ReasonKey, TrackedReason> tracked_;
  std::string_view logged_state_ = "ok";
};

/// InstanceEvents records failovers, and the creation, restart and deletion of instances. It
/// derives them from the state of the cluster rather than from requests, so every host records
/// them, whatever caused them. All methods run on the event loop's thread.
class InstanceEvents {
 public:
  /// The references must outlive the object. The instances that exist now do not count as new.
  /// The instance with the ID `hidden` has no events. If `last_writer` is not empty, another first
  /// writer counts as a failover.
  InstanceEvents(EventHistory& events, std::string cluster, const InstanceList& instances,
                 std::string hidden, std::string last_writer);

  /// Records what has changed since the last call. `writer` is empty while there is none.
  void Poll(const std::string& writer);
  /// Forgets the processes and the writer, so that a resume from a pause has no events of its own.
  void ForgetProcesses();

 private:
  struct Seen {
    bool is_new = false;  // The instance has been added and has not been ready yet.
    uint64_t pid = 0;     // The process that was last ready, or 0.
  };

  void CheckInstance(const Instance& instance);
  void CheckWriter(const std::string& writer);

  EventHistory& events_;
  const std::string cluster_;
  const InstanceList& instances_;
  const std::string hidden_;
  std::map<std::string, Seen> seen_;  // By instance ID.
  std::string last_writer_;
};

}  // namespace sixfold::control

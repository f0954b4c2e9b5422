// CommitGate admits the commits that change tables or accounts, according to the cluster's role in
// a blue/green deployment. A switchover pauses it.
//
// Invariants
// 1. When Pause() has succeeded, no Pass exists, and none is issued until the pause ends.
// 2. A commit that has waited is judged by the role at the end of the pause.
//
// Thread-safe. Without a pause, Enter() takes no lock.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "core/base/clock.h"
#include "core/base/mutex.h"

namespace sixfold::server {

enum class BlueGreenRole : uint8_t {
  kIndependent,  // The cluster is in no deployment.
  kProduction,
  kRetiring,  // It has ceased to be production, and the endpoints have not moved yet.
  kStandby,
};

enum class ChangeKind : uint8_t {
  kLogged,         // A client's change that the binary log contains, if the log is on.
  kUnlogged,       // A client's change with sql_log_bin = 0.
  kReplicated,     // A change of the replication applier.
  kStandbySchema,  // A client's change to the schema of a standby. It is not logged.
};

/// Returns true if a cluster in this role may commit such a change.
bool RoleAllows(BlueGreenRole role, ChangeKind change);

class CommitGate {
  struct Leave {
    void operator()(CommitGate* gate) const { gate->in_flight_.fetch_sub(1); }
  };

 public:
  /// Stands for a commit in flight. It must be destroyed when the commit has an outcome.
  using Pass = std::unique_ptr<CommitGate, Leave>;

  /// `clock` must outlive the gate, and the gate must outlive its passes.
  explicit CommitGate(const Clock& clock) : clock_(clock) {}

  BlueGreenRole role() const { return role_.load(); }
  /// Sets the role, and ends a pause.
  void Open(BlueGreenRole role);

  /// Waits for the end of a pause. Returns null if the role does not allow the change.
  Pass Enter(ChangeKind change);

  /// Makes Enter() wait until `end_ms` on the monotonic clock, and waits for the commits in flight.
  /// Returns false if the pause has ended before they did.
  bool Pause(uint64_t end_ms);
  /// Returns true if a pause has begun and has not ended.
  bool paused() const;
  /// Ends the pause with the role kRetiring. Returns false, and keeps the role, if the pause has
  /// already ended, because commits may then have passed.
  bool CloseIfPaused();

 private:
  void AwaitEndOfPause();

  const Clock& clock_;
  std::atomic<BlueGreenRole> role_{BlueGreenRole::kIndependent};
  std::atomic<uint64_t> pause_end_ms_{0};  // 0 if there is no pause.
  std::atomic<uint64_t> in_flight_{0};
  Mutex mutex_;
  ConditionVariable opened_;
};

}  // namespace sixfold::server

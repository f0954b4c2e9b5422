// Replacement is one step of an upgrade: it replaces one child process of sixfoldd with a process
// of the installed program. A subclass supplies the rules for one kind of process.
//
//   waiting -> stopping -> starting -> catching up -> done
//
// Waiting and catching up have no time limit, because the cluster works meanwhile. An old process
// that does not exit is killed. The step fails if the new process exits or does not answer in time.
//
// A replacement keeps nothing durable. After a crash of sixfoldd, the next one finds the processes
// that are still outdated. All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/control/host/upgrade/installed_programs.h"

namespace sixfold::control {

class FailoverCoordinator;
class StorageDaemons;
class Supervised;
class Supervisor;

/// The parts of a cluster that replacements work with.
struct ReplacementContext {
  EventLoop& loop;
  const Clock& clock;
  const ClusterConfig& config;
  Supervisor& supervisor;
  StorageDaemons& storage;
  FailoverCoordinator& failover;
};

using messages::SessionCounts;

class Replacement {
 public:
  Replacement(const ReplacementContext& context, UpgradedProcess process)
      : context_(context), process_(std::move(process)) {}
  virtual ~Replacement() = default;

  /// Advances the step. Returns true once it is done, and an error if the new process has failed.
  /// A step is also done if its process has ended or has been removed for another reason.
  StatusOr<bool> Poll(uint64_t now_ms);

  const UpgradedProcess& process() const { return process_; }
  /// Returns false until the old process has been told to stop.
  bool begun() const { return phase_ != Phase::kWaiting; }
  /// Describes what the step is doing or waiting for.
  const std::string& activity() const { return activity_; }
  /// Returns the counts that the old process reported, if it was an instance.
  const std::optional<SessionCounts>& sessions() const { return sessions_; }

 protected:
  /// Returns what must happen before the process may be stopped, or an empty string.
  virtual std::string Prerequisite(uint64_t now_ms) { return ""; }
  /// Begins to stop the old process. Returns the time that it needs beyond `stop_timeout_ms`.
  virtual StatusOr<uint64_t> StopOldProcess();
  /// Returns true once the new process `pid` does its work.
  virtual bool HasStarted(uint64_t pid, uint64_t now_ms) = 0;
  /// Returns true once the next process may be replaced.
  virtual bool HasCaughtUp(uint64_t now_ms) { return true; }

  /// Returns the row of the process in the process table, or null.
  Supervised* child() const;
  /// Returns the position of a storage daemon's AZ in the configuration.
  size_t az_index() const;

  const ReplacementContext& context_;
  const UpgradedProcess process_;
  std::optional<SessionCounts> sessions_;

 private:
  enum class Phase { kWaiting, kStopping, kStarting, kCatchingUp };

  Status Begin(const Supervised& row, uint64_t now_ms);
  void AwaitExit(const Supervised& row, uint64_t now_ms);
  Status AwaitStart(const Supervised& row, uint64_t now_ms);

  Phase phase_ = Phase::kWaiting;
  std::string activity_;
  uint64_t failures_before_ = 0;
  uint64_t deadline_ms_ = 0;  // The end of the phases kStopping and kStarting.
};

/// Returns the step that replaces a process other than sixfoldd.
std::unique_ptr<Replacement> MakeReplacement(const ReplacementContext& cluster,
                                             const UpgradedProcess& process);

}  // namespace sixfold::control

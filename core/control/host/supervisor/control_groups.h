// Control groups (cgroups(7), version 2), with which the kernel enforces the limits of the
// instances' size classes. If sixfoldd starts in a group of its own, such as a systemd service with
// Delegate=, it creates these subgroups:
//
//   control          sixfoldd, storage daemons, proxy and instances without a class: no limits
//   <id>@<cluster>   one instance: memory.max, memory.high, cpu.max
//
// The kernel allows no processes in a group that enables the memory controller for its subgroups.
// sixfoldd therefore moves out of the group in which it started. Its children outlive it, so the
// next sixfoldd could not start in that group. The service manager must call LiftLimits() between
// the two, as sixfold.service does. The next sixfoldd sets the limits again.
//
// Control groups are optional. If they are unavailable, all processes run without limits.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::control {

/// Holds the resource limits of one group.
struct GroupLimits {
  uint64_t memory_bytes = 0;
  uint64_t cores = 0;
  /// The kernel evicts cached pages above this size, and in any case just below `memory_bytes`.
  uint64_t reclaim_above_bytes = UINT64_MAX;

  bool operator==(const GroupLimits&) const = default;
};

/// Creates and removes the subgroups of the group in which sixfoldd started.
class ControlGroups {
 public:
  /// Sets up subgroups in this process's group, provided that it contains only Sixfold processes.
  /// Logs whether the limits can be enforced.
  /// `restarted` is true if the previous program of this process has set the subgroups up already.
  static ControlGroups OfThisProcess(bool restarted = false);
  /// Sets up subgroups in the group `directory`, and moves its processes to the subgroup `control`.
  explicit ControlGroups(const std::string& directory);

  bool limits_memory() const { return limits_memory_; }
  bool limits_cpu() const { return limits_cpu_; }
  /// Returns the reason why memory or CPU cannot be limited, or an empty string if both can.
  const std::string& last_error() const { return last_error_; }
  /// Returns the directory of the group without limits, or an empty string if control groups are
  /// unavailable.
  const std::string& control() const { return control_; }

  /// Creates the group `name` with the given limits and returns its directory. Returns control() if
  /// the group cannot be created.
  std::string Make(const std::string& name, const GroupLimits& limits) const;
  /// Changes the limits of an existing group. Logs a warning for each one that cannot be set.
  void SetLimits(const std::string& name, const GroupLimits& limits) const;
  /// Removes a group whose process has exited. Returns true if the kernel's OOM killer ended a
  /// process in it.
  bool Remove(const std::string& name) const;

 private:
  explicit ControlGroups(const Status& last_error) : last_error_(MessageOf(last_error)) {}
  Status MoveProcesses();
  void EnableControllers();

  std::string directory_;
  std::string control_;
  std::string last_error_;
  bool limits_memory_ = false;
  bool limits_cpu_ = false;
};

/// Moves a process with all its threads into a group, which may take several milliseconds. Memory
/// that the process already uses remains charged to its previous group.
Status EnterGroup(const std::string& directory, uint64_t pid);

/// Disables the controllers of the service's group, so that the next sixfoldd can start in it. Does
/// nothing unless the caller runs in the subgroup `.control`, where systemd runs a service's
/// auxiliary commands. Call it after sixfoldd has exited.
Status LiftLimits();
/// Disables all controllers for the subgroups of `directory`.
Status LiftLimits(const std::string& directory);

/// Returns the directory of a process's group, given the contents of its /proc/<pid>/cgroup and
/// mountinfo files. Returns an empty string if it is not in a visible version 2 group.
std::string GroupDirectory(std::string_view cgroup, std::string_view mountinfo);

}  // namespace sixfold::control

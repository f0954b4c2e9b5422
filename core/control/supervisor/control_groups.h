// Control groups, cgroups(7) version 2, by which the kernel holds instances to their size classes.
// Where sixfoldd was started in a group of its own (a service with Delegate=, or one that somebody
// made for it), there are below that
//
//   control          sixfoldd, storage, the proxy, and instances without a class: no limits
//   <id>@<cluster>   one instance: memory.max, memory.high, cpu.max
//
// The kernel lets no process into a group that deals out memory to groups below it. So sixfoldd
// leaves the one it was started in; and as its children outlive it, the next sixfoldd could not be
// started there. Hence whoever does that calls LiftLimits() in between, as sixfold.service does.
// The next one sets the limits again.
//
// Nothing depends on groups: where there can be none, everything runs without.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::control {

struct GroupLimits {
  uint64_t memory_bytes = 0;
  uint64_t cores = 0;
};

class ControlGroups {
 public:
  /// Below the group of this process, if it is there alone. Logs what can be limited.
  static ControlGroups OfThisProcess();
  /// Below `directory`, whose processes all move to `control`.
  explicit ControlGroups(const std::string& directory);

  bool limits_memory() const { return limits_memory_; }
  bool limits_cpu() const { return limits_cpu_; }
  /// Why not both of them; else empty.
  const std::string& trouble() const { return trouble_; }
  /// The directory of the group without limits; empty: there are no groups.
  const std::string& control() const { return control_; }

  /// The directory of a group with these limits; control() where there can be none.
  std::string Make(const std::string& name, const GroupLimits& limits) const;
  /// Its process has ended. True: the kernel ended it, because it took more memory than it may.
  bool Remove(const std::string& name) const;

 private:
  explicit ControlGroups(const Status& trouble) : trouble_(MessageOf(trouble)) {}
  Status TakeProcesses();
  void DealOut();

  std::string directory_;
  std::string control_;
  std::string trouble_;
  bool limits_memory_ = false;
  bool limits_cpu_ = false;
};

/// Moves a process with all its threads, which may take the kernel some milliseconds. What memory
/// it has already is counted where it was.
Status EnterGroup(const std::string& directory, uint64_t pid);

/// After sixfoldd ended, called where systemd runs what belongs to a service beside its main
/// process: its group takes processes again. Anywhere else it does nothing.
Status LiftLimits();
Status LiftLimits(const std::string& directory);

/// The directory of a process's group by its /proc/<pid>/cgroup and mountinfo; empty: it is in none
/// of version 2, or that is not to be seen.
std::string GroupDirectory(std::string_view cgroup, std::string_view mountinfo);

}  // namespace sixfold::control

// InstalledPrograms examines the program directory and compares running processes with it. It keeps
// no state, so its answers are right whenever the files are replaced.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/release/release.h"
#include "core/control/host/supervisor/supervised.h"

namespace sixfold::control {

class ProcessTable;

inline constexpr char kDaemonProgram[] = "sixfoldd";

class InstalledPrograms {
 public:
  explicit InstalledPrograms(std::string directory) : directory_(std::move(directory)) {}

  std::string PathOf(std::string_view program) const;
  /// Returns the release of the programs. Returns an error if one of them cannot be read, or if
  /// they belong to different releases.
  StatusOr<Release> CommonRelease() const;
  /// Returns true if the process is running another file than the installed `program`.
  bool IsOutdated(uint64_t pid, std::string_view program) const;

 private:
  const std::string directory_;
};

/// Returns the release that a process is running. A program from before the introduction of feature
/// levels has the version "unknown" and the first level.
Release ReleaseOfProcess(uint64_t pid);

struct UpgradedProcess {
  std::string name;  // For example "storage-az-a", "db-1" or "proxy".
  std::string program;
  uint64_t pid = 0;
  std::optional<ProcessKind> kind;  // Absent for sixfoldd.
  std::string subject;
  bool outdated = false;  // True if it does not run the installed program.
};

/// Returns the running processes in the order of their replacement: sixfoldd, then by kind, with
/// the writer after the readers. `writer` is the ID of the writer instance, or empty.
std::vector<UpgradedProcess> ListUpgradedProcesses(const ProcessTable& table,
                                                   const std::string& writer,
                                                   const InstalledPrograms& programs);

}  // namespace sixfold::control

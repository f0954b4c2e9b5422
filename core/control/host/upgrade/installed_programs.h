// InstalledPrograms examines the program directory and compares running processes with it. It keeps
// no state, so its answers are right whenever the files are replaced.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/cluster/release/release.h"

namespace sixfold::control {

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

}  // namespace sixfold::control

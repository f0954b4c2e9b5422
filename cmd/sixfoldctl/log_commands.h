// `sixfoldctl logs` lists and prints the log files of this host. `sixfoldctl events` prints the
// most recent lines of sixfoldd's log.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "core/config/cluster_config.h"

namespace sixfold::control {

class LogCommands {
 public:
  explicit LogCommands(CLI::App& app);

  bool parsed() const { return logs_->parsed() || events_->parsed(); }
  /// Runs the command that was parsed and returns the exit status.
  int Run(const ClusterConfig& cluster, bool as_json) const;

 private:
  int List(const ClusterConfig& cluster, bool as_json) const;
  int Read(const ClusterConfig& cluster, bool as_json) const;

  CLI::App* logs_;
  CLI::App* events_;
  std::string name_;
  /// The number of bytes to print from the end of the log.
  uint64_t bytes_ = 16 << 10;
  /// Prints the whole log.
  bool all_ = false;
};

}  // namespace sixfold::control

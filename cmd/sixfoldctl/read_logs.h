// `sixfoldctl logs` and `events`: what the processes wrote down, and what sixfoldd noted last.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "core/config/cluster_config.h"

namespace sixfold::control {

class LogCommands {
 public:
  explicit LogCommands(CLI::App& app);

  bool parsed() const { return logs_->parsed() || events_->parsed(); }
  /// The exit status.
  int Run(const ClusterConfig& cluster, bool as_json) const;

 private:
  int List(const ClusterConfig& cluster, bool as_json) const;
  int Read(const ClusterConfig& cluster, bool as_json) const;

  CLI::App* logs_;
  CLI::App* events_;
  std::string name_;
  uint64_t bytes_ = 16 << 10;
  bool all_ = false;
};

}  // namespace sixfold::control

// `sixfoldctl scaling`: shows, configures and disables the auto scaling of reader instances.
#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <string>

#include "core/config/cluster_config.h"

namespace sixfold::control {

/// Returns one line that describes auto scaling, or an empty string if it is disabled. `status` is
/// the response to `GET /v1/status`.
std::string ScalingText(const std::string& status);

class ScalingCommands {
 public:
  explicit ScalingCommands(CLI::App& app);

  bool parsed() const { return scaling_->parsed(); }
  /// Runs the command that was parsed and returns the exit status. `config_path` is the
  /// configuration file that sixfoldd was started with.
  int Run(const ClusterConfig& cluster, const std::string& config_path, bool as_json) const;

 private:
  CLI::App* const scaling_;
  CLI::App* const show_;
  CLI::App* const set_;
  std::map<std::string, std::string> values_;  // Option values by key of `auto_scaling`.
};

}  // namespace sixfold::control

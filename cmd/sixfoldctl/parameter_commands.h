// `sixfoldctl parameter` manages the system variables that the configuration file sets for all
// instances or for one. `sixfoldctl tag` manages the cluster's user-defined tags.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "core/config/cluster_config.h"

namespace sixfold::control {

class ParameterCommands {
 public:
  explicit ParameterCommands(CLI::App& app);

  bool parsed() const { return parameters_->parsed() || tags_->parsed(); }
  /// Runs the command that was parsed and returns the exit status. `config_path` is the
  /// configuration file that sixfoldd was started with.
  int Run(const ClusterConfig& cluster, const std::string& config_path, bool as_json);

 private:
  int List(const ClusterConfig& cluster, bool as_json) const;

  CLI::App* parameters_;
  CLI::App* tags_;
  CLI::App* list_;
  CLI::App* set_;
  CLI::App* set_tags_;
  std::string instance_;                // Empty for all instances.
  std::vector<std::string> arguments_;  // NAME=VALUE for `set`, NAME for `unset`.
  /// Also lists the parameters that have their default values.
  bool all_ = false;
};

}  // namespace sixfold::control

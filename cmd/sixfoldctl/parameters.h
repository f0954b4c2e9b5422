// `sixfoldctl parameter`: system variables that the YAML sets for all instances or for one; and
// `tag`: names and texts that people give the cluster.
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
  /// The exit status. `config_path` is the YAML sixfoldd was started with.
  int Run(const ClusterConfig& cluster, const std::string& config_path, bool as_json);

 private:
  int List(const ClusterConfig& cluster, bool as_json) const;

  CLI::App* parameters_;
  CLI::App* tags_;
  CLI::App* list_;
  CLI::App* set_;
  CLI::App* set_tags_;
  std::string instance_;            // empty: all of them
  std::vector<std::string> given_;  // NAME=VALUE, or NAME
  bool all_ = false;
};

}  // namespace sixfold::control

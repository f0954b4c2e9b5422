// `sixfoldctl scaling` and `sixfoldctl maintenance`: what a cluster does by itself.
#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <string>

#include "core/config/cluster_config.h"

namespace sixfold::control {

/// What a status (the API's JSON) says of auto scaling and of the maintenance window, in a line
/// each; empty: there is none.
std::string ScalingText(const std::string& status);
std::string WindowText(const std::string& status);

class UpkeepCommands {
 public:
  explicit UpkeepCommands(CLI::App& app);

  bool parsed() const { return scaling_.group->parsed() || maintenance_.group->parsed(); }
  /// The exit status. `config_path` is the YAML sixfoldd was started with.
  int Run(const ClusterConfig& cluster, const std::string& config_path, bool as_json);

 private:
  struct Verbs {
    CLI::App* group;
    CLI::App* show;
    CLI::App* set;
  };

  Verbs AddVerbs(CLI::App& app, const std::string& command, const std::string& help);
  int Show(const ClusterConfig& cluster, bool as_json) const;

  std::map<std::string, std::string> texts_;  // key of `auto_scaling`: what was given
  std::string window_;
  Verbs scaling_;
  Verbs maintenance_;
};

}  // namespace sixfold::control

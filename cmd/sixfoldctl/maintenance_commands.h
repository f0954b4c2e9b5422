// `sixfoldctl maintenance`: shows, sets and removes the weekly window in which sixfoldd restarts
// instances that have pending changes.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "core/config/cluster_config.h"

namespace sixfold::control {

/// Returns one line that describes the maintenance window, or an empty string if there is none.
/// `status` is the response to `GET /v1/status`.
std::string MaintenanceWindowText(const std::string& status);

class MaintenanceCommands {
 public:
  explicit MaintenanceCommands(CLI::App& app);

  bool parsed() const { return maintenance_->parsed(); }
  /// Runs the command that was parsed and returns the exit status. `config_path` is the
  /// configuration file that sixfoldd was started with.
  int Run(const ClusterConfig& cluster, const std::string& config_path, bool as_json) const;

 private:
  CLI::App* const maintenance_;
  CLI::App* const show_;
  CLI::App* const set_;
  std::string window_;
};

}  // namespace sixfold::control

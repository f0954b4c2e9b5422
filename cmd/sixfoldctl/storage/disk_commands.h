// `sixfoldctl disk`: lists, adds and removes the disks of an AZ.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "core/config/cluster_config.h"

namespace sixfold::control {

class DiskCommands {
 public:
  explicit DiskCommands(CLI::App& app);

  bool parsed() const { return disk_->parsed(); }
  /// Runs the command that was parsed and returns the exit status.
  int Run(const ClusterConfig& cluster, bool as_json) const;

 private:
  CLI::App* const disk_;
  CLI::App* const list_;
  CLI::App* const add_;
  CLI::App* const remove_;
  std::string az_;
  std::string path_;
  bool force_ = false;
  bool no_wait_ = false;
};

}  // namespace sixfold::control

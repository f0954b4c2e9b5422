// The commands that keep an administrator in control when a MySQL login is impossible, and those
// that manage API tokens: `sessions`, `kill`, `reset-password` and `token`.
#pragma once

#include <CLI/CLI.hpp>
#include <cstdint>
#include <string>

#include "core/config/cluster_config.h"

namespace sixfold::control {

class AccessCommands {
 public:
  explicit AccessCommands(CLI::App& app);

  /// Returns true if the command line named one of these commands.
  bool parsed() const;
  /// Runs the command that was parsed and returns the exit status.
  int Run(const ClusterConfig& cluster, bool as_json) const;

 private:
  int Kill(const ClusterConfig& cluster, bool as_json) const;
  int RevokeTokens(const ClusterConfig& cluster, bool as_json) const;

  CLI::App* const sessions_;
  CLI::App* const kill_;
  CLI::App* const reset_password_;
  CLI::App* const token_;
  CLI::App* const revoke_;
  std::string instance_;
  uint64_t session_ = 0;
  bool query_only_ = false;
  std::string token_id_;
  bool all_tokens_ = false;
};

}  // namespace sixfold::control

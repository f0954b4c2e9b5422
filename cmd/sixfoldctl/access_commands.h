// Implements four sixfoldctl commands. `sessions`, `kill` and `reset-password` list sessions, end a
// session and set the master account's password. They go through sixfoldd and need no MySQL login,
// so they work even if all connections are in use or the password is lost. `token` manages the
// access tokens of sixfoldd's HTTP API.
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
  /// Ends only the running statement, not the session.
  bool query_only_ = false;
  std::string token_id_;
  bool all_tokens_ = false;
};

}  // namespace sixfold::control

// Implements four sixfoldctl commands. `sessions`, `kill` and `reset-password` list sessions, end a
// session and set the master account's password. They go through sixfoldd and need no MySQL login,
// so they work even if all connections are in use or the password is lost. `token` manages the
// access tokens of sixfoldd's HTTP API.
#pragma once

#include <CLI/CLI.hpp>
#include <cstdint>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class AccessCommands final : public Command {
 public:
  explicit AccessCommands(CLI::App& app);

  bool parsed() const override;
  int Run(const Invocation& call) override;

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

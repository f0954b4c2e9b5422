// `sixfoldctl password set` sets the master account's password. It goes through sixfoldd and
// needs no MySQL login, so it works even if the password is lost. `sixfoldctl token` manages the
// access tokens of sixfoldd's HTTP API.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/resource_commands.h"

namespace sixfold::control {

class AccessCommands final : public Command {
 public:
  explicit AccessCommands(CLI::App& app);

  bool parsed() const override;
  int Run(const Invocation& call) override;

 private:
  int CreateToken(const Invocation& call) const;
  int RevokeTokens(const ClusterConfig& cluster, bool as_json) const;

  CLI::App* const password_;
  CLI::App* const token_;
  CLI::App* const list_;
  ResourceCommands show_;
  CLI::App* const create_;
  CLI::App* const delete_;
  std::string role_ = "admin";
  uint32_t valid_hours_ = 24;
  std::string token_id_;
  bool all_tokens_ = false;
};

}  // namespace sixfold::control

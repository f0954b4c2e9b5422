// `sixfoldctl join`, which sets up a host with a token from `sixfoldctl init` or `sixfoldctl host
// add`. The host's key is generated here and never leaves the host.
#pragma once

#include <CLI/CLI.hpp>

#include "cmd/sixfoldctl/command/command.h"
#include "cmd/sixfoldctl/setup/host_setup.h"
#include "core/control/host/enrollment/join_protocol.h"

namespace sixfold::control {

class JoinCommand final : public Command {
 public:
  explicit JoinCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  bool needs_config() const override { return false; }
  int Run(const Invocation& call) override;

 private:
  /// Fetches the configuration and checks this host, without spending the token.
  Status Preflight(const JoinToken& token, HostSetup& setup) const;
  Status SetUp(HostSetup& setup) const;

  CLI::App* const command_;
  std::string token_;
  std::vector<std::string> etcd_endpoints_;
  uint32_t wait_s_ = 0;
  bool force_ = false;
  bool no_start_ = false;
};

}  // namespace sixfold::control

// `sixfoldctl backtrack`: rewinds the cluster in place, or shows the window and past backtracks.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/resource_commands.h"

namespace sixfold::control {

class BacktrackCommand final : public Command {
 public:
  explicit BacktrackCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const command_;
  CLI::App* const list_;
  ResourceCommands show_;
  CLI::App* const start_;
  std::string to_;
  bool confirmed_ = false;
  bool no_wait_ = false;
};

/// Returns the lines about the backtrack window for a response to GET /v1/status or /v1/backtracks.
/// Returns an empty string if the response has no such information.
std::string BacktrackText(const Json& response);

}  // namespace sixfold::control

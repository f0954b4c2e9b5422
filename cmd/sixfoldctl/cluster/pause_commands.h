// `sixfoldctl cluster pause` and `sixfoldctl cluster resume`: pause and resume a serverless cluster
// by hand.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class PauseCommands final : public Command {
 public:
  explicit PauseCommands(CLI::App& cluster);

  bool parsed() const override { return pause_->parsed() || resume_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const pause_;
  CLI::App* const resume_;
  std::string id_;
};

/// Returns the line of `sixfoldctl status` about pausing, or an empty string if there is nothing to
/// report. `status` is the response to GET /v1/status.
std::string PauseText(const Json& status);

}  // namespace sixfold::control

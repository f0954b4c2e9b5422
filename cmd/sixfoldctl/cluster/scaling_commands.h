// `sixfoldctl scaling`: shows, configures and disables the auto scaling of reader instances.
#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <string>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

/// Returns one line that describes auto scaling, or an empty string if it is disabled. `status` is
/// the response to `GET /v1/status`.
std::string ScalingText(const Json& status);

class ScalingCommands final : public Command {
 public:
  explicit ScalingCommands(CLI::App& app);

  bool parsed() const override { return scaling_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const scaling_;
  CLI::App* const show_;
  CLI::App* const set_;
  std::map<std::string, std::string> values_;  // Option values by key of `auto_scaling`.
};

}  // namespace sixfold::control

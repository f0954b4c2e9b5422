// `sixfoldctl maintenance`: shows, sets and removes the weekly window in which sixfoldd restarts
// instances that have pending changes.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

/// Returns one line that describes the maintenance window, or an empty string if there is none.
/// `status` is the response to `GET /v1/status`.
std::string MaintenanceWindowText(const Json& status);

class MaintenanceCommands final : public Command {
 public:
  explicit MaintenanceCommands(CLI::App& app);

  bool parsed() const override { return maintenance_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const maintenance_;
  CLI::App* const show_;
  CLI::App* const set_;
  std::string window_;
};

}  // namespace sixfold::control

// `sixfoldctl os-metrics show`: shows operating system metrics, like Aurora's Enhanced Monitoring.
#pragma once

#include <CLI/CLI.hpp>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class OsMetricsCommand final : public Command {
 public:
  explicit OsMetricsCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  /// Prints the newest metrics as a summary or, with --json, as the whole document.
  int Run(const Invocation& call) override;

 private:
  CLI::App* const command_;
  std::string host_;
};

}  // namespace sixfold::control

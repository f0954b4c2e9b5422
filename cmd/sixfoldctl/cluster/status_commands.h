// `sixfoldctl status` describes the cluster, and `sixfoldctl wait` waits until it is ready.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class StatusCommands final : public Command {
 public:
  explicit StatusCommands(CLI::App& app);

  bool parsed() const override { return wait_->parsed() || status_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const wait_;
  CLI::App* const status_;
  bool verbose_ = false;
  bool healthy_ = false;
  double timeout_s_ = 60;
};

}  // namespace sixfold::control

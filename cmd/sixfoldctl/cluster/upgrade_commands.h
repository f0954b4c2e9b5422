// `sixfoldctl upgrade`: shows and starts the replacement of this host's processes with the
// installed programs.
#pragma once

#include <CLI/CLI.hpp>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class UpgradeCommands final : public Command {
 public:
  explicit UpgradeCommands(CLI::App& app);

  bool parsed() const override { return upgrade_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const upgrade_;
  CLI::App* const show_;
  CLI::App* const start_;
  bool all_ = false;
  bool no_wait_ = false;
};

}  // namespace sixfold::control

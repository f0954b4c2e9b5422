// `sixfoldctl publishing show`: prints the progress of this host's channels to CloudWatch,
// functions and webhooks.
#pragma once

#include <CLI/CLI.hpp>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class PublishingCommand final : public Command {
 public:
  explicit PublishingCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const command_;
};

}  // namespace sixfold::control

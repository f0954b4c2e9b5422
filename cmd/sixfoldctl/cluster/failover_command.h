// `sixfoldctl failover`: promotes a reader to be the writer.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class FailoverCommand final : public Command {
 public:
  explicit FailoverCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const command_;
  std::string to_;
  uint64_t drain_timeout_s_ = 5;
};

}  // namespace sixfold::control

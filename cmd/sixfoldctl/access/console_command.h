// `sixfoldctl console`: issues a token and prints a link that logs in to the console with it.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class ConsoleCommand final : public Command {
 public:
  explicit ConsoleCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const command_;
  std::string role_ = "admin";
  uint64_t hours_ = 24;
};

}  // namespace sixfold::control

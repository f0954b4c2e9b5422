// `sixfoldctl table list`: lists the largest tables.
#pragma once

#include <CLI/CLI.hpp>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class ListTablesCommand final : public Command {
 public:
  explicit ListTablesCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const command_;
  uint64_t limit_;
};

}  // namespace sixfold::control

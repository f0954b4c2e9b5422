// `sixfoldctl operation`: lists, waits for and cancels long operations.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class OperationCommands final : public Command {
 public:
  explicit OperationCommands(CLI::App& app);

  bool parsed() const override { return operation_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const operation_;
  CLI::App* const list_;
  CLI::App* const show_;
  CLI::App* const wait_;
  CLI::App* const cancel_;
  std::string id_;
  bool no_wait_ = false;
};

}  // namespace sixfold::control

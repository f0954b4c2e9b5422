// `sixfoldctl table restore`: brings back a table or a database while the cluster runs.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class RestoreTableCommand final : public Command {
 public:
  /// ListTablesCommand must have added the noun `table`.
  explicit RestoreTableCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const command_;
  std::string name_;
  std::string new_name_;
  std::string time_;
  std::string snapshot_;
  std::string master_password_file_;
  bool no_wait_ = false;
};

}  // namespace sixfold::control

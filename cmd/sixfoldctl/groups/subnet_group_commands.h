// `sixfoldctl subnet-group`: shows the subnet groups that clients of the RDS API have created.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class SubnetGroupCommands final : public Command {
 public:
  explicit SubnetGroupCommands(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const command_;
  CLI::App* const list_;
  std::string name_;
};

}  // namespace sixfold::control

// `sixfoldctl host`, which lists, adds and removes hosts.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/resource_commands.h"

namespace sixfold::control {

class HostCommands final : public Command {
 public:
  explicit HostCommands(CLI::App& app);
  bool parsed() const override { return host_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  int Add(const Invocation& call) const;

  CLI::App* const host_;
  CLI::App* const list_;
  ResourceCommands show_;
  CLI::App* const add_;
  CLI::App* const remove_;
  HostConfig entry_{.port = 0};
  uint64_t valid_s_ = 3'600;
};

}  // namespace sixfold::control

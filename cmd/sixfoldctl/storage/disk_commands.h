// `sixfoldctl disk`: lists, adds and removes the disks of an AZ.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/resource_commands.h"

namespace sixfold::control {

class DiskCommands final : public Command {
 public:
  explicit DiskCommands(CLI::App& app);

  bool parsed() const override { return disk_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const disk_;
  CLI::App* const list_;
  ResourceCommands show_;
  CLI::App* const add_;
  CLI::App* const remove_;
  std::string az_;
  std::string path_;
  bool force_ = false;
  bool no_wait_ = false;
};

}  // namespace sixfold::control

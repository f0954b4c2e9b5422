// `sixfoldctl copy` manages the six copies of the volume, and checks that they are identical.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/resource_commands.h"
#include "cmd/sixfoldctl/storage/declare_lost.h"

namespace sixfold::control {

class CopyCommands final : public Command {
 public:
  explicit CopyCommands(CLI::App& app);

  bool parsed() const override { return copy_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const copy_;
  ResourceCommands view_;
  CLI::App* const verify_;
  CLI::App* const detach_;
  CLI::App* const attach_;
  CLI::App* const replace_;
  DeclareLostCommand declare_lost_;
  double timeout_s_ = 60;
  uint64_t id_ = 0;
  bool force_ = false;
  std::string az_;
  std::string mount_;
};

}  // namespace sixfold::control

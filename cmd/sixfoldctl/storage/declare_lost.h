// `sixfoldctl copy declare-lost`: declares copies of the volume permanently lost, so that three
// surviving copies can accept writes although a commit normally needs four. The command reports the
// progress of the recovery (docs/how-to/disaster-recovery.md).
#pragma once

#include <CLI/CLI.hpp>
#include <cstdint>
#include <vector>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class DeclareLostCommand final : public Command {
 public:
  /// Adds the subcommand to `copy`.
  explicit DeclareLostCommand(CLI::App& copy);
  bool parsed() const override { return command_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* command_;
  std::vector<uint64_t> copies_;
  bool confirmed_ = false;
  uint64_t timeout_s_ = 600;
};

}  // namespace sixfold::control

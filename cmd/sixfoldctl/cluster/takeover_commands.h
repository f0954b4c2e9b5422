// `sixfoldctl cluster adopt`, `rename` and `swap-endpoints`, which put recovered data into service.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class TakeoverCommands final : public Command {
 public:
  /// Adds the commands below the command `cluster`.
  explicit TakeoverCommands(CLI::App& cluster);

  bool parsed() const override { return adopt_->parsed() || rename_->parsed() || swap_->parsed(); }
  int Run(const Invocation& call) override {
    return adopt_->parsed() ? Adopt(call) : rename_->parsed() ? Rename(call) : Swap(call);
  }

 private:
  int Adopt(const Invocation& call) const;
  int Rename(const Invocation& call) const;
  int Swap(const Invocation& call) const;

  CLI::App* const adopt_;
  CLI::App* const rename_;
  CLI::App* const swap_;
  std::string id_;
  std::string other_;
  bool confirm_ = false;
  bool without_quorum_ = false;
  bool no_wait_ = false;
};

}  // namespace sixfold::control

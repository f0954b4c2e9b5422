// `sixfoldctl doctor`: checks this host and the cluster, and writes a support bundle.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class DoctorCommand final : public Command {
 public:
  explicit DoctorCommand(CLI::App& app);
  bool parsed() const override { return command_->parsed(); }
  /// Returns 1 if a check finds an error, or if the bundle cannot be written.
  int Run(const Invocation& call) override;

 private:
  CLI::App* const command_;
  std::string bundle_path_;
};

}  // namespace sixfold::control

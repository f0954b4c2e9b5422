// `sixfoldctl usage show`: reports the capacity, instances, storage, I/O and backups that the
// clusters have used in a period.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"
#include "cmd/sixfoldctl/command/options.h"

namespace sixfold::control {

class UsageCommand final : public Command {
 public:
  explicit UsageCommand(CLI::App& app);

  bool parsed() const override { return usage_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* const usage_;
  std::string id_;
  PeriodOptions period_;
};

}  // namespace sixfold::control

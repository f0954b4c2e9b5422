// `sixfoldctl log` lists, prints and follows log files. The commands
// read the files of this host themselves, so they also work while sixfoldd is not running.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class LogFileCommands final : public Command {
 public:
  explicit LogFileCommands(CLI::App& app);

  bool parsed() const override { return log_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  int Show(const Invocation& call) const;

  CLI::App* const log_;
  std::string name_;
  std::string host_;
  /// The number of bytes to print from the end of the log.
  uint64_t bytes_ = 16 << 10;
  /// Prints the whole log.
  bool all_ = false;
  bool follow_ = false;
};

}  // namespace sixfold::control

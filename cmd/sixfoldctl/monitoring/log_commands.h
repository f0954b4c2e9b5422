// `sixfoldctl logs` lists and prints the log files of this host.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class LogCommands final : public Command {
 public:
  explicit LogCommands(CLI::App& app);

  bool parsed() const override { return logs_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  int List(const ClusterConfig& cluster, bool as_json) const;
  int Read(const ClusterConfig& cluster, bool as_json) const;

  CLI::App* logs_;
  std::string name_;
  /// The number of bytes to print from the end of the log.
  uint64_t bytes_ = 16 << 10;
  /// Prints the whole log.
  bool all_ = false;
};

}  // namespace sixfold::control

// `sixfoldctl event list`: prints the event history, or the most recent lines of sixfoldd's log.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"
#include "cmd/sixfoldctl/command/options.h"

namespace sixfold::control {

class EventCommands final : public Command {
 public:
  explicit EventCommands(CLI::App& app);

  bool parsed() const override { return list_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  void AddOptions(CLI::App& command);
  int PrintHistory(const Invocation& call) const;
  int PrintLog(const Invocation& call) const;

  CLI::App* const list_;
  std::string of_;  // The cluster, which may have been deleted. Default: the selected one.
  std::string category_;
  std::string host_;
  PeriodOptions period_;
  uint32_t limit_ = 200;
  bool all_ = false;
  bool log_ = false;
};

}  // namespace sixfold::control

// `sixfoldctl session` lists, shows and ends the sessions of an instance. The commands go through
// sixfoldd and need no MySQL login, so they work even if all connections are in use.
#pragma once

#include <CLI/CLI.hpp>
#include <cstdint>
#include <string>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class SessionCommands final : public Command {
 public:
  explicit SessionCommands(CLI::App& app);

  bool parsed() const override { return action_ != Action::kNone; }
  int Run(const Invocation& call) override;

 private:
  enum class Action { kNone, kList, kShow, kKill };

  void AddAction(CLI::App& parent, const char* name, const char* help, Action action);
  int Kill(const Invocation& call) const;

  Action action_ = Action::kNone;
  std::string instance_;
  uint64_t session_ = 0;
  /// Ends only the running statement, not the session.
  bool query_only_ = false;
};

}  // namespace sixfold::control

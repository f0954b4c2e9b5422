// `sixfoldctl parameter-group`: manages parameter groups, and assigns them to clusters and
// instances.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class ParameterGroupCommands final : public Command {
 public:
  explicit ParameterGroupCommands(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  void AddOptions();
  int List(const Invocation& call) const;
  int Show(const Invocation& call) const;
  /// Runs `create`, `set` or `reset`.
  int Change(const Invocation& call) const;
  int Delete(const Invocation& call) const;
  int Assign(const Invocation& call) const;
  std::string GroupPath() const;

  CLI::App* const command_;
  CLI::App* const list_;
  CLI::App* const show_;
  CLI::App* const create_;
  CLI::App* const set_;
  CLI::App* const unset_;
  CLI::App* const delete_;
  CLI::App* const assign_;
  std::string name_;
  std::string type_ = "cluster";
  std::string description_;
  std::string source_;
  std::string instance_;
  std::vector<std::string> arguments_;
  bool all_ = false;
};

}  // namespace sixfold::control

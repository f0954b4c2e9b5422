// `sixfoldctl parameter` manages the system variables that the configuration file sets for all
// instances or for one. `sixfoldctl tag` manages the cluster's user-defined tags.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

class ParameterCommands final : public Command {
 public:
  explicit ParameterCommands(CLI::App& app);

  bool parsed() const override { return parameters_->parsed() || tags_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  int List(const Invocation& call) const;
  int Show(const Invocation& call) const;
  int ListOrShowTags(const Invocation& call) const;

  CLI::App* parameters_;
  CLI::App* tags_;
  CLI::App* list_;
  CLI::App* show_;
  CLI::App* set_;
  CLI::App* set_tags_;
  std::string instance_;                // Empty for all instances.
  std::vector<std::string> arguments_;  // NAME=VALUE for `set`, NAME for `unset`.
  std::string name_;                    // The argument of `show`.
  std::string preset_;
  /// Also lists the parameters that have their default values.
  bool all_ = false;
};

}  // namespace sixfold::control

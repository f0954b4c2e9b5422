// `sixfoldctl operation`: lists, waits for and cancels long operations.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/recovery/selected_cluster.h"

namespace sixfold::control {

class OperationCommands {
 public:
  explicit OperationCommands(CLI::App& app);

  bool parsed() const { return operation_->parsed(); }
  /// Runs the command that was parsed and returns the exit status.
  int Run(const SelectedCluster& selected, bool as_json) const;

 private:
  CLI::App* const operation_;
  CLI::App* const list_;
  CLI::App* const wait_;
  CLI::App* const cancel_;
  std::string id_;
  bool no_wait_ = false;
};

}  // namespace sixfold::control

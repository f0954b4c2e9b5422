// `sixfoldctl apply`, which merges a configuration file into the store, and `sixfoldctl config`,
// which prints a cluster's spec or compares it with a file.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cmd/sixfoldctl/command/command.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

class ConfigCommands final : public Command {
 public:
  explicit ConfigCommands(CLI::App& app);

  bool parsed() const override { return apply_->parsed() || config_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  /// `id` is the cluster of `file` that the command concerns.
  int Apply(const Invocation& call, const Config& file, const std::string& id) const;
  int ApplyAtNextStart(const Invocation& call) const;
  int ExportFromBackup(const Invocation& call) const;

  CLI::App* const apply_;
  CLI::App* const config_;
  CLI::App* const export_;
  CLI::App* const diff_;
  std::string file_;
  std::string from_;
  std::string source_;
  std::string snapshot_;
  bool check_ = false;
  bool force_ = false;
  bool overwrite_ = false;
  bool at_next_start_ = false;
};

}  // namespace sixfold::control

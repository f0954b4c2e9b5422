// `sixfoldctl init`, which sets up the first of three hosts. It writes the configuration of all
// three, creates the CA and the secrets, and starts sixfoldd. The other two then join like any
// later host, and the volume is created once they have.
#pragma once

#include <CLI/CLI.hpp>

#include "cmd/sixfoldctl/command/command.h"
#include "cmd/sixfoldctl/setup/host_setup.h"

namespace sixfold::control {

class InitCommand final : public Command {
 public:
  explicit InitCommand(CLI::App& app);

  bool parsed() const override { return command_->parsed(); }
  bool needs_config() const override { return false; }
  int Run(const Invocation& call) override;

 private:
  /// Returns the cluster's entry in the configuration file.
  StatusOr<ClusterSpec> MakeEntry(bool is_installed) const;
  Status AddHosts(ClusterSpec& entry) const;
  StatusOr<Json> SetUp(HostSetup& setup) const;

  CLI::App* const command_;
  std::string id_ = "main";
  std::vector<std::string> hosts_;
  std::vector<std::string> mounts_;
  std::string backup_;
  std::string key_file_;
  std::string patch_file_;
  bool force_ = false;
};

}  // namespace sixfold::control

// `sixfoldctl init`, which sets up the first of three hosts. It writes the configuration of all
// three, creates the CA and the secrets, and starts sixfoldd. The other two then join like any
// later host, and the volume is created once they have. If the host runs a cluster with data, that
// cluster grows instead (core/control/fleet/growth).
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
  StatusOr<ClusterSpec> MakeEntry(bool is_installed, const std::string& data_dir) const;
  Status AddHosts(ClusterSpec& entry) const;
  std::string own_name() const { return hosts_[0].substr(0, hosts_[0].find('=')); }
  Status ConfigureNewCluster(HostSetup& setup) const;
  Status CreateHostFiles(HostSetup& setup) const;
  Status Create(HostSetup& setup) const;
  StatusOr<Json> MakeGrowthRequest(const HostSetup& setup) const;
  /// Writes the files from which the next sixfoldd begins the growth.
  Status PrepareGrowth(HostSetup& setup) const;
  /// Returns true if an earlier command has done so for the same hosts, and the growth is
  /// unfinished.
  bool ResumeGrowth(HostSetup& setup) const;
  StatusOr<Json> SetUp(HostSetup& setup) const;
  int Prepare(HostSetup& setup, bool as_json) const;

  CLI::App* const command_;
  std::string id_ = "main";
  std::vector<std::string> hosts_;
  std::vector<std::string> mounts_;
  std::string backup_;
  std::string key_file_;
  std::string patch_file_;
  std::string prepare_;
  std::string prepared_;
  uint32_t wait_s_ = 0;
  bool force_ = false;
};

}  // namespace sixfold::control

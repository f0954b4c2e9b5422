// `sixfoldctl cluster`: manages the clusters that are created at run time.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>

#include "cmd/sixfoldctl/cluster/cluster_options.h"
#include "cmd/sixfoldctl/cluster/pause_commands.h"
#include "cmd/sixfoldctl/cluster/takeover_commands.h"
#include "cmd/sixfoldctl/command/resource_commands.h"
#include "core/cluster/messages/json_object.h"

namespace sixfold::control {

/// Returns the text that announces an available cluster and its endpoints. `result` is that of an
/// operation that created or started it.
std::string AvailableClusterText(const JsonObject& result);
/// Adds the flags --deletion-protection and --no-deletion-protection to a command.
void AddDeletionProtectionFlags(CLI::App& command, std::optional<bool>& enabled);

class ClusterCommands final : public Command {
 public:
  explicit ClusterCommands(CLI::App& app);

  bool parsed() const override { return cluster_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  void AddRestoreOptions();
  int Create(const SelectedCluster& selected, bool as_json) const;
  int Modify(const ClusterConfig& owner, bool as_json) const;
  int Delete(const ClusterConfig& owner, bool as_json) const;

  CLI::App* const cluster_;
  CLI::App* const list_;
  const ResourceCommands show_;
  CLI::App* const create_;
  CLI::App* const stop_;
  CLI::App* const start_;
  CLI::App* const modify_;
  CLI::App* const delete_;
  CLI::App* const restore_;
  CLI::App* const clone_;
  TakeoverCommands takeover_;
  PauseCommands pause_;
  std::string id_;
  std::optional<bool> deletion_protection_;
  ClusterOptions options_;
  std::string snapshot_;
  bool skip_final_snapshot_ = false;
  std::string time_;
  bool latest_ = false;
  bool first_nodes_only_ = false;
  std::string url_;
  std::string backup_source_;
  bool no_wait_ = false;
  bool dry_run_ = false;
};

}  // namespace sixfold::control

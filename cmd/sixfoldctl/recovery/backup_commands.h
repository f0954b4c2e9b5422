// `sixfoldctl backup` shows and verifies the continuous backup. `sixfoldctl snapshot` creates,
// lists, copies, exports and deletes snapshots.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "cmd/sixfoldctl/command/command.h"
#include "core/control/cluster/backup/export_task.h"

namespace sixfold::control {

class BackupCommands final : public Command {
 public:
  explicit BackupCommands(CLI::App& app);

  bool parsed() const override { return backup_->parsed() || snapshot_->parsed(); }
  int Run(const Invocation& call) override;

 private:
  CLI::App* AddExportCommand();
  int RunExportCommand(const ClusterConfig& cluster, bool as_json) const;
  int RunBackupCommand(const ClusterConfig& cluster, bool as_json) const;
  int RunSnapshotCommand(const ClusterConfig& cluster, bool as_json) const;

  CLI::App* const backup_;
  CLI::App* const snapshot_;
  std::string name_;
  std::string new_name_;
  std::vector<std::string> tags_;
  std::string from_url_;
  std::string to_url_;
  ExportSnapshotRequest export_;
  bool no_wait_ = false;
};

}  // namespace sixfold::control

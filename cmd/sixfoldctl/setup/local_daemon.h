// LocalDaemon starts and stops the sixfoldd of a configuration file, and creates files that it can
// use. With the installed file, root acts for the user `sixfold`, and systemd runs sixfoldd if the
// machine has it. Otherwise sixfoldd runs in the background. All methods block.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

class LocalDaemon {
 public:
  explicit LocalDaemon(const std::string& config_path);

  /// Returns the absolute path of the configuration file.
  const std::string& config_path() const { return config_path_; }
  bool is_installed() const { return config_path_ == kInstalledConfig; }
  /// Returns true if systemd runs sixfoldd, and so starts it after a reboot.
  bool is_service() const;

  /// Gives a file to the user of sixfoldd.
  Status Own(const std::string& path) const;
  /// Creates a directory and its parents. Existing ones keep their owners.
  Status CreateDirectory(const std::string& path) const;
  /// Creates a mount's directory, or takes over an empty one.
  Status PrepareMount(const std::string& path) const;
  /// Returns true if sixfoldd could create files in the directory.
  bool CanWriteTo(const std::string& directory) const;
  Status WriteFile(const std::string& path, const std::string& text) const;

  /// Makes systemd start sixfoldd after a reboot. Does nothing unless is_service().
  Status Enable() const;
  /// Starts sixfoldd, and waits until its API responds.
  Status Start(const ClusterConfig& cluster) const;
  /// Stops sixfoldd if it is running. Fails if any of the cluster's processes remain.
  Status Stop(const ClusterConfig& cluster) const;

 private:
  /// Call it only in a child process. Returns false if it fails.
  bool BecomeServiceUser() const;
  /// Returns the process ID.
  StatusOr<pid_t> StartInBackground(const std::string& log_file) const;

  const std::string config_path_;
  std::optional<std::pair<uid_t, gid_t>> user_;  // It is empty if sixfoldd runs as the caller.
};

/// Polls `condition` for up to 150 seconds, and returns true as soon as it holds.
bool AwaitSetupStep(const std::function<bool()>& condition);

}  // namespace sixfold::control

// HostSetup has the steps that `sixfoldctl init` and `sixfoldctl join` share. They call its methods
// in the order of their declarations, and write the keys and certificates before Finish(). Until
// ReplaceFormerCluster(), nothing changes but the directories of the mounts.
#pragma once

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/setup/local_daemon.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

class HostSetup {
 public:
  explicit HostSetup(const std::string& config_path) : daemon_(config_path) {}

  /// Fails if the configuration file cannot be written. Without `force`, it also fails if the file
  /// describes anything but an unused single-host cluster.
  Status CheckConfigFile(bool force);
  /// Returns the single-host cluster that has run here, if CheckConfigFile() has found one.
  const std::optional<ClusterConfig>& former() const { return former_; }
  /// Validates the new configuration, in which this host has the name `host`.
  Status Configure(const SpecValue& document, const std::string& host);
  /// Runs the preflight checks. If `is_new` is set, the host must have no data of a cluster.
  /// Otherwise its disks may hold copies of `volume`, as after the loss of its system disk.
  Status CheckHost(bool is_new, const std::string& volume = "");
  /// Runs those of the checks that also apply to a host whose cluster keeps running.
  Status CheckNetwork();
  /// Fails if the backup location is a directory to which sixfoldd cannot write.
  Status CheckBackupDirectory() const;
  /// Stops a single-host cluster of the former file, and moves its files out of the way.
  Status ReplaceFormerCluster();
  /// Writes a file. Different contents, which may be the only copy of a key, are kept under a new
  /// name that ends in ".previous".
  Status ReplaceAndKeep(const std::string& path, const std::string& text);
  /// Writes the configuration file, and starts sixfoldd if `start` is set.
  Status Finish(bool start);

  const LocalDaemon& daemon() const { return daemon_; }
  const Config& file() const { return file_; }
  const ClusterConfig& cluster() const { return file_.clusters.front(); }
  void Warn(std::string text) { warnings_.push_back(std::move(text)); }
  /// Returns the result of the command, with the warnings.
  Json Describe() const;

 private:
  Status CheckHasNoData() const;
  bool SharesFormerDataDir() const { return former_ && former_->data_dir == cluster().data_dir; }

  const LocalDaemon daemon_;
  std::optional<ClusterConfig> former_;  // A single-host cluster that has run here.
  Config file_;
  std::vector<std::string> warnings_;
};

}  // namespace sixfold::control

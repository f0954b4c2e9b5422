// HostUpgrade is the part of an upgrade that the clusters of one sixfoldd share: the installed
// programs, and the replacement of sixfoldd itself. That replacement is the first step of whichever
// cluster upgrades first. The new program must accept the configuration file and the feature level
// of every running cluster before it replaces the old one.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/control/host/upgrade/installed_programs.h"
#include "core/control/store/operations/job.h"

namespace sixfold::control {

class ClusterUpgrade;

class HostUpgrade {
 public:
  /// `arguments` are those with which sixfoldd was started, without the program. `restart` must end
  /// the event loop and execute the installed sixfoldd.
  HostUpgrade(EventLoop& loop, std::string program_dir, std::vector<std::string> arguments,
              std::function<void()> restart);

  /// Each ClusterUpgrade registers itself for its lifetime.
  void Add(ClusterUpgrade* cluster) { clusters_.push_back(cluster); }
  void Remove(ClusterUpgrade* cluster) { std::erase(clusters_, cluster); }
  const std::vector<ClusterUpgrade*>& clusters() const { return clusters_; }

  const InstalledPrograms& programs() const { return programs_; }
  /// Returns an error if the installed programs are incomplete, or do not support the feature level
  /// of one of the clusters.
  Status CheckPrograms() const;
  /// Tells all clusters that programs have been installed. Each follows its policy.
  void AnnouncePrograms();
  /// Checks the installed sixfoldd and then restarts as that program. If the check fails, the
  /// upgrades that are running fail, and `log_file` has the details. Does nothing while a check is
  /// in progress.
  void ReplaceDaemon(const std::string& log_file);

 private:
  EventLoop& loop_;
  const InstalledPrograms programs_;
  const std::vector<std::string> arguments_;
  const std::function<void()> restart_;
  std::vector<ClusterUpgrade*> clusters_;
  std::unique_ptr<Job> check_;
};

}  // namespace sixfold::control

// RdsApiProcess runs `sixfold-rds-api` while the applied configuration has the section `rds_api`.
// It belongs to the first cluster of the configuration file.
//
// sixfoldd owns the listening socket, so clients wait in its queue while the process restarts. The
// process has no durable state and can do nothing without sixfoldd. It is therefore never adopted:
// it exits when sixfoldd does, and the next sixfoldd starts a new one.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/supervisor/supervised.h"

namespace sixfold::control {

struct ChangeSummary;

class RdsApiProcess {
 public:
  static constexpr const char* kName = "sixfold-rds-api";

  /// Starts nothing. The references must outlive the object.
  RdsApiProcess(EventLoop& loop, const Clock& clock, const ClusterConfig& owner,
                ControlState& state, std::string program_dir);

  /// Kills the process of an earlier sixfoldd, removes it from `recorded`, and listens on the
  /// address in the applied configuration. Returns AlreadyExists if that address is in use.
  Status Open(std::map<std::string, ProcessIdentity>* recorded);
  /// Starts the process, if the API is enabled.
  void Start();
  /// Follows a change of `rds_api` in the applied configuration, and describes it in `summary`.
  void Apply(const Config& file, ChangeSummary* summary);
  /// Stops the process for good. `done` runs when it has exited.
  void Stop(std::function<void()> done);
  void Kill();

  /// Returns the URL of the API, or an empty string if it is disabled.
  const std::string& url() const { return url_; }
  /// Returns the pid, or 0 if no process is running.
  uint64_t pid() const { return child_ == nullptr ? 0 : child_->identity().pid; }

 private:
  Status Listen(const std::optional<RdsApiConfig>& wanted);
  ProcessSpec Spec() const;

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& owner_;
  ControlState& state_;
  const std::string program_dir_;

  std::optional<RdsApiConfig> settings_;  // The settings of the listening socket and the process.
  UniqueFd socket_;
  std::string url_;
  std::unique_ptr<Supervised> child_;
};

}  // namespace sixfold::control

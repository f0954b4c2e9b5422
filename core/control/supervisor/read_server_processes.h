// ReadServerProcesses runs one `sixfold-read-server` for each storage node of this host, for as
// long as the cluster needs read servers: while an instance reads remotely or is configured to, or
// an AZ has several storage nodes.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/supervisor/supervised.h"

namespace sixfold::control {

class InstanceList;

class ReadServerProcesses {
 public:
  /// Returns the command line and the log file of the read server of a storage node.
  using SpecFactory = std::function<ProcessSpec(const std::string& node)>;

  /// Starts nothing. The references must outlive the object.
  ReadServerProcesses(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                      ControlState& state, const InstanceList& instances, SpecFactory make_spec);

  /// Returns the name under which the read server of `node` is recorded and shown.
  static std::string ProcessName(const std::string& node) { return "read-server-" + node; }

  /// Adopts the processes of an earlier sixfoldd, and starts the others that are needed.
  void Start(const std::map<std::string, ProcessIdentity>& recorded);
  /// Starts and stops processes to match the configuration. Does nothing before Start() and after
  /// Stop(). Call it periodically.
  void Sync();
  /// Stops all processes until the next Start(). `done` runs when they have exited.
  void Stop(std::function<void()> done);

  /// Appends a message for each read server that is needed and has exited.
  void AddWarnings(std::vector<std::string>* warnings) const;
  /// Returns the processes by the names of their storage nodes, including those that are stopping.
  const std::map<std::string, std::unique_ptr<Supervised>>& by_node() const { return processes_; }

 private:
  bool AreNeeded() const;
  Supervised& Add(const std::string& node);
  void Remove(const std::string& node);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  ControlState& state_;
  const InstanceList& instances_;
  const SpecFactory make_spec_;
  bool started_ = false;
  std::map<std::string, std::unique_ptr<Supervised>> processes_;
  std::vector<std::string> leaving_;  // The nodes whose processes have been told to stop.
};

}  // namespace sixfold::control

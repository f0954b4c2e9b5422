// Supervisor owns the process table of one cluster on this host, and the list of all instances. It
// decides when the storage daemons, read servers, instances and the proxy are wanted, and stops the
// processes in order.
//
//   start: storage daemons, read servers and proxy -> instances, once the storage daemons answer
//   stop:  proxy -> instances -> replicator -> backup -> read servers -> storage daemons
//
// Destroying the supervisor leaves the processes running. All methods run on the event loop's
// thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/host/supervisor/instance_groups.h"
#include "core/control/host/supervisor/instance_list.h"
#include "core/control/host/supervisor/node_processes.h"
#include "core/control/host/supervisor/process_table.h"
#include "core/control/host/supervisor/replicator_process.h"

namespace sixfold::control {

class EndpointSockets;
class StorageMonitor;

class Supervisor {
 public:
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    const ClusterConfig& config;
    ControlState& state;
    const ControlGroups& groups;
    EndpointSockets& sockets;
    StorageMonitor& storage_monitor;
    OpenCalls& calls;
  };
  struct Hooks {
    /// Returns the id of the volume while it is being created, and nothing once it exists.
    std::function<std::optional<std::string>()> volume_to_create;
    /// Returns the object that represents an instance of another host.
    std::function<std::unique_ptr<Instance>(const InstanceConfig&)> make_remote_instance;
    /// Runs when the process of a local instance has exited, unless the cluster is stopping.
    std::function<void()> instance_exited;
  };

  /// Starts nothing. The dependencies must outlive the supervisor. `program_dir` is the directory
  /// that contains Sixfold's executables.
  Supervisor(const Dependencies& dependencies, std::string program_dir,
             const RecordedProcesses& recorded, Hooks hooks);

  /// Sends SIGTERM to the recorded processes that the configuration no longer contains.
  void StopUnconfiguredProcesses(const RecordedProcesses& recorded);
  /// Starts or adopts the storage daemons and the proxy, and fills the list of instances. Call it
  /// once, before any of the methods below. Without the proxy, no client reaches an endpoint.
  void Start(const RecordedProcesses& recorded, bool with_proxy = true);
  /// Replaces Start() for a paused cluster: fills the list of instances and starts no process.
  void StartSuspended();
  /// Starts or adopts the local instances once all storage daemons answer or, if the volume exists,
  /// after a grace period. Does nothing after that.
  void StartInstancesWhenStorageAnswers();
  /// Adds an instance to the list, and starts it if it is local and the others have been started.
  void AddInstance(const InstanceConfig& config);
  /// Runs one read server for each storage node of this host while an instance reads remotely or is
  /// configured to, or an AZ has several storage nodes. Call it periodically.
  void SyncReadServers();

  /// Probes the proxy once a second, and replaces it if it does not answer. The listening sockets
  /// stay open meanwhile.
  void ProbeProxy(uint64_t now_ms);
  /// Tells the proxy to reload its endpoints, then runs `done`. A proxy that fails to do so is
  /// restarted, which closes the connections that it relays.
  void ReloadProxy(std::function<void()> done);

  /// Stops the proxy and the instances until Resume(). `done` does not run if Stop() is called
  /// meanwhile.
  void Suspend(std::function<void()> done);
  /// Does the same for all other processes, after Suspend() has finished.
  void SuspendStorage(std::function<void()> done);
  /// Starts the storage daemons and the proxy again, after either of those two has finished.
  void Resume();

  /// Makes stopping() true, so that no new work is accepted while the cluster prepares to stop.
  void BeginStop() { stopping_ = true; }
  /// Stops all processes and removes the shared memory, then runs `done`.
  void Stop(std::function<void()> done);

  /// Returns a message for the user if a process cannot work as it is configured.
  std::optional<std::string> FatalProblem() const;
  /// Appends a message for each read server that is needed and has exited.
  void AddWarnings(std::vector<std::string>* warnings) const;
  /// Returns the names and pids of the processes that run on this host, including sixfoldd.
  std::vector<std::pair<std::string, uint64_t>> LocalProcesses() const;

  ProcessTable& processes() { return processes_; }
  const ProcessTable& processes() const { return processes_; }
  InstanceList& instances() { return instances_; }
  const InstanceList& instances() const { return instances_; }
  const Supervised& proxy() const { return proxy_; }
  InstanceGroups& groups() { return groups_; }
  NodeProcesses& nodes() { return nodes_; }
  ReplicatorProcess& replicator() { return replicator_; }
  const ReplicatorProcess& replicator() const { return replicator_; }
  /// Returns the storage daemon of an AZ, or null if it runs on another host.
  const Supervised* storage_daemon(size_t az_index) const {
    return processes_.Find(ProcessKind::kStorage, config_.azs[az_index].name);
  }
  bool instances_started() const { return instances_started_; }
  bool stopping() const { return stopping_; }
  /// Returns true from the start of Suspend() until Resume().
  bool suspended() const { return suspended_; }

 private:
  void AddStorageDaemon(size_t az_index);
  Supervised& AddProxy();
  void StartStorage();
  void StopStorage();
  void FinishStop();
  bool NeedsReadServers() const;
  void MakeInstances();
  /// Adds an instance to the list without starting it. Returns null if it runs on another host.
  LocalInstance* MakeInstance(const InstanceConfig& config);
  void StopProcesses(std::function<void()> done);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  ControlState& state_;
  EndpointSockets& sockets_;
  StorageMonitor& storage_monitor_;
  OpenCalls& calls_;
  const Hooks hooks_;

  ProcessTable processes_;
  NodeProcesses nodes_;
  InstanceGroups groups_;
  InstanceList instances_;
  ReplicatorProcess replicator_;
  Supervised& proxy_;
  std::vector<std::unique_ptr<Process>> unconfigured_;  // They are kept so that they are reaped.
  topology::PendingCall proxy_probe_;
  uint64_t proxy_probed_ms_ = 0;
  uint64_t started_ms_ = 0;  // The start of the grace period; 0 if an instance was already running.
  bool instances_started_ = false;
  bool stopping_ = false;
  bool suspended_ = false;
  EventLoop::Watch stop_retry_;
  std::function<void()> after_stop_;  // Set while StopProcesses() is at work.
};

}  // namespace sixfold::control

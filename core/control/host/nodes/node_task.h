// The operations that add and remove an additional storage node.
//
// clang-format off
//   add:     edit the configuration -> wait until the node has joined -> wait for the rebalancing
//   remove:  drain -> wait until no reader needs the node -> edit the configuration
// clang-format on
//
// Every step can be repeated, and the configuration and the placement record the progress, so the
// tasks need no checkpoint. All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/control/cluster/reconfigure/spec_editor.h"
#include "core/control/host/nodes/node_monitor.h"
#include "core/control/host/supervisor/lifetime.h"
#include "core/control/store/operations/operations.h"

namespace sixfold {
/// A node is the parameters of an operation on it.
JSON_STRUCT(StorageNodeConfig) { JSON_OPTIONAL(name, az, mounts, host, port, read_port); }
}  // namespace sixfold

namespace sixfold::control {

/// Runs Step() several times a second, with a fresh status of the first nodes.
class NodeTask : public OperationTask {
 public:
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    const ClusterConfig& config;
    StorageDaemons& storage;
    Supervisor& supervisor;
    SpecEditor& editor;
    NodeMonitor& monitor;
    NodeRoster& roster;
  };

  NodeTask(const Dependencies& dependencies, OperationContext& context)
      : parts_(dependencies),
        context_(context),
        node_(context.record().ParametersAs<StorageNodeConfig>()) {}

  void Run() override { Wait(""); }

 protected:
  /// Must end with a call of Wait(), EditConfig() or OperationContext::Finish().
  virtual void Step() = 0;
  /// Reports the progress, unless `phase` is empty, and schedules the next step.
  void Wait(const std::string& phase, uint64_t done = 0, uint64_t total = 0);
  /// Adds the node to the configuration or removes it. `done` must continue like Step().
  void EditConfig(bool add, const StatusCallback& done);
  /// Returns true once `condition` has been true in every call for `duration_ms`.
  bool HasLasted(bool condition, uint64_t duration_ms, std::optional<uint64_t>* since_ms) const;

  bool listed() const { return parts_.config.FindStorageNode(node_.name).has_value(); }
  size_t az_index() const { return parts_.monitor.IndexOfAz(node_.az); }
  /// Returns the status of the AZ's first node, or null if it is unreachable.
  const StorageStatus* first_node() const;

  const Dependencies parts_;
  OperationContext& context_;
  const StorageNodeConfig node_;

 private:
  EventLoop::Watch timer_;
  Lifetime lifetime_;
};

class AddNodeTask final : public NodeTask {
 public:
  using NodeTask::NodeTask;

  Status CheckCancellable() const override;
  void Cancel() override { context_.Finish(OperationCancelled()); }

 private:
  void Step() override;
  void AwaitJoining();
  void AwaitRebalancing(const StorageStatus& first, const PlacedNodeStatus& placed);

  bool editing_ = false;
  bool was_listed_ = false;
  std::optional<uint64_t> checkpoint_lsn_;  // The rows up to it are taken into account.
  std::optional<uint64_t> settled_since_ms_;
};

class RemoveNodeTask final : public NodeTask {
 public:
  using NodeTask::NodeTask;

  Status CheckCancellable() const override;
  void Cancel() override { Abandon(OperationCancelled()); }

 private:
  void Step() override;
  void RemoveFromConfig();
  /// Puts the node back into service and ends the operation.
  void Abandon(const Status& reason);

  bool editing_ = false;
  uint64_t bytes_at_start_ = 0;
  std::optional<uint64_t> obstacle_since_ms_;
  std::optional<uint64_t> refused_since_ms_;
};

}  // namespace sixfold::control

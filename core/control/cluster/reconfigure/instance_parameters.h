// InstanceParameters delivers the parameters of the configuration file and of the parameter groups
// to the instances. One instance validates each change before it is written or applied, and the
// result is then sent to all instances on this host. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/group_parameters.h"
#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/host/supervisor/instance_list.h"
#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {

/// GroupFollower tracks the values that one cluster and its instances take from their parameter
/// groups, and keeps them in the file that an instance reads at startup
/// (core/cluster/topology/group_parameters.h).
///
/// The groups are the only source of truth, and the cluster compares itself with them when it
/// starts and whenever it delivers parameters. A change of a group therefore needs no second
/// durable step, and reaches a cluster that was stopped at the time. While a group cannot be read,
/// its last values stay in effect. All methods run on the event loop's thread.
class GroupFollower {
 public:
  /// Calls Sync(). The arguments must outlive the object.
  GroupFollower(const ClusterConfig& config, const ResourceStore& store);

  /// Takes the current values of the groups, and writes the file if they have changed. Problems are
  /// logged, and the next call tries again.
  void Sync();
  const topology::GroupParameters& values() const { return values_; }

 private:
  /// Replaces `values` with those of the group, unless it cannot be read.
  Status Follow(const ParameterGroupId& id, TextMap& values) const;

  const ClusterConfig& config_;
  const ResourceStore& store_;
  topology::GroupParameters values_;
  std::optional<topology::GroupParameters> in_file_;  // Empty if the file is unreadable.
  Status problem_;                                    // It has been logged.
};

class InstanceParameters {
 public:
  /// The arguments must outlive the object.
  InstanceParameters(const ClusterConfig& config, const InstanceList& instances,
                     const ResourceStore& resources)
      : config_(config), instances_(instances), groups_(config, resources) {}

  /// Receives the findings, or the reason why a parameter is refused.
  using Checked = std::function<void(StatusOr<ParameterFindings> findings)>;
  /// Has one instance validate the changes, preferably the writer. `done` receives InvalidArgument
  /// if a parameter is refused. If no instance responds, it receives Unavailable, unless the
  /// changes only unset parameters.
  /// A cluster without a ready instance uses the substitute, if it has one.
  void Check(const std::vector<ParameterChange>& changes, const Checked& done) const;
  /// Works like Check(), but never uses the substitute.
  void CheckHere(const std::vector<ParameterChange>& changes, const Checked& done) const;
  /// Validates changes in another cluster.
  using Substitute = std::function<void(const std::vector<ParameterChange>&, const Checked&)>;
  void set_substitute(Substitute check) {
    substitute_ = std::make_shared<const Substitute>(std::move(check));
  }
  /// Stores the current values of the parameter groups for the instances that start from now on.
  void SyncGroups() { groups_.Sync(); }
  /// Sends the current parameters to every ready local instance that lacks them, then runs `done`.
  /// Instances on other hosts get theirs from their own sixfoldd and its configuration file.
  void Deliver(std::function<void()> done);
  /// Calls Deliver() once a second. This reaches instances that were starting during a change or
  /// were started by a previous sixfoldd.
  void Poll(uint64_t now_ms);

 private:
  /// Sends `request` to the instances in `ids`, last one first, until one replies.
  void SendToAny(std::vector<std::string> ids, const std::string& request,
                 const Call::Done& answer) const;
  void Configure(const LocalInstance& instance, const std::string& configuration,
                 std::function<void()> done);

  const ClusterConfig& config_;
  const InstanceList& instances_;
  std::shared_ptr<const Substitute> substitute_;  // Its callbacks check that it still exists.
  GroupFollower groups_;
  size_t pending_deliveries_ = 0;
  uint64_t delivered_ms_ = 0;
};

}  // namespace sixfold::control

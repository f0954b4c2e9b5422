// ParameterGroups offers the operations on parameter groups that every API shares, with their
// validation and error messages. The groups belong to the deployment, and any of its
// clusters can follow them (cluster/reconfigure/instance_parameters.h). A request that is refused
// has changed nothing.
//
//   InvalidArgument     A name or a value is not valid, or the request changes a default group.
//   NotFound            The group does not exist.
//   AlreadyExists       The name of a new group is taken.
//   FailedPrecondition  The group to delete is in use, or the store is full.
//
// All methods run on the event loop's thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/fleet/groups/engine_parameters.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {

class RuntimeClusters;

/// GroupChange describes a change of one parameter group, and applies it to the group's record.
struct GroupChange {
  /// Maps names to their new values. A name without a value is removed.
  using Values = std::map<std::string, std::optional<std::string>>;

  std::optional<std::string> description;
  bool reset_all = false;  // Removes all parameters before `parameters` is applied.
  Values parameters;       // The names are in lowercase.
  TextMap apply_methods;   // For the parameters that are set.
  Values tags;

  /// Returns InvalidArgument if a text is too long.
  Status CheckSizes() const;
  /// Returns the parameters that are set rather than removed.
  TextMap NewValues() const;
  /// Changes `group`, and returns the parameters whose values differ afterward.
  std::vector<ParameterChange> ApplyTo(ParameterGroup& group) const;
};

/// Returns InvalidArgument unless `name` may be given to a new group.
Status CheckNewGroupName(const std::string& name);

struct ParameterGroupDescription {
  ParameterGroupId id;
  ParameterGroup group;
  /// The clusters that follow the group, or the instances as "<cluster>/<instance>".
  std::vector<std::string> used_by;
};

class ParameterGroups {
 public:
  using Descriptions = std::vector<ParameterGroupDescription>;

  /// `clusters` must outlive the object.
  explicit ParameterGroups(RuntimeClusters& clusters);

  /// Describes one group, or all groups of both types if `only` is empty.
  void Describe(const std::optional<ParameterGroupId>& only,
                const ResultCallback<Descriptions>& done);
  /// Creates a group with the parameters of the group `source` of the same type, if that is not
  /// empty, and applies `change` to it.
  void Create(const ParameterGroupId& id, const std::string& source, const GroupChange& change,
              const ChangeCallback& done);
  /// Changes a group. `done` runs when this host's running instances have the new values.
  void Modify(const ParameterGroupId& id, const GroupChange& change, const ChangeCallback& done);
  void Delete(const ParameterGroupId& id, const StatusCallback& done);

  EngineParameters& engine() { return engine_; }

 private:
  struct Request;

  std::set<ParameterGroupId> AllIds() const;
  StatusOr<Descriptions> DescriptionsOf(const std::set<ParameterGroupId>& ids) const;
  // A creation or a modification passes through these four steps.
  void Validate(const std::shared_ptr<Request>& request);
  void CheckValues(const std::shared_ptr<Request>& request, const EngineFamily& family);
  Status Apply(Request& request, Resources& records) const;
  void Complete(const Request& request, const Status& stored) const;
  void RecordEvent(const ParameterGroupId& id, EventCategory category,
                   const std::string& what) const;

  RuntimeClusters& clusters_;
  ResourceStore& store_;
  EngineParameters engine_;
};

}  // namespace sixfold::control

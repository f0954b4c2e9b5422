#include "core/control/cluster/reconfigure/group_follower.h"

#include "core/base/log.h"

namespace sixfold::control {

GroupFollower::GroupFollower(const ClusterConfig& config, const ResourceStore& store)
    : config_(config), store_(store) {
  if (const auto stored = topology::GroupParameters::Read(config_); stored.ok())
    in_file_ = values_ = *stored;
  Sync();
}

void GroupFollower::Sync() {
  Status status = Follow({ParameterGroupType::kCluster, config_.parameter_group}, values_.cluster);
  auto before = std::exchange(values_.instances, {});
  for (const InstanceConfig& instance : config_.instances) {
    if (instance.parameter_group.empty()) continue;
    TextMap& values = values_.instances[instance.id] = std::move(before[instance.id]);
    status.Update(Follow({ParameterGroupType::kInstance, instance.parameter_group}, values));
  }
  if (in_file_ != values_) {
    const Status written = values_.Write(config_);
    if (written.ok()) in_file_ = values_;
    status.Update(written);
  }
  if (std::exchange(problem_, status) != status && !status.ok())
    log::Warning("cluster {} cannot follow its parameter groups: {}", config_.id,
                 MessageOf(status));
}

Status GroupFollower::Follow(const ParameterGroupId& id, TextMap& values) const {
  if (id.name.empty()) {
    values.clear();
  } else if (store_.known()) {
    ASSIGN_OR_RETURN(ParameterGroup group, FindParameterGroup(store_, id));
    values = std::move(group.parameters);
  }
  return OkStatus();
}

}  // namespace sixfold::control

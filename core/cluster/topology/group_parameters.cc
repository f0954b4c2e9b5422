#include "core/cluster/topology/group_parameters.h"

#include <fstream>
#include <nlohmann/json.hpp>

#include "core/base/disk/file_system.h"
#include "core/base/disk/replace_file.h"
#include "core/base/json_text.h"

namespace sixfold::topology {
namespace {

std::string GroupParametersFile(const ClusterConfig& config) {
  return config.ControlDir() + "/group-parameters.json";
}

}  // namespace

StatusOr<GroupParameters> GroupParameters::Read(const ClusterConfig& config) {
  const std::string path = GroupParametersFile(config);
  ASSIGN_OR_RETURN(const bool exists, PathExists(path));
  GroupParameters values;
  if (!exists) return values;
  try {
    std::ifstream file(path);
    const auto json = ParseJsonText(file);
    json.at("cluster").get_to(values.cluster);
    json.at("instances").get_to(values.instances);
    return values;
  } catch (const nlohmann::json::exception& error) {
    return Corrupt("cannot read {}: {}", path, error.what());
  }
}

Status GroupParameters::Write(const ClusterConfig& config) const {
  const nlohmann::json json{{"cluster", cluster}, {"instances", instances}};
  return ReplaceFile(GroupParametersFile(config), FormatJson(json));
}

void GroupParameters::AddTo(ClusterConfig& config) const {
  config.parameters.insert(cluster.begin(), cluster.end());
  for (InstanceConfig& instance : config.instances)
    if (const auto found = instances.find(instance.id); found != instances.end())
      instance.parameters.insert(found->second.begin(), found->second.end());
}

}  // namespace sixfold::topology

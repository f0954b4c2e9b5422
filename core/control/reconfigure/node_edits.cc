#include "core/control/reconfigure/node_edits.h"

#include <nlohmann/json.hpp>
#include <set>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint16_t kFirstNodePortOffset = 50;  // From the port of the host's sixfoldd.

ConfigEdit SetNodeEdit(const ClusterConfig& cluster, const StorageNodeConfig& node,
                       ConfigEdit::Values values) {
  return {ConfigEdit::Action::kSetNode, cluster.id, "azs", node.az, std::move(values), node.name};
}

ConfigEdit::Values PortValues(uint16_t port, uint16_t read_port) {
  return {{"port", std::to_string(port)}, {"read_port", std::to_string(read_port)}};
}

ConfigEdits PinPortsOfNeighbors(const ClusterConfig& cluster, const StorageNodeConfig& node) {
  ConfigEdits edits;
  for (const AzConfig& az : cluster.azs) {
    for (const StorageNodeConfig& other : az.nodes) {
      if (cluster.is_multi_host() && other.host == node.host && other.name != node.name)
        edits.push_back(SetNodeEdit(cluster, other, PortValues(other.port, other.read_port)));
    }
  }
  return edits;
}

ConfigEdit::Values ChooseNodePorts(const ClusterConfig& cluster, const StorageNodeConfig& node) {
  std::set<uint16_t> taken = {node.port, node.read_port};
  for (const StorageNodeConfig& other : cluster.StorageNodes())
    if (other.host == node.host) taken.insert({other.port, other.read_port});
  for (const InstanceConfig& instance : cluster.instances)
    if (cluster.HostOf(instance) == node.host) taken.insert(instance.port);
  const HostConfig* const host = cluster.FindHost(node.host);
  auto next = static_cast<uint16_t>((host != nullptr ? host->port : 0) + kFirstNodePortOffset);
  const auto or_free = [&](uint16_t wanted) {
    while (wanted == 0 && taken.contains(next)) ++next;
    return wanted != 0 ? wanted : next++;
  };
  const uint16_t port = or_free(node.port);
  return PortValues(port, or_free(node.read_port));
}

}  // namespace

ConfigEdits AddNodeEdits(const ClusterConfig& cluster, const StorageNodeConfig& node) {
  ConfigEdit::Values values;
  if (!node.host.empty()) values.emplace_back("host", FormatJsonLossy<nlohmann::json>(node.host));
  values.emplace_back("mounts", FormatJsonLossy<nlohmann::json>(node.mounts));
  if (cluster.is_multi_host())
    for (auto& port : ChooseNodePorts(cluster, node)) values.push_back(std::move(port));
  ConfigEdits edits = PinPortsOfNeighbors(cluster, node);
  edits.push_back(SetNodeEdit(cluster, node, std::move(values)));
  return edits;
}

ConfigEdits RemoveNodeEdits(const ClusterConfig& cluster, const StorageNodeConfig& node) {
  ConfigEdits edits = PinPortsOfNeighbors(cluster, node);
  edits.push_back(SetNodeEdit(cluster, node, {}));
  return edits;
}

Status CompareNodes(const ClusterConfig& running, const ClusterConfig& wanted,
                    ConfigChange* change) {
  for (const StorageNodeConfig& node : running.StorageNodes()) {
    const auto kept = wanted.FindStorageNode(node.name);
    if (!kept) {
      change->applied.push_back(fmt::format("storage node {} removed from {}", node.name, node.az));
    } else if (node.name != node.az && *kept != node) {
      return FailedPrecondition(
          "storage node {0}: its AZ, host, mounts and ports cannot be changed while the cluster is "
          "running. Add another node, then run `sixfoldctl node remove {0}`",
          node.name);
    }
  }
  for (const StorageNodeConfig& node : wanted.StorageNodes())
    if (!running.FindStorageNode(node.name))
      change->applied.push_back(fmt::format("storage node {} added to {}", node.name, node.az));
  return OkStatus();
}

}  // namespace sixfold::control

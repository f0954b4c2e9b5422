#include "core/control/fleet/lifecycle/node_shares.h"

#include <algorithm>

namespace sixfold::control {
namespace {

bool CanReceiveRows(const NodeDescription& node) {
  return node.state == "active" || node.state == "joining" || node.state == "paused";
}

/// Returns the free space of each usable node of the AZ, which is 0 if it is not known.
std::map<std::string, uint64_t> FreeSpaceOfNodes(const AzConfig& az,
                                                 const std::vector<NodeDescription>& observed) {
  std::map<std::string, uint64_t> free_bytes = {{az.name, 0}};
  for (const StorageNodeConfig& node : az.nodes) free_bytes[node.name] = 0;
  for (const NodeDescription& node : observed) {
    if (!free_bytes.contains(node.name)) continue;
    free_bytes[node.name] = node.available_bytes;
    if (!node.first && !CanReceiveRows(node)) free_bytes.erase(node.name);
  }
  return free_bytes;
}

}  // namespace

NodeShares ChooseNodeShares(const ClusterConfig& source,
                            const std::vector<NodeDescription>& observed) {
  NodeShares shares;
  for (const AzConfig& az : source.azs) {
    const auto free_bytes = FreeSpaceOfNodes(az, observed);
    uint64_t total = 0;
    for (const auto& [name, bytes] : free_bytes) total += bytes;
    const bool known =
        std::ranges::none_of(free_bytes, [](const auto& node) { return node.second == 0; });
    for (const auto& [name, bytes] : free_bytes)
      shares[name] = known ? bytes * kWholeShare / total : kWholeShare / free_bytes.size();
  }
  return shares.size() > source.azs.size() ? shares : NodeShares();
}

uint64_t BytesOnNode(const NodeShares& shares, const std::string& node, uint64_t bytes) {
  const auto share = shares.find(node);
  return share == shares.end() ? bytes : bytes / kWholeShare * share->second;
}

}  // namespace sixfold::control

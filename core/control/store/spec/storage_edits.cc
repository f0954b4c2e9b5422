#include "core/control/store/spec/storage_edits.h"

#include <algorithm>

namespace sixfold::control {

void SetMountListed(ClusterSpec& spec, const AzConfig& az, const std::string& path, bool listed) {
  // The spec may spell the path differently, but has it at the same position.
  SpecValue mounts = MemberOf(spec["azs"], az.name)["mounts"];
  const size_t position = std::ranges::find(az.mounts, path) - az.mounts.begin();
  if (listed && position == mounts.size()) mounts.push_back(path);
  if (!listed && position < mounts.size()) mounts.erase(position);
  spec.PatchEntry("azs", az.name, {{"mounts", mounts}});
}

void SetNodeListed(ClusterSpec& spec, const StorageNodeConfig& node, bool listed) {
  SpecValue nodes;
  for (const SpecValue& entry : MemberOf(MemberOf(spec["azs"], node.az), "nodes"))
    if (listed || NameOfEntry(entry) != node.name) nodes.push_back(entry);
  if (listed && MemberOf(nodes, node.name).is_null()) {
    SpecValue entry{{"name", node.name}, {"mounts", node.mounts}};
    if (!node.host.empty()) entry["host"] = node.host;
    if (node.port != 0) entry["port"] = node.port;
    if (node.read_port != 0) entry["read_port"] = node.read_port;
    nodes.push_back(std::move(entry));
  }
  spec.PatchEntry("azs", node.az, {{"nodes", nodes}});
}

}  // namespace sixfold::control

#include "storage/node/placement/placement_json.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "core/cluster/messages/storage_commands.h"
#include "core/cluster/messages/storage_status.h"

namespace sixfold::storage {
namespace {

/// Returns true if the node has acted on the placement and holds exactly what is assigned to it.
bool HasConformed(const Placement& placement, const NodeObservation& seen) {
  const NodeReport& report = seen.report;
  return seen.reachable() && report.placement_version == placement.version && !report.releasing &&
         report.complete.Covers({"", std::string(kSystemKeysEnd)}) &&
         report.complete == placement.AssignedTo(report.id.name);
}

const char* StateOfNode(const Placement& placement, const PlacedNode& node,
                        const NodeObservation* seen) {
  if (node.lost) return "lost";
  if (seen != nullptr && !seen->reachable()) return "unreachable";
  if (!node.draining) return "active";
  const bool empty = seen != nullptr && seen->report.serving &&
                     placement.OwnedBy(node.id.name).empty() &&
                     seen->report.held == placement.AssignedTo(node.id.name);
  return empty ? "drained" : "draining";
}

messages::PlacedNodeStatus DescribePlacedNode(const PlacementStatus& status,
                                              const PlacedNode& node) {
  const Placement& placement = status.placement;
  const auto observed = status.observations.find(node.id.name);
  const bool known = observed != status.observations.end();
  const NodeObservation seen = known ? observed->second : NodeObservation();
  return {.name = node.id.name,
          .az = placement.RangeOf(node.id.az, "").owner,
          .state = StateOfNode(placement, node, known ? &seen : nullptr),
          .ranges = placement.OwnedBy(node.id.name).spans().size(),
          .bytes = seen.report.bytes,
          .available_bytes = seen.report.available_bytes,
          .lag_bytes = seen.lag_bytes,
          .first = node.id.first,
          .device = fmt::format("{}", fmt::join(seen.report.devices, ","))};
}

/// A node that owns nothing does not count once it is absent, and neither does one that is lost.
bool IsAzSettled(const PlacementStatus& status) {
  const Placement& placement = status.placement;
  if (status.wants_change || !status.outlook.obstacle.empty()) return false;
  for (const PlacedRange& range : placement.ranges[status.az]) {
    if (!range.target.empty()) return false;
  }
  return std::ranges::all_of(status.observations, [&](const auto& observed) {
    const auto& [name, seen] = observed;
    const PlacedNode* const node = placement.Find(name);
    if (node == nullptr) return !seen.reachable() || seen.report.id.az != status.az;
    if (node->id.az != status.az || node->lost) return true;
    return HasConformed(placement, seen) || (!seen.reachable() && placement.OwnedBy(name).empty());
  });
}

}  // namespace

std::string EncodePlacementStatus(const PlacementStatus& status) {
  if (status.placement.version == 0) return "null";
  std::vector<messages::PlacedNodeStatus> nodes;
  for (const PlacedNode& node : status.placement.nodes)
    nodes.push_back(DescribePlacedNode(status, node));
  const messages::PlacementStatus message{.version = status.placement.version,
                                          .settled = IsAzSettled(status),
                                          .obstacle = status.outlook.obstacle,
                                          .moved_bytes = status.moved_bytes,
                                          .pending_bytes = status.outlook.pending_bytes,
                                          .nodes = std::move(nodes)};
  return EncodeStruct(message);
}

StatusOr<NodeRoster> ParseNodeRoster(const std::string& request) {
  const auto command = ParseStruct<messages::NodesCommand>(request, "the request");
  if (!command.ok()) return InvalidArgument("the request has no list of nodes");
  NodeRoster roster;
  for (const auto& [name, state] : command->nodes) {
    if (!name) return InvalidArgument("each node in the request needs a name");
    if (state != "active" && state != "draining")
      return InvalidArgument("the state of a node must be active or draining");
    roster[*name] = state == "draining";
  }
  return roster;
}

}  // namespace sixfold::storage

#include "core/control/host/supervisor/placement_status.h"

#include <absl/strings/str_split.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace sixfold::control {

const PlacedNodeStatus* PlacementStatus::Find(std::string_view name) const {
  const auto found = std::ranges::find(nodes, name, &PlacedNodeStatus::name);
  return found == nodes.end() ? nullptr : &*found;
}

PlacementStatus PlacementStatus::Parse(const nlohmann::json& json) {
  if (json.is_null()) return {};
  PlacementStatus status{.settled = json.at("settled"),
                         .obstacle = json.at("reason"),
                         .moved_bytes = json.at("moved_bytes"),
                         .pending_bytes = json.at("pending_bytes")};
  for (const nlohmann::json& node : json.at("nodes")) {
    const std::string devices = node.at("device");
    status.nodes.push_back({.name = node.at("name"),
                            .az = node.at("az"),
                            .state = node.at("state"),
                            .ranges = node.at("ranges"),
                            .bytes = node.at("bytes"),
                            .available_bytes = node.at("available_bytes"),
                            .lag_bytes = node.at("lag_bytes"),
                            .devices = absl::StrSplit(devices, ',', absl::SkipEmpty())});
  }
  return status;
}

}  // namespace sixfold::control

// The member `placement` of a storage daemon's status (docs/internals/formats/placement.md).
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::control {

struct PlacedNodeStatus {
  std::string name;
  std::string az;
  std::string state;  // "active", "draining", "drained", "unreachable" or "lost".
  uint64_t ranges = 0;
  uint64_t bytes = 0;
  uint64_t available_bytes = 0;
  uint64_t lag_bytes = 0;
  std::vector<std::string> devices;  // Identifiers that are unique across hosts.

  bool absent() const { return state == "unreachable" || state == "lost"; }
  /// Returns true if no reader needs the node any more.
  bool CanBeStopped() const { return state == "drained" || (absent() && ranges == 0); }
};

/// Describes the placement as the first node of one AZ sees it. Empty if the volume has none.
struct PlacementStatus {
  bool settled = true;                  // Nothing is being moved, drained or deleted in that AZ.
  std::string obstacle;                 // Why a node of that AZ cannot be drained or rebuilt.
  uint64_t moved_bytes = 0;             // Copied by the reporting node since it started.
  uint64_t pending_bytes = 0;           // The size of the ranges that are moving in that AZ.
  std::vector<PlacedNodeStatus> nodes;  // Those of all AZs.

  /// Returns the node with this name, or null.
  const PlacedNodeStatus* Find(std::string_view name) const;
  /// Throws an exception of nlohmann::json if `json` is malformed.
  static PlacementStatus Parse(const nlohmann::json& json);
};

}  // namespace sixfold::control

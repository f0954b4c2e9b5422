#include "storage/node/placement/range_sources.h"

namespace sixfold::storage {

/// A lost owner is asked too. It may be the only one left, and it refuses what it lacks.
PeerLinks::Peer* RangeSources::Next(std::string_view key, size_t* turn) {
  const Placement& placement = watch_.placement();
  if (placement.version == 0) {
    links_.KeepConnected();
    return links_.Next(turn);
  }
  for (uint32_t attempt = 0; attempt < kPlacementAzs; ++attempt) {
    const uint32_t az = (options_.az_index + (*turn)++) % kPlacementAzs;
    const std::string address = OwnerAddress(az, key);
    if (address.empty()) continue;
    if (PeerLinks::Peer* const peer = links_.Reach(address)) return peer;
  }
  return nullptr;
}

/// The first placement of a restored volume has no addresses.
std::string RangeSources::OwnerAddress(uint32_t az, std::string_view key) const {
  const Placement& placement = watch_.placement();
  const NodeIdentity& owner = placement.Find(placement.RangeOf(az, key).owner)->id;
  return owner.name == options_.az ? "" : owner.AddressFrom(options_.spread.host);
}

std::vector<std::string> RangeSources::Addresses(std::string_view key) const {
  std::vector<std::string> addresses;
  if (watch_.placement().version == 0) {
    for (const auto& peer : links_.peers()) addresses.push_back(peer->address);
  } else {
    for (uint32_t az = 0; az < kPlacementAzs; ++az) addresses.push_back(OwnerAddress(az, key));
  }
  std::erase(addresses, "");
  return addresses;
}

std::string RangeSources::NextBoundary(std::string_view key) const {
  std::string_view end;
  for (uint32_t az = 0; az < kPlacementAzs && watch_.placement().version != 0; ++az)
    end = LowerEnd(end, watch_.placement().RangeOf(az, key).keys.end);
  return std::string(end);
}

}  // namespace sixfold::storage

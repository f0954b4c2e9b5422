#include "storage/routing/route_table.h"

#include <algorithm>

#include "storage/placement/placement.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kNodeApplyWaitUs = 20'000;
constexpr uint64_t kLaggingNodeNs = 1'000'000'000;

/// Returns the sources of the owners of `ranges`, or none unless every owner has one.
ReadSources SourcesOfAllOwners(const std::vector<PlacedRange>& ranges, const ReadSources& sources) {
  ReadSources owners;
  for (const PlacedRange& range : ranges) {
    const auto found = std::ranges::find(sources, range.owner, &ReadSource::name);
    if (found == sources.end()) return {};
    if (!std::ranges::contains(owners, *found)) owners.push_back(*found);
  }
  return owners;
}

ReadSource* SourceOfOwner(const PlacedNode& owner, const ReadSources& sources) {
  if (owner.id.first) return nullptr;
  auto found = std::ranges::find(sources, owner.id.name, &ReadSource::name);
  if (found == sources.end()) found = std::ranges::find_if(sources, &ReadSource::remote);
  return found == sources.end() ? nullptr : found->get();
}

}  // namespace

RouteTable RouteTable::Of(const Placement& placement, Lsn lsn, uint32_t az, ReadSources sources) {
  RouteTable table{
      .lsn = lsn, .spread = placement.HasAdditionalNodes(), .sources = std::move(sources)};
  for (const PlacedRange& range : placement.ranges[az]) {
    ReadSource* const source = SourceOfOwner(*placement.Find(range.owner), table.sources);
    table.routes.push_back({{range.keys.begin, range.keys.end}, source});
  }
  for (uint32_t step = 0; step < kPlacementAzs; ++step) {
    ReadSources owners =
        SourcesOfAllOwners(placement.ranges[(az + step) % kPlacementAzs], table.sources);
    if (!owners.empty()) table.whole_copies.push_back(std::move(owners));
  }
  for (const auto& source : table.sources)
    if (source->remote) table.whole_copies.push_back({source});
  return table;
}

const RouteTable::Route& RouteTable::RouteOf(const KeyPosition& position) const {
  if (position.backward && position.key.empty()) return routes.back();
  const auto starts_earlier = [&](const Route& route) {
    return position.backward ? route.keys.begin < position.key : route.keys.begin <= position.key;
  };
  return *std::prev(std::ranges::partition_point(routes, starts_earlier));
}

Status ReadSource::AwaitApplied(Lsn lsn, const Clock& clock) {
  const uint64_t until_ns = lagging_until_ns.load(std::memory_order_relaxed);
  const bool lags = until_ns != 0 && clock.MonotonicNanos() < until_ns;
  if (reader->WaitApplied(lsn, lags ? 0 : kNodeApplyWaitUs)) {
    if (until_ns != 0) lagging_until_ns = 0;
    return OkStatus();
  }
  if (!lags) lagging_until_ns = clock.MonotonicNanos() + kLaggingNodeNs;
  return Unavailable("{} has not applied that LSN",
                     remote ? "the cache of remote rows" : "storage node " + name);
}

}  // namespace sixfold::storage

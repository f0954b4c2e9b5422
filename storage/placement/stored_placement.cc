#include "storage/placement/stored_placement.h"

#include "storage/copy/base_store.h"

namespace sixfold::storage {

StatusOr<Placement> ReadStoredPlacement(const BaseStore& base, const Uuid& volume,
                                        std::string_view node) {
  std::string row;
  ASSIGN_OR_RETURN(const bool found, base.GetNewest(kPlacementKey, &row));
  ASSIGN_OR_RETURN(Placement placement, found ? Placement::Decode(row) : Placement());
  if (placement.volume != volume || !placement.HasAdditionalNodes()) placement = {};
  KeySet needed = placement.version == 0 ? KeySet::All() : placement.OwnedBy(node);
  needed.Add({"", std::string(kSystemKeysEnd)});
  const KeySet missing = needed.Without(base.map().held().keys());
  if (!missing.empty()) return NotHeld(missing.spans().front(), base.applied_lsn());
  return placement;
}

Placement PlacementOfClone(Placement parent, const Uuid& volume) {
  parent.volume = volume;
  for (PlacedNode& node : parent.nodes) node.id.local_address = node.id.remote_address = "";
  return parent;
}

std::vector<KeySpan> ComparedRanges(const Placement& placement, std::string_view node) {
  if (placement.version == 0) return {KeySpan()};
  const KeySet owned = placement.OwnedBy(node);
  std::vector<KeySpan> ranges = {{"", std::string(kSystemKeysEnd)}};
  for (std::string begin(kSystemKeysEnd); !begin.empty();) {
    KeySpan range{begin, ""};
    for (uint32_t az = 0; az < kPlacementAzs; ++az)
      range = range.Intersect(placement.RangeOf(az, begin).keys);
    if (owned.Contains(begin)) ranges.push_back(range);
    begin = range.end;
  }
  return ranges;
}

}  // namespace sixfold::storage

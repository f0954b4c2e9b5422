#include "storage/routing/key_locator.h"

#include "storage/client/read_view.h"

namespace sixfold::storage {
namespace {

KeyRange KeyRangeOfSpan(const KeySpan& span) { return {span.begin, span.end}; }

const PlacedRange* FindPlacedRange(const Placement& placement, std::string_view node,
                                   const KeyPosition& position) {
  const PlacedNode* const placed = placement.Find(node);
  if (placed == nullptr) return nullptr;
  for (const PlacedRange& range : placement.ranges[placed->id.az])
    if (KeyRangeOfSpan(range.keys).Contains(position)) return &range;
  return nullptr;
}

/// The window of a range moves with the range, so the past is read from its present owner.
StatusOr<LoggedPlacement> ReadPlacementFor(ReadView& view, MappedVolumeReader& reader) {
  const auto* const mapped = dynamic_cast<const MappedReadView*>(&view);
  if (mapped == nullptr || !mapped->reads_window())
    return ReadLoggedPlacement(view, reader.volume());
  MappedReadView newest(reader);
  RETURN_IF_ERROR(newest.RenewIn(*mapped->state().az, kMaxLsn));
  return ReadLoggedPlacement(newest, reader.volume());
}

}  // namespace

std::optional<KeyRange> HeldRangeAround(ReadView& view, const KeyPosition& position) {
  const auto* const mapped = dynamic_cast<const MappedReadView*>(&view);
  if (mapped == nullptr || mapped->state().base->whole()) return KeyRange();
  const KeySet held = mapped->state().base->HeldKeys();
  for (const KeySpan& span : held.spans())
    if (KeyRange range = KeyRangeOfSpan(span); range.Contains(position)) return range;
  return std::nullopt;
}

StatusOr<remote::KeyLocation> LocateKey(std::string_view node, MappedVolumeReader* reader,
                                        ReadView& view, const KeyPosition& position) {
  if (auto held = HeldRangeAround(view, position)) return remote::KeyLocation{*std::move(held)};
  ASSIGN_OR_RETURN(const LoggedPlacement logged, ReadPlacementFor(view, *reader));
  const PlacedRange* const range = FindPlacedRange(logged.placement, node, position);
  if (range == nullptr)
    return Unavailable("storage node {} was not part of the volume at LSN {}", node, view.lsn());
  if (range->owner != node) return remote::KeyLocation{KeyRangeOfSpan(range->keys), range->owner};
  // The view may have an old manifest. This check loads the current one.
  if (const auto* const mapped = dynamic_cast<const MappedReadView*>(&view))
    mapped->state().base->RequireHeld(range->keys).IgnoreError();
  if (auto held = HeldRangeAround(view, position)) return remote::KeyLocation{*std::move(held)};
  return Unavailable("storage node {} cannot read its keys {} at LSN {}", node,
                     range->keys.ToString(), view.lsn());
}

}  // namespace sixfold::storage

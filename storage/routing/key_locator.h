// Tells which keys a view of one storage node can read, and where the others are.
#pragma once

#include <optional>
#include <string_view>

#include "storage/client/logged_placement.h"
#include "storage/remote/protocol/messages.h"
#include "storage/routing/range_router.h"

namespace sixfold::storage {

class MappedVolumeReader;

/// Returns the largest range around `position` that `view` can read, or nullopt if its node does
/// not hold the position. A view that does not map the files of a node can read all keys.
std::optional<KeyRange> HeldRangeAround(ReadView& view, const KeyPosition& position);

/// Implements ReadServiceOptions::locate for the read server of `node`, where `view` is from
/// `reader`. Fails with Unavailable if the node lacks a range that it owns, for example while that
/// is rebuilt.
StatusOr<remote::KeyLocation> LocateKey(std::string_view node, MappedVolumeReader* reader,
                                        ReadView& view, const KeyPosition& position);

}  // namespace sixfold::storage

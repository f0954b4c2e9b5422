// Reads the placement (storage/placement/placement.h) through a view of the volume.
#pragma once

#include "storage/client/volume.h"
#include "storage/placement/placement.h"

namespace sixfold::storage {

/// A placement and the LSN of its commit. The version is 0 if the volume has none.
struct LoggedPlacement {
  Placement placement;
  Lsn lsn;
};

/// Reads the placement of `volume` at the LSN of `view`.
StatusOr<LoggedPlacement> ReadLoggedPlacement(ReadView& view, const Uuid& volume);

}  // namespace sixfold::storage

// Transforms coordinates between reference systems for ST_Transform. The transformation goes
// through WGS 84, using the TOWGS84 clause of each system's definition.
#pragma once

#include "core/engine/types/geometry/geometry.h"
#include "core/engine/types/geometry/reference_systems.h"

namespace sixfold::geometry {

/// Returns true if `system` is geographic or uses a supported projection method.
bool CanProject(const ReferenceSystem& system);
/// Transforms `geometry` in place. Both systems must satisfy CanProject() and have `to_wgs84` set.
/// Returns false if a point cannot be represented in `to` or the projection parameters are invalid;
/// the coordinates of `geometry` are then unspecified.
bool Transform(const ReferenceSystem& from, const ReferenceSystem& to, Geometry* geometry);

}  // namespace sixfold::geometry

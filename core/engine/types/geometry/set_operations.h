// Implements ST_Union, ST_Intersection, ST_Difference and ST_SymDifference for any mixture of
// points, lines and polygons in the plane. Each pair of dimensions is overlaid separately, and
// parts that are covered by a part of higher dimension are then removed.
#pragma once

#include "core/engine/types/geometry/shapes.h"

namespace sixfold::geometry {

enum class SetOperation : uint8_t { kUnion, kIntersection, kDifference, kSymDifference };

/// Returns the result of applying `operation` to `a` and `b`. Throws InvalidOverlay if
/// Boost.Geometry rejects the input.
Shapes Combine(SetOperation operation, Shapes a, Shapes b);
/// Replaces the polygons of a GEOMETRYCOLLECTION with their union, so that they do not overlap.
/// Leaves other shapes unchanged. Throws InvalidOverlay if Boost.Geometry rejects the input.
void DissolvePolygons(Shapes* shapes);

}  // namespace sixfold::geometry

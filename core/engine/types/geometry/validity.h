// Validity tests, centroids and simplification of geometries in the plane, implemented with
// Boost.Geometry.
#pragma once

#include "core/engine/types/geometry/shapes.h"

namespace sixfold::geometry {

/// Returns true if no ring crosses itself or another ring, all holes are inside their outer rings,
/// and the polygons do not overlap. The rings must be oriented as in Shapes.
bool AreValid(const std::vector<Polygon>& polygons);
/// Returns true if the lines do not cross or touch themselves or each other, except at their end
/// points.
bool IsSimple(const std::vector<Line>& lines);
/// Returns the centroid of the parts that have the highest dimension. `shapes` must not be empty.
Point CentroidOf(const Shapes& shapes);
/// Returns `shapes` simplified by the Ramer-Douglas-Peucker algorithm with tolerance `distance`.
/// Rings that collapse are omitted, and so is a polygon whose outer ring collapses.
Shapes SimplifyShapes(const Shapes& shapes, double distance);

}  // namespace sixfold::geometry

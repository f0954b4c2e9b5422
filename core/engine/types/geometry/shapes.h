// Shapes, the flat form of a geometry that spatial relations, set operations and measurements work
// on. Outer rings run counterclockwise and holes clockwise, so the interior is always on the left.
#pragma once

#include <vector>

#include "core/engine/types/geometry/geometry.h"

namespace sixfold::geometry {

using Line = std::vector<Point>;
using Polygon = std::vector<Line>;  // Closed rings, with the outer ring first.

/// A geometry decomposed into its points, lines and polygons.
struct Shapes {
  std::vector<Point> points;
  std::vector<Line> lines;
  std::vector<Polygon> polygons;
  bool from_collection = false;  // True for a GEOMETRYCOLLECTION, whose parts may overlap.

  bool empty() const { return points.empty() && lines.empty() && polygons.empty(); }
  /// Returns the highest dimension of any part, or -1 if there are no parts.
  int dimension() const {
    return !polygons.empty() ? 2 : !lines.empty() ? 1 : !points.empty() ? 0 : -1;
  }
};

/// Decomposes `geometry` into shapes and normalizes the direction of its rings.
Shapes ShapesOf(const Geometry& geometry);

/// The order of the members of a GEOMETRYCOLLECTION built by GeometryOf().
enum class PartOrder { kPointsFirst, kPolygonsFirst };
/// Returns the simplest geometry that contains `shapes`: the part itself if there is only one, a
/// multi-geometry if all parts are of one kind, and a GEOMETRYCOLLECTION if the kinds are mixed or
/// there are no parts.
Geometry GeometryOf(const Shapes& shapes, PartOrder order);
/// Returns a POLYGON geometry with the given rings.
Geometry PolygonOf(const Polygon& rings);

/// Returns twice the signed area of `ring`, which is positive if the ring runs counterclockwise.
double TwiceSignedAreaOf(const Line& ring);
/// Returns the area of `polygon` without its holes. Its rings must be oriented as in Shapes.
double AreaOf(const Polygon& polygon);

}  // namespace sixfold::geometry

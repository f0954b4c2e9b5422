// Overlay operations (intersection, union and difference) in the plane, implemented with
// Boost.Geometry. All parts of an operand have the same dimension. Every function throws
// InvalidOverlay if Boost.Geometry rejects its input.
#pragma once

#include <stdexcept>

#include "core/engine/types/geometry/shapes.h"

namespace sixfold::geometry {

/// Thrown when Boost.Geometry cannot process a geometry, for example a self-intersecting polygon.
class InvalidOverlay : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

using Points = std::vector<Point>;
using Lines = std::vector<Line>;
using Polygons = std::vector<Polygon>;

Polygons Intersection(const Polygons& a, const Polygons& b);
Polygons Union(const Polygons& a, const Polygons& b);
Polygons Difference(const Polygons& a, const Polygons& b);
Lines Intersection(const Lines& a, const Polygons& b);
Lines Difference(const Lines& a, const Polygons& b);
/// Returns the line segments that `a` and `b` have in common.
Lines Intersection(const Lines& a, const Lines& b);
Lines Difference(const Lines& a, const Lines& b);
/// Returns the points where `a` and `b` cross or touch, including the end points of shared
/// segments.
Points Crossings(const Lines& a, const Lines& b);

}  // namespace sixfold::geometry

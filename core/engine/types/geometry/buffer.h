// Computes buffers for ST_Buffer with Boost.Geometry. A buffer is the set of points within a given
// distance of shapes in the plane.
#pragma once

#include "core/engine/types/geometry/shapes.h"

namespace sixfold::geometry {

/// The shape of a buffer around points, line ends and corners, as chosen by ST_Buffer_Strategy.
struct BufferStyle {
  bool square_points = false;  // Surround points with squares instead of circles.
  uint32_t point_circle = 32;  // The number of points per circle around a point.
  bool flat_ends = false;      // Use flat line ends instead of round ones.
  /// The number of points per circle for round ends.
  uint32_t end_round = 32;
  bool mitred_joins = false;  // Use mitred corners instead of round ones.
  /// The number of points per circle for round corners.
  uint32_t join_round = 32;
  double mitre_limit = 5;
};

/// Returns the polygons that cover all points within `distance` of `shapes`. A negative distance
/// shrinks polygons. Points and lines are ignored unless the distance is positive. Throws
/// InvalidOverlay if Boost.Geometry rejects the input.
std::vector<Polygon> Buffer(const Shapes& shapes, double distance, const BufferStyle& style);

}  // namespace sixfold::geometry

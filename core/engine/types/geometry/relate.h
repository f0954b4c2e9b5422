// Computes the spatial relation between two sets of shapes in the plane, according to the
// Dimensionally Extended 9-Intersection Model (DE-9IM; OGC 06-103r4, 6.1.15). The model records the
// dimension of the intersection of the interior, boundary and exterior of one set with those of the
// other.
//
// The boundary of a set of lines consists of the end points that belong to an odd number of the
// lines. A collection is treated as the union of its parts.
#pragma once

#include <cstdint>

#include "core/engine/types/geometry/shapes.h"

namespace sixfold::geometry {

/// The position of a point relative to a set of shapes.
enum Location : uint8_t { kInterior, kBoundary, kExterior };

/// A DE-9IM intersection matrix.
class Matrix {
 public:
  /// Returns the dimension of the intersection of part `a` of the first set with part `b` of the
  /// second, or -1 if it is empty.
  int at(Location a, Location b) const { return cells_[a][b]; }
  /// Returns true if part `a` of the first set intersects part `b` of the second.
  bool any(Location a, Location b) const { return cells_[a][b] >= 0; }
  /// Increases an entry to `dimension` if it is lower.
  void Raise(Location a, Location b, int dimension) {
    if (cells_[a][b] < dimension) cells_[a][b] = static_cast<int8_t>(dimension);
  }

 private:
  int8_t cells_[3][3] = {{-1, -1, -1}, {-1, -1, -1}, {-1, -1, 2}};
};

/// Locates points relative to a set of shapes. The shapes must outlive the locator.
class Locator {
 public:
  explicit Locator(const Shapes& shapes);

  Location Locate(Point point) const;
  /// Returns true if `point` is strictly inside one of the polygons.
  bool IsInArea(Point point) const;
  /// Returns true if `point` is on the boundary of the lines.
  bool IsLineEnd(Point point) const;
  const Shapes& shapes() const { return shapes_; }
  const Box& box() const { return box_; }

 private:
  const Shapes& shapes_;
  std::vector<Box> polygon_boxes_;
  std::vector<Point> line_ends_;  // The boundary of the lines.
  Box box_;
};

/// Returns the DE-9IM matrix of `a` and `b`.
Matrix Relate(const Shapes& a, const Shapes& b);
/// Returns true if `a` and `b` have at least one point in common.
bool Intersect(const Shapes& a, const Shapes& b);

/// Returns true if `point` lies on the segment, within the rounding error of the coordinates.
bool IsOnSegment(Point point, Point from, Point to);

}  // namespace sixfold::geometry

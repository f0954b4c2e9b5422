#include "core/types/geometry/set_operations.h"

#include <algorithm>

#include "core/types/geometry/overlay.h"
#include "core/types/geometry/relate.h"

namespace sixfold::geometry {
namespace {

template <typename T>
void Append(std::vector<T> more, std::vector<T>* to) {
  to->insert(to->end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
}

// These wrappers skip the overlay if an operand is empty, so that the other operand keeps exactly
// its original points.

Polygons Joined(const Polygons& a, const Polygons& b) {
  return a.empty() ? b : b.empty() ? a : Union(a, b);
}
Polygons Without(const Polygons& a, const Polygons& b) {
  return a.empty() || b.empty() ? a : Difference(a, b);
}
Lines Without(const Lines& a, const Polygons& b) {
  return a.empty() || b.empty() ? a : Difference(a, b);
}
Lines Without(const Lines& a, const Lines& b) {
  return a.empty() || b.empty() ? a : Difference(a, b);
}
template <typename A, typename B>
A Common(const A& a, const B& b) {
  return a.empty() || b.empty() ? A() : Intersection(a, b);
}

/// Returns the segments that `a` and `b` share, without the zero-length segments that result where
/// lines only touch.
Lines CommonPieces(const Lines& a, const Lines& b) {
  Lines pieces = Common(a, b);
  std::erase_if(pieces, [](const Line& piece) {
    return std::all_of(piece.begin(), piece.end(),
                       [&piece](const Point& point) { return point == piece.front(); });
  });
  return pieces;
}

/// Returns the points that are outside `cover`, without duplicates.
Points Without(const Points& points, const Shapes& cover) {
  const Locator locator(cover);
  Points kept;
  for (const Point& point : points) {
    if (locator.Locate(point) == kExterior &&
        std::find(kept.begin(), kept.end(), point) == kept.end())
      kept.push_back(point);
  }
  return kept;
}

Points Inside(const Points& points, const Shapes& cover) {
  const Locator locator(cover);
  Points kept;
  for (const Point& point : points) {
    if (locator.Locate(point) != kExterior) kept.push_back(point);
  }
  return kept;
}

Lines RingsOf(const Polygons& polygons) {
  Lines rings;
  for (const Polygon& polygon : polygons) Append(polygon, &rings);
  return rings;
}

/// Combines the arguments into one set of shapes, omitting whatever a part of higher dimension
/// covers.
Shapes Layered(Polygons polygons, const Lines& lines, const Points& points) {
  Shapes result;
  result.polygons = std::move(polygons);
  result.lines = Without(lines, result.polygons);
  result.points = Without(points, result);
  return result;
}

Shapes UnionOf(const Shapes& a, const Shapes& b) {
  Lines lines = a.lines;
  Append(Without(b.lines, a.lines), &lines);
  Points points = a.points;
  Append(b.points, &points);
  return Layered(Joined(a.polygons, b.polygons), lines, points);
}

Shapes IntersectionOf(const Shapes& a, const Shapes& b) {
  const Lines a_rings = RingsOf(a.polygons), b_rings = RingsOf(b.polygons);
  Lines lines = Common(a.lines, b.polygons);
  Append(Without(Common(b.lines, a.polygons), lines), &lines);
  Append(Without(CommonPieces(a.lines, b.lines), lines), &lines);
  Append(CommonPieces(a_rings, b_rings), &lines);

  Points points = Inside(a.points, b);
  Append(Inside(b.points, a), &points);
  const auto add_crossings = [&points](const Lines& x, const Lines& y) {
    if (!x.empty() && !y.empty()) Append(Crossings(x, y), &points);
  };
  add_crossings(a.lines, b.lines);
  add_crossings(a.lines, b_rings);
  add_crossings(a_rings, b.lines);
  add_crossings(a_rings, b_rings);
  return Layered(Common(a.polygons, b.polygons), lines, points);
}

Shapes DifferenceOf(const Shapes& a, const Shapes& b) {
  Shapes result;
  result.polygons = Without(a.polygons, b.polygons);
  result.lines = Without(Without(a.lines, b.polygons), b.lines);
  result.points = b.empty() ? a.points : Without(a.points, b);
  return result;
}

Shapes SymDifferenceOf(const Shapes& a, const Shapes& b) {
  Shapes result = DifferenceOf(a, b);
  const Shapes other = DifferenceOf(b, a);
  Append(other.polygons, &result.polygons);
  Append(other.lines, &result.lines);
  Append(other.points, &result.points);
  return Layered(std::move(result.polygons), result.lines, result.points);
}

}  // namespace

void DissolvePolygons(Shapes* shapes) {
  if (!shapes->from_collection || shapes->polygons.size() < 2) return;
  Polygons joined;
  for (const Polygon& polygon : shapes->polygons) joined = Joined({polygon}, joined);
  shapes->polygons = std::move(joined);
}

Shapes Combine(SetOperation operation, Shapes a, Shapes b) {
  DissolvePolygons(&a);
  DissolvePolygons(&b);
  switch (operation) {
    case SetOperation::kUnion:
      return UnionOf(a, b);
    case SetOperation::kIntersection:
      return IntersectionOf(a, b);
    case SetOperation::kDifference:
      return DifferenceOf(a, b);
    case SetOperation::kSymDifference:
      break;
  }
  return SymDifferenceOf(a, b);
}

}  // namespace sixfold::geometry

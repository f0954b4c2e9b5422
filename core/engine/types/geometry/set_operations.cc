#include "core/engine/types/geometry/set_operations.h"

#include <algorithm>

#include "core/engine/types/geometry/overlay.h"
#include "core/engine/types/geometry/relate.h"

namespace sixfold::geometry {
namespace {

template <typename T>
void Append(std::vector<T> more, std::vector<T>* to) {
  to->insert(to->end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
}

// These wrappers skip the overlay if an operand is empty, so that the other operand keeps exactly
// its original points.

Polygons Unite(const Polygons& a, const Polygons& b) {
  return a.empty() ? b : b.empty() ? a : Union(a, b);
}
Polygons Subtract(const Polygons& a, const Polygons& b) {
  return a.empty() || b.empty() ? a : Difference(a, b);
}
Lines Subtract(const Lines& a, const Polygons& b) {
  return a.empty() || b.empty() ? a : Difference(a, b);
}
Lines Subtract(const Lines& a, const Lines& b) {
  return a.empty() || b.empty() ? a : Difference(a, b);
}
template <typename A, typename B>
A CommonParts(const A& a, const B& b) {
  return a.empty() || b.empty() ? A() : Intersection(a, b);
}

/// Returns the segments that `a` and `b` share, without the zero-length segments that result where
/// lines only touch.
Lines CommonPieces(const Lines& a, const Lines& b) {
  Lines pieces = CommonParts(a, b);
  std::erase_if(pieces, [](const Line& piece) {
    return std::all_of(piece.begin(), piece.end(),
                       [&piece](const Point& point) { return point == piece.front(); });
  });
  return pieces;
}

/// Returns the points that are outside `cover`, without duplicates.
Points Subtract(const Points& points, const Shapes& cover) {
  const Locator locator(cover);
  Points selected;
  for (const Point& point : points) {
    if (locator.Locate(point) == kExterior && !std::ranges::contains(selected, point))
      selected.push_back(point);
  }
  return selected;
}

Points CoveredPoints(const Points& points, const Shapes& cover) {
  const Locator locator(cover);
  Points selected;
  for (const Point& point : points) {
    if (locator.Locate(point) != kExterior) selected.push_back(point);
  }
  return selected;
}

Lines RingsOf(const Polygons& polygons) {
  Lines rings;
  for (const Polygon& polygon : polygons) Append(polygon, &rings);
  return rings;
}

/// Combines the arguments into one set of shapes, omitting whatever a part of higher dimension
/// covers.
Shapes RemoveCoveredParts(Polygons polygons, const Lines& lines, const Points& points) {
  Shapes result;
  result.polygons = std::move(polygons);
  result.lines = Subtract(lines, result.polygons);
  result.points = Subtract(points, result);
  return result;
}

Shapes UnionOf(const Shapes& a, const Shapes& b) {
  Lines lines = a.lines;
  Append(Subtract(b.lines, a.lines), &lines);
  Points points = a.points;
  Append(b.points, &points);
  return RemoveCoveredParts(Unite(a.polygons, b.polygons), lines, points);
}

Shapes IntersectionOf(const Shapes& a, const Shapes& b) {
  const Lines a_rings = RingsOf(a.polygons), b_rings = RingsOf(b.polygons);
  Lines lines = CommonParts(a.lines, b.polygons);
  Append(Subtract(CommonParts(b.lines, a.polygons), lines), &lines);
  Append(Subtract(CommonPieces(a.lines, b.lines), lines), &lines);
  Append(CommonPieces(a_rings, b_rings), &lines);

  Points points = CoveredPoints(a.points, b);
  Append(CoveredPoints(b.points, a), &points);
  const auto add_crossings = [&points](const Lines& x, const Lines& y) {
    if (!x.empty() && !y.empty()) Append(Crossings(x, y), &points);
  };
  add_crossings(a.lines, b.lines);
  add_crossings(a.lines, b_rings);
  add_crossings(a_rings, b.lines);
  add_crossings(a_rings, b_rings);
  return RemoveCoveredParts(CommonParts(a.polygons, b.polygons), lines, points);
}

Shapes DifferenceOf(const Shapes& a, const Shapes& b) {
  Shapes result;
  result.polygons = Subtract(a.polygons, b.polygons);
  result.lines = Subtract(Subtract(a.lines, b.polygons), b.lines);
  result.points = b.empty() ? a.points : Subtract(a.points, b);
  return result;
}

Shapes SymDifferenceOf(const Shapes& a, const Shapes& b) {
  Shapes result = DifferenceOf(a, b);
  const Shapes other = DifferenceOf(b, a);
  Append(other.polygons, &result.polygons);
  Append(other.lines, &result.lines);
  Append(other.points, &result.points);
  return RemoveCoveredParts(std::move(result.polygons), result.lines, result.points);
}

}  // namespace

void DissolvePolygons(Shapes* shapes) {
  if (!shapes->from_collection || shapes->polygons.size() < 2) return;
  Polygons joined;
  for (const Polygon& polygon : shapes->polygons) joined = Unite({polygon}, joined);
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

#include "core/engine/types/geometry/shapes.h"

#include <algorithm>
#include <cmath>

#include "core/engine/types/error/require_stack.h"

namespace sixfold::geometry {
namespace {

Polygon OrientedRings(const Geometry& polygon) {
  Polygon rings;
  for (const Geometry& ring : polygon.parts) {
    rings.push_back(ring.points);
    const double area = TwiceSignedAreaOf(rings.back());
    const bool is_outer = rings.size() == 1;
    if (is_outer ? area < 0 : area > 0) std::reverse(rings.back().begin(), rings.back().end());
  }
  return rings;
}

void AddShapes(const Geometry& geometry, Shapes* out) {
  RequireStack();
  switch (geometry.kind) {
    case GeometryKind::kPoint:
      out->points.insert(out->points.end(), geometry.points.begin(), geometry.points.end());
      return;
    case GeometryKind::kLineString:
      out->lines.push_back(geometry.points);
      return;
    case GeometryKind::kPolygon:
      out->polygons.push_back(OrientedRings(geometry));
      return;
    default:
      for (const Geometry& part : geometry.parts) AddShapes(part, out);
  }
}

/// Returns the only element of `parts`, or a collection of kind `multi` if there are several.
Geometry SingleOrMulti(std::vector<Geometry> parts, GeometryKind multi) {
  if (parts.size() == 1) return std::move(parts[0]);
  return {multi, {}, std::move(parts)};
}

}  // namespace

double TwiceSignedAreaOf(const Line& ring) {
  double sum = 0;
  for (size_t i = 0; i + 1 < ring.size(); ++i) {
    const Point a{ring[i].x - ring[0].x, ring[i].y - ring[0].y};
    const Point b{ring[i + 1].x - ring[0].x, ring[i + 1].y - ring[0].y};
    sum += a.x * b.y - b.x * a.y;
  }
  return sum;
}

double AreaOf(const Polygon& polygon) {
  double sum = 0;
  for (const Line& ring : polygon) sum += TwiceSignedAreaOf(ring);
  return sum / 2;
}

Shapes ShapesOf(const Geometry& geometry) {
  Shapes shapes;
  shapes.from_collection = geometry.kind == GeometryKind::kGeometryCollection;
  AddShapes(geometry, &shapes);
  return shapes;
}

Geometry PolygonOf(const Polygon& rings) {
  Geometry polygon{GeometryKind::kPolygon, {}, {}};
  for (const Line& ring : rings) polygon.parts.push_back(Geometry::Line(ring));
  return polygon;
}

Geometry GeometryOf(const Shapes& shapes, PartOrder order) {
  std::vector<Geometry> points, lines, polygons;
  for (const Point& point : shapes.points) points.push_back(Geometry::Of(point));
  for (const Line& line : shapes.lines) lines.push_back(Geometry::Line(line));
  for (const Polygon& polygon : shapes.polygons) polygons.push_back(PolygonOf(polygon));
  if (lines.empty() && polygons.empty() && !points.empty())
    return SingleOrMulti(std::move(points), GeometryKind::kMultiPoint);
  if (points.empty() && polygons.empty() && !lines.empty())
    return SingleOrMulti(std::move(lines), GeometryKind::kMultiLineString);
  if (points.empty() && lines.empty() && !polygons.empty())
    return SingleOrMulti(std::move(polygons), GeometryKind::kMultiPolygon);
  Geometry all;
  std::vector<Geometry>* const by_dimension[] = {&points, &lines, &polygons};
  for (int i = 0; i < 3; ++i) {
    std::vector<Geometry>& parts = *by_dimension[order == PartOrder::kPointsFirst ? i : 2 - i];
    std::move(parts.begin(), parts.end(), std::back_inserter(all.parts));
  }
  return all;
}

}  // namespace sixfold::geometry

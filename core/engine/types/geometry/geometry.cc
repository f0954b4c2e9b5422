#include "core/engine/types/geometry/geometry.h"

#include <algorithm>

#include "core/engine/types/error/require_stack.h"

namespace sixfold::geometry {

std::string_view KindName(GeometryKind kind) {
  static constexpr std::string_view kNames[] = {"GEOMETRY",     "POINT",         "LINESTRING",
                                                "POLYGON",      "MULTIPOINT",    "MULTILINESTRING",
                                                "MULTIPOLYGON", "GEOMCOLLECTION"};
  return kNames[static_cast<size_t>(kind)];
}

GeometryKind MemberKind(GeometryKind kind) {
  switch (kind) {
    case GeometryKind::kMultiPoint:
      return GeometryKind::kPoint;
    case GeometryKind::kMultiLineString:
      return GeometryKind::kLineString;
    case GeometryKind::kMultiPolygon:
      return GeometryKind::kPolygon;
    default:
      return GeometryKind::kGeometry;
  }
}

bool IsCollection(GeometryKind kind) { return kind >= GeometryKind::kMultiPoint; }

bool IsEmpty(const Geometry& geometry) {
  RequireStack();
  return geometry.points.empty() &&
         std::all_of(geometry.parts.begin(), geometry.parts.end(), IsEmpty);
}

int DimensionOf(const Geometry& geometry) {
  switch (geometry.kind) {
    case GeometryKind::kPoint:
    case GeometryKind::kMultiPoint:
      return 0;
    case GeometryKind::kLineString:
    case GeometryKind::kMultiLineString:
      return 1;
    case GeometryKind::kPolygon:
    case GeometryKind::kMultiPolygon:
      return 2;
    default:
      break;
  }
  RequireStack();
  int highest = 0;
  for (const Geometry& part : geometry.parts) highest = std::max(highest, DimensionOf(part));
  return highest;
}

void ForEachPoint(Geometry* geometry, const std::function<void(Point&)>& visit) {
  RequireStack();
  for (Point& point : geometry->points) visit(point);
  for (Geometry& part : geometry->parts) ForEachPoint(&part, visit);
}

void SwapCoordinates(Geometry* geometry) {
  ForEachPoint(geometry, [](Point& point) { std::swap(point.x, point.y); });
}

void Box::Add(Point point) {
  if (empty) {
    *this = {false, point.x, point.y, point.x, point.y};
    return;
  }
  if (point.x < min_x) min_x = point.x;
  if (point.x > max_x) max_x = point.x;
  if (point.y < min_y) min_y = point.y;
  if (point.y > max_y) max_y = point.y;
}

namespace {

void AddTo(const Geometry& geometry, Box* box) {
  RequireStack();
  for (const Point& point : geometry.points) box->Add(point);
  for (const Geometry& part : geometry.parts) AddTo(part, box);
}

}  // namespace

Box BoxOf(const Geometry& geometry) {
  Box box;
  AddTo(geometry, &box);
  return box;
}

}  // namespace sixfold::geometry

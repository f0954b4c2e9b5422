// The in-memory tree representation of geometries. WKB, WKT and GeoJSON are parsed into it, and the
// spatial functions operate on it. In a geographic reference system, X is always the longitude and
// Y the latitude, in the system's angular unit, regardless of the axis order used for input and
// output.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

namespace sixfold::geometry {

/// The type of a geometry. The values are the WKB type codes. kGeometry is used only as a column
/// type.
enum class GeometryKind : uint8_t {
  kGeometry,
  kPoint,
  kLineString,
  kPolygon,
  kMultiPoint,
  kMultiLineString,
  kMultiPolygon,
  kGeometryCollection
};

struct Point {
  double x = 0;
  double y = 0;
  friend bool operator==(const Point&, const Point&) = default;
};

/// A geometry of any kind. The default value is an empty GEOMETRYCOLLECTION.
struct Geometry {
  GeometryKind kind = GeometryKind::kGeometryCollection;
  /// The point of a kPoint, or all the points of a kLineString or polygon ring.
  std::vector<Point> points;
  /// The rings of a kPolygon, outer ring first, or the members of a collection.
  std::vector<Geometry> parts;

  static Geometry Of(Point point) { return {GeometryKind::kPoint, {point}, {}}; }
  static Geometry Line(std::vector<Point> points) {
    return {GeometryKind::kLineString, std::move(points), {}};
  }
};

/// Returns the name used by ST_GeometryType and in error messages, such as "POINT" or
/// "GEOMCOLLECTION".
std::string_view KindName(GeometryKind kind);
/// Returns the kind of the members of a collection, or kGeometry if `kind` is kGeometryCollection
/// or not a collection.
GeometryKind MemberKind(GeometryKind kind);
/// Returns true for kGeometryCollection and the three kMulti kinds.
bool IsCollection(GeometryKind kind);
/// Returns true if `geometry` contains no points: it is an empty collection, or contains only empty
/// collections.
bool IsEmpty(const Geometry& geometry);
/// Returns 0 for points, 1 for lines and 2 for polygons. For a collection, returns the highest
/// dimension of its members, or 0 if it has none.
int DimensionOf(const Geometry& geometry);
/// Calls `visit` for every point of `geometry` and of its parts. `visit` may modify the point.
void ForEachPoint(Geometry* geometry, const std::function<void(Point&)>& visit);
/// Swaps X and Y in every point of `geometry`.
void SwapCoordinates(Geometry* geometry);

/// An axis-aligned bounding box, also called a minimum bounding rectangle.
struct Box {
  bool empty = true;
  double min_x = 0, min_y = 0, max_x = 0, max_y = 0;

  /// Extends the box to include `point`.
  void Add(Point point);
  bool Intersects(const Box& other) const {
    return !empty && !other.empty && min_x <= other.max_x && other.min_x <= max_x &&
           min_y <= other.max_y && other.min_y <= max_y;
  }
  friend bool operator==(const Box&, const Box&) = default;
};
/// Returns the bounding box of the points of `geometry`. The box is empty if there are none.
Box BoxOf(const Geometry& geometry);

}  // namespace sixfold::geometry

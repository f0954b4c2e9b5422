// Implements the functions that compute lengths, areas, distances and points along a line.
#include <cmath>
#include <numbers>

#include "core/engine/exec/functions/spatial/spatial_arguments.h"
#include "core/engine/exec/functions/spatial/spatial_tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/geodesic.h"
#include "core/engine/types/geometry/plane_measures.h"
#include "core/engine/types/geometry/relate.h"

namespace sixfold::exec::spatial {
namespace {

using geometry::Line;
using types::Value;

void BindMeasure(FunctionCall& call, BindContext&) {
  BindDouble(call);
  types::DataType type = call.type();
  type.nullable = true;
  call.set_type(type);
}

Value MeasureResult(const FunctionCall& call, double value) {
  if (!std::isfinite(value)) throw MakeError(ErrorCode::kDataOutOfRange, "DOUBLE", call.def().name);
  return Value::Double(value);
}

/// Converts `*value` from metres to the unit named by argument `i`, if the call has that argument.
/// Returns false if the argument is NULL.
bool ToUnit(const FunctionCall& call, size_t i, EvalContext& context, uint32_t srid,
            double* value) {
  if (call.args().size() <= i) return true;
  std::string_view unit;
  if (!BytesArg(call, i, context, &unit)) return false;
  if (srid == 0) throw MakeError(ErrorCode::kGeometryInUnknownLengthUnit, call.def().name, unit);
  const double metres = geometry::MetresOf(unit);
  if (metres == 0) throw MakeError(ErrorCode::kUnitNotFound, unit);
  *value /= metres;
  return true;
}

geometry::PointDistance DistanceIn(const SpatialValue& value) {
  if (!value.is_geographic()) return [](Point a, Point b) { return geometry::PlaneDistance(a, b); };
  return [&ellipsoid = value.ellipsoid()](Point a, Point b) {
    return geometry::GeodesicDistance(ellipsoid, a, b);
  };
}

double LengthOf(const Line& line, const geometry::PointDistance& distance) {
  double length = 0;
  for (size_t i = 0; i + 1 < line.size(); ++i) length += distance(line[i], line[i + 1]);
  return length;
}

Value EvalSpatialLength(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  const GeometryKind kind = value.geometry.kind;
  if (kind != GeometryKind::kLineString && kind != GeometryKind::kMultiLineString)
    return Value::Null();
  const geometry::PointDistance distance = DistanceIn(value);
  double length = 0;
  for (const Line& line : geometry::ShapesOf(value.geometry).lines)
    length += LengthOf(line, distance);
  return ToUnit(call, 1, context, value.srid, &length) ? MeasureResult(call, length)
                                                       : Value::Null();
}

Value EvalArea(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  double area = 0;
  for (const geometry::Polygon& polygon : geometry::ShapesOf(value.geometry).polygons) {
    area += value.is_geographic() ? geometry::GeodesicAreaOf(value.ellipsoid(), polygon)
                                  : geometry::AreaOf(polygon);
  }
  return MeasureResult(call, area);
}

double GlobeDistanceBetween(const geometry::Ellipsoid& ellipsoid, const Shapes& a,
                            const Shapes& b) {
  if (auto plane = geometry::TangentPlane::Around(ellipsoid, a, b)) {
    const Shapes near_a = plane->Project(a), near_b = plane->Project(b);
    if (geometry::Intersect(near_a, near_b)) return 0;
  }
  return geometry::GeodesicDistance(ellipsoid, a, b);
}

Value EvalDistance(const FunctionCall& call, EvalContext& context) {
  SpatialValue a, b;
  if (!SpatialPairArgs(call, context, &a, &b)) return Value::Null();
  const Shapes a_shapes = geometry::ShapesOf(a.geometry);
  const Shapes b_shapes = geometry::ShapesOf(b.geometry);
  if (a_shapes.empty() || b_shapes.empty()) return Value::Null();
  double distance = a.is_geographic() ? GlobeDistanceBetween(a.ellipsoid(), a_shapes, b_shapes)
                                      : geometry::PlaneDistance(a_shapes, b_shapes);
  return ToUnit(call, 2, context, a.srid, &distance) ? MeasureResult(call, distance)
                                                     : Value::Null();
}

// Returns the points of `which` for ST_Distance_Sphere, which supports only points and multipoints.
// With SRID 0, their coordinates are interpreted as degrees.

std::vector<Point> SpherePoints(const FunctionCall& call, const SpatialValue& a,
                                const SpatialValue& b, const SpatialValue& which) {
  const GeometryKind kind = which.geometry.kind;
  if (kind != GeometryKind::kPoint && kind != GeometryKind::kMultiPoint) {
    throw MakeError(a.srid == 0 ? ErrorCode::kNotImplementedForCartesianSrs
                                : ErrorCode::kNotImplementedForGeographicSrs,
                    call.def().name,
                    fmt::format("{}, {}", geometry::KindName(a.geometry.kind),
                                geometry::KindName(b.geometry.kind)));
  }
  return geometry::ShapesOf(which.geometry).points;
}

Value EvalDistanceSphere(const FunctionCall& call, EvalContext& context) {
  constexpr double kEarthRadius = 6370986;
  SpatialValue a, b;
  if (!SpatialPairArgs(call, context, &a, &b)) return Value::Null();
  if (a.srid != 0 && !a.is_geographic()) {
    throw MakeError(ErrorCode::kNotImplementedForProjectedSrs, call.def().name,
                    fmt::format("{}, {}", geometry::KindName(a.geometry.kind),
                                geometry::KindName(b.geometry.kind)));
  }
  double radius = a.is_geographic()
                      ? (2 * a.ellipsoid().semi_major + a.ellipsoid().semi_minor()) / 3
                      : kEarthRadius;
  if (call.args().size() > 2 && !DoubleArg(call, 2, context, &radius)) return Value::Null();
  if (radius <= 0) throw MakeError(ErrorCode::kNonpositiveRadius, call.def().name);
  const std::vector<Point> from = SpherePoints(call, a, b, a), to = SpherePoints(call, a, b, b);
  double nearest = INFINITY;
  for (const Point& x : from) {
    for (const Point& y : to) {
      for (const Point& point : {x, y}) {
        if (a.is_geographic()) continue;
        CheckDegrees(call, point, false);
        RejectLongitudeMinus180(call, point);
      }
      nearest = std::min(nearest, geometry::SphereDistance(radius, x, y));
    }
  }
  return MeasureResult(call, nearest);
}

std::string KindsOf(const SpatialValue& a, const SpatialValue& b) {
  return fmt::format("{}, {}", geometry::KindName(a.geometry.kind),
                     geometry::KindName(b.geometry.kind));
}

[[noreturn]] void ThrowUnsupportedKinds(const FunctionCall& call, const SpatialValue& a,
                                        const SpatialValue& b) {
  throw MakeError(a.is_geographic() ? ErrorCode::kNotImplementedForGeographicSrs
                                    : ErrorCode::kNotImplementedForCartesianSrs,
                  call.def().name, KindsOf(a, b));
}

Value EvalFrechetDistance(const FunctionCall& call, EvalContext& context) {
  SpatialValue a, b;
  if (!SpatialPairArgs(call, context, &a, &b)) return Value::Null();
  if (a.geometry.kind != GeometryKind::kLineString || b.geometry.kind != GeometryKind::kLineString)
    ThrowUnsupportedKinds(call, a, b);
  double distance = geometry::FrechetDistance(a.geometry.points, b.geometry.points, DistanceIn(a));
  return ToUnit(call, 2, context, a.srid, &distance) ? MeasureResult(call, distance)
                                                     : Value::Null();
}

/// Returns all vertices of `shapes`. The Hausdorff distance is supported between points or
/// multipoints, and between lines or multilines.
std::vector<Point> HausdorffPoints(const Shapes& shapes) {
  std::vector<Point> points = shapes.points;
  for (const Line& line : shapes.lines) points.insert(points.end(), line.begin(), line.end());
  return points;
}

Value EvalHausdorffDistance(const FunctionCall& call, EvalContext& context) {
  SpatialValue a, b;
  if (!SpatialPairArgs(call, context, &a, &b)) return Value::Null();
  const Shapes a_shapes = geometry::ShapesOf(a.geometry);
  const Shapes b_shapes = geometry::ShapesOf(b.geometry);
  const bool comparable = !a_shapes.from_collection && !b_shapes.from_collection &&
                          a_shapes.dimension() == b_shapes.dimension() && a_shapes.dimension() < 2;
  if (!comparable) ThrowUnsupportedKinds(call, a, b);
  double distance = geometry::HausdorffDistance(HausdorffPoints(a_shapes),
                                                HausdorffPoints(b_shapes), DistanceIn(a));
  return ToUnit(call, 2, context, a.srid, &distance) ? MeasureResult(call, distance)
                                                     : Value::Null();
}

// Functions that find points along a line.

Point PointAlong(const SpatialValue& line, const geometry::PointDistance& distance, double at) {
  const std::vector<Point>& points = line.geometry.points;
  for (size_t i = 0; i + 1 < points.size(); ++i) {
    const Point a = points[i], b = points[i + 1];
    const double length = distance(a, b);
    if (at > length) {
      at -= length;
      continue;
    }
    if (at <= 0) return a;
    if (at == length) return b;
    const double share = at / length;
    if (!line.is_geographic()) return {a.x + (b.x - a.x) * share, a.y + (b.y - a.y) * share};
    const double radian = std::numbers::pi / 180;
    const double step = (b.x - a.x) * radian;
    const double azimuth =
        std::atan2(std::sin(step) * std::cos(b.y * radian),
                   std::cos(a.y * radian) * std::sin(b.y * radian) -
                       std::sin(a.y * radian) * std::cos(b.y * radian) * std::cos(step));
    return geometry::GeodesicDestination(line.ellipsoid(), a, azimuth, at);
  }
  return points.back();
}

enum class Along { kOnePoint, kEveryFraction, kDistance };

template <Along kAlong>
Value EvalAlong(const FunctionCall& call, EvalContext& context) {
  SpatialValue line;
  double amount;
  if (!SpatialArg(call, 0, context, &line) || !DoubleArg(call, 1, context, &amount))
    return Value::Null();
  RequireKind(call, line, GeometryKind::kLineString);
  const geometry::PointDistance distance = DistanceIn(line);
  const double length = LengthOf(line.geometry.points, distance);
  const double max_amount = kAlong == Along::kDistance ? length : 1;
  if (!(amount >= 0 && amount <= max_amount)) {
    throw MakeError(ErrorCode::kDataOutOfRange, "Distance", call.def().name);
  }
  if (kAlong != Along::kEveryFraction || amount == 0 || amount > 0.5) {
    const double at = kAlong == Along::kDistance ? amount : amount * length;
    return SpatialResult(context, Geometry::Of(PointAlong(line, distance, at)), line.srid);
  }
  constexpr double kRounding = 1e-9;
  Geometry points{GeometryKind::kMultiPoint, {}, {}};
  const auto count = static_cast<int64_t>(1 / amount + kRounding);
  for (int64_t i = 1; i <= count; ++i) {
    const double at = std::min(static_cast<double>(i) * amount, 1.0) * length;
    points.parts.push_back(Geometry::Of(PointAlong(line, distance, at)));
  }
  return SpatialResult(context, points, line.srid);
}

constexpr FunctionDef kMeasureTable[] = {
    {"st_area", 1, 1, BindMeasure, EvalArea},
    {"st_distance", 2, 3, BindMeasure, EvalDistance},
    {"st_distance_sphere", 2, 3, BindMeasure, EvalDistanceSphere},
    {"st_frechetdistance", 2, 3, BindMeasure, EvalFrechetDistance},
    {"st_hausdorffdistance", 2, 3, BindMeasure, EvalHausdorffDistance},
    {"st_length", 1, 2, BindMeasure, EvalSpatialLength},
    {"st_lineinterpolatepoint", 2, 2, BindSpatial<GeometryKind::kPoint>,
     EvalAlong<Along::kOnePoint>},
    {"st_lineinterpolatepoints", 2, 2, BindSpatial<GeometryKind::kGeometry>,
     EvalAlong<Along::kEveryFraction>},
    {"st_pointatdistance", 2, 2, BindSpatial<GeometryKind::kPoint>, EvalAlong<Along::kDistance>},
};

}  // namespace

FunctionTable SpatialMeasures() { return kMeasureTable; }

}  // namespace sixfold::exec::spatial

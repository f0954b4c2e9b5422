// Implements the functions that return the properties of a geometry: its type, spatial reference
// system, coordinates and components. A function that applies only to certain types, such as lines
// or collections, returns NULL for the others.
#include <algorithm>

#include "core/engine/exec/functions/spatial/spatial_arguments.h"
#include "core/engine/exec/functions/spatial/spatial_tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/wkb.h"

namespace sixfold::exec::spatial {
namespace {

using types::Value;

void BindCount(FunctionCall& call, BindContext&) { BindInt(call, 10); }
void BindKindName(FunctionCall& call, BindContext& context) { BindPlainText(call, context, 20); }
void BindSpatialFlag(FunctionCall& call, BindContext&) { BindBool(call); }

Value EvalGeometryType(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!AnySpatialArg(call, 0, context, &value)) return Value::Null();
  return Value::String(geometry::KindName(value.geometry.kind));
}

Value EvalDimension(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  return Value::Int(geometry::DimensionOf(value.geometry));
}

Value EvalIsEmpty(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  return Value::Bool(geometry::IsEmpty(value.geometry));
}

// Binds ST_SRID. ST_SRID(g) returns the SRID, and ST_SRID(g, srid) returns the same coordinates
// with a new SRID.

void BindSrid(FunctionCall& call, BindContext& context) {
  if (call.args().size() == 2) return BindSpatial<GeometryKind::kGeometry>(call, context);
  BindInt(call, 10, true);
}

Value EvalSrid(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!AnySpatialArg(call, 0, context, &value)) return Value::Null();
  if (call.args().size() == 1) return Value::Uint(value.srid);
  uint32_t srid;
  if (!SridArg(call, 1, context, &srid)) return Value::Null();
  CheckCoordinates(call, *RequireSystem(context, srid), &value.geometry, true);
  return SpatialResult(context, value.geometry, srid);
}

// Selects the coordinate that ST_X, ST_Y, ST_Latitude or ST_Longitude reads or, given a second
// argument, replaces.

enum class Coordinate { kX, kY, kLatitude, kLongitude };

void BindCoordinateOf(FunctionCall& call, BindContext& context) {
  if (call.args().size() == 2) return BindSpatial<GeometryKind::kPoint>(call, context);
  BindDouble(call);
}

/// Returns a reference to a coordinate of a point. X is the first coordinate in the text form,
/// which is the latitude in a geographic system.
double& CoordinateOf(SpatialValue* value, Coordinate coordinate) {
  Point& point = value->geometry.points[0];
  switch (coordinate) {
    case Coordinate::kX:
      return value->is_geographic() ? point.y : point.x;
    case Coordinate::kY:
      return value->is_geographic() ? point.x : point.y;
    case Coordinate::kLatitude:
      return point.y;
    case Coordinate::kLongitude:
      break;
  }
  return point.x;
}

template <Coordinate kCoordinate>
Value EvalCoordinate(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  const bool needs_geographic =
      kCoordinate == Coordinate::kLatitude || kCoordinate == Coordinate::kLongitude;
  if (needs_geographic && !value.is_geographic())
    throw MakeError(ErrorCode::kSrsNotGeographic, call.def().name, value.srid);
  RequireKind(call, value, GeometryKind::kPoint);
  double& coordinate = CoordinateOf(&value, kCoordinate);
  if (call.args().size() == 1) return Value::Double(coordinate);
  if (!DoubleArg(call, 1, context, &coordinate)) return Value::Null();
  CheckCoordinates(call, *value.system, &value.geometry, false);
  return SpatialResult(context, value.geometry, value.srid);
}

Value EvalSwapXy(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!AnySpatialArg(call, 0, context, &value)) return Value::Null();
  geometry::SwapCoordinates(&value.geometry);
  return SpatialResult(context, value.geometry, value.srid);
}

// Functions that return the components of a geometry.

bool HasKind(const SpatialValue& value, GeometryKind kind) { return value.geometry.kind == kind; }

/// Returns the component selected by the 1-based index in argument 1, not counting the first
/// `skipped` components. Returns NULL if the index is NULL or out of range.
Value NthPart(const FunctionCall& call, EvalContext& context, const SpatialValue& value,
              const std::vector<Geometry>& parts, size_t skipped) {
  int64_t n;
  if (!IntArg(call, 1, context, &n)) return Value::Null();
  const auto count = static_cast<int64_t>(parts.size() - skipped);
  if (n < 1 || n > count) return Value::Null();
  return SpatialResult(context, parts[static_cast<size_t>(n - 1) + skipped], value.srid);
}

Value EvalPointN(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  int64_t n;
  if (!SpatialArg(call, 0, context, &value) || !IntArg(call, 1, context, &n) ||
      !HasKind(value, GeometryKind::kLineString))
    return Value::Null();
  const std::vector<Point>& points = value.geometry.points;
  if (n < 1 || n > static_cast<int64_t>(points.size())) return Value::Null();
  return SpatialResult(context, Geometry::Of(points[static_cast<size_t>(n - 1)]), value.srid);
}

template <bool kIsFirst>
Value EvalEndPoint(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value) || !HasKind(value, GeometryKind::kLineString))
    return Value::Null();
  const std::vector<Point>& points = value.geometry.points;
  return SpatialResult(context, Geometry::Of(kIsFirst ? points.front() : points.back()),
                       value.srid);
}

Value EvalNumPoints(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value) || !HasKind(value, GeometryKind::kLineString))
    return Value::Null();
  return Value::Int(static_cast<int64_t>(value.geometry.points.size()));
}

Value EvalExteriorRing(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value) || !HasKind(value, GeometryKind::kPolygon))
    return Value::Null();
  return SpatialResult(context, value.geometry.parts[0], value.srid);
}

Value EvalInteriorRingN(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value) || !HasKind(value, GeometryKind::kPolygon))
    return Value::Null();
  return NthPart(call, context, value, value.geometry.parts, 1);
}

Value EvalNumInteriorRings(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value) || !HasKind(value, GeometryKind::kPolygon))
    return Value::Null();
  return Value::Int(static_cast<int64_t>(value.geometry.parts.size()) - 1);
}

Value EvalGeometryN(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value) || !geometry::IsCollection(value.geometry.kind))
    return Value::Null();
  return NthPart(call, context, value, value.geometry.parts, 0);
}

Value EvalNumGeometries(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value) || !geometry::IsCollection(value.geometry.kind))
    return Value::Null();
  return Value::Int(static_cast<int64_t>(value.geometry.parts.size()));
}

Value EvalIsClosed(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  const auto is_closed = [](const Geometry& line) {
    return line.points.front() == line.points.back();
  };
  if (HasKind(value, GeometryKind::kLineString)) return Value::Bool(is_closed(value.geometry));
  if (!HasKind(value, GeometryKind::kMultiLineString)) return Value::Null();
  const std::vector<Geometry>& lines = value.geometry.parts;
  return Value::Bool(std::all_of(lines.begin(), lines.end(), is_closed));
}

constexpr GeometryKind kAnyKind = GeometryKind::kGeometry;

constexpr FunctionDef kAccessorTable[] = {
    {"st_dimension", 1, 1, BindCount, EvalDimension},
    {"st_endpoint", 1, 1, BindSpatial<GeometryKind::kPoint>, EvalEndPoint<false>},
    {"st_exteriorring", 1, 1, BindSpatial<GeometryKind::kLineString>, EvalExteriorRing},
    {"st_geometryn", 2, 2, BindSpatial<kAnyKind>, EvalGeometryN},
    {"st_geometrytype", 1, 1, BindKindName, EvalGeometryType},
    {"st_interiorringn", 2, 2, BindSpatial<GeometryKind::kLineString>, EvalInteriorRingN},
    {"st_isclosed", 1, 1, BindSpatialFlag, EvalIsClosed},
    {"st_isempty", 1, 1, BindSpatialFlag, EvalIsEmpty},
    {"st_latitude", 1, 2, BindCoordinateOf, EvalCoordinate<Coordinate::kLatitude>},
    {"st_longitude", 1, 2, BindCoordinateOf, EvalCoordinate<Coordinate::kLongitude>},
    {"st_numgeometries", 1, 1, BindCount, EvalNumGeometries},
    {"st_numinteriorring", 1, 1, BindCount, EvalNumInteriorRings},
    {"st_numinteriorrings", 1, 1, BindCount, EvalNumInteriorRings},
    {"st_numpoints", 1, 1, BindCount, EvalNumPoints},
    {"st_pointn", 2, 2, BindSpatial<GeometryKind::kPoint>, EvalPointN},
    {"st_srid", 1, 2, BindSrid, EvalSrid},
    {"st_startpoint", 1, 1, BindSpatial<GeometryKind::kPoint>, EvalEndPoint<true>},
    {"st_swapxy", 1, 1, BindSpatial<kAnyKind>, EvalSwapXy},
    {"st_x", 1, 2, BindCoordinateOf, EvalCoordinate<Coordinate::kX>},
    {"st_y", 1, 2, BindCoordinateOf, EvalCoordinate<Coordinate::kY>},
};

}  // namespace

FunctionTable SpatialAccessors() { return kAccessorTable; }

}  // namespace sixfold::exec::spatial

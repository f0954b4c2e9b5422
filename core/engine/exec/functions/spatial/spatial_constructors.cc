// Implements the functions that build a geometry from its components, such as Point(),
// LineString(), Polygon() and ST_MakeEnvelope().
#include <algorithm>

#include "core/engine/exec/functions/spatial/spatial_arguments.h"
#include "core/engine/exec/functions/spatial/spatial_tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/wkb.h"

namespace sixfold::exec::spatial {
namespace {

using types::Value;

Value EvalPoint(const FunctionCall& call, EvalContext& context) {
  Point point;
  if (!DoubleArg(call, 0, context, &point.x) || !DoubleArg(call, 1, context, &point.y))
    return Value::Null();
  return SpatialResult(context, Geometry::Of(point), 0);
}

/// Binds a geometry constructor. An argument whose type cannot hold a geometry is rejected at bind
/// time.
template <GeometryKind kKind>
void BindParts(FunctionCall& call, BindContext& context) {
  for (size_t i = 0; i < call.args().size(); ++i) {
    const types::DataType& type = call.arg(i).type();
    const bool may_be_geometry =
        type.id == types::TypeId::kGeometry || type.id == types::TypeId::kNull || type.IsString();
    if (may_be_geometry) continue;
    Arena scratch;
    const Value known = BindTimeValue(call.arg(i), &scratch);
    const std::string shown =
        known.kind() == types::ValueKind::kInt ? std::to_string(known.int_value()) : "";
    throw MakeError(ErrorCode::kIllegalValueForType, "non geometric", shown);
  }
  BindSpatial<kKind>(call, context);
}

/// Returns the type of the components of `whole`: points for a line, lines for a polygon, and the
/// member type for a collection.
GeometryKind PartKind(GeometryKind whole) {
  if (whole == GeometryKind::kLineString) return GeometryKind::kPoint;
  if (whole == GeometryKind::kPolygon) return GeometryKind::kLineString;
  return geometry::MemberKind(whole);
}

template <GeometryKind kKind>
Value EvalParts(const FunctionCall& call, EvalContext& context) {
  Geometry whole{kKind, {}, {}};
  uint32_t srid = 0;
  constexpr GeometryKind kAny = GeometryKind::kGeometry;
  for (size_t i = 0; i < call.args().size(); ++i) {
    SpatialValue part;
    if (!AnySpatialArg(call, i, context, &part)) return Value::Null();
    if (i > 0 && part.srid != srid)
      throw MakeError(ErrorCode::kGisDifferentSrids, call.def().name, srid, part.srid);
    srid = part.srid;
    const GeometryKind wanted = PartKind(kKind);
    if (wanted != kAny && part.geometry.kind != wanted) ThrowInvalidSpatialData(call);
    if (kKind == GeometryKind::kLineString) {
      whole.points.push_back(part.geometry.points[0]);
    } else {
      whole.parts.push_back(std::move(part.geometry));
    }
  }
  if (!geometry::IsWellFormed(whole)) ThrowInvalidSpatialData(call);
  return SpatialResult(context, whole, srid);
}

Geometry Rectangle(Point a, Point b) {
  const double x0 = std::min(a.x, b.x), x1 = std::max(a.x, b.x);
  const double y0 = std::min(a.y, b.y), y1 = std::max(a.y, b.y);
  if (x0 == x1 && y0 == y1) return Geometry::Of(a);
  if (x0 == x1 || y0 == y1) return Geometry::Line({a, b});
  return geometry::PolygonOf({{{x0, y0}, {x1, y0}, {x1, y1}, {x0, y1}, {x0, y0}}});
}

Value EvalMakeEnvelope(const FunctionCall& call, EvalContext& context) {
  SpatialValue a, b;
  if (!SpatialPairArgs(call, context, &a, &b)) return Value::Null();
  RequireCartesian(call, a);
  if (a.geometry.kind != GeometryKind::kPoint || b.geometry.kind != GeometryKind::kPoint)
    ThrowInvalidSpatialData(call);
  return SpatialResult(context, Rectangle(a.geometry.points[0], b.geometry.points[0]), a.srid);
}

template <GeometryKind kKind>
constexpr FunctionDef FromParts(std::string_view name, int count_min) {
  return {name, count_min, -1, BindParts<kKind>, EvalParts<kKind>};
}

constexpr FunctionDef kConstructorTable[] = {
    FromParts<GeometryKind::kGeometryCollection>("geomcollection", 0),
    FromParts<GeometryKind::kGeometryCollection>("geometrycollection", 0),
    FromParts<GeometryKind::kLineString>("linestring", 1),
    FromParts<GeometryKind::kMultiLineString>("multilinestring", 1),
    FromParts<GeometryKind::kMultiPoint>("multipoint", 1),
    FromParts<GeometryKind::kMultiPolygon>("multipolygon", 1),
    {"point", 2, 2, BindSpatial<GeometryKind::kPoint>, EvalPoint},
    FromParts<GeometryKind::kPolygon>("polygon", 1),
    {"st_makeenvelope", 2, 2, BindSpatial<GeometryKind::kGeometry>, EvalMakeEnvelope},
};

}  // namespace

FunctionTable SpatialConstructors() { return kConstructorTable; }

}  // namespace sixfold::exec::spatial

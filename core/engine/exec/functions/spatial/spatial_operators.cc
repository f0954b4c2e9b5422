// Implements the functions that derive a geometry from others (set operations, envelopes, hulls,
// simplification and transformation) and those that test whether a geometry is valid or simple.
#include <algorithm>

#include "core/engine/exec/functions/spatial/spatial_arguments.h"
#include "core/engine/exec/functions/spatial/spatial_tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/geodesic.h"
#include "core/engine/types/geometry/overlay.h"
#include "core/engine/types/geometry/plane_measures.h"
#include "core/engine/types/geometry/set_operations.h"
#include "core/engine/types/geometry/transform.h"
#include "core/engine/types/geometry/validity.h"

namespace sixfold::exec::spatial {
namespace {

using geometry::SetOperation;
using types::Value;

Shapes CombineOnGlobe(SetOperation operation, const geometry::Ellipsoid& ellipsoid, const Shapes& a,
                      const Shapes& b) {
  auto plane = geometry::TangentPlane::Around(ellipsoid, a, b);
  if (!plane) return geometry::Combine(operation, a, b);
  const Shapes near_a = plane->Project(a), near_b = plane->Project(b);
  return plane->Unproject(geometry::Combine(operation, near_a, near_b));
}

template <SetOperation kOperation>
Value EvalSetOperation(const FunctionCall& call, EvalContext& context) {
  SpatialValue a, b;
  if (!SpatialPairArgs(call, context, &a, &b)) return Value::Null();
  const Shapes a_shapes = geometry::ShapesOf(a.geometry);
  const Shapes b_shapes = geometry::ShapesOf(b.geometry);
  try {
    const Shapes result = a.is_geographic()
                              ? CombineOnGlobe(kOperation, a.ellipsoid(), a_shapes, b_shapes)
                              : geometry::Combine(kOperation, a_shapes, b_shapes);
    const auto order = kOperation == SetOperation::kIntersection
                           ? geometry::PartOrder::kPointsFirst
                           : geometry::PartOrder::kPolygonsFirst;
    return SpatialResult(context, geometry::GeometryOf(result, order), a.srid);
  } catch (const geometry::InvalidOverlay&) {
    throw MakeError(ErrorCode::kBoostGeometryOverlayInvalidInputException, call.def().name);
  }
}

Geometry EnvelopeOf(const geometry::Box& box) {
  if (box.empty) return {};
  const Point low{box.min_x, box.min_y}, high{box.max_x, box.max_y};
  if (low == high) return Geometry::Of(low);
  if (low.x == high.x || low.y == high.y) return Geometry::Line({low, high});
  return geometry::PolygonOf({{low, {high.x, low.y}, high, {low.x, high.y}, low}});
}

Value EvalEnvelope(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  RequireCartesian(call, value);
  return SpatialResult(context, EnvelopeOf(geometry::BoxOf(value.geometry)), value.srid);
}

Value EvalCentroid(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  RequireCartesian(call, value);
  const Shapes shapes = geometry::ShapesOf(value.geometry);
  if (shapes.empty()) return Value::Null();
  return SpatialResult(context, Geometry::Of(geometry::CentroidOf(shapes)), value.srid);
}

Value EvalConvexHull(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  RequireCartesian(call, value);
  std::vector<Point> points;
  geometry::ForEachPoint(&value.geometry, [&](Point& point) { points.push_back(point); });
  if (points.empty()) return Value::Null();
  return SpatialResult(context, geometry::ConvexHullOf(std::move(points)), value.srid);
}

/// Simplifies `*geometry` in place. Returns false if the result is empty.
bool Simplify(Geometry* geometry, double distance) {
  RequireStack();
  if (geometry::IsCollection(geometry->kind)) {
    std::erase_if(geometry->parts,
                  [distance](Geometry& part) { return !Simplify(&part, distance); });
    return !geometry->parts.empty();
  }
  if (geometry->kind == GeometryKind::kPoint) return true;
  const Shapes simplified = geometry::SimplifyShapes(geometry::ShapesOf(*geometry), distance);
  if (simplified.empty()) return false;
  *geometry = geometry::GeometryOf(simplified, geometry::PartOrder::kPolygonsFirst);
  return true;
}

Value EvalSimplify(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  double distance;
  if (!SpatialArg(call, 0, context, &value) || !DoubleArg(call, 1, context, &distance))
    return Value::Null();
  RequireCartesian(call, value);
  if (!(distance > 0)) throw MakeError(ErrorCode::kWrongArguments, call.def().name);
  if (!Simplify(&value.geometry, distance)) return Value::Null();
  return SpatialResult(context, value.geometry, value.srid);
}

// Functions that test validity.

bool IsValid(const Geometry& geometry) {
  RequireStack();
  switch (geometry.kind) {
    case GeometryKind::kPoint:
    case GeometryKind::kMultiPoint:
      return true;
    case GeometryKind::kLineString:
      return std::any_of(geometry.points.begin(), geometry.points.end(),
                         [&](const Point& point) { return !(point == geometry.points[0]); });
    case GeometryKind::kPolygon:
    case GeometryKind::kMultiPolygon:
      return geometry::AreValid(geometry::ShapesOf(geometry).polygons);
    default:
      return std::all_of(geometry.parts.begin(), geometry.parts.end(), IsValid);
  }
}

bool IsValidValue(const SpatialValue& value) {
  if (!value.is_geographic()) return IsValid(value.geometry);
  const Shapes shapes = geometry::ShapesOf(value.geometry);
  auto plane = geometry::TangentPlane::Around(value.ellipsoid(), shapes, {});
  if (!plane || shapes.from_collection) return IsValid(value.geometry);
  return IsValid(geometry::GeometryOf(plane->Project(shapes), geometry::PartOrder::kPointsFirst));
}

void BindValid(FunctionCall& call, BindContext&) { BindBool(call); }

Value EvalIsValid(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  return Value::Bool(IsValidValue(value));
}

Value EvalValidate(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value) || !IsValidValue(value)) return Value::Null();
  return SpatialResult(context, value.geometry, value.srid);
}

bool IsSimpleGeometry(const Geometry& geometry) {
  RequireStack();
  if (geometry.kind == GeometryKind::kGeometryCollection)
    return std::all_of(geometry.parts.begin(), geometry.parts.end(), IsSimpleGeometry);
  const Shapes shapes = geometry::ShapesOf(geometry);
  std::vector<Point> points = shapes.points;
  std::sort(points.begin(), points.end(),
            [](Point a, Point b) { return a.x != b.x ? a.x < b.x : a.y < b.y; });
  if (std::adjacent_find(points.begin(), points.end()) != points.end()) return false;
  return shapes.lines.empty() || geometry::IsSimple(shapes.lines);
}

Value EvalIsSimple(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  if (!SpatialArg(call, 0, context, &value)) return Value::Null();
  return Value::Bool(IsSimpleGeometry(value.geometry));
}

Value EvalTransform(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  uint32_t srid;
  if (!SpatialArg(call, 0, context, &value) || !SridArg(call, 1, context, &srid))
    return Value::Null();
  const geometry::ReferenceSystemPtr target = RequireSystem(context, srid);
  if (value.srid == srid) return SpatialResult(context, value.geometry, srid);
  if (value.srid == 0) throw MakeError(ErrorCode::kTransformSourceSrsNotSupported, value.srid);
  if (srid == 0) throw MakeError(ErrorCode::kTransformTargetSrsNotSupported, srid);
  if (!value.system->to_wgs84)
    throw MakeError(ErrorCode::kTransformSourceSrsMissingTowgs84, value.srid);
  if (!target->to_wgs84) throw MakeError(ErrorCode::kTransformTargetSrsMissingTowgs84, srid);
  if (!geometry::CanProject(*value.system))
    throw MakeError(ErrorCode::kTransformSourceSrsNotSupported, value.srid);
  if (!geometry::CanProject(*target))
    throw MakeError(ErrorCode::kTransformTargetSrsNotSupported, srid);
  if (!geometry::Transform(*value.system, *target, &value.geometry)) return Value::Null();
  return SpatialResult(context, value.geometry, srid);
}

constexpr GeometryKind kGenericKind = GeometryKind::kGeometry;

constexpr FunctionDef kOperatorTable[] = {
    {"st_centroid", 1, 1, BindSpatial<GeometryKind::kPoint>, EvalCentroid},
    {"st_convexhull", 1, 1, BindSpatial<kGenericKind>, EvalConvexHull},
    {"st_difference", 2, 2, BindSpatial<kGenericKind>, EvalSetOperation<SetOperation::kDifference>},
    {"st_envelope", 1, 1, BindSpatial<kGenericKind>, EvalEnvelope},
    {"st_intersection", 2, 2, BindSpatial<kGenericKind>,
     EvalSetOperation<SetOperation::kIntersection>},
    {"st_issimple", 1, 1, BindValid, EvalIsSimple},
    {"st_isvalid", 1, 1, BindValid, EvalIsValid},
    {"st_simplify", 2, 2, BindSpatial<kGenericKind>, EvalSimplify},
    {"st_symdifference", 2, 2, BindSpatial<kGenericKind>,
     EvalSetOperation<SetOperation::kSymDifference>},
    {"st_transform", 2, 2, BindSpatial<kGenericKind>, EvalTransform},
    {"st_union", 2, 2, BindSpatial<kGenericKind>, EvalSetOperation<SetOperation::kUnion>},
    {"st_validate", 1, 1, BindSpatial<kGenericKind>, EvalValidate},
};

}  // namespace

FunctionTable SpatialOperators() { return kOperatorTable; }

}  // namespace sixfold::exec::spatial

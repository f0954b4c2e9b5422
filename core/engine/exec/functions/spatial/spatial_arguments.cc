#include "core/engine/exec/functions/spatial/spatial_arguments.h"

#include "core/engine/plan/execution_environment.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/wkb.h"

namespace sixfold::exec::spatial {

using types::Value;

void ThrowInvalidSpatialData(const FunctionCall& call) {
  throw MakeError(ErrorCode::kGisInvalidData, call.def().name);
}

namespace {

geometry::ReferenceSystemPtr FindSystem(EvalContext& context, uint32_t srid) {
  return context.instance().transaction().catalog().FindReferenceSystem(srid);
}

}  // namespace

geometry::ReferenceSystemPtr RequireSystem(EvalContext& context, uint32_t srid) {
  geometry::ReferenceSystemPtr system = FindSystem(context, srid);
  if (system == nullptr) throw MakeError(ErrorCode::kSrsNotFound, srid);
  return system;
}

bool AnySpatialArg(const FunctionCall& call, size_t i, EvalContext& context, SpatialValue* out) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null()) return false;
  if (!value.is_string() || !geometry::ParseValue(value.bytes(), &out->srid, &out->geometry))
    ThrowInvalidSpatialData(call);
  out->system = FindSystem(context, out->srid);
  return true;
}

bool SpatialArg(const FunctionCall& call, size_t i, EvalContext& context, SpatialValue* out) {
  if (!AnySpatialArg(call, i, context, out)) return false;
  if (out->system == nullptr) throw MakeError(ErrorCode::kSrsNotFound, out->srid);
  CheckCoordinates(call, *out->system, &out->geometry, true);
  return true;
}

bool SpatialPairArgs(const FunctionCall& call, EvalContext& context, SpatialValue* a,
                     SpatialValue* b) {
  const bool has_a = SpatialArg(call, 0, context, a);
  const bool has_b = SpatialArg(call, 1, context, b);
  if (!has_a || !has_b) return false;
  if (a->srid != b->srid)
    throw MakeError(ErrorCode::kGisDifferentSrids, call.def().name, a->srid, b->srid);
  return true;
}

bool SridArg(const FunctionCall& call, size_t i, EvalContext& context, uint32_t* out) {
  int64_t srid;
  bool is_unsigned;
  if (!IntArg(call, i, context, &srid, &is_unsigned)) return false;
  if (srid < 0 || srid > UINT32_MAX)
    throw MakeError(ErrorCode::kDataOutOfRange, "SRID", call.def().name);
  *out = static_cast<uint32_t>(srid);
  return true;
}

void RequireCartesian(const FunctionCall& call, const SpatialValue& value) {
  if (!value.is_geographic()) return;
  throw MakeError(ErrorCode::kNotImplementedForGeographicSrs, call.def().name,
                  geometry::KindName(value.geometry.kind));
}

void CheckDegrees(const FunctionCall& call, Point point, bool in_geometry) {
  const auto refuse = [&](ErrorCode code, double value, double limit) {
    throw MakeError(code, fmt::format("{:f}", value), call.def().name, fmt::format("{:f}", -limit),
                    fmt::format("{:f}", limit));
  };
  if (point.x < -180 || point.x > 180) {
    refuse(in_geometry ? ErrorCode::kGeometryParamLongitudeOutOfRange
                       : ErrorCode::kLongitudeOutOfRange,
           point.x, 180);
  }
  if (point.y < -90 || point.y > 90) {
    refuse(
        in_geometry ? ErrorCode::kGeometryParamLatitudeOutOfRange : ErrorCode::kLatitudeOutOfRange,
        point.y, 90);
  }
}

void RejectLongitudeMinus180(const FunctionCall& call, Point point) {
  if (point.x != -180) return;
  throw MakeError(ErrorCode::kLongitudeOutOfRange, "-180.000000", call.def().name, "-180.000000",
                  "180.000000");
}

void CheckCoordinates(const FunctionCall& call, const geometry::ReferenceSystem& system,
                      Geometry* geometry, bool in_geometry) {
  if (!system.is_geographic()) return;
  geometry::ForEachPoint(geometry, [&](Point& point) { CheckDegrees(call, point, in_geometry); });
}

void RequireKind(const FunctionCall& call, const SpatialValue& value, GeometryKind kind) {
  if (value.geometry.kind == kind) return;
  throw MakeError(ErrorCode::kUnexpectedGeometryType, geometry::KindName(kind),
                  geometry::KindName(value.geometry.kind), call.def().name);
}

Value SpatialResult(EvalContext& context, const Geometry& geometry, uint32_t srid) {
  return TextResult(context, geometry::EncodeValue(geometry, srid));
}

types::DataType SpatialType(GeometryKind kind) {
  return {.id = types::TypeId::kGeometry,
          .length = static_cast<uint32_t>(kind),
          .collation = &types::kBinaryCollation};
}

}  // namespace sixfold::exec::spatial

// Implements ST_Buffer and ST_Buffer_Strategy. A strategy value, which only ST_Buffer reads,
// consists of a 32-bit Strategy followed by a 64-bit floating-point parameter.
#include <algorithm>
#include <cmath>
#include <numbers>

#include "core/base/bytes.h"
#include "core/engine/exec/functions/spatial/spatial_arguments.h"
#include "core/engine/exec/functions/spatial/spatial_tables.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/buffer.h"
#include "core/engine/types/geometry/geodesic.h"
#include "core/engine/types/geometry/overlay.h"
#include "core/engine/types/geometry/set_operations.h"
#include "core/engine/types/names.h"
#include "core/engine/types/numeric/saturating_cast.h"

namespace sixfold::exec::spatial {
namespace {

using types::Value;

enum class Strategy : uint32_t {
  kEndRound = 1,
  kEndFlat,
  kJoinRound,
  kJoinMiter,
  kPointCircle,
  kPointSquare
};

struct StrategyName {
  std::string_view name;
  Strategy strategy;
  bool has_number;
};

constexpr StrategyName kStrategies[] = {{"end_round", Strategy::kEndRound, true},
                                        {"end_flat", Strategy::kEndFlat, false},
                                        {"join_round", Strategy::kJoinRound, true},
                                        {"join_miter", Strategy::kJoinMiter, true},
                                        {"point_circle", Strategy::kPointCircle, true},
                                        {"point_square", Strategy::kPointSquare, false}};
constexpr size_t kStrategyBytes = 12;

[[noreturn]] void ThrowWrongArguments(const FunctionCall& call) {
  throw MakeError(ErrorCode::kWrongArguments, call.def().name);
}

/// Throws an error if `number` is not a valid point count or miter limit for the strategy.
void CheckStrategyNumber(const FunctionCall& call, EvalContext& context, const StrategyName& known,
                         double number) {
  if (!known.has_number) return;
  if (!(number > 0)) ThrowWrongArguments(call);
  const uint64_t points_max = context.environment->UnsignedVariable("max_points_in_geometry");
  if (known.strategy != Strategy::kJoinMiter && number > static_cast<double>(points_max)) {
    throw MakeError(ErrorCode::kGisMaxPointsInGeometryOverflowed, "points_per_circle", points_max,
                    call.def().name);
  }
}

void BindStrategy(FunctionCall& call, BindContext&) { BindBinary(call, kStrategyBytes); }

Value EvalBufferStrategy(const FunctionCall& call, EvalContext& context) {
  std::string_view name;
  double number = 0;
  if (!BytesArg(call, 0, context, &name)) return Value::Null();
  if (call.args().size() > 1 && !DoubleArg(call, 1, context, &number)) return Value::Null();
  for (const StrategyName& known : kStrategies) {
    if (!EqualNames(known.name, name)) continue;
    if (known.has_number != (call.args().size() > 1)) ThrowWrongArguments(call);
    CheckStrategyNumber(call, context, known, number);
    std::string bytes;
    PutFixed(&bytes, static_cast<uint32_t>(known.strategy));
    PutFixed(&bytes, number);
    return TextResult(context, bytes);
  }
  ThrowWrongArguments(call);
}

/// Returns the category of a strategy: 0 for ends, 1 for joins and 2 for points.
int CategoryOf(Strategy strategy) { return (static_cast<int>(strategy) - 1) / 2; }

void Apply(Strategy strategy, double number, geometry::BufferStyle* style) {
  const auto points = types::SaturatingCast<uint32_t>(number);
  switch (strategy) {
    case Strategy::kEndRound:
      style->end_round = points;
      return;
    case Strategy::kEndFlat:
      style->flat_ends = true;
      return;
    case Strategy::kJoinRound:
      style->join_round = points;
      return;
    case Strategy::kJoinMiter:
      style->mitred_joins = true;
      style->mitre_limit = number;
      return;
    case Strategy::kPointCircle:
      style->point_circle = points;
      return;
    case Strategy::kPointSquare:
      style->square_points = true;
      return;
  }
}

/// Reads the strategy arguments into `*style`. Returns false if one is NULL. Throws
/// ER_WRONG_ARGUMENTS (1210) if a strategy is invalid, repeats a category or does not apply to
/// `shapes`.
bool StyleArgs(const FunctionCall& call, EvalContext& context, const Shapes& shapes,
               geometry::BufferStyle* style) {
  const bool has_ends = !shapes.lines.empty();
  const bool fits[] = {has_ends, has_ends || !shapes.polygons.empty(), !shapes.points.empty()};
  bool seen[3] = {};
  for (size_t i = 2; i < call.args().size(); ++i) {
    const Value value = call.EvalArg(i, context);
    if (value.is_null()) return false;
    if (!value.is_string() || value.bytes().size() != kStrategyBytes) ThrowWrongArguments(call);
    ByteReader in(value.bytes());
    const auto strategy = static_cast<Strategy>(in.Fixed<uint32_t>());
    const auto number = in.Fixed<double>();
    // The bytes need not come from ST_Buffer_Strategy().
    const auto known = std::ranges::find(kStrategies, strategy, &StrategyName::strategy);
    if (known == std::end(kStrategies)) ThrowWrongArguments(call);
    CheckStrategyNumber(call, context, *known, number);
    const int category = CategoryOf(strategy);
    if (seen[category] || !fits[category]) ThrowWrongArguments(call);
    seen[category] = true;
    Apply(strategy, number, style);
  }
  return true;
}

/// Returns the buffer of a geographic point, which is a circle of `count` points. Other geographic
/// geometries are not supported.
Geometry GeographicCircle(const FunctionCall& call, const SpatialValue& value, double distance,
                          uint32_t count) {
  if (value.geometry.kind != GeometryKind::kPoint) RequireCartesian(call, value);
  geometry::Line ring;
  for (uint32_t i = 0; i < count; ++i) {
    const double azimuth = -2 * std::numbers::pi * i / count;
    ring.push_back(geometry::GeodesicDestination(value.ellipsoid(), value.geometry.points[0],
                                                 azimuth, distance));
  }
  ring.push_back(ring.front());
  return geometry::PolygonOf({ring});
}

Value EvalBuffer(const FunctionCall& call, EvalContext& context) {
  SpatialValue value;
  double distance;
  if (!SpatialArg(call, 0, context, &value) || !DoubleArg(call, 1, context, &distance))
    return Value::Null();
  Shapes shapes = geometry::ShapesOf(value.geometry);
  geometry::BufferStyle style;
  if (!StyleArgs(call, context, shapes, &style)) return Value::Null();
  if (shapes.empty() || distance == 0) return SpatialResult(context, value.geometry, value.srid);
  if (!std::isfinite(distance) || (distance < 0 && shapes.polygons.empty()))
    ThrowWrongArguments(call);
  if (value.is_geographic()) {
    return SpatialResult(context, GeographicCircle(call, value, distance, style.point_circle),
                         value.srid);
  }
  try {
    geometry::DissolvePolygons(&shapes);
    Shapes result;
    result.polygons = geometry::Buffer(shapes, distance, style);
    return SpatialResult(context, geometry::GeometryOf(result, geometry::PartOrder::kPolygonsFirst),
                         value.srid);
  } catch (const geometry::InvalidOverlay&) {
    throw MakeError(ErrorCode::kBoostGeometryOverlayInvalidInputException, call.def().name);
  }
}

constexpr FunctionDef kBufferTable[] = {
    {"st_buffer", 2, 5, BindSpatial<GeometryKind::kGeometry>, EvalBuffer},
    {"st_buffer_strategy", 1, 2, BindStrategy, EvalBufferStrategy},
};

}  // namespace

FunctionTable BufferFunctions() { return kBufferTable; }

}  // namespace sixfold::exec::spatial

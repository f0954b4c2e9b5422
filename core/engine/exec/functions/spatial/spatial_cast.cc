#include "core/engine/exec/functions/spatial/spatial_cast.h"

#include <algorithm>

#include "core/engine/exec/functions/spatial/spatial_arguments.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/geometry/wkb.h"
#include "core/engine/types/names.h"

namespace sixfold::exec::spatial {
namespace {

enum class Outcome { kDone, kImpossible, kWrongDirection };

bool IsRing(const Geometry& line) {
  constexpr size_t kRingMin = 4;
  return line.points.size() >= kRingMin && line.points.front() == line.points.back();
}

/// Returns the members of a collection, or the geometry itself if it is not a collection.
std::vector<Geometry> PartsOf(const Geometry& from) {
  return geometry::IsCollection(from.kind) ? from.parts : std::vector<Geometry>{from};
}

bool AreAll(const std::vector<Geometry>& parts, GeometryKind kind) {
  return !parts.empty() && std::all_of(parts.begin(), parts.end(),
                                       [kind](const Geometry& part) { return part.kind == kind; });
}

Outcome ToLine(const Geometry& from, Geometry* out) {
  if (from.kind == GeometryKind::kPolygon && from.parts.size() == 1) {
    *out = from.parts[0];
    return Outcome::kDone;
  }
  if (from.kind != GeometryKind::kMultiPoint || from.parts.size() < 2) return Outcome::kImpossible;
  out->kind = GeometryKind::kLineString;
  for (const Geometry& part : from.parts) out->points.push_back(part.points[0]);
  return Outcome::kDone;
}

/// Builds a polygon from `lines`. The outer ring must run counterclockwise and the holes clockwise.
Outcome RingsToPolygon(const std::vector<Geometry>& lines, Geometry* out) {
  if (!AreAll(lines, GeometryKind::kLineString) || !std::all_of(lines.begin(), lines.end(), IsRing))
    return Outcome::kImpossible;
  for (const Geometry& line : lines) {
    const bool is_outer = &line == &lines.front();
    if ((geometry::TwiceSignedAreaOf(line.points) > 0) != is_outer) return Outcome::kWrongDirection;
  }
  *out = {GeometryKind::kPolygon, {}, lines};
  return Outcome::kDone;
}

Outcome ToMultiPoint(const Geometry& from, Geometry* out) {
  if (from.kind != GeometryKind::kLineString) return Outcome::kImpossible;
  out->kind = GeometryKind::kMultiPoint;
  for (const Point& point : from.points) out->parts.push_back(Geometry::Of(point));
  return Outcome::kDone;
}

Outcome ToMultiLine(const Geometry& from, Geometry* out) {
  out->kind = GeometryKind::kMultiLineString;
  if (from.kind == GeometryKind::kPolygon) {
    out->parts = from.parts;
    return Outcome::kDone;
  }
  if (from.kind != GeometryKind::kMultiPolygon) return Outcome::kImpossible;
  for (const Geometry& polygon : from.parts) {
    if (polygon.parts.size() != 1) return Outcome::kImpossible;
    out->parts.push_back(polygon.parts[0]);
  }
  return Outcome::kDone;
}

Outcome ToMultiPolygon(const Geometry& from, Geometry* out) {
  if (from.kind != GeometryKind::kMultiLineString) return Outcome::kImpossible;
  out->kind = GeometryKind::kMultiPolygon;
  for (const Geometry& line : from.parts) {
    out->parts.emplace_back();
    const Outcome outcome = RingsToPolygon({line}, &out->parts.back());
    if (outcome != Outcome::kDone) return outcome;
  }
  return Outcome::kDone;
}

Outcome Convert(const Geometry& from, GeometryKind to, Geometry* out) {
  if (from.kind == to) {
    *out = from;
    return Outcome::kDone;
  }
  const std::vector<Geometry> parts = PartsOf(from);
  if (to == GeometryKind::kGeometryCollection) {
    *out = {to, {}, parts};
    return Outcome::kDone;
  }
  if (geometry::IsCollection(to)) {
    if (AreAll(parts, geometry::MemberKind(to))) {
      *out = {to, {}, parts};
      return Outcome::kDone;
    }
  } else if (parts.size() == 1 && parts[0].kind == to) {
    *out = parts[0];
    return Outcome::kDone;
  }
  switch (to) {
    case GeometryKind::kLineString:
      return ToLine(from, out);
    case GeometryKind::kPolygon:
      return from.kind == GeometryKind::kGeometryCollection ? Outcome::kImpossible
                                                            : RingsToPolygon(parts, out);
    case GeometryKind::kMultiPoint:
      return ToMultiPoint(from, out);
    case GeometryKind::kMultiLineString:
      return ToMultiLine(from, out);
    case GeometryKind::kMultiPolygon:
      return ToMultiPolygon(from, out);
    default:
      return Outcome::kImpossible;
  }
}

}  // namespace

types::Value CastToSpatial(const FunctionCall& call, const types::Value& value,
                           EvalContext& context) {
  const GeometryKind to = geometry::KindOf(call.type());
  uint32_t srid;
  Geometry from, result;
  if (!value.is_string() || !geometry::ParseValue(value.bytes(), &srid, &from)) {
    throw MakeError(ErrorCode::kGisInvalidData, "cast_as_" + LowerName(geometry::KindName(to)));
  }
  RequireSystem(context, srid);
  switch (Convert(from, to, &result)) {
    case Outcome::kDone:
      return SpatialResult(context, result, srid);
    case Outcome::kImpossible:
      throw MakeError(ErrorCode::kInvalidCastToGeometry, geometry::KindName(from.kind),
                      geometry::KindName(to));
    case Outcome::kWrongDirection:
      break;
  }
  throw MakeError(ErrorCode::kInvalidCastPolygonRingDirection, geometry::KindName(from.kind),
                  geometry::KindName(to));
}

}  // namespace sixfold::exec::spatial

// Implements conversion of geometries to and from well-known text (WKT) and well-known binary
// (WKB).
//
// In a geographic spatial reference system, latitude and longitude appear in the order that the
// system defines, unless an option such as 'axis-order=long-lat' overrides it.
#include "core/engine/exec/functions/spatial/spatial_arguments.h"
#include "core/engine/exec/functions/spatial/spatial_tables.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/wkb.h"
#include "core/engine/types/geometry/wkt.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/trim_whitespace.h"

namespace sixfold::exec::spatial {
namespace {

using types::Value;

enum class AxisOrder : uint8_t { kDefined, kLatLong, kLongLat };

AxisOrder ParseOptions(const FunctionCall& call, std::string_view options) {
  const std::string_view trimmed = types::TrimWhitespace(options);
  if (trimmed.empty()) return AxisOrder::kDefined;
  const size_t equals = trimmed.find('=');
  if (equals == std::string_view::npos || trimmed.contains(','))
    throw MakeError(ErrorCode::kInvalidOptionKeyValuePair, trimmed, '=', call.def().name);
  const std::string key = LowerName(types::TrimWhitespace(trimmed.substr(0, equals)));
  const std::string_view value = types::TrimWhitespace(trimmed.substr(equals + 1));
  if (key != "axis-order") throw MakeError(ErrorCode::kInvalidOptionKey, key, call.def().name);
  if (EqualNames(value, "lat-long")) return AxisOrder::kLatLong;
  if (EqualNames(value, "long-lat")) return AxisOrder::kLongLat;
  if (EqualNames(value, "srid-defined")) return AxisOrder::kDefined;
  throw MakeError(ErrorCode::kInvalidOptionValue, value, key, call.def().name);
}

/// Returns true if the latitude comes first in WKT and WKB for this system and axis order.
bool LatitudeFirst(const geometry::ReferenceSystem& system, AxisOrder order) {
  if (!system.is_geographic()) return false;
  return order == AxisOrder::kDefined ? system.latitude_first : order == AxisOrder::kLatLong;
}

/// Reads the optional SRID and options arguments that follow the WKT or WKB. Returns false if one
/// of them is NULL.
bool ImportOptions(const FunctionCall& call, EvalContext& context, uint32_t* srid,
                   AxisOrder* order) {
  const size_t count = call.args().size();
  *srid = 0;
  *order = AxisOrder::kDefined;
  if (count > 1 && !SridArg(call, 1, context, srid)) return false;
  std::string_view options;
  if (count > 2) {
    if (!BytesArg(call, 2, context, &options)) return false;
    *order = ParseOptions(call, options);
  }
  return true;
}

template <GeometryKind kKind, bool kIsText>
Value EvalImport(const FunctionCall& call, EvalContext& context) {
  const Value source = call.EvalArg(0, context);
  uint32_t srid;
  AxisOrder order;
  if (source.is_null() || !ImportOptions(call, context, &srid, &order)) return Value::Null();
  if (!source.is_string()) ThrowInvalidSpatialData(call);
  Geometry geometry;
  if (!(kIsText ? geometry::ParseWkt(source.bytes(), &geometry)
                : geometry::ParseWkb(source.bytes(), &geometry)))
    ThrowInvalidSpatialData(call);
  const bool fits = kKind == GeometryKind::kGeometryCollection
                        ? geometry::IsCollection(geometry.kind)
                        : kKind == GeometryKind::kGeometry || geometry.kind == kKind;
  if (!fits) {
    throw MakeError(ErrorCode::kUnexpectedGeometryType, kIsText ? "WKT" : "WKB",
                    geometry::KindName(geometry.kind), call.def().name);
  }
  const geometry::ReferenceSystemPtr system = RequireSystem(context, srid);
  if (LatitudeFirst(*system, order)) geometry::SwapCoordinates(&geometry);
  CheckCoordinates(call, *system, &geometry, false);
  return SpatialResult(context, geometry, srid);
}

/// Reads the geometry argument and puts its coordinates in the axis order for output. Returns false
/// if an argument is NULL.
bool ExportArg(const FunctionCall& call, EvalContext& context, Geometry* out) {
  SpatialValue value;
  if (!AnySpatialArg(call, 0, context, &value)) return false;
  AxisOrder order = AxisOrder::kDefined;
  if (call.args().size() > 1) {
    std::string_view options;
    if (!BytesArg(call, 1, context, &options)) return false;
    order = ParseOptions(call, options);
  }
  if (value.system == nullptr) {
    context.diagnostics->Add(types::Severity::kWarning, ErrorCode::kWarnSrsNotFoundAxisOrder,
                             FormatError(ErrorCode::kWarnSrsNotFoundAxisOrder, value.srid));
  } else if (LatitudeFirst(*value.system, order)) {
    geometry::SwapCoordinates(&value.geometry);
  }
  *out = std::move(value.geometry);
  return true;
}

void BindWkt(FunctionCall& call, BindContext& context) {
  BindPlainText(call, context, UINT32_MAX / 4);
}

Value EvalAsText(const FunctionCall& call, EvalContext& context) {
  Geometry geometry;
  return ExportArg(call, context, &geometry) ? TextResult(context, geometry::PrintWkt(geometry))
                                             : Value::Null();
}

void BindWkb(FunctionCall& call, BindContext&) { BindBinary(call, UINT32_MAX); }

Value EvalAsBinary(const FunctionCall& call, EvalContext& context) {
  Geometry geometry;
  if (!ExportArg(call, context, &geometry)) return Value::Null();
  std::string bytes;
  geometry::AppendWkb(geometry, &bytes);
  return TextResult(context, bytes);
}

template <GeometryKind kKind>
constexpr FunctionDef FromText(std::string_view name) {
  return {name, 1, 3, BindSpatial<kKind>, EvalImport<kKind, true>};
}
template <GeometryKind kKind>
constexpr FunctionDef FromWkb(std::string_view name) {
  return {name, 1, 3, BindSpatial<kKind>, EvalImport<kKind, false>};
}

constexpr FunctionDef kTextTable[] = {
    {"st_asbinary", 1, 2, BindWkb, EvalAsBinary},
    {"st_astext", 1, 2, BindWkt, EvalAsText},
    {"st_aswkb", 1, 2, BindWkb, EvalAsBinary},
    {"st_aswkt", 1, 2, BindWkt, EvalAsText},
    FromText<GeometryKind::kGeometry>("st_geomfromtext"),
    FromText<GeometryKind::kGeometry>("st_geometryfromtext"),
    FromText<GeometryKind::kPoint>("st_pointfromtext"),
    FromText<GeometryKind::kLineString>("st_linefromtext"),
    FromText<GeometryKind::kLineString>("st_linestringfromtext"),
    FromText<GeometryKind::kPolygon>("st_polyfromtext"),
    FromText<GeometryKind::kPolygon>("st_polygonfromtext"),
    FromText<GeometryKind::kMultiPoint>("st_mpointfromtext"),
    FromText<GeometryKind::kMultiPoint>("st_multipointfromtext"),
    FromText<GeometryKind::kMultiLineString>("st_mlinefromtext"),
    FromText<GeometryKind::kMultiLineString>("st_multilinestringfromtext"),
    FromText<GeometryKind::kMultiPolygon>("st_mpolyfromtext"),
    FromText<GeometryKind::kMultiPolygon>("st_multipolygonfromtext"),
    FromText<GeometryKind::kGeometryCollection>("st_geomcollfromtext"),
    FromText<GeometryKind::kGeometryCollection>("st_geomcollfromtxt"),
    FromText<GeometryKind::kGeometryCollection>("st_geometrycollectionfromtext"),
    FromWkb<GeometryKind::kGeometry>("st_geomfromwkb"),
    FromWkb<GeometryKind::kGeometry>("st_geometryfromwkb"),
    FromWkb<GeometryKind::kPoint>("st_pointfromwkb"),
    FromWkb<GeometryKind::kLineString>("st_linefromwkb"),
    FromWkb<GeometryKind::kLineString>("st_linestringfromwkb"),
    FromWkb<GeometryKind::kPolygon>("st_polyfromwkb"),
    FromWkb<GeometryKind::kPolygon>("st_polygonfromwkb"),
    FromWkb<GeometryKind::kMultiPoint>("st_mpointfromwkb"),
    FromWkb<GeometryKind::kMultiPoint>("st_multipointfromwkb"),
    FromWkb<GeometryKind::kMultiLineString>("st_mlinefromwkb"),
    FromWkb<GeometryKind::kMultiLineString>("st_multilinestringfromwkb"),
    FromWkb<GeometryKind::kMultiPolygon>("st_mpolyfromwkb"),
    FromWkb<GeometryKind::kMultiPolygon>("st_multipolygonfromwkb"),
    FromWkb<GeometryKind::kGeometryCollection>("st_geomcollfromwkb"),
    FromWkb<GeometryKind::kGeometryCollection>("st_geometrycollectionfromwkb"),
};

}  // namespace

FunctionTable SpatialTextFunctions() { return kTextTable; }

}  // namespace sixfold::exec::spatial

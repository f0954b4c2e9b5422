// Implements conversion to and from GeoJSON (RFC 7946, plus the "crs" member of the earlier
// specification). A position is always longitude followed by latitude, regardless of the axis order
// of the spatial reference system.
#include <cmath>

#include "core/engine/exec/functions/json/json_arguments.h"
#include "core/engine/exec/functions/spatial/spatial_arguments.h"
#include "core/engine/exec/functions/spatial/spatial_tables.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/wkb.h"
#include "core/engine/types/json/geojson.h"
#include "core/engine/types/json/json.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec::spatial {
namespace {

using types::Json;
using types::Value;

Json ReferenceSystemMember(uint32_t srid, bool long_name) {
  Json name = Json::Object();
  name.SetMember("name", Json::String(fmt::format(
                             "{}{}", long_name ? "urn:ogc:def:crs:EPSG::" : "EPSG:", srid)));
  Json member = Json::Object();
  member.SetMember("type", Json::String("name"));
  member.SetMember("properties", std::move(name));
  return member;
}

Value EvalAsGeoJson(const FunctionCall& call, EvalContext& context) {
  constexpr int64_t kWithBox = 1, kShortName = 2, kLongName = 4, kOptionsMax = 7;
  SpatialValue value;
  if (!AnySpatialArg(call, 0, context, &value)) return Value::Null();
  int64_t decimals = INT32_MAX, options = 0;
  if (call.args().size() > 1 && !IntArg(call, 1, context, &decimals)) return Value::Null();
  if (call.args().size() > 2 && !IntArg(call, 2, context, &options)) return Value::Null();
  if (decimals < 0 || decimals > INT32_MAX)
    throw MakeError(ErrorCode::kDataOutOfRange, "max decimal digits", call.def().name);
  if (options < 0 || options > kOptionsMax)
    throw MakeError(ErrorCode::kDataOutOfRange, "options", call.def().name);
  Json json = geometry::ToGeoJson(value.geometry, decimals, (options & kWithBox) != 0);
  if ((options & (kShortName | kLongName)) != 0 && value.srid != 0)
    json.SetMember("crs", ReferenceSystemMember(value.srid, (options & kLongName) != 0));
  return JsonResult(context, json);
}

class JsonReader {
 public:
  JsonReader(const FunctionCall& call, int64_t dimensions_option)
      : call_(call), strips_extra_dimensions_(dimensions_option != 1) {}

  /// Reads a GeoJSON object into `*out`. Returns false for a Feature whose geometry is null.
  bool Read(const Json& object, Geometry* out) {
    RequireStack();
    if (object.type != Json::Type::kObject) ThrowInvalid();
    const std::string& type = Member(object, "type", Json::Type::kString, "string").text;
    if (const Json* crs = object.Member("crs"); crs != nullptr) ReadReferenceSystem(*crs);
    if (type == "Feature") {
      const Json* geometry = object.Member("geometry");
      if (geometry == nullptr) ThrowMissingMember("geometry");
      if (geometry->type == Json::Type::kNull) return false;
      if (geometry->type != Json::Type::kObject) ThrowWrongType("geometry", "object");
      return Read(*geometry, out);
    }
    if (type == "FeatureCollection" || type == "GeometryCollection") {
      const std::string_view member = type == "FeatureCollection" ? "features" : "geometries";
      out->kind = GeometryKind::kGeometryCollection;
      for (const Json& item : Member(object, member, Json::Type::kArray, "array").items) {
        Geometry part;
        if (Read(item, &part)) out->parts.push_back(std::move(part));
      }
      return true;
    }
    for (size_t kind = 1; kind < std::size(geometry::kGeoJsonNames); ++kind) {
      if (geometry::kGeoJsonNames[kind] != type) continue;
      ReadCoordinates(Member(object, "coordinates", Json::Type::kArray, "array"),
                      static_cast<GeometryKind>(kind), out);
      return true;
    }
    ThrowInvalid();
  }
  std::optional<uint32_t> srid() const { return srid_; }

 private:
  [[noreturn]] void ThrowInvalid() const {
    throw MakeError(ErrorCode::kInvalidGeojsonUnspecified, call_.def().name);
  }
  [[noreturn]] void ThrowMissingMember(std::string_view member) const {
    throw MakeError(ErrorCode::kInvalidGeojsonMissingMember, call_.def().name, member);
  }
  [[noreturn]] void ThrowWrongType(std::string_view member, std::string_view type) const {
    throw MakeError(ErrorCode::kInvalidGeojsonWrongType, call_.def().name, member, type);
  }
  const Json& Member(const Json& object, std::string_view name, Json::Type type,
                     std::string_view type_name) const {
    const Json* member = object.Member(name);
    if (member == nullptr) ThrowMissingMember(name);
    if (member->type != type) ThrowWrongType(name, type_name);
    return *member;
  }

  void ReadReferenceSystem(const Json& crs) {
    if (crs.type == Json::Type::kNull) return;
    if (crs.type != Json::Type::kObject) ThrowWrongType("crs", "object");
    const Json& properties = Member(crs, "properties", Json::Type::kObject, "object");
    const std::string& name = Member(properties, "name", Json::Type::kString, "string").text;
    if (name == "urn:ogc:def:crs:OGC:1.3:CRS84") {
      srid_ = 4326;
      return;
    }
    for (const std::string_view prefix : {"urn:ogc:def:crs:EPSG::", "EPSG:"}) {
      if (!name.starts_with(prefix)) continue;
      size_t consumed;
      bool overflow;
      const types::Integer number =
          types::ParseInteger(std::string_view(name).substr(prefix.size()), &consumed, &overflow);
      if (consumed + prefix.size() != name.size() || overflow || number.IsNegative() ||
          number.bits > UINT32_MAX)
        ThrowInvalid();
      srid_ = static_cast<uint32_t>(number.bits);
      return;
    }
    ThrowInvalid();
  }

  Point ReadPosition(const Json& array) const {
    if (array.type != Json::Type::kArray || array.items.size() < 2) ThrowInvalid();
    for (const Json& number : array.items) {
      if (!number.IsNumber()) ThrowWrongType("array coordinate", "number");
    }
    if (array.items.size() > 2 && !strips_extra_dimensions_)
      throw MakeError(ErrorCode::kDimensionUnsupported, call_.def().name, array.items.size(), 2);
    return {array.items[0].AsDouble(), array.items[1].AsDouble()};
  }

  void ReadCoordinates(const Json& array, GeometryKind kind, Geometry* out) const {
    out->kind = kind;
    if (kind == GeometryKind::kPoint) {
      out->points.push_back(ReadPosition(array));
      return;
    }
    if (array.type != Json::Type::kArray) ThrowInvalid();
    for (const Json& item : array.items) {
      if (kind == GeometryKind::kLineString) {
        out->points.push_back(ReadPosition(item));
        continue;
      }
      Geometry part;
      ReadCoordinates(
          item,
          kind == GeometryKind::kPolygon ? GeometryKind::kLineString : geometry::MemberKind(kind),
          &part);
      out->parts.push_back(std::move(part));
    }
  }

  const FunctionCall& call_;
  bool strips_extra_dimensions_;
  std::optional<uint32_t> srid_;
};

Value EvalGeomFromGeoJson(const FunctionCall& call, EvalContext& context) {
  const Value source = call.EvalArg(0, context);
  int64_t option = 1;
  uint32_t srid = 4326;
  if (source.is_null()) return source;
  if (call.args().size() > 1 && !IntArg(call, 1, context, &option)) return Value::Null();
  if (call.args().size() > 2 && !SridArg(call, 2, context, &srid)) return Value::Null();
  if (option < 1 || option > 4)
    throw MakeError(ErrorCode::kDataOutOfRange, "option", call.def().name);
  Json document;
  if (!TreeArg(call, 0, context, &document)) return Value::Null();
  JsonReader reader(call, option);
  Geometry geometry;
  if (!reader.Read(document, &geometry)) return Value::Null();
  if (call.args().size() < 3 && reader.srid().has_value()) srid = *reader.srid();
  if (!geometry::IsWellFormed(geometry)) {
    throw MakeError(ErrorCode::kInvalidGeojsonUnspecified, call.def().name);
  }
  const geometry::ReferenceSystemPtr system = RequireSystem(context, srid);
  CheckCoordinates(call, *system, &geometry, false);
  if (system->is_geographic()) {
    geometry::ForEachPoint(&geometry, [&](Point& point) { RejectLongitudeMinus180(call, point); });
  }
  return SpatialResult(context, geometry, srid);
}

constexpr FunctionDef kGeoJsonTable[] = {
    {"st_asgeojson", 1, 3, BindJson, EvalAsGeoJson},
    {"st_geomfromgeojson", 1, 3, BindSpatial<GeometryKind::kGeometry>, EvalGeomFromGeoJson},
};

}  // namespace

FunctionTable SpatialJsonFunctions() { return kGeoJsonTable; }

}  // namespace sixfold::exec::spatial

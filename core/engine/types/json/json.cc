// Implements the accessors of Json and the conversion of SQL values to JSON.
#include "core/engine/types/json/json.h"

#include <algorithm>
#include <cstdlib>

#include "core/engine/types/geometry/wkb.h"
#include "core/engine/types/json/geojson.h"
#include "core/engine/types/json/json_view.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::types {
namespace {

auto LowerMember(auto& members, std::string_view key) {
  return std::lower_bound(members.begin(), members.end(), key,
                          [](const auto& member, std::string_view wanted) {
                            return JsonKeyLess(member.first, wanted);
                          });
}

Json JsonWithInteger(Json::Type type, int64_t integer) {
  Json json = Json::Typed(type);
  json.integer = integer;
  return json;
}

JsonField FieldOfBytes(const DataType& type) {
  switch (type.id) {
    case TypeId::kVarbinary:
    case TypeId::kVarchar:
      return JsonField::kVarchar;
    case TypeId::kTinyBlob:
      return JsonField::kTinyBlob;
    case TypeId::kMediumBlob:
      return JsonField::kMediumBlob;
    case TypeId::kLongBlob:
      return JsonField::kLongBlob;
    default:
      return static_cast<JsonField>(WireMetadataOf(type, nullptr, true).type);
  }
}

Json OpaqueJson(std::string_view bytes, const DataType& type) {
  Json json = JsonWithInteger(Json::Type::kOpaque, static_cast<int>(FieldOfBytes(type)));
  json.text = bytes;
  return json;
}

/// Converts a DATETIME or TIMESTAMP. A TIMESTAMP is stored in the session's time zone and is not
/// converted again when it is read.
Json DatetimeJson(const Value& value, const DataType& type, const ConversionContext& context) {
  return JsonWithInteger(
      type.id == TypeId::kTimestamp ? Json::Type::kTimestamp : Json::Type::kDatetime,
      LocalDatetime(value, type, context));
}

}  // namespace

Json Json::Typed(Type type) {
  Json json;
  json.type = type;
  return json;
}

Json::Json() = default;
Json::Json(const Json& other) = default;
Json::Json(Json&& other) noexcept = default;
Json& Json::operator=(const Json& other) = default;
Json& Json::operator=(Json&& other) noexcept = default;
Json::~Json() = default;

Json Json::Bool(bool value) { return JsonWithInteger(Type::kBool, value); }

Json Json::String(std::string_view value) {
  Json json = Typed(Type::kString);
  json.text = value;
  return json;
}

Json Json::Int(int64_t value) { return JsonWithInteger(Type::kInt, value); }

double Json::AsDouble() const {
  switch (type) {
    case Type::kBool:
    case Type::kInt:
      return static_cast<double>(integer);
    case Type::kUint:
      return static_cast<double>(static_cast<uint64_t>(integer));
    case Type::kDouble:
      return real;
    default:
      return std::strtod(text.c_str(), nullptr);
  }
}

const Json* Json::Member(std::string_view key) const {
  const auto found = LowerMember(members, key);
  return found != members.end() && found->first == key ? &found->second : nullptr;
}

Json* Json::Member(std::string_view key) {
  return const_cast<Json*>(std::as_const(*this).Member(key));
}

void Json::SetMember(std::string_view key, Json value) {
  const auto found = LowerMember(members, key);
  if (found != members.end() && found->first == key) {
    found->second = std::move(value);
  } else {
    members.emplace(found, std::string(key), std::move(value));
  }
}

bool Json::RemoveMember(std::string_view key) {
  const auto found = LowerMember(members, key);
  if (found == members.end() || found->first != key) return false;
  members.erase(found);
  return true;
}

void Json::WrapAsArray() {
  if (type == Type::kArray) return;
  Json array = Array();
  array.items.push_back(std::move(*this));
  *this = std::move(array);
}

Json ToJson(const Value& value, const DataType& type, const ConversionContext& context) {
  switch (value.kind()) {
    case ValueKind::kNull:
      return Json();
    case ValueKind::kInt:
      if (type.id == TypeId::kYear) return JsonWithInteger(Json::Type::kUint, value.int_value());
      return type.is_boolean ? Json::Bool(value.int_value() != 0) : Json::Int(value.int_value());
    case ValueKind::kUint:
      if (type.id == TypeId::kBit) break;
      return JsonWithInteger(Json::Type::kUint, value.int_value());
    case ValueKind::kDouble: {
      Json json = Json::Typed(Json::Type::kDouble);
      json.real = value.double_value();
      return json;
    }
    case ValueKind::kDecimal: {
      Json json = Json::Typed(Json::Type::kDecimal);
      json.text = ToText(value, type, context);
      return json;
    }
    case ValueKind::kJson:
      return JsonView(value.bytes()).ToTree();
    case ValueKind::kDate:
      return JsonWithInteger(Json::Type::kDate, value.int_value());
    case ValueKind::kTime:
      return JsonWithInteger(Json::Type::kTime, value.int_value());
    case ValueKind::kDatetime:
      return DatetimeJson(value, type, context);
    case ValueKind::kString:
      break;
  }
  if (type.id == TypeId::kGeometry) {
    uint32_t srid;
    geometry::Geometry shape;
    if (geometry::ParseValue(value.bytes(), &srid, &shape)) return geometry::ToGeoJson(shape);
  }
  const bool has_bytes =
      value.is_string() && type.collation != nullptr && type.collation->IsBinary();
  if (has_bytes || type.id == TypeId::kBit) return OpaqueJson(ToText(value, type, context), type);
  return Json::String(ToTextIn(value, type, kUtf8mb4Charset, context));
}

Value ToJsonValue(const Value& value, const DataType& type, const ConversionContext& context) {
  if (value.kind() == ValueKind::kJson) return value;
  return JsonValue(ToJson(value, type, context), context.arena);
}

}  // namespace sixfold::types

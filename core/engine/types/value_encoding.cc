#include "core/engine/types/value_encoding.h"

#include <array>

#include "core/engine/types/metadata.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::types {
namespace {

constexpr std::array kTypeFlags = {&DataType::is_unsigned, &DataType::zerofill, &DataType::nullable,
                                   &DataType::is_boolean};

constexpr uint32_t kMaxBitTypeLength = 64;
constexpr uint32_t kMaxZerofillWidth = 255;

/// Returns false if `type` lacks its members, or has a length that no such type can have.
bool IsPossibleType(const DataType& type) {
  if ((type.id == TypeId::kEnum || type.id == TypeId::kSet) && type.members == nullptr)
    return false;
  if (type.id == TypeId::kBit) return type.length <= kMaxBitTypeLength;
  return !type.zerofill || DisplayLength(type) <= kMaxZerofillWidth;
}

std::optional<Value> ParseDecimalValue(std::string_view digits, Arena* arena) {
  auto* decimal = arena->New<Decimal>();
  size_t consumed = 0;
  Decimal::FromString(digits, decimal, &consumed);
  if (consumed == 0 || consumed != digits.size()) return std::nullopt;
  return Value::DecimalRef(decimal);
}

std::optional<Value> ReadValueOfKind(ValueKind kind, ByteReader& in, Arena* arena) {
  switch (kind) {
    case ValueKind::kNull:
      return Value::Null();
    case ValueKind::kInt:
      return Value::Int(in.Fixed<int64_t>());
    case ValueKind::kUint:
      return Value::Uint(in.Fixed<uint64_t>());
    case ValueKind::kDouble:
      return Value::Double(in.Fixed<double>());
    case ValueKind::kDate:
      return Value::Date(in.Fixed<int64_t>());
    case ValueKind::kTime:
      return Value::Time(in.Fixed<int64_t>());
    case ValueKind::kDatetime:
      return Value::Datetime(in.Fixed<int64_t>());
    case ValueKind::kDecimal:
      return ParseDecimalValue(in.LengthPrefixed(), arena);
    case ValueKind::kJson:
      return Value::Json(in.LengthPrefixed());
    case ValueKind::kString: {
      const auto enum_index = static_cast<uint16_t>(in.Varint());
      return Value::String(in.LengthPrefixed(), enum_index);
    }
  }
  return std::nullopt;
}

}  // namespace

void PutValue(std::string* out, const Value& value) {
  PutFixed(out, value.kind());
  switch (value.kind()) {
    case ValueKind::kNull:
      return;
    case ValueKind::kDouble:
      return PutFixed(out, value.double_value());
    case ValueKind::kDecimal:
      return PutLengthPrefixed(out, value.decimal().ToString());
    case ValueKind::kString:
      PutVarint(out, value.enum_index());
      return PutLengthPrefixed(out, value.bytes());
    case ValueKind::kJson:
      return PutLengthPrefixed(out, value.bytes());
    default:
      return PutFixed(out, value.int_value());
  }
}

StatusOr<Value> ReadValue(ByteReader& in, Arena* arena) {
  const std::optional<Value> value = ReadValueOfKind(in.Fixed<ValueKind>(), in, arena);
  if (!value || !in.ok()) return InvalidArgument("a value is malformed");
  return *value;
}

void PutType(std::string* out, const DataType& type) {
  PutFixed(out, type.id);
  PutFlagBits(out, type, kTypeFlags);
  PutFixed(out, type.precision);
  PutFixed(out, type.scale);
  PutFixed(out, type.length);
  PutFixed(out, type.collation == nullptr ? uint16_t{0} : type.collation->id);
  PutVarint(out, type.members == nullptr ? 0 : type.members->size());
  if (type.members == nullptr) return;
  for (const std::string& member : *type.members) PutLengthPrefixed(out, member);
}

StatusOr<DataType> ReadType(ByteReader& in) {
  DataType type;
  type.id = in.Fixed<TypeId>();
  ReadFlagBits(in, type, kTypeFlags);
  type.precision = in.Fixed<uint8_t>();
  type.scale = in.Fixed<uint8_t>();
  type.length = in.Fixed<uint32_t>();
  const auto collation = in.Fixed<uint16_t>();
  if (collation != 0) type.collation = FindCollation(collation);
  std::vector<std::string> members;
  for (uint64_t left = in.Varint(); left > 0 && in.ok(); --left)
    members.emplace_back(in.LengthPrefixed());
  if (!members.empty())
    type.members = std::make_shared<const std::vector<std::string>>(std::move(members));
  const bool is_known =
      type.id <= TypeId::kGeometry && (collation == 0 || type.collation != nullptr);
  if (!in.ok() || !is_known || !IsPossibleType(type))
    return InvalidArgument("a data type is malformed");
  return type;
}

}  // namespace sixfold::types

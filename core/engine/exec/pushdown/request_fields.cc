#include "core/engine/exec/pushdown/request_fields.h"

#include <cmath>

#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec::pushdown {
namespace {

using types::TypeId;
using types::ValueKind;

constexpr uint32_t kMaxDisplayWidth = 255;
constexpr uint32_t kMaxFractionalDigits = 6;
constexpr uint32_t kMaxRealScale = 31;
constexpr size_t kMaxEnumMembers = 65'535, kMaxSetMembers = 64, kMaxBits = 64;

bool HasMembers(const types::DataType& type, size_t max) {
  return type.collation != nullptr && type.members != nullptr && type.members->size() <= max;
}

bool IsWellFormedNumber(const types::DataType& type) {
  if (type.collation != nullptr || type.length > kMaxDisplayWidth) return false;
  if (type.id != TypeId::kDecimal) return type.scale <= kMaxRealScale;
  return type.precision > 0 && type.precision <= types::Decimal::kMaxPrecision &&
         type.scale <= std::min<int>(type.precision, types::Decimal::kMaxScale);
}

}  // namespace

bool IsWellFormedType(const types::DataType& type) {
  if (type.id == TypeId::kEnum) return HasMembers(type, kMaxEnumMembers);
  if (type.id == TypeId::kSet) return HasMembers(type, kMaxSetMembers);
  if (type.members != nullptr) return false;
  if (type.IsString()) return type.collation != nullptr;
  if (type.IsNumeric()) return IsWellFormedNumber(type);
  if (type.IsTemporal()) return type.collation == nullptr && type.scale <= kMaxFractionalDigits;
  if (type.id == TypeId::kBit) return type.length > 0 && type.length <= kMaxBits;
  return true;
}

bool IsPushableConstant(const types::Value& value, const types::DataType& type) {
  if (!IsWellFormedType(type) || type.id > TypeId::kBit) return false;
  switch (value.kind()) {
    case ValueKind::kNull:
      return true;
    case ValueKind::kInt:
    case ValueKind::kUint:
      return type.IsInteger() || type.id == TypeId::kYear || type.id == TypeId::kBit;
    case ValueKind::kDouble:
      return (type.id == TypeId::kFloat || type.id == TypeId::kDouble) &&
             std::isfinite(value.double_value());
    case ValueKind::kDecimal:
      return type.id == TypeId::kDecimal;
    case ValueKind::kString:
      return type.IsString() && value.enum_index() == 0;
    case ValueKind::kDate:
      return type.id == TypeId::kDate;
    case ValueKind::kTime:
      return type.id == TypeId::kTime;
    case ValueKind::kDatetime:
      return type.id == TypeId::kDatetime || type.id == TypeId::kTimestamp;
    case ValueKind::kJson:
      return false;
  }
  return false;
}

bool AreIdenticalTypes(const types::DataType& a, const types::DataType& b) {
  std::string first, second;
  types::PutType(&first, a);
  types::PutType(&second, b);
  return first == second;
}

types::DataType TakeType(ByteReader& in) {
  StatusOr<types::DataType> type = types::ReadType(in);
  Require(type.ok() && IsWellFormedType(*type), "a data type is malformed");
  return *std::move(type);
}

uint64_t TakeNumber(ByteReader& in, uint64_t max) {
  const uint64_t number = in.Varint();
  Require(in.ok() && number <= max, "a number is missing or out of range");
  return number;
}

}  // namespace sixfold::exec::pushdown

#include "core/engine/plan/expression/user_variable.h"

#include <algorithm>

#include "core/engine/types/metadata.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {
namespace {

using types::DataType;
using types::TypeId;

constexpr uint32_t kLongestVariable = 16777215;

DataType Text(uint64_t length, const types::Collation* collation) {
  constexpr uint64_t kVarcharBytes = 65535, kMediumBytes = 16777215;
  if (collation == nullptr) collation = &types::kBinaryCollation;
  const uint64_t bytes = length * collation->charset->mbmaxlen;
  const bool is_binary = collation->IsBinary();
  DataType type{.collation = collation};
  // Stay just below the maximum length, by which IsStoredLargeObject() recognizes a table column.
  type.length = static_cast<uint32_t>(std::min<uint64_t>(length, UINT32_MAX - 1));
  if (bytes <= kVarcharBytes) {
    type.id = is_binary ? TypeId::kVarbinary : TypeId::kVarchar;
  } else if (bytes <= kMediumBytes) {
    type.id = is_binary ? TypeId::kMediumBlob : TypeId::kMediumText;
  } else {
    type.id = is_binary ? TypeId::kLongBlob : TypeId::kLongText;
  }
  return type;
}

}  // namespace

DataType VariableType(const DataType& type, const types::Collation* dates) {
  DataType stored;
  if (type.id == TypeId::kNull) return type;
  if (type.IsInteger() || type.id == TypeId::kYear || type.id == TypeId::kBit) {
    stored.id = TypeId::kBigInt;
    stored.is_unsigned = type.is_unsigned || type.id == TypeId::kBit;
    stored.length = types::DisplayLength(type);
  } else if (type.id == TypeId::kFloat || type.id == TypeId::kDouble) {
    stored = {.id = TypeId::kDouble, .scale = types::kNotFixedDecimals, .length = 23};
  } else if (type.id == TypeId::kDecimal) {
    stored = type;
    stored.is_unsigned = stored.zerofill = false;
  } else if (type.id == TypeId::kGeometry) {
    stored = Text(UINT32_MAX, &types::kBinaryCollation);
  } else if (type.id == TypeId::kJson) {
    stored = Text(UINT32_MAX, &types::kUtf8mb4Bin);
  } else {
    stored = Text(types::TextLengthOf(type), type.IsTemporal() ? dates : type.collation);
  }
  stored.nullable = type.nullable;
  return stored;
}

DataType VariableResultType(const DataType& type) {
  constexpr uint32_t kLongestUnset = 16383;
  DataType any = type;
  any.nullable = true;
  if (type.id == TypeId::kNull) any = Text(kLongestUnset, type.collation);
  if (type.id == TypeId::kBigInt) any.length = 21;
  if (type.id == TypeId::kDecimal) {
    any.precision = 65;
    any.scale = 30;
  }
  if (type.IsString()) any = Text(kLongestVariable, type.collation);
  return any;
}

}  // namespace sixfold::plan

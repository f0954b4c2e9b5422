#include "core/engine/exec/ddl/table/row_bytes.h"

#include "core/engine/types/metadata.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

using catalog::ColumnDef;
using types::TypeId;

uint64_t ColumnBytes(const types::DataType& type) {
  constexpr uint64_t kPointerBytes = 8;
  const uint64_t fraction_bytes = type.IsTemporal() ? (type.scale + 1) / 2 : 0;
  const uint64_t members = type.members ? type.members->size() : 1;
  switch (type.id) {
    case TypeId::kTinyInt:
    case TypeId::kYear:
      return 1;
    case TypeId::kEnum:
      return members > UINT8_MAX ? 2 : 1;
    case TypeId::kSet:
      return members > 32 ? 8 : (members + 7) / 8;
    case TypeId::kDecimal:
      return types::Decimal::EncodedBytes(type.precision, type.scale);
    case TypeId::kSmallInt:
      return 2;
    case TypeId::kMediumInt:
    case TypeId::kDate:
    case TypeId::kTime:
      return 3 + fraction_bytes;
    case TypeId::kInt:
    case TypeId::kFloat:
    case TypeId::kTimestamp:
      return 4 + fraction_bytes;
    case TypeId::kBigInt:
    case TypeId::kDouble:
      return 8;
    case TypeId::kDatetime:
      return 5 + fraction_bytes;
    case TypeId::kJson:
    case TypeId::kGeometry:
      return kPointerBytes + 4;
    default:
      break;
  }
  if (!type.IsString()) return (type.length + 7) / 8;
  if (types::IsLargeObject(type)) {
    uint64_t length_bytes = 1;
    while (length_bytes < 4 && types::LargeObjectBytes(type.id) >> (8 * length_bytes) != 0)
      ++length_bytes;
    return kPointerBytes + length_bytes;
  }
  const uint64_t bytes = uint64_t{type.length} * BytesPerCharacter(type);
  const bool fixed = type.id == TypeId::kChar || type.id == TypeId::kBinary;
  return bytes + (fixed ? 0 : bytes > 255 ? 2 : 1);
}

uint32_t BytesPerCharacter(const types::DataType& type) {
  return type.collation != nullptr ? type.collation->charset->mbmaxlen : 1;
}

uint64_t RowBytes(std::span<const ColumnDef> columns) {
  uint64_t bytes = 0, nullable = 0;
  for (const ColumnDef& column : columns) {
    bytes += ColumnBytes(column.type);
    nullable += column.type.nullable ? 1 : 0;
  }
  return bytes + (nullable + 7) / 8;
}

}  // namespace sixfold::exec

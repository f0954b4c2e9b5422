#include "core/exec/ddl/table/row_bytes.h"

#include "core/types/metadata.h"
#include "core/types/text/charset.h"
#include "core/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using types::TypeId;

/// Returns the bytes that a column counts toward MySQL's row size. A large object counts only its
/// length and a pointer.
uint64_t ColumnBytes(const types::DataType& type) {
  constexpr uint64_t kPointerBytes = 8;
  switch (type.id) {
    case TypeId::kTinyInt:
    case TypeId::kYear:
    case TypeId::kEnum:
    case TypeId::kSet:
      return 1;
    case TypeId::kSmallInt:
      return 2;
    case TypeId::kMediumInt:
    case TypeId::kDate:
    case TypeId::kTime:
      return 3;
    case TypeId::kInt:
    case TypeId::kFloat:
    case TypeId::kTimestamp:
      return 4;
    case TypeId::kBigInt:
    case TypeId::kDouble:
      return 8;
    case TypeId::kDatetime:
      return 5;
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

}  // namespace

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

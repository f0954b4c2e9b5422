#include "core/rds/data_api/column_types.h"

#include <mysql.h>

#include <algorithm>

namespace sixfold::rds {
namespace {

constexpr unsigned kUtf8BytesPerCharacter = 4;
constexpr unsigned kUnspecifiedDecimals = 31;

struct ColumnType {
  std::string_view name;
  int jdbc_type;  // A constant of java.sql.Types.
  FieldKind kind;
};

ColumnType StringType(const ResultColumn& column) {
  if ((column.flags & (ENUM_FLAG | SET_FLAG)) != 0) return {"CHAR", 1, FieldKind::kString};
  if (column.type == MYSQL_TYPE_STRING)
    return column.binary ? ColumnType{"BINARY", -2, FieldKind::kBlob}
                         : ColumnType{"CHAR", 1, FieldKind::kString};
  if (column.type == MYSQL_TYPE_VAR_STRING || column.type == MYSQL_TYPE_VARCHAR)
    return column.binary ? ColumnType{"VARBINARY", -3, FieldKind::kBlob}
                         : ColumnType{"VARCHAR", 12, FieldKind::kString};
  return column.binary ? ColumnType{"BLOB", -4, FieldKind::kBlob}
                       : ColumnType{"TEXT", -1, FieldKind::kString};
}

ColumnType TypeOfColumn(const ResultColumn& column) {
  static constexpr std::pair<unsigned, ColumnType> kTypes[] = {
      {MYSQL_TYPE_TINY, {"TINYINT", -6, FieldKind::kLong}},
      {MYSQL_TYPE_SHORT, {"SMALLINT", 5, FieldKind::kLong}},
      {MYSQL_TYPE_INT24, {"MEDIUMINT", 4, FieldKind::kLong}},
      {MYSQL_TYPE_LONG, {"INT", 4, FieldKind::kLong}},
      {MYSQL_TYPE_LONGLONG, {"BIGINT", -5, FieldKind::kLong}},
      {MYSQL_TYPE_FLOAT, {"FLOAT", 7, FieldKind::kDouble}},
      {MYSQL_TYPE_DOUBLE, {"DOUBLE", 8, FieldKind::kDouble}},
      {MYSQL_TYPE_NEWDECIMAL, {"DECIMAL", 3, FieldKind::kDecimal}},
      {MYSQL_TYPE_BIT, {"BIT", -7, FieldKind::kBlob}},
      {MYSQL_TYPE_DATE, {"DATE", 91, FieldKind::kString}},
      {MYSQL_TYPE_YEAR, {"YEAR", 91, FieldKind::kString}},
      {MYSQL_TYPE_TIME, {"TIME", 92, FieldKind::kString}},
      {MYSQL_TYPE_DATETIME, {"DATETIME", 93, FieldKind::kString}},
      {MYSQL_TYPE_TIMESTAMP, {"TIMESTAMP", 93, FieldKind::kString}},
      {MYSQL_TYPE_JSON, {"JSON", -1, FieldKind::kString}},
      {MYSQL_TYPE_GEOMETRY, {"GEOMETRY", -2, FieldKind::kBlob}},
      {MYSQL_TYPE_NULL, {"NULL", 0, FieldKind::kString}},
  };
  // BOOLEAN is a synonym for TINYINT(1).
  if ((column.type == MYSQL_TYPE_TINY || column.type == MYSQL_TYPE_BIT) && column.length == 1)
    return {"BIT", -7, FieldKind::kBoolean};
  for (const auto& [type, description] : kTypes)
    if (type == column.type) return description;
  return StringType(column);
}

/// Returns the number of digits or characters.
uint64_t PrecisionOf(const ResultColumn& column, FieldKind kind, bool is_signed) {
  if (kind == FieldKind::kDecimal) return column.length - (column.decimals > 0) - is_signed;
  return std::min<uint64_t>(column.length / (column.binary ? 1 : kUtf8BytesPerCharacter),
                            INT32_MAX);
}

}  // namespace

FieldKind FieldKindOf(const ResultColumn& column) { return TypeOfColumn(column).kind; }

Json ColumnMetadata(const ResultColumn& column) {
  const ColumnType type = TypeOfColumn(column);
  const bool is_number = type.kind == FieldKind::kLong || type.kind == FieldKind::kDouble ||
                         type.kind == FieldKind::kDecimal;
  const bool is_signed = is_number && (column.flags & UNSIGNED_FLAG) == 0;
  const bool is_text = type.kind == FieldKind::kString && !column.binary;
  return {{"name", column.name.empty() ? column.label : column.name},
          {"type", type.jdbc_type},
          {"typeName", std::string(type.name) + (is_number && !is_signed ? " UNSIGNED" : "")},
          {"label", column.label},
          {"schemaName", ""},  // JDBC calls a MySQL database a catalog.
          {"tableName", column.table},
          {"isAutoIncrement", (column.flags & AUTO_INCREMENT_FLAG) != 0},
          {"isSigned", is_signed},
          {"isCurrency", false},
          {"isCaseSensitive",
           type.kind == FieldKind::kBlob || (is_text && (column.flags & BINARY_FLAG) != 0)},
          {"nullable", (column.flags & NOT_NULL_FLAG) != 0 ? 0 : 1},
          {"precision", PrecisionOf(column, type.kind, is_signed)},
          {"scale", is_number && column.decimals < kUnspecifiedDecimals ? column.decimals : 0},
          {"arrayBaseColumnType", 0}};
}

}  // namespace sixfold::rds

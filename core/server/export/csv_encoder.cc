#include "core/server/export/csv_encoder.h"

#include <fmt/format.h>

#include <iterator>

#include "core/base/bytes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/format.h"
#include "core/engine/types/geometry/wkb.h"
#include "core/engine/types/geometry/wkt.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::server {
namespace {

using types::TypeId;

constexpr int kMaxAthenaPrecision = 38;

bool IsCsvNumber(const types::DataType& type) {
  return type.IsNumeric() || type.id == TypeId::kBit;
}

bool IsCsvBinary(const types::DataType& type) {
  const bool has_bytes = type.IsString() || type.id == TypeId::kEnum || type.id == TypeId::kSet;
  return has_bytes && (type.collation == nullptr || type.collation->IsBinary());
}

void AppendCsvQuoted(std::string_view text, std::string* out) {
  out->push_back('"');
  for (size_t quote = text.find('"'); quote != text.npos; quote = text.find('"')) {
    out->append(text.substr(0, quote + 1)).push_back('"');
    text.remove_prefix(quote + 1);
  }
  out->append(text).push_back('"');
}

/// Appends a number without ZEROFILL. A floating-point number gets the shortest digits that
/// identify it, whereas a query shows only six digits of a FLOAT.
void AppendCsvNumber(const types::Value& value, const types::DataType& type, std::string* out) {
  const auto append = [out](auto number) {
    fmt::format_to(std::back_inserter(*out), "{}", number);
  };
  if (type.id == TypeId::kDecimal) return value.decimal().Rounded(type.scale).AppendTo(out);
  if (type.id == TypeId::kFloat) return append(static_cast<float>(value.double_value()));
  if (type.id == TypeId::kDouble) return append(value.double_value());
  if (value.kind() == types::ValueKind::kUint) return append(value.uint_value());
  append(value.int_value());
}

std::string ExtendedWkt(std::string_view bytes) {
  uint32_t srid = 0;
  geometry::Geometry shape;
  if (!geometry::ParseValue(bytes, &srid, &shape))
    throw MakeError(ErrorCode::kCantCreateGeometryObject);
  const std::string text = geometry::PrintWkt(shape);
  return srid == 0 ? text : fmt::format("SRID={};{}", srid, text);
}

}  // namespace

std::string AthenaTypeOf(const types::DataType& type) {
  switch (type.id) {
    case TypeId::kTinyInt:
      return type.is_unsigned ? "smallint" : "tinyint";
    case TypeId::kSmallInt:
      return type.is_unsigned ? "int" : "smallint";
    case TypeId::kMediumInt:
    case TypeId::kYear:
      return "int";
    case TypeId::kInt:
      return type.is_unsigned ? "bigint" : "int";
    case TypeId::kBigInt:
      return type.is_unsigned ? "decimal(20,0)" : "bigint";
    case TypeId::kBit:
      return type.length == 64 ? "decimal(20,0)" : "bigint";
    case TypeId::kFloat:
      return "float";
    case TypeId::kDouble:
      return "double";
    case TypeId::kDecimal:
      if (type.precision > kMaxAthenaPrecision) return "string";
      return fmt::format("decimal({},{})", type.precision, type.scale);
    case TypeId::kDate:
      return "date";
    case TypeId::kDatetime:
    case TypeId::kTimestamp:
      return "timestamp";
    default:
      return "string";
  }
}

std::string_view CsvFormOf(const types::DataType& type) {
  switch (type.id) {
    case TypeId::kJson:
      return "json";
    case TypeId::kGeometry:
      return "ewkt";
    case TypeId::kDate:
      return "date";
    case TypeId::kTime:
      return "time";
    case TypeId::kDatetime:
      return "datetime";
    case TypeId::kTimestamp:
      return "utc_datetime";
    default:
      return IsCsvNumber(type) ? "number" : IsCsvBinary(type) ? "hex" : "text";
  }
}

CsvEncoder::CsvEncoder(const catalog::TableDef& table, std::string null_text)
    : table_(table), null_text_(std::move(null_text)) {
  for (uint32_t ordinal = 0; ordinal < table.columns.size(); ++ordinal)
    if (!table.columns[ordinal].hidden) columns_.push_back(ordinal);
}

void CsvEncoder::AppendHeader(std::string* out) const {
  for (size_t i = 0; i < columns_.size(); ++i) {
    if (i != 0) out->push_back(',');
    AppendCsvQuoted(table_.columns[columns_[i]].name, out);
  }
  out->push_back('\n');
}

void CsvEncoder::AppendRow(const types::RowBatch& batch, uint32_t row, std::string* out) {
  for (uint32_t i = 0; i < columns_.size(); ++i) {
    if (i != 0) out->push_back(',');
    AppendValue(batch.at(i, row), table_.columns[columns_[i]].type, out);
  }
  out->push_back('\n');
}

void CsvEncoder::AppendValue(const types::Value& value, const types::DataType& type,
                             std::string* out) {
  if (value.is_null())
    out->append(null_text_);
  else if (IsCsvNumber(type))
    AppendCsvNumber(value, type, out);
  else
    AppendCsvQuoted(TextOf(value, type), out);
}

std::string_view CsvEncoder::TextOf(const types::Value& value, const types::DataType& type) {
  text_.clear();
  if (type.id == TypeId::kGeometry) {
    // ALTER TABLE fills a new NOT NULL column with empty values.
    if (!value.bytes().empty()) text_ = ExtendedWkt(value.bytes());
  } else if (!value.is_string()) {
    types::AppendText(value, type, types::TimeZone::Utc(), &text_);
  } else if (IsCsvBinary(type)) {
    text_ = ToUpperHex(value.bytes());
  } else if (type.collation->charset->IsUtf8()) {
    return value.bytes();
  } else {
    replaced_characters_ += types::ConvertCharset(value.bytes(), *type.collation->charset,
                                                  types::kUtf8mb4Charset, &text_);
  }
  return text_;
}

}  // namespace sixfold::server

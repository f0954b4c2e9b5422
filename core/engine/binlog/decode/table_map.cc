#include "core/engine/binlog/decode/table_map.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "core/engine/binlog/decode/event_reader.h"
#include "core/engine/binlog/event.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::binlog {
namespace {

constexpr uint64_t kMaxSourceColumns = 4096;

uint32_t MetadataInRange(uint32_t value, uint32_t lowest, uint32_t highest) {
  if (value < lowest || value > highest) ThrowCorruptEvent("the size of a column is out of range");
  return value;
}

/// Reads the metadata that CHAR, ENUM and SET share. Its first byte is the real type, in which two
/// inverted bits extend the length in the second byte.
SourceColumn ReadFixedStringColumn(EventReader& metadata) {
  const uint32_t first = metadata.Byte(), length = metadata.Byte();
  const auto type = static_cast<SourceType>(first | 0x30);
  if (type == SourceType::kEnum) return {type, MetadataInRange(length, 1, 2)};
  if (type == SourceType::kSet) return {type, MetadataInRange(length, 1, 8)};
  return {SourceType::kChar, length | ((first & 0x30) ^ 0x30) << 4};
}

SourceColumn ReadDecimalColumn(EventReader& metadata) {
  const uint32_t precision = MetadataInRange(metadata.Byte(), 1, types::Decimal::kMaxPrecision);
  const uint32_t scale = MetadataInRange(metadata.Byte(), 0, precision);
  return {SourceType::kDecimal, precision, static_cast<uint8_t>(scale)};
}

/// Returns nullopt for an unknown type, after which the rest of the metadata cannot be read.
std::optional<SourceColumn> ReadSourceColumn(SourceType type, EventReader& metadata) {
  switch (type) {
    case SourceType::kTiny:
    case SourceType::kShort:
      return SourceColumn{type, type == SourceType::kTiny ? 1u : 2u};
    case SourceType::kInt24:
    case SourceType::kLong:
      return SourceColumn{type, type == SourceType::kInt24 ? 3u : 4u};
    case SourceType::kLongLong:
      return SourceColumn{type, 8};
    case SourceType::kYear:
    case SourceType::kDate:
    case SourceType::kOldTime:
    case SourceType::kOldDatetime:
    case SourceType::kOldTimestamp:
      return SourceColumn{type};
    case SourceType::kFloat:
    case SourceType::kDouble:
      return SourceColumn{type, metadata.Byte()};
    case SourceType::kTime:
    case SourceType::kDatetime:
    case SourceType::kTimestamp:
      return SourceColumn{type, 0, static_cast<uint8_t>(MetadataInRange(metadata.Byte(), 0, 6))};
    case SourceType::kVarchar:
      return SourceColumn{type, metadata.Fixed<uint16_t>()};
    case SourceType::kBit: {
      const uint32_t bits = metadata.Byte();
      return SourceColumn{type, MetadataInRange(bits + metadata.Byte() * 8u, 1, 64)};
    }
    case SourceType::kBlob:
    case SourceType::kJson:
    case SourceType::kGeometry:
      return SourceColumn{type, MetadataInRange(metadata.Byte(), 1, 4)};
    case SourceType::kDecimal:
      return ReadDecimalColumn(metadata);
    case SourceType::kChar:
      return ReadFixedStringColumn(metadata);
    default:
      return std::nullopt;
  }
}

bool IsDecodable(const SourceColumn& column) {
  return column.scale <= types::Decimal::kMaxScale;  // MariaDB allows a scale of 38.
}

std::string ReadMappedName(EventReader& in) {
  std::string name(in.ShortString());
  if (name.empty() || name.contains('\0') || in.Byte() != 0)
    ThrowCorruptEvent("the name of a table is not valid");
  return name;
}

/// Reads the optional fields of a Table_map event. Each covers the columns of certain types.
class ColumnDetailsReader {
 public:
  explicit ColumnDetailsReader(const SourceTable& table)
      : table_(table), details_(table.columns.size()) {}

  void Read(TableMapField field, EventReader in) {
    if (field == TableMapField::kSignedness) ReadSignedness(in);
    if (field == TableMapField::kDefaultCollation || field == TableMapField::kColumnCollations)
      ReadCollations(in, field == TableMapField::kDefaultCollation);
    if (field == TableMapField::kSetMembers) ReadMembers(in, SourceType::kSet);
    if (field == TableMapField::kEnumMembers) ReadMembers(in, SourceType::kEnum);
    if (field != TableMapField::kColumnNames) return;
    for (ColumnDetails& column : details_) column.name = in.Bytes(in.Packed());
  }

  std::vector<ColumnDetails> Take() { return std::move(details_); }

 private:
  /// Returns the columns of the given types, up to the first column of the type `ambiguous`, which
  /// some servers count and others do not.
  std::vector<ColumnDetails*> Select(std::initializer_list<SourceType> types,
                                     std::optional<SourceType> ambiguous = {}) {
    std::vector<ColumnDetails*> selected;
    for (size_t c = 0; c < details_.size() && table_.columns[c].type != ambiguous; ++c) {
      if (std::ranges::contains(types, table_.columns[c].type)) selected.push_back(&details_[c]);
    }
    return selected;
  }

  void ReadSignedness(EventReader in) {
    using enum SourceType;
    const auto columns =
        Select({kTiny, kShort, kInt24, kLong, kLongLong, kFloat, kDouble, kDecimal}, kYear);
    const std::string_view bits = in.Bitmap(columns.size());
    // In this bitmap, the highest bit of a byte comes first.
    for (size_t i = 0; i < columns.size(); ++i) columns[i]->is_unsigned = IsBitSet(bits, i ^ 7);
  }

  /// Reads a collation for each column, or a default that is followed by its exceptions.
  void ReadCollations(EventReader in, bool has_default) {
    using enum SourceType;
    const auto columns = Select({kChar, kVarchar, kBlob}, kGeometry);
    const uint64_t common = has_default ? in.Packed() : 0;
    for (ColumnDetails* column : columns) column->collation = has_default ? common : in.Packed();
    while (has_default && !in.empty()) {
      const uint64_t index = in.Packed(), collation = in.Packed();
      if (index < columns.size()) columns[index]->collation = collation;
    }
  }

  void ReadMembers(EventReader in, SourceType type) {
    for (ColumnDetails* column : Select({type})) {
      for (uint64_t count = in.Packed(); count > 0; --count)
        column->members.push_back(in.Bytes(in.Packed()));
    }
  }

  const SourceTable& table_;
  std::vector<ColumnDetails> details_;
};

}  // namespace

SourceTable DecodeTableMap(std::string_view body) {
  EventReader in(body);
  SourceTable table;
  table.id = in.LittleEndian(6);
  table.has_generated_primary_key = (in.Fixed<uint16_t>() & kTableHasGeneratedPrimaryKey) != 0;
  table.schema = ReadMappedName(in);
  table.name = ReadMappedName(in);
  const std::string_view codes = in.Bytes(in.Packed());
  if (codes.empty() || codes.size() > kMaxSourceColumns)
    ThrowCorruptEvent("the number of columns is out of range");
  EventReader metadata(in.Bytes(in.Packed()));
  in.Bitmap(codes.size());  // The columns that can be NULL.
  table.optional_metadata = in.rest();
  table.columns.reserve(codes.size());
  for (const char code : codes) {
    const auto column = ReadSourceColumn(static_cast<SourceType>(code), metadata);
    if (!column || !IsDecodable(*column)) {
      table.unsupported = fmt::format("column {} has a type that is not supported (type code {})",
                                      table.columns.size(), static_cast<uint8_t>(code));
      break;
    }
    table.columns.push_back(*column);
  }
  return table;
}

std::vector<ColumnDetails> DecodeColumnDetails(const SourceTable& table) {
  ColumnDetailsReader reader(table);
  for (EventReader in(table.optional_metadata); !in.empty();) {
    const auto field = static_cast<TableMapField>(in.Byte());
    reader.Read(field, EventReader(in.Bytes(in.Packed())));
  }
  return reader.Take();
}

std::string SourceTypeText(const SourceColumn& column) {
  constexpr std::pair<SourceType, std::string_view> kTexts[] = {
      {SourceType::kTiny, "tinyint"},
      {SourceType::kShort, "smallint"},
      {SourceType::kInt24, "mediumint"},
      {SourceType::kLong, "int"},
      {SourceType::kLongLong, "bigint"},
      {SourceType::kFloat, "float"},
      {SourceType::kDouble, "double"},
      {SourceType::kDecimal, "decimal({0},{1})"},
      {SourceType::kYear, "year"},
      {SourceType::kDate, "date"},
      {SourceType::kTime, "time({1})"},
      {SourceType::kDatetime, "datetime({1})"},
      {SourceType::kTimestamp, "timestamp({1})"},
      {SourceType::kOldTime, "time (5.5 format)"},
      {SourceType::kOldDatetime, "datetime (5.5 format)"},
      {SourceType::kOldTimestamp, "timestamp (5.5 format)"},
      {SourceType::kChar, "char({0}(bytes))"},
      {SourceType::kVarchar, "varchar({0}(bytes))"},
      {SourceType::kBit, "bit({0})"},
      {SourceType::kEnum, "enum"},
      {SourceType::kSet, "set"},
      {SourceType::kJson, "json"},
      {SourceType::kGeometry, "geometry"}};
  constexpr std::string_view kBlobs[] = {"tinyblob", "blob", "mediumblob", "longblob"};
  for (const auto& [type, text] : kTexts) {
    if (type == column.type) return fmt::format(fmt::runtime(text), column.size, column.scale);
  }
  return std::string(kBlobs[column.size - 1]);
}

}  // namespace sixfold::binlog

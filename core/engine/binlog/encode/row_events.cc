#include "core/engine/binlog/encode/row_events.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/engine/binlog/encode/column_image.h"
#include "core/engine/binlog/encode/packed_integer.h"
#include "core/engine/catalog/generated_key.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::binlog {
namespace {

using catalog::ColumnDef;
using catalog::TableDef;
using types::TypeId;

constexpr size_t kTableNumberBytes = 6;
constexpr uint16_t kBinaryCollationId = 63;

/// Appends bits to a string, and starts a new byte for the first of them.
class BitAppender {
 public:
  enum class Order { kLowBitFirst, kHighBitFirst };
  BitAppender(Order order, std::string* out) : order_(order), out_(out) {}

  void Append(bool bit) {
    const unsigned shift = count_++ % 8;
    if (shift == 0) out_->push_back(0);
    if (bit) out_->back() |= order_ == Order::kLowBitFirst ? 1 << shift : 0x80 >> shift;
  }

 private:
  const Order order_;
  std::string* const out_;
  unsigned count_ = 0;
};

size_t LoggedColumnCount(const TableDef& table) {
  return std::ranges::count(table.columns, false, &ColumnDef::hidden);
}

/// Appends a field whose contents `append` writes for each column, unless it writes nothing.
template <typename Append>
void AppendColumnsField(const TableDef& table, TableMapField field, std::string* out,
                        Append append) {
  std::string contents;
  BitAppender bits(BitAppender::Order::kHighBitFirst, &contents);
  for (const ColumnDef& column : table.columns) {
    if (!column.hidden) append(column, &contents, bits);
  }
  if (contents.empty()) return;
  PutFixed(out, field);
  PutPackedString(out, contents);
}

void AppendCollationId(const types::DataType& type, std::string* out) {
  PutPackedInteger(out, type.collation == nullptr ? kBinaryCollationId : type.collation->id);
}

void AppendMinimalMetadata(const TableDef& table, std::string* out) {
  AppendColumnsField(table, TableMapField::kSignedness, out,
                     [](const ColumnDef& column, std::string*, BitAppender& bits) {
                       if (column.type.IsNumeric())
                         bits.Append(column.type.is_unsigned || column.type.id == TypeId::kYear);
                     });
  AppendColumnsField(table, TableMapField::kColumnCollations, out,
                     [](const ColumnDef& column, std::string* field, BitAppender&) {
                       if (column.type.IsString()) AppendCollationId(column.type, field);
                     });
  AppendColumnsField(table, TableMapField::kGeometryKinds, out,
                     [](const ColumnDef& column, std::string* field, BitAppender&) {
                       if (column.type.id != TypeId::kGeometry) return;
                       PutPackedInteger(field, static_cast<int>(geometry::KindOf(column.type)));
                     });
}

void AppendMemberNames(const TableDef& table, TypeId id, TableMapField type, std::string* out) {
  AppendColumnsField(table, type, out,
                     [id](const ColumnDef& column, std::string* field, BitAppender&) {
                       if (column.type.id != id) return;
                       PutPackedInteger(field, column.type.members->size());
                       for (const std::string& member : *column.type.members)
                         PutPackedString(field, member);
                     });
}

void AppendPrimaryKey(const TableDef& table, std::string* out) {
  if (table.implicit_row_id || table.indexes.empty()) return;
  const std::vector<catalog::KeyPart>& parts = table.indexes[0].parts;
  const bool has_prefixes = std::ranges::any_of(parts, &catalog::KeyPart::prefix_length);
  std::string field;
  for (const catalog::KeyPart& part : parts) {
    if (table.columns[part.column].hidden) return;
    const auto preceding = std::span(table.columns).first(part.column);
    PutPackedInteger(&field, std::ranges::count(preceding, false, &ColumnDef::hidden));
    if (has_prefixes) PutPackedInteger(&field, part.prefix_length);
  }
  PutFixed(out, has_prefixes ? TableMapField::kPrimaryKeyWithPrefixes : TableMapField::kPrimaryKey);
  PutPackedString(out, field);
}

void AppendFullMetadata(const TableDef& table, std::string* out) {
  AppendColumnsField(table, TableMapField::kColumnNames, out,
                     [](const ColumnDef& column, std::string* field, BitAppender&) {
                       PutPackedString(field, column.name);
                     });
  AppendColumnsField(table, TableMapField::kEnumAndSetCollations, out,
                     [](const ColumnDef& column, std::string* field, BitAppender&) {
                       if (column.type.id == TypeId::kEnum || column.type.id == TypeId::kSet)
                         AppendCollationId(column.type, field);
                     });
  AppendMemberNames(table, TypeId::kSet, TableMapField::kSetMembers, out);
  AppendMemberNames(table, TypeId::kEnum, TableMapField::kEnumMembers, out);
  AppendPrimaryKey(table, out);
  AppendColumnsField(table, TableMapField::kVisibility, out,
                     [](const ColumnDef& column, std::string*, BitAppender& bits) {
                       bits.Append(!column.invisible);
                     });
}

/// Appends the number by which rows events refer to their table map. Clients cache table maps under
/// this number, so it changes with the definition.
void AppendTableNumber(const TableDef& table, std::string* out) {
  PutLittleEndian(out, table.version, kTableNumberBytes);
}

void AppendTerminatedName(std::string_view name, std::string* out) {
  PutPackedString(out, name);
  out->push_back('\0');
}

}  // namespace

void AppendTableMapBody(const TableDef& table, RowMetadata metadata, std::string* out) {
  AppendTableNumber(table, out);
  PutFixed<uint16_t>(
      out, kTableExactBitLengths |
               (catalog::HasGeneratedPrimaryKey(table) ? kTableHasGeneratedPrimaryKey : 0));
  AppendTerminatedName(table.schema, out);
  AppendTerminatedName(table.name, out);
  PutPackedInteger(out, LoggedColumnCount(table));
  std::string type_metadata, nullable;
  BitAppender nullable_bits(BitAppender::Order::kLowBitFirst, &nullable);
  for (const ColumnDef& column : table.columns) {
    if (column.hidden) continue;
    PutFixed(out, AppendTypeMetadata(column.type, &type_metadata));
    nullable_bits.Append(column.type.nullable);
  }
  PutPackedString(out, type_metadata);
  out->append(nullable);
  AppendMinimalMetadata(table, out);
  if (metadata == RowMetadata::kFull) AppendFullMetadata(table, out);
}

void AppendRowsPrefix(const TableDef& table, EventType type, uint16_t flags, std::string* out) {
  constexpr uint16_t kNoExtraData = 2;  // The length includes its own two bytes.
  AppendTableNumber(table, out);
  PutFixed(out, flags);
  PutFixed(out, kNoExtraData);
  const size_t columns = LoggedColumnCount(table);
  PutPackedInteger(out, columns);
  const size_t images = type == EventType::kUpdateRows ? 2 : 1;
  out->append(images * ((columns + 7) / 8), '\xff');  // Every column is present.
}

void AppendRowImage(const TableDef& table, std::span<const types::Value> row, std::string* out) {
  BitAppender nulls(BitAppender::Order::kLowBitFirst, out);
  for (size_t i = 0; i < row.size(); ++i) {
    if (!table.columns[i].hidden) nulls.Append(row[i].is_null());
  }
  for (size_t i = 0; i < row.size(); ++i) {
    const ColumnDef& column = table.columns[i];
    if (!column.hidden && !row[i].is_null()) AppendColumnImage(column.type, row[i], out);
  }
}

}  // namespace sixfold::binlog

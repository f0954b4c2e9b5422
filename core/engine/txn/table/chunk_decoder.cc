#include "core/engine/txn/table/chunk_decoder.h"

#include <functional>

#include "core/engine/txn/encoding/secondary_entry.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::txn {
namespace {

using types::TypeId;
using types::Value;

/// Returns the integer in `cell`, which is part of `row`. Where possible, it loads the eight bytes
/// that end with the cell and shifts the others out, which avoids a copy of variable length.
template <typename Integer>
Integer IntegerOfCell(std::string_view row, std::string_view cell) {
  if (cell.size() > 8) ThrowCorruptRow();
  if (cell.empty()) return 0;
  const char* const end = cell.data() + cell.size();
  const int unused_bits = 64 - 8 * static_cast<int>(cell.size());
  if (end - row.data() >= 8) return LoadFixed<Integer>(end - 8) >> unused_bits;
  uint64_t bits = 0;
  for (const char byte : cell) bits = bits >> 8 | uint64_t{static_cast<uint8_t>(byte)} << 56;
  return static_cast<Integer>(bits) >> unused_bits;
}

bool PointsIntoRow(const Value& value, std::string_view row) {
  if (!value.is_string() && value.kind() != types::ValueKind::kJson) return false;
  const char* const at = value.bytes().data();
  return !std::less<>()(at, row.data()) && std::less<>()(at, row.data() + row.size());
}

}  // namespace

template <typename Decode, typename Store>
void ChunkDecoder::DecodeCells(const catalog::ColumnDef& column, RowMask rows, Arena* arena,
                               Decode decode, Store store) const {
  const uint32_t storage_id = column.storage_id;
  for (; rows != 0; rows &= rows - 1) {
    const auto row = static_cast<uint32_t>(std::countr_zero(rows));
    const RowDecoder::Cell cell = headers_[row].Find(storage_id);
    if (cell.null) {
      store(row, Value::Null());
    } else if (cell.present && !cell.external) [[likely]] {
      store(row, decode(rows_[row].value, cell.bytes));
    } else {
      store(row, cell.present ? (*read_external_)(cell.bytes, column.type, rows_[row].key, arena)
                              : DecodeInstantDefault(column, arena));
    }
  }
}

// The common types are decoded inline, exactly as DecodeCell() would decode them.
template <typename Store>
void ChunkDecoder::DecodeColumn(uint32_t position, RowMask rows, Arena* arena, Store store) const {
  using Bytes = std::string_view;
  if (columns_[position] >= table_.columns.size())
    return ForEachRow(rows,
                      [&](uint32_t row) { store(row, Value::Uint(RowIdOf(rows_[row].key))); });
  const catalog::ColumnDef& column = table_.columns[columns_[position]];
  const types::DataType& type = column.type;
  const auto with = [&](auto decode) { DecodeCells(column, rows, arena, decode, store); };
  if (type.IsString()) {
    with([](Bytes, Bytes cell) { return Value::String(cell); });
  } else if (type.IsInteger() && type.is_unsigned) {
    with([](Bytes row, Bytes cell) { return Value::Uint(IntegerOfCell<uint64_t>(row, cell)); });
  } else if (type.IsInteger()) {
    with([](Bytes row, Bytes cell) { return Value::Int(IntegerOfCell<int64_t>(row, cell)); });
  } else if (type.id == TypeId::kDate) {
    with([](Bytes row, Bytes cell) { return Value::Date(IntegerOfCell<int64_t>(row, cell)); });
  } else if (type.id == TypeId::kDatetime || type.id == TypeId::kTimestamp) {
    with([](Bytes row, Bytes cell) { return Value::Datetime(IntegerOfCell<int64_t>(row, cell)); });
  } else {
    with([&](Bytes, Bytes cell) { return DecodeCell(cell, type, arena); });
  }
}

const Value* ChunkDecoder::Column(uint32_t position, RowMask rows) {
  std::unique_ptr<FilterColumn>& column = filter_columns_[position];
  if (column == nullptr) column = std::make_unique<FilterColumn>();
  Value* const values = column->values.data();
  DecodeColumn(position, rows & ~column->decoded, &filter_arena_,
               [values](uint32_t row, const Value& value) { values[row] = value; });
  column->decoded |= rows;
  return values;
}

RowMask ChunkDecoder::Select(const ChunkFilter& filter, RowMask rows) {
  filter_columns_.resize(columns_.size());
  filter_arena_.Reset();
  return filter.Select(*this, rows);
}

void ChunkDecoder::CopyColumn(uint32_t position, RowMask rows, Value* to, Arena* arena) const {
  const FilterColumn* const known =
      position < filter_columns_.size() ? filter_columns_[position].get() : nullptr;
  if (known != nullptr && (rows & ~known->decoded) == 0)
    return ForEachRow(rows, [&](uint32_t row) { *to++ = RetainValue(known->values[row], arena); });
  DecodeColumn(position, rows, arena, [&](uint32_t row, const Value& value) {
    *to++ = PointsIntoRow(value, rows_[row].value) ? types::CopyValue(value, arena) : value;
  });
}

void ChunkDecoder::BeginChunk(std::span<const storage::RowView> rows,
                              std::span<const uint32_t> columns,
                              const ExternalReader& read_external) {
  rows_ = rows;
  columns_ = columns;
  read_external_ = &read_external;
  for (const auto& column : filter_columns_) {
    if (column != nullptr) column->decoded = 0;
  }
  if (!columns.empty()) {
    for (size_t row = 0; row < rows.size(); ++row)
      std::construct_at(&headers_[row], rows[row].value);
  }
}

bool ChunkDecoder::Passes(const storage::RowView& row, std::span<const uint32_t> columns,
                          const ChunkFilter& filter, ExternalReader read_external) {
  BeginChunk({&row, 1}, columns, read_external);
  return Select(filter, FirstRows(1)) != 0;
}

void ChunkDecoder::Append(std::span<const storage::RowView> rows, std::span<const uint32_t> columns,
                          const ChunkFilter* filter, ExternalReader read_external,
                          types::RowBatch* batch) {
  BeginChunk(rows, columns, read_external);
  RowMask selected = FirstRows(rows.size());
  if (filter != nullptr) selected = Select(*filter, selected);
  if (selected == 0) return;
  for (uint32_t position = 0; position < columns.size(); ++position)
    CopyColumn(position, selected, batch->column(position) + batch->rows(), batch->arena());
  batch->set_rows(batch->rows() + static_cast<uint32_t>(std::popcount(selected)));
}

}  // namespace sixfold::txn

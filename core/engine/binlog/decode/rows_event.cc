#include "core/engine/binlog/decode/rows_event.h"

#include <algorithm>

#include "core/engine/binlog/decode/column_value.h"
#include "core/engine/binlog/decode/compressed_events.h"
#include "core/engine/binlog/decode/event_reader.h"

namespace sixfold::binlog {
namespace {

using types::Value;

struct RowsFormat {
  EventType type;
  RowsEvent::Kind kind;
  bool has_extra_data = false;
  bool compressed = false;
};

constexpr RowsFormat kRowsFormats[] = {
    {EventType::kWriteRows, RowsEvent::Kind::kInsert, true},
    {EventType::kUpdateRows, RowsEvent::Kind::kUpdate, true},
    {EventType::kDeleteRows, RowsEvent::Kind::kDelete, true},
    {EventType::kPartialUpdateRows, RowsEvent::Kind::kUpdate, true},
    {EventType::kWriteRowsV1, RowsEvent::Kind::kInsert},
    {EventType::kUpdateRowsV1, RowsEvent::Kind::kUpdate},
    {EventType::kDeleteRowsV1, RowsEvent::Kind::kDelete},
    {EventType::kMariaWriteRowsCompressedV1, RowsEvent::Kind::kInsert, false, true},
    {EventType::kMariaUpdateRowsCompressedV1, RowsEvent::Kind::kUpdate, false, true},
    {EventType::kMariaDeleteRowsCompressedV1, RowsEvent::Kind::kDelete, false, true},
    {EventType::kMariaWriteRowsCompressed, RowsEvent::Kind::kInsert, true, true},
    {EventType::kMariaUpdateRowsCompressed, RowsEvent::Kind::kUpdate, true, true},
    {EventType::kMariaDeleteRowsCompressed, RowsEvent::Kind::kDelete, true, true},
};

const RowsFormat* FindRowsFormat(EventType type) {
  const auto* found = std::ranges::find(kRowsFormats, type, &RowsFormat::type);
  return found == std::end(kRowsFormats) ? nullptr : found;
}

/// Reads the bitmap that says which JSON columns of an after image hold partial updates. Returns an
/// empty bitmap if none does.
std::string_view ReadPartialJsonBitmap(const SourceTable& table, EventReader& in) {
  constexpr uint64_t kPartialJsonOption = 1;
  const uint64_t options = in.Packed();
  if (options > kPartialJsonOption) ThrowUnsupportedEvent("a row has unknown value options");
  if (options == 0) return {};
  return in.Bitmap(std::ranges::count(table.columns, SourceType::kJson, &SourceColumn::type));
}

void ReadRowImage(const SourceTable& table, std::string_view present, std::string_view partial,
                  EventReader& in, Arena* arena, std::vector<Value>* images) {
  size_t present_count = 0;
  for (size_t c = 0; c < table.columns.size(); ++c) present_count += IsBitSet(present, c) ? 1 : 0;
  const std::string_view nulls = in.Bitmap(present_count);
  size_t position = 0, json_position = 0;
  for (size_t c = 0; c < table.columns.size(); ++c) {
    const SourceColumn& column = table.columns[c];
    const bool is_partial =
        column.type == SourceType::kJson && !partial.empty() && IsBitSet(partial, json_position++);
    if (!IsBitSet(present, c) || IsBitSet(nulls, position++)) {
      images->push_back(Value::Null());
    } else if (is_partial) {
      images->push_back(Value::String(in.Bytes(in.Fixed<uint32_t>())));
    } else {
      images->push_back(ReadColumnValue(column, in, arena));
    }
  }
}

void ReadEventRows(EventType type, EventReader in, size_t max_bytes, Arena* arena,
                   RowsEvent* event) {
  const SourceTable& table = *event->table;
  // An INSERT that names no column has an empty image under binlog_row_image = MINIMAL.
  do {
    const size_t unread = in.rest().size();
    if (event->kind != RowsEvent::Kind::kInsert)
      ReadRowImage(table, event->before_columns, {}, in, arena, &event->before);
    const bool partial = type == EventType::kPartialUpdateRows;
    if (event->kind != RowsEvent::Kind::kDelete) {
      ReadRowImage(table, event->after_columns, partial ? ReadPartialJsonBitmap(table, in) : "", in,
                   arena, &event->after);
    }
    ++event->rows;
    if (unread != 0 && in.rest().size() == unread) ThrowCorruptEvent("a row has no columns");
    if ((event->before.size() + event->after.size()) * sizeof(Value) > max_bytes)
      ThrowUnsupportedEvent("a transaction is too large for the memory of this instance");
  } while (!in.empty());
}

}  // namespace

bool IsRowsEvent(EventType type) { return FindRowsFormat(type) != nullptr; }

std::optional<RowsEvent> DecodeRowsEvent(EventType type, std::string_view body,
                                         std::span<const SourceTable* const> tables,
                                         size_t max_bytes, Arena* arena) {
  const RowsFormat& format = *FindRowsFormat(type);
  EventReader in(body);
  RowsEvent event;
  event.kind = format.kind;
  const uint64_t table_id = in.LittleEndian(6);
  event.foreign_key_checks = (in.Fixed<uint16_t>() & kRowsNoForeignKeyChecks) == 0;
  if (format.has_extra_data) in.Bytes(uint64_t{in.Fixed<uint16_t>()} - 2);  // It counts itself.
  const uint64_t columns = in.Packed();
  if (columns == 0) return std::nullopt;
  const auto table = std::find_if(tables.rbegin(), tables.rend(), [&](const SourceTable* mapped) {
    return mapped->id == table_id;
  });
  if (table == tables.rend()) ThrowCorruptEvent("a rows event has no Table_map event");
  event.table = *table;
  if (!event.table->unsupported.empty()) return event;
  if (columns != event.table->columns.size())
    ThrowCorruptEvent("a rows event and its Table_map event differ in the number of columns");
  if (event.kind != RowsEvent::Kind::kInsert) event.before_columns = in.Bitmap(columns);
  if (event.kind != RowsEvent::Kind::kDelete) event.after_columns = in.Bitmap(columns);
  const std::string_view rows =
      format.compressed ? UncompressMariaData(in.rest(), max_bytes, arena) : in.rest();
  ReadEventRows(type, EventReader(rows), max_bytes, arena, &event);
  return event;
}

}  // namespace sixfold::binlog

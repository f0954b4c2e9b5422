// Decodes the events that insert, update and delete rows, in MySQL's and MariaDB's variants.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/binlog/decode/table_map.h"
#include "core/engine/binlog/event.h"
#include "core/engine/types/value.h"

namespace sixfold::binlog {

/// The rows of one event. An image has a value for each column of the source's table, in the form
/// that ReadColumnValue() returns. The value is NULL for a column that the image omits. A kString
/// value in a JSON column holds the changes of a partial update (see json_column.h).
struct RowsEvent {
  enum class Kind : uint8_t { kInsert, kUpdate, kDelete };

  Kind kind = Kind::kInsert;
  const SourceTable* table = nullptr;
  bool foreign_key_checks = true;
  /// The settings of the last Query event of the transaction, which is usually BEGIN.
  uint64_t sql_mode = 0;
  std::string_view time_zone;
  /// Bitmaps of the columns that the images contain. Empty if the event has no such image.
  std::string_view before_columns, after_columns;
  std::vector<types::Value> before, after;  // The images of all rows, one after another.
  size_t rows = 0;

  std::span<const types::Value> Before(size_t row) const { return Image(before, row); }
  std::span<const types::Value> After(size_t row) const { return Image(after, row); }

 private:
  std::span<const types::Value> Image(std::span<const types::Value> images, size_t row) const {
    return images.subspan(row * table->columns.size(), table->columns.size());
  }
};

/// Returns true for all types of rows events.
bool IsRowsEvent(EventType type);

/// Decodes the body of a rows event. `tables` are the table maps that precede it, of which the last
/// match applies. The result points into `body` and `arena`. It has no rows if the table is
/// unsupported. Returns nullopt for an event that only marks the end of a statement. Throws
/// ER_REPLICA_CORRUPT_EVENT (1610), or ER_REPLICA_FATAL_ERROR (13117) if the images would take more
/// than `max_bytes`.
std::optional<RowsEvent> DecodeRowsEvent(EventType type, std::string_view body,
                                         std::span<const SourceTable* const> tables,
                                         size_t max_bytes, Arena* arena);

}  // namespace sixfold::binlog

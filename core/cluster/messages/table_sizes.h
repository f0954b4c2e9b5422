// The control request that lists the largest tables (docs/internals/formats/control-api.md).
#pragma once

#include <string>
#include <vector>

#include "core/cluster/messages/command.h"

namespace sixfold::messages {

struct TablesCommand {
  static constexpr char kCommand[] = "tables";
  static constexpr uint64_t kMaxLimit = 1000;  // The reply must fit into one control line.
  uint64_t limit = 20;
};
JSON_STRUCT(TablesCommand) { JSON_OPTIONAL(limit); }

/// All numbers are estimates. The bytes are those of one copy.
struct TableSize {
  std::string database;
  std::string table;
  uint64_t rows = 0;
  uint64_t data_bytes = 0;
  uint64_t index_bytes = 0;

  uint64_t total_bytes() const { return data_bytes + index_bytes; }
};
JSON_STRUCT(TableSize) { JSON_OPTIONAL(database, table, rows, data_bytes, index_bytes); }

struct TablesResult {
  std::vector<TableSize> tables;  // The largest is first.
  uint64_t table_count = 0;       // Includes the tables beyond the limit.
};
JSON_STRUCT(TablesResult) { JSON_OPTIONAL(tables, table_count); }

}  // namespace sixfold::messages

// Describes the effects of an ALTER TABLE statement that can differ between Sixfold and MySQL. The
// applier uses them to stop replication, and the binary log to refuse or rewrite the statement.
#pragma once

#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "core/engine/sql/ast/ddl.h"

namespace sixfold::replication {

struct AlterEffects {
  /// `table` is the definition before the statement.
  static AlterEffects Of(const sql::AlterTableStatement& alter, const catalog::TableDef& table);

  /// True if rows are removed from or put into partitions whose contents can differ.
  bool changes_different_rows = false;
  /// True if a new or existing column becomes the AUTO_INCREMENT column.
  bool numbers_rows = false;
  /// True if MySQL would take those numbers from the counter of the former AUTO_INCREMENT column.
  bool continues_counter = false;
  bool sorts_rows = false;  // True for ORDER BY, which Sixfold ignores.
  /// True if a parent table may be both rebuilt and renamed. MySQL and MariaDB then stop
  /// running the actions of its children's foreign keys.
  bool can_detach_children = false;
};

bool IsAutoIncrement(const sql::ColumnDefinition& column);

/// Returns the name of a function in the column's default whose result differs between servers, or
/// an empty string. `text` is the statement from which `column` was parsed.
std::string_view UnrepeatableDefaultFunction(const sql::ColumnDefinition& column,
                                             std::string_view text, uint64_t sql_mode);

}  // namespace sixfold::replication

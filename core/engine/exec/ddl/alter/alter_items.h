// Computes the new table definition from the items of an ALTER TABLE statement. The items are
// applied to a TableBuilder; nothing is written to the catalog.
#pragma once

#include <set>
#include <span>

#include "core/engine/exec/ddl/partition/alter_partitions.h"

namespace sixfold::exec {

/// The change that one ALTER TABLE statement requests.
struct Alteration {
  /// The current definition.
  catalog::TablePtr table;
  /// The new definition, still under the old table name. New columns and indexes have no ids yet.
  catalog::TableDef next;
  /// The name after the statement. It equals the old name unless the table is renamed.
  DdlName new_name;
  /// True for ALTER TABLE ... FORCE.
  bool force = false;
  bool orders_rows = false;     // True for ORDER BY.
  bool is_maintenance = false;  // True for OPTIMIZE TABLE and similar statements.
  /// The kinds of the table options that the statement names. CONVERT TO counts as kCharset.
  std::set<sql::TableOptionKind> options;
  /// The storage ids of the columns that CHANGE, MODIFY or RENAME COLUMN names.
  std::vector<uint32_t> redefined_columns;
  PartitionChange partitions;
  sql::DdlAlgorithm algorithm = sql::DdlAlgorithm::kNotWritten;
  sql::DdlLock lock = sql::DdlLock::kNotWritten;

  /// Returns true for AUTO_INCREMENT = n, which may also lower the counter.
  bool sets_auto_increment() const {
    return options.contains(sql::TableOptionKind::kAutoIncrement);
  }
};

using AlterItems = std::span<const sql::AlterItem* const>;

/// Applies `items` to the definition of `table` and returns the requested change. Throws SqlError
/// if an item or the resulting definition is invalid.
///
/// Items are applied in MySQL's order, regardless of their order in the statement:
/// 1. Drops and table options.
/// 2. Changes to existing columns, which are identified by their names before the statement.
/// 3. New columns, the positions of changed columns, new keys and all other items.
/// 4. CONVERT TO CHARACTER SET.
Alteration ApplyAlterItems(SessionContext& session, const catalog::TablePtr& table,
                           AlterItems items);

}  // namespace sixfold::exec

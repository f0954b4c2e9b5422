// Looks up the tables of a statement in the catalog, and records that the plan depends on them.
//
// The name of a table with an AS OF TIMESTAMP clause is resolved in the catalog of that
// time, and the privileges on it are those of today. The resulting definition carries the LSN to
// read (catalog::TableDef::as_of), so the optimizer and the operators treat it as any other table.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

/// The view through which a statement reaches a table. With nested views, it is the outermost one.
struct NamedView {
  const catalog::ViewDef* view = nullptr;  // Null if the statement names the table itself.
  std::string_view alias;                  // The name or alias of the view in the statement.
};

/// A table that a subquery reads directly, rather than through a derived table.
struct SubqueryTableRead {
  uint64_t table;                // The table ID.
  std::string_view alias;        // The table's own alias, which may be inside a view.
  const catalog::ViewDef* view;  // The view that the statement names, or null if there is none.
  std::string_view called;       // The name or alias of that view in the statement.
};

class TableResolver {
 public:
  explicit TableResolver(BindState& state);

  /// Returns the definition of a table, or null if it does not exist. `called` is the name or alias
  /// in the statement, and is empty if a view refers to the table. Waits for the table locks of
  /// other sessions first, so that the result reflects their changes. Throws ER_TABLE_NOT_LOCKED
  /// (1100) or ER_LOCK_WAIT_TIMEOUT (1205).
  catalog::TablePtr FindTable(std::string_view schema, std::string_view table,
                              std::string_view called, bool writes = false);
  /// Waits for table locks on `view` as FindTable() does, and records that the plan depends on it.
  void UseView(const catalog::ViewDef& view, std::string_view called);
  /// Resolves `name` to a base or virtual table, and adds that table to the block of `scope`.
  /// Throws if no database is selected or the table does not exist.
  TableRef* AddBaseTable(Scope* scope, const sql::TableName& name, std::string_view alias,
                         const NamedView& through);
  /// Resolves `base` at the time of its AS OF TIMESTAMP clause, and adds it to the block of
  /// `scope`. Throws if the time cannot be read or the name did not refer to a base table then.
  TableRef* AddPastTable(const sql::BaseTable& base, const std::string& schema, Scope* scope);

  const std::vector<SubqueryTableRead>& read_by_subqueries() const { return read_by_subqueries_; }

 private:
  /// Adds a base table to the block of `scope`, or a virtual table if `virtual_table` is not null.
  TableRef* NewBaseTableRef(Scope* scope, std::string_view schema, std::string_view alias,
                            const catalog::TablePtr& table, const VirtualTable* virtual_table);

  BindState& state_;

  std::vector<SubqueryTableRead> read_by_subqueries_;
};

}  // namespace sixfold::plan

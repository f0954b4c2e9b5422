// The target tables of UPDATE and DELETE: locates a target's row in the output of the statement's
// query, and performs the checks that both statements share.
#pragma once

#include <span>
#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/expression/execution.h"

namespace sixfold::exec {

/// A table whose rows are modified. Its full row occupies output columns [begin, begin + width())
/// of the query. If the table has an implicit row ID, that follows in the next column.
struct ChangeTarget {
  TableRef* ref = nullptr;
  catalog::TablePtr table;
  uint32_t begin = 0;

  uint32_t width() const { return static_cast<uint32_t>(table->columns.size()); }
  uint32_t output_width() const { return width() + (table->implicit_row_id ? 1 : 0); }
  /// Returns the row ID from a row of output_width() values, or NULL if the table has no implicit
  /// row ID.
  types::Value RowIdOf(std::span<const types::Value> full) const {
    return table->implicit_row_id ? full[width()] : types::Value::Null();
  }
};

/// Marks `ref` as a target, so that all its columns are read and its rows are locked exclusively.
/// Adds the row ID pseudo-column if the table has one.
void MakeTarget(Binder& binder, TableRef* ref);
/// Appends the target's columns to the output of the query block, and sets `target->begin`.
void OutputTarget(Binder& binder, QueryBlock* block, ChangeTarget* target);
/// Returns true if `row` is the all-NULL row that an outer join produces when there is no match.
bool IsNullComplemented(const ChangeTarget& target, const types::Value* row);
/// Appends bytes that uniquely identify `row` within the target table to `key`.
void AppendRowIdentity(const ChangeTarget& target, const types::Value* row, std::string* key);

/// A target as it is named in the statement, for error messages.
struct NamedTarget {
  std::string_view operation;    // The statement keyword, such as "UPDATE".
  std::string_view called;       // The target's name or alias in the statement.
  const catalog::ViewDef* view;  // The view that the table is modified through, or null.
  /// If not empty, only reads of the table under this alias are rejected.
  std::string_view only_alias = {};
};
/// Throws ER_UPDATE_TABLE_USED (1093) if a subquery reads the target table without materializing
/// it. If the subquery and the target do not reach the table through the same view, the error is
/// ER_VIEW_PREVENT_UPDATE (1443).
void RejectReadsOfTarget(Binder& binder, const catalog::TableDef& table, const NamedTarget& target);

/// Handles a statement with LIMIT whose target view omits the table's key. Throws
/// ER_NON_UPDATABLE_TABLE (1288) if updatable_views_with_limit is off, and adds a note otherwise.
/// `view` is the view's name in the statement. Does nothing if it is empty.
void CheckLimitWithoutKey(SessionContext& session, std::string_view view,
                          std::string_view statement);

/// Returns the position of `table` in the join order of the planned `block`, starting at 0.
size_t JoinPosition(const QueryBlock& block, const TableRef& table);

}  // namespace sixfold::exec

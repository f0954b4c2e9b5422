// Resolves changes made through a view: finds the underlying base table, maps the view's columns to
// it, and binds the conditions of WITH CHECK OPTION.
#pragma once

#include <string>
#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/bind/binder.h"

namespace sixfold::sql {
struct UpdateStatement;
}

namespace sixfold::exec {

/// Describes how a view maps to the base table that rows are inserted into.
struct ViewTarget {
  catalog::TablePtr table;  // Null if the view is not insertable.
  std::string alias;        // The alias of the base table in the view definition.
  /// The ordinals of the stores (partitions or subpartitions) that a PARTITION clause in the view
  /// definition selects. Empty means all.
  std::vector<uint32_t> stores;
  /// A column name, and the ordinal of the base table column that it refers to.
  struct Column {
    std::string name;
    uint32_t ordinal = 0;
  };
  std::vector<Column> columns;
  /// The table or view that a view selects from, as it is named in the view definition.
  struct Source {
    std::string schema, name;
    bool aliased = false;  // True if `name` is an alias.
    std::vector<Column> columns;
  };
  /// A view column that is an expression rather than a base table column.
  struct Computed {
    std::string name;
    const sql::Expression* expression = nullptr;  // Refers to the columns of the view's source.
  };
  /// One of the nested views between the statement and the base table, with its column names.
  struct Level {
    catalog::ViewPtr view;
    std::vector<Column> columns;
    std::vector<Computed> computed = {};
    Source source = {};  // Empty for a join view.
  };
  /// The nested views, outermost first.
  std::vector<Level> levels;
  std::vector<Computed> computed;  // The view's columns that are not in `columns`.
  /// A WITH CHECK OPTION condition. It refers to the columns of `source`.
  struct Check {
    const sql::Expression* condition = nullptr;
    Source source;
    catalog::ViewPtr view;  // The view that defines the condition.
  };
  std::vector<Check> checks;

  /// Throws ER_NONUPDATEABLE_COLUMN (1348) if `column` is a computed column of the view.
  void RequireStored(std::string_view column) const;
};

struct RowProgram;

/// Replaces a column of a merged view (ALGORITHM=MERGE) with the column that it refers to in the
/// view's source. Returns false if the view column is an expression.
bool FollowOneLevel(Binder& binder, FromColumn* column);
/// Replaces a view column with the base table column that it refers to, through any number of
/// views. Returns false if it is an expression at any level.
bool FollowToTable(Binder& binder, FromColumn* column);

/// Returns the expression without its enclosing COLLATE clauses, which do not affect the stored
/// value.
inline const sql::Expression* WithoutCollation(const sql::Expression* written) {
  while (const auto* collate = sql::TryAs<sql::Collate>(written)) written = collate->operand;
  return written;
}

/// Resolves a single-table view to its base table. The result has a null `table` if the view is not
/// insertable or selects from a join. `outer_check` is true if an enclosing view has WITH CASCADED
/// CHECK OPTION. `depth` is the nesting depth, starting at 0.
ViewTarget FindViewTarget(Binder& binder, const catalog::ViewPtr& view, bool outer_check,
                          int depth);
/// Resolves a join view to the one base table that contains all the view columns in `wanted`. The
/// result has a null `table` if the view is not insertable. Throws ER_VIEW_MULTIUPDATE (1393) if
/// the columns belong to several tables, and ER_VIEW_NO_INSERT_FIELD_LIST (1394) if `wanted` is
/// empty.
ViewTarget FindJoinViewTarget(Binder& binder, const catalog::ViewPtr& view,
                              const std::vector<std::string_view>& wanted, int depth);
/// Binds the WITH CHECK OPTION conditions for an UPDATE of `target` through the views in `scope`.
/// The conditions read the updated row from `program`, and may also read columns of joined tables.
/// Each such column is added to the output of the query block and to RowProgram::extra_values, and
/// its output position is appended to `read`.
void AddUpdateChecks(Binder& binder, const Scope& scope, QueryBlock* block, const TableRef& target,
                     RowProgram* program, std::vector<uint32_t>* read);
/// Binds the assigned `value` of a single-table UPDATE, whose table or view is in `scope`. The
/// value reads the program's row, so it sees the results of earlier assignments.
Expression* BindToUpdatedRow(Binder& binder, const sql::Expression& value, Scope* scope,
                             RowProgram* program);
/// Returns true if the name on the left of an assignment matches `column` of the table `alias`.
bool AssignsTo(const sql::UpdateStatement& update, std::string_view alias, std::string_view column);
/// Returns true if `written` is a view that exposes neither a NOT NULL unique key of `table` nor
/// all of its columns. The view's columns then cannot identify the rows that a LIMIT selects.
bool LacksKey(Binder& binder, const FromTable& written, const catalog::TableDef& table);
/// Replaces the table's columns in the program's scope with the view's columns, including computed
/// ones. Reading one of them requires the SELECT privilege on it.
void ExposeViewColumns(Binder& binder, const ViewTarget& resolved, RowProgram* program);
/// Binds the WITH CHECK OPTION conditions in `resolved`, the target that was found for `view`, to
/// the program's row.
void AddViewChecks(Binder& binder, const catalog::ViewDef& view, const ViewTarget& resolved,
                   RowProgram* program);
/// Binds the WHERE conditions of `view` and its underlying views as RowProgram::view_filters, so
/// that REPLACE cannot delete a row that the view does not show.
void AddReplaceFilters(Binder& binder, const catalog::ViewPtr& view, RowProgram* program);

}  // namespace sixfold::exec

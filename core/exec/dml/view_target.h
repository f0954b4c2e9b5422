// Changes through a view: the base table behind it, what its columns are called there, and the
// conditions of WITH CHECK OPTION.
#pragma once

#include <string>
#include <vector>

#include "core/exec/plan_names.h"
#include "core/plan/bind/binder.h"

namespace sixfold::exec {

struct ViewTarget {
  catalog::TablePtr table;       // null: the view cannot be inserted into
  std::string alias;             // of the table inside the view
  std::vector<uint32_t> stores;  // PARTITION (…) there; empty: all
  struct Column {
    std::string name;
    uint32_t ordinal = 0;
  };
  std::vector<Column> columns;
  /// The table or view that a view selects from, as it calls it.
  struct Source {
    std::string schema, name;
    bool aliased = false;  // `name` is not its own
    std::vector<Column> columns;
  };
  struct Computed {
    std::string name;
    const sql::Expression* expression = nullptr;  // in the names of its view's source
  };
  /// The views on the way to the table, the outermost first, each with its names of the columns.
  struct Level {
    catalog::ViewPtr view;
    std::vector<Column> columns;
    std::vector<Computed> computed = {};
    Source source = {};  // none of a join
  };
  std::vector<Level> levels;
  std::vector<Computed> computed;  // its other columns
  /// A condition of WITH CHECK OPTION, in the names of the table or view it was written over.
  struct Check {
    const sql::Expression* condition = nullptr;
    Source source;
    catalog::ViewPtr view;  // which has the condition
  };
  std::vector<Check> checks;

  /// Throws 1348 where the column is a computed one.
  void RequireStored(std::string_view column) const;
};

struct RowProgram;

/// One step of FollowToTable(), from a column of a merged view.
bool FollowBehind(Binder& binder, FromColumn* column);
/// Follows a view's column to the table's it stands for; false: it is an expression.
bool FollowToTable(Binder& binder, FromColumn* column);

/// What is written below COLLATE: a collation does not change what is stored.
inline const sql::Expression* WithoutCollation(const sql::Expression* written) {
  while (const auto* collate = sql::TryAs<sql::Collate>(written)) written = collate->operand;
  return written;
}

ViewTarget FindViewTarget(Binder& binder, const catalog::ViewPtr& view, bool outer_check,
                          int depth);
/// The same for a view over a join: the one table that all of `wanted` (the view's columns) belong
/// to; 1393 where they are of several, 1394 where none is named.
ViewTarget FindJoinViewTarget(Binder& binder, const catalog::ViewPtr& view,
                              const std::vector<std::string_view>& wanted, int depth);
/// Binds what WITH CHECK OPTION asks of an UPDATE through the views of `scope`: over the program's
/// row, which is the target's as it will be, and columns of the tables joined with it. Those are
/// added to the block's output; `read` is told which, and the program's extra values are for them.
void AddUpdateChecks(Binder& binder, const Scope& scope, QueryBlock* block, const TableRef& target,
                     RowProgram* program, std::vector<uint32_t>* read);
/// True where nobody could say by the view's columns which rows of the table a LIMIT took.
bool LacksKey(Binder& binder, const FromTable& written, const catalog::TableDef& table);
/// From here on the program's scope has the view's columns instead of the table's, computed
/// ones too. Reading one takes SELECT on it.
void ShowViewColumns(Binder& binder, const ViewTarget& behind, RowProgram* program);
/// Binds the checks of `view`, which `behind` was found for, over the program's row.
void AddViewChecks(Binder& binder, const catalog::ViewDef& view, const ViewTarget& behind,
                   RowProgram* program);

}  // namespace sixfold::exec

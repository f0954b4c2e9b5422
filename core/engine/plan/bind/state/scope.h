// Defines Scope, the set of names that an expression can refer to. Each SELECT (query block) has
// its own scope. The chain of parent scopes holds the outer names that a subquery can refer to.
//
// A view or derived table is merged if its tables become part of the enclosing query block. It then
// has no TableRef of its own. Its columns are expressions over the tables of its inner scope, and
// they are bound again at each use.
#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/plan/bind/state/column_name_index.h"
#include "core/engine/plan/expression/expression.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

struct FromTable;
struct Scope;

/// A column of a table, view or derived table in a FROM clause.
struct FromColumn {
  std::string name;
  const FromTable* table = nullptr;
  uint32_t ordinal = 0;
};

/// A view, derived table or common table expression that is merged into the enclosing block.
struct MergedView {
  /// The scope of the view's own SELECT.
  Scope* scope = nullptr;
  struct Item {
    const sql::Expression* expression = nullptr;  // If null, the item is `column`.
    FromColumn column;
  };
  std::vector<Item> items;
  catalog::ViewPtr view;  // Null for a derived table.
  /// The view's ORDER BY, which a SELECT inherits if it reads no other table.
  const sql::List<sql::OrderItem>* order_by = nullptr;
  /// Set if the view has computed columns and is on the inner side of an outer join. This column of
  /// `key_table` is NULL only in a NULL-complemented row, where those columns must be NULL too.
  TableRef* key_table = nullptr;
  uint32_t key_column = 0;
};

/// A named table in a FROM clause. Either `ref` or `merged` is set.
struct FromTable {
  std::string schema;
  std::string alias;
  bool aliased = false;  // True if `alias` was given in the statement.
  TableRef* ref = nullptr;
  MergedView* merged = nullptr;
  catalog::ViewPtr view;  // The view, if it is materialized as a derived table.
  std::vector<std::string> column_names;
  std::vector<bool> invisible;  // One flag per column, or empty if all columns are visible.
  // True if result columns take their names from `column_names` rather than from the spelling in
  // the query (see result_names.h).
  bool defines_result_names = false;
  mutable ColumnNameIndex name_index{};  // An index of `column_names`.
  std::string_view label{};              // See sql::TableReference::label.
};

/// Returns the merged view that `table` stands for, or null if it is not a merged view.
inline const catalog::ViewDef* ViewOf(const FromTable& table) {
  return table.merged == nullptr ? nullptr : table.merged->view.get();
}

/// An entry in the linked list of visible common table expressions.
struct CteEntry {
  const sql::CommonTableExpression* cte = nullptr;
  const CteEntry* outer = nullptr;  // The entries that this one may refer to.
  Scope* scope = nullptr;           // The scope that encloses its definition.
  bool recursive = false;
  // `working` holds the rows of the previous iteration, and is set in the entry that the table's
  // own query sees. `bound` is the planned query, and `temporary_id` is the ID of the execution
  // state for its rows. Both are set after the first reference has been bound.
  struct RecursiveTable* working = nullptr;
  std::shared_ptr<BoundQuery> bound;
  uint32_t temporary_id = UINT32_MAX;
  uint32_t uses = 0;
  size_t height = 0;  // The height of `bound`, in the levels of TreeDepth.
};

/// A named item of a select list.
struct SelectAlias {
  std::string name;
  const sql::Expression* expression = nullptr;  // Null for a column that `*` expanded to.
  FromColumn column;
  /// True if the statement gives the item an alias.
  bool is_explicit = false;
};

/// The tables, columns and aliases that are visible in one SELECT.
struct Scope {
  Scope* parent = nullptr;
  QueryBlock* block = nullptr;
  std::deque<FromTable> tables;
  size_t tables_begin = 0;  // The first visible table. ON sees only the tables of its own join.
  /// The columns that `*` and unqualified names refer to. USING merges common columns.
  std::vector<FromColumn> columns;
  const CteEntry* ctes = nullptr;
  const std::vector<SelectAlias>* aliases = nullptr;       // The select list, once it is known.
  const sql::QuerySpecification* specification = nullptr;  // The source of named windows.
  const sql::QueryExpression* owner = nullptr;  // The source of locking clauses, or null.
  const sql::OptimizerHints* hints = nullptr;   // The hints for `tables`, or null.
  bool is_view = false;
};

}  // namespace sixfold::plan

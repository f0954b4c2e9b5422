// Resolves column names and select list aliases.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CallBuilder;
class ExpressionBinder;
class RequiredPrivileges;

class NameResolver {
 public:
  NameResolver(BindState& state, RequiredPrivileges& privileges, CallBuilder& calls,
               ExpressionBinder& expressions);

  /// Returns a new reference to column `ordinal` of `table`, and adds it to the table's references.
  /// The table's block must not be nested more deeply than the current one.
  Expression* NewColumn(TableRef* table, uint32_t ordinal);
  /// Returns a new expression that reads `column`, and records the SELECT privilege that it needs.
  /// The column of a merged view is replaced by the expression that defines it.
  Expression* BindFromColumn(const FromColumn& column);
  /// Returns the name of the result column for a select item.
  std::string ResultName(const Scope& scope, const sql::SelectItem& item);
  /// Returns the column that `name` refers to in `scope`, or null if there is none. Enclosing
  /// scopes are not searched. The result may point to `*storage`. Throws ER_NON_UNIQ_ERROR (1052)
  /// if the name is ambiguous.
  const FromColumn* FindColumn(const Scope& scope, const sql::ColumnReference& name,
                               FromColumn* storage);
  /// Resolves `name` in the current scope and then in the enclosing ones. Throws ER_BAD_FIELD_ERROR
  /// (1054) if it is unknown, and ER_NON_UNIQ_ERROR (1052) if it is ambiguous.
  Expression* BindColumn(const sql::ColumnReference& name);
  /// Binds the select item `alias` of `scope` again, for a reference to it.
  Expression* BindAlias(const Scope& scope, const SelectAlias& alias);
  /// Returns the column of `scope` that `item` names, or null if it is not one. The result may
  /// point to `*storage`.
  const FromColumn* ColumnOfItem(const Scope& scope, const SelectAlias& item, FromColumn* storage);
  /// Returns the select item with this name, or null. Throws ER_NON_UNIQ_ERROR (1052), which names
  /// `clause`, if the name is ambiguous.
  const SelectAlias* FindAlias(const Scope& scope, std::string_view name, Clause clause);
  /// Returns the columns that `*` or `table.*` stands for. If `read` is false, their values are not
  /// used, so they need no privilege.
  std::vector<FromColumn> ExpandWildcard(const sql::Wildcard& wildcard, const Scope& scope,
                                         bool read = true);

  /// Sets the resolver of the names that no scope contains, such as source columns in ON DUPLICATE
  /// KEY UPDATE. It returns null for an unknown name.
  void set_fallback_column(ColumnCallback resolve) { fallback_column_ = std::move(resolve); }

 private:
  bool IsGroupKey(const Scope& scope, const FromColumn& column);
  bool ColumnHidesAlias(const Scope& scope, std::string_view name);
  /// Works like FindColumn(), but considers only the columns of GROUP BY and the select list.
  const FromColumn* FindHavingColumn(const Scope& scope, const sql::ColumnReference& name,
                                     FromColumn* storage);
  bool IsVisibleInHaving(const Scope& scope, const FromColumn& column);
  /// Records the column that an unaliased select item refers to, so that the stored definition of a
  /// view has the qualified column name in ORDER BY and HAVING.
  void RecordItemColumn(const Scope& scope, const sql::ColumnReference& name,
                        const SelectAlias& alias);
  /// Returns a reference to the group key that GROUP BY named through `alias`. Reading the key
  /// avoids running a subquery twice, and yields the NULLs of ROLLUP. Returns null if the item is
  /// not a group key, or if it is a plain column, which RewriteGrouped() matches anyway.
  Expression* GroupKeyOf(const Scope& scope, const SelectAlias& alias);
  /// Binds a select item of a merged view. Throws ER_VIEW_INVALID (1356) if the item refers to a
  /// column or function that no longer exists.
  Expression* BindViewItem(const MergedView& merged, const sql::Expression& item);
  std::vector<FromColumn> ColumnsOfTable(const sql::Wildcard& wildcard, const Scope& scope);

  BindState& state_;
  RequiredPrivileges& privileges_;
  CallBuilder& calls_;
  ExpressionBinder& expressions_;

  ColumnCallback fallback_column_;
  /// The number of select items of enclosing queries and merged views that are being bound.
  uint32_t named_items_ = 0;
};

}  // namespace sixfold::plan

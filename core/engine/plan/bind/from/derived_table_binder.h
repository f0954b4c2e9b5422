// Binds the derived tables and views of a FROM clause. Each is either materialized or merged into
// the enclosing query block.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/plan/bind/from/table_resolver.h"
#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class ConditionBinder;
class FromBinder;
class LockingClauses;
class NameResolver;
class QueryBinder;
class RequiredPrivileges;

class DerivedTableBinder {
 public:
  /// Returns true if UPDATE or DELETE may modify `column` of the table or view that it calls
  /// `alias`.
  using MayModify = std::function<bool(std::string_view alias, std::string_view column)>;

  DerivedTableBinder(BindState& state, RequiredPrivileges& privileges, LockingClauses& locks,
                     TableResolver& tables, NameResolver& names, ConditionBinder& conditions,
                     FromBinder& from, QueryBinder& queries);

  /// Adds a derived table to `scope` and `nest`. Throws ER_DERIVED_MUST_HAVE_ALIAS (1248) if it has
  /// no alias.
  void BindDerived(const sql::DerivedTable& derived, Scope* scope, JoinNest* nest);
  /// Adds `view` to `scope` and `nest`. Throws ER_VIEW_INVALID (1356) if it refers to a missing
  /// object, and ER_VIEW_RECURSIVE (1462) if it refers to itself.
  void BindView(const catalog::ViewPtr& view, std::string_view alias, Scope* scope, JoinNest* nest);
  /// Adds the materialized `query` to `scope` and `nest` as a derived table. `names` overrides its
  /// column names unless it is empty. `temporary_id` identifies the execution state for its rows.
  void AddDerived(std::shared_ptr<BoundQuery> query, std::string_view schema,
                  std::string_view alias, const std::vector<std::string>& names, Scope* scope,
                  JoinNest* nest, bool lateral, uint32_t temporary_id);
  /// Merges a view, derived table or common table expression into the block of `scope`. Returns
  /// false, without changing anything, if the query must be materialized instead. `inner_parent` is
  /// the scope in which the query resolves outer references. For `eagerly`, see MergesEagerly().
  bool TryMerge(const sql::QueryExpression& query, std::string_view schema, std::string_view alias,
                const std::vector<std::string>& names, Scope* scope, Scope* inner_parent,
                const CteEntry* ctes, JoinNest* nest, bool eagerly = false);

  /// Returns the outermost view whose definition is being bound.
  const NamedView& named_view() const { return named_view_; }
  void set_may_modify(MayModify test) { may_modify_ = std::move(test); }

 private:
  /// Sets MergedView::key_table and key_column for a view that consists of `tables`.
  void ChooseKeyColumn(JoinNest* tables, MergedView* merged);
  /// Returns true if the view must be merged despite subqueries or nondeterministic functions in
  /// its select list, so that the statement modifies or locks only the rows that it selects.
  bool MergesEagerly(const catalog::ViewDef& view, const sql::QueryExpression& query);
  /// Returns true if the statement names this view as a table that it may modify.
  bool IsModifiedView(const catalog::ViewDef& view, const sql::QueryExpression& query,
                      std::string_view alias) const;

  BindState& state_;
  RequiredPrivileges& privileges_;
  LockingClauses& locks_;
  TableResolver& tables_;
  NameResolver& names_;
  ConditionBinder& conditions_;
  FromBinder& from_;
  QueryBinder& queries_;

  MayModify may_modify_;
  /// The schemas and names of the views whose definitions are being bound, outermost first.
  std::vector<std::pair<std::string, std::string>> open_views_;
  NamedView named_view_;
  /// True if that view is modified on the inner side of an outer join, and must be merged there.
  bool named_view_is_inner_target_ = false;
};

}  // namespace sixfold::plan

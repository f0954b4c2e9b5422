// Determines the tables that FOR UPDATE and FOR SHARE lock. As in MySQL, these are the tables in
// the FROM clause of the SELECT and the underlying tables of views that have a mergeable form,
// whether or not Sixfold merges them. The tables of derived tables, subqueries and views with
// grouping are not locked.
#pragma once

#include <map>
#include <string_view>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class RequiredPrivileges;

class LockingClauses {
 public:
  explicit LockingClauses(RequiredPrivileges& privileges);

  /// Applies the locking clauses to the tables of `scope`. Throws ER_UNRESOLVED_TABLE_LOCK (3568)
  /// for an unknown table, and ER_DUPLICATE_TABLE_LOCK (3569) if two clauses cover the same table.
  void ApplyLocks(const Scope& scope);
  /// Records that the locking clauses after a set operation or parentheses apply to the last
  /// SELECT.
  void RecordTrailingLockingClauses(const sql::QueryExpression& query);
  /// Records the locking clause, if any, that covers the view `alias`, so that its underlying
  /// tables are locked. Must be called before the view is bound.
  void RecordViewLockingClause(const Scope& scope, std::string_view schema, std::string_view alias,
                               const sql::QueryExpression& query);

  /// Returns true if a locking clause covers the view whose definition is `query`.
  bool IsLockedView(const sql::QueryExpression& query) const {
    return locked_views_.contains(query.body);
  }

 private:
  /// Applies the locking clauses of `owner`, which may be null, to the tables of `scope`.
  void ApplyLocksOf(const sql::QueryExpression* owner, const Scope& scope);
  void ApplyLock(const sql::LockingClause& clause, const FromTable& table);

  RequiredPrivileges& privileges_;

  /// Maps the last SELECT of a query expression to that expression, if it has locking clauses.
  std::map<const sql::QueryBody*, const sql::QueryExpression*> last_selects_;
  /// Maps the SELECT of a view to the locking clause that covers the view.
  std::map<const sql::QueryBody*, const sql::LockingClause*> locked_views_;
};

}  // namespace sixfold::plan

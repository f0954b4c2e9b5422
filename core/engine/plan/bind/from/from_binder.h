// Binds the names in a FROM clause to tables, views and common table expressions.
#pragma once

#include <string_view>

#include "core/engine/plan/bind/from/join_binder.h"
#include "core/engine/plan/bind/from/json_table_binder.h"
#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CallBuilder;
class ConditionBinder;
class CteBinder;
class DerivedTableBinder;
class ExpressionBinder;
class NameResolver;
class RequiredPrivileges;
class TableResolver;

class FromBinder {
 public:
  FromBinder(BindState& state, RequiredPrivileges& privileges, CallBuilder& calls,
             TableResolver& tables, NameResolver& names, ExpressionBinder& expressions,
             ConditionBinder& conditions, DerivedTableBinder& derived_tables, CteBinder& ctes);
  FromBinder(const FromBinder&) = delete;

  /// Binds a FROM clause and adds its tables to `scope` and `nest`. `hints` may be null.
  void BindTables(const sql::TableReference& from, const sql::OptimizerHints* hints, Scope* scope,
                  JoinNest* nest);
  /// Binds the tables of UPDATE or DELETE, like BindTables(). A view must be merged to be modified,
  /// so, as in MySQL, it is merged even if its select list has uncorrelated subqueries. `command`
  /// is the operation that is reported as denied if the session has no privilege on a table.
  void BindTargetTables(const sql::TableReference& from, const sql::OptimizerHints* hints,
                        std::string_view command, Scope* scope, JoinNest* nest);
  /// Binds one table or join of a FROM clause, and adds its tables to `scope` and `nest`.
  void BindFrom(const sql::TableReference& from, Scope* scope, JoinNest* nest);

 private:
  void BindBaseTable(const sql::BaseTable& base, Scope* scope, JoinNest* nest);
  /// Applies the index hints and partitions of `base` to `ref`, and adds it to `scope` and `nest`.
  void FinishBaseTable(const sql::BaseTable& base, TableRef* ref, Scope* scope, JoinNest* nest);

  BindState& state_;
  RequiredPrivileges& privileges_;
  TableResolver& tables_;
  DerivedTableBinder& derived_tables_;
  CteBinder& ctes_;

  JoinBinder joins_;
  JsonTableBinder json_tables_;
  /// The operation to report as denied in BindTargetTables().
  std::string_view target_command_;
};

}  // namespace sixfold::plan

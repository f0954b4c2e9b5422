// Defines Binder, which resolves the names and types of one statement ("binds" it) and has the
// optimizer plan each query block. A Binder exists only while the statement is being planned, and
// one thread uses it. Everything that it creates is owned by a PlanMemory. Errors are thrown as
// SqlError.
//
// The binder uses the following terms:
//
// - A query block, or block, is one SELECT. Its level is 0 in the top-level query and increases
//   with each nested subquery (core/engine/plan/query/block.h).
// - A scope holds the names that the expressions of a block can refer to (scope.h).
// - A nest is a set of inner-joined tables, together with the outer joins attached to them.
// - A conjunct is one of the conditions that AND combines.
// - A view or derived table is merged if its tables and conditions become part of the enclosing
//   block. Otherwise it is materialized: it is planned as a query of its own.
//
// Binder itself only creates and connects the classes that do the work:
//
//   state/       the shared state, scopes and the privileges that the statement needs
//   call/        literals and typed function calls, which are built from bound operands
//   expression/  names, operators, functions, aggregates, window functions and conditions
//   subquery/    subqueries, semijoins and other subquery strategies
//   from/        tables, joins, views, common table expressions and locking clauses
//   .            one SELECT (SelectBinder) and query expressions (QueryBinder)
//
// The last four groups call each other, because SQL's grammar is recursive. A constructor may
// therefore receive parts that are not constructed yet, and must only store the references.
#pragma once

#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/call/literal_builder.h"
#include "core/engine/plan/bind/expression/condition_binder.h"
#include "core/engine/plan/bind/expression/definition_binder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/expression/name_resolver.h"
#include "core/engine/plan/bind/from/cte_binder.h"
#include "core/engine/plan/bind/from/derived_table_binder.h"
#include "core/engine/plan/bind/from/from_binder.h"
#include "core/engine/plan/bind/from/locking_clauses.h"
#include "core/engine/plan/bind/from/table_resolver.h"
#include "core/engine/plan/bind/query_binder.h"
#include "core/engine/plan/bind/select_binder.h"
#include "core/engine/plan/bind/state/required_privileges.h"
#include "core/engine/plan/bind/subquery/subquery_binder.h"
#include "core/engine/plan/optimize/optimizer_context.h"

namespace sixfold::plan {

/// Turns the syntax tree of one statement into bound expressions and planned query blocks.
class Binder final : public OptimizerContext {
 public:
  /// Creates a binder for the statement `text`. Parameters beyond the end of `parameters.types`
  /// have no known type yet.
  Binder(SessionContext& session, const FunctionLibrary& functions, PlanMemory& memory,
         const KnownParameters& parameters, std::string_view text);
  Binder(const Binder&) = delete;

  BindState& state() { return state_; }
  RequiredPrivileges& privileges() { return privileges_; }
  LiteralBuilder& literals() { return literals_; }
  CallBuilder& calls() { return calls_; }
  TableResolver& tables() { return tables_; }
  NameResolver& names() { return names_; }
  ExpressionBinder& expressions() { return expressions_; }
  DefinitionBinder& definitions() { return definitions_; }
  ConditionBinder& conditions() { return conditions_; }
  SubqueryBinder& subqueries() { return subqueries_; }
  DerivedTableBinder& derived_tables() { return derived_tables_; }
  CteBinder& ctes() { return ctes_; }
  FromBinder& from() { return from_; }
  SelectBinder& selects() { return selects_; }
  QueryBinder& queries() { return queries_; }

  // OptimizerContext
  SessionContext& session() override { return state_.session; }
  PlanMemory& memory() override { return state_.memory; }
  Arena* arena() override { return state_.arena(); }
  uint32_t level() const override { return state_.position.level; }

 private:
  // The methods of OptimizerContext that only the optimizer calls.
  const FunctionLibrary& functions() const override { return state_.functions; }
  const RangeCounter* range_counter() const override { return range_counter_; }
  const Corrections* corrections() const override { return state_.advice.corrections.get(); }
  bool is_explained() const override { return is_explained_; }
  void set_level(uint32_t level) override { state_.position.level = level; }
  Expression* NewColumn(TableRef* table, uint32_t ordinal) override;
  Expression* GeneratedColumnPattern(QueryBlock* block, TableRef* table, uint32_t ordinal) override;
  Expression* IntLiteral(int64_t value) override;
  Expression* Utf8StringLiteral(std::string_view text) override;
  Expression* Call(std::string_view function, std::vector<Expression*> args) override;
  Expression* CallDef(const FunctionDef* def, std::vector<Expression*> args,
                      const types::DataType* type) override;
  Expression* Conjunction(const std::vector<Expression*>& conjuncts) override;

  const RangeCounter* const range_counter_;
  const bool is_explained_;
  BindState state_;
  RequiredPrivileges privileges_;
  LiteralBuilder literals_;
  CallBuilder calls_;
  LockingClauses locks_;
  TableResolver tables_;
  NameResolver names_;
  ExpressionBinder expressions_;
  DefinitionBinder definitions_;
  ConditionBinder conditions_;
  SubqueryBinder subqueries_;
  DerivedTableBinder derived_tables_;
  CteBinder ctes_;
  FromBinder from_;
  SelectBinder selects_;
  QueryBinder queries_;
};

}  // namespace sixfold::plan

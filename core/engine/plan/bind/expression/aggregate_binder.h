// Binds aggregates. An aggregate belongs to the innermost query whose columns its arguments read.
// If that is an enclosing query, the subquery reads the result for that query's current group.
//
// Only binding reveals which columns the arguments read. The arguments are therefore bound in place
// first. If the aggregate belongs to an enclosing query, they are bound again in that query, so
// that the depths of all their columns, including those in subqueries, are relative to it.
#pragma once

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CallBuilder;
class ExpressionBinder;
class LiteralBuilder;
class SlotExpr;
class WindowBinder;

/// Returns the kind of an aggregate function. `star` is true for COUNT(*). Throws
/// ER_NOT_SUPPORTED_YET (1235) if the function is not an aggregate.
AggregateKind AggregateKindOf(sql::AggregateFunction function, bool star);

class AggregateBinder {
 public:
  AggregateBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                  ExpressionBinder& expressions, WindowBinder& windows);

  /// Adds an aggregate or window function to the block that it belongs to, and returns a reference
  /// to its result. Throws ER_INVALID_GROUP_FUNC_USE (1111) if no block can have the aggregate.
  Expression* BindAggregate(const sql::AggregateCall& call);
  /// Converts the arguments to the types that the accumulators expect: a string for GROUP_CONCAT,
  /// and numbers for sums and bit aggregates.
  void PrepareArguments(Aggregate* aggregate);

 private:
  /// Returns an aggregate with the bound arguments of `call`, without adding it to a block.
  Aggregate BindArgumentsOf(const sql::AggregateCall& call);
  /// Returns the scope of the enclosing query to which the aggregate belongs, or null if it belongs
  /// to the current query. `may_stay` is true if the current clause allows aggregates.
  Scope* EnclosingOwnerOf(const Aggregate& aggregate, bool may_stay);
  /// Binds `call` as an aggregate of the enclosing query `owner`, and returns a reference to its
  /// result.
  SlotExpr* BindEnclosingAggregate(const sql::AggregateCall& call, Scope* owner);
  /// Adds the aggregate to `block` unless the block already has an equal one. Returns an expression
  /// through which the current query reads the result.
  SlotExpr* AddAggregate(Aggregate aggregate, QueryBlock* block);
  Expression* BindAnyValue(const sql::AggregateCall& call);

  BindState& state_;
  LiteralBuilder& literals_;
  CallBuilder& calls_;
  ExpressionBinder& expressions_;
  WindowBinder& windows_;
};

}  // namespace sixfold::plan

#include "core/engine/plan/bind/expression/aggregate_binder.h"

#include <algorithm>
#include <optional>

#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/call/literal_builder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/expression/window_binder.h"
#include "core/engine/plan/expression/aggregate_types.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::plan {
namespace {

/// Returns the level of the innermost query whose columns the aggregate reads, not counting its own
/// subqueries. Returns nullopt if it reads no columns.
std::optional<uint32_t> InnermostLevelRead(const Aggregate& aggregate) {
  std::optional<uint32_t> innermost;
  const auto look = [&](Expression* node) {
    if (const auto* column = dynamic_cast<ColumnExpr*>(node);
        column != nullptr && column->table() != nullptr)
      innermost = std::max(innermost.value_or(0), column->table()->block->level);
  };
  for (Expression* arg : aggregate.args) WalkExpression(arg, look);
  for (const SortKey& key : aggregate.order_by) WalkExpression(key.expression, look);
  return innermost;
}

/// Returns the nearest enclosing scope whose block passes `test`, or null if there is none.
Scope* EnclosingScope(const Scope& scope, const auto& test) {
  Scope* outer = scope.parent;
  while (outer != nullptr &&
         (outer->block == nullptr || outer->block == scope.block || !test(*outer->block)))
    outer = outer->parent;
  return outer;
}

/// Returns the position of `aggregate` in the block. An aggregate that is repeated is stored once.
uint32_t FindOrAddAggregate(Aggregate aggregate, QueryBlock* block) {
  const uint64_t hash = HashAggregate(aggregate);
  for (auto [entry, last] = block->aggregates_by_hash.equal_range(hash); entry != last; ++entry) {
    if (SameAggregate(block->aggregates[entry->second], aggregate)) return entry->second;
  }
  const auto index = static_cast<uint32_t>(block->aggregates.size());
  block->aggregates.push_back(std::move(aggregate));
  block->aggregates_by_hash.emplace(hash, index);
  return index;
}

}  // namespace

AggregateKind AggregateKindOf(sql::AggregateFunction function, bool star) {
  using F = sql::AggregateFunction;
  switch (function) {
    case F::kCount:
      return star ? AggregateKind::kCountStar : AggregateKind::kCount;
    case F::kSum:
      return AggregateKind::kSum;
    case F::kAvg:
      return AggregateKind::kAvg;
    case F::kMin:
      return AggregateKind::kMin;
    case F::kMax:
      return AggregateKind::kMax;
    case F::kBitAnd:
      return AggregateKind::kBitAnd;
    case F::kBitOr:
      return AggregateKind::kBitOr;
    case F::kBitXor:
      return AggregateKind::kBitXor;
    case F::kStdPop:
      return AggregateKind::kStdPop;
    case F::kStdSamp:
      return AggregateKind::kStdSamp;
    case F::kVarPop:
      return AggregateKind::kVarPop;
    case F::kVarSamp:
      return AggregateKind::kVarSamp;
    case F::kGroupConcat:
      return AggregateKind::kGroupConcat;
    case F::kJsonArrayAgg:
      return AggregateKind::kJsonArrayAgg;
    case F::kJsonObjectAgg:
      return AggregateKind::kJsonObjectAgg;
    case F::kStCollect:
      return AggregateKind::kCollect;
    case F::kAnyValue:
      return AggregateKind::kFirst;
    case F::kGrouping:
      return AggregateKind::kGrouping;
    default:
      throw MakeError(ErrorCode::kNotSupportedYet, "this window function");
  }
}

AggregateBinder::AggregateBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                                 ExpressionBinder& expressions, WindowBinder& windows)
    : state_(state),
      literals_(literals),
      calls_(calls),
      expressions_(expressions),
      windows_(windows) {}

Aggregate AggregateBinder::BindArgumentsOf(const sql::AggregateCall& call) {
  Aggregate aggregate;
  aggregate.kind = AggregateKindOf(call.function, call.star);
  aggregate.distinct = call.distinct;
  aggregate.separator = std::string(call.separator);
  const bool was_inside = std::exchange(state_.position.inside_aggregate, true);
  const bool was_allowed = std::exchange(state_.position.scope->block->aggregates_allowed, false);
  for (const sql::Expression* argument : call.arguments)
    aggregate.args.push_back(expressions_.BindScalar(*argument));
  for (const sql::OrderItem& item : call.order_by) {
    const sql::Expression* key = item.expression;
    if (const auto* literal = sql::TryAs<sql::Literal>(key);
        literal != nullptr && literal->type == sql::LiteralType::kInteger) {
      if (literal->integer == 0 || literal->integer > call.arguments.size())
        throw MakeError(ErrorCode::kBadFieldError, std::to_string(literal->integer),
                        "order clause");
      key = call.arguments[literal->integer - 1];
    }
    const uint32_t external_calls_before = state_.memory.external_call_count;
    aggregate.order_by.push_back({expressions_.BindScalar(*key), item.descending});
    // A position is a second evaluation of the argument, which would repeat the call.
    if (key != item.expression && state_.memory.external_call_count != external_calls_before) {
      throw MakeError(
          ErrorCode::kNotSupportedYet,
          "a reference to the position of a Lambda call; make the call in a derived table");
    }
  }
  state_.position.scope->block->aggregates_allowed = was_allowed;
  state_.position.inside_aggregate = was_inside;
  PrepareArguments(&aggregate);
  return aggregate;
}

Scope* AggregateBinder::EnclosingOwnerOf(const Aggregate& aggregate, bool may_stay) {
  const std::optional<uint32_t> read = InnermostLevelRead(aggregate);
  if (!read) {  // COUNT(*) in WHERE belongs to the nearest query that allows aggregates.
    const auto can_own_aggregate = [this](const QueryBlock& block) {
      return block.level < state_.position.level && block.aggregates_allowed;
    };
    return may_stay ? nullptr : EnclosingScope(*state_.position.scope, can_own_aggregate);
  }
  if (*read == state_.position.level) return nullptr;
  Scope* owner = EnclosingScope(*state_.position.scope,
                                [&](const QueryBlock& block) { return block.level == *read; });
  if (owner != nullptr && owner->block->aggregates_allowed) return owner;
  if ((state_.session.sql_mode() & types::kSqlModeAnsi) != 0)
    throw MakeError(ErrorCode::kInvalidGroupFuncUse);
  return nullptr;
}

SlotExpr* AggregateBinder::BindEnclosingAggregate(const sql::AggregateCall& call, Scope* owner) {
  if (!owner->block->aggregates_allowed) throw MakeError(ErrorCode::kInvalidGroupFuncUse);
  const uint32_t level = owner->block->level;
  std::vector<OpenQuery> between;
  for (; !state_.nesting.open_queries.empty() && state_.nesting.open_queries.back().level > level;
       state_.nesting.open_queries.pop_back())
    between.push_back(state_.nesting.open_queries.back());
  Scope* const scope = std::exchange(state_.position.scope, owner);
  const uint32_t inner_level = std::exchange(state_.position.level, level);
  Aggregate aggregate = BindArgumentsOf(call);
  state_.position.level = inner_level;
  state_.position.scope = scope;
  state_.nesting.open_queries.insert(state_.nesting.open_queries.end(), between.rbegin(),
                                     between.rend());

  SlotExpr* slot = AddAggregate(std::move(aggregate), owner->block);
  for (const OpenQuery& open : between)
    open.query->outer_references.push_back({nullptr, slot, level});
  state_.nesting.outer_results++;
  return slot;
}

SlotExpr* AggregateBinder::AddAggregate(Aggregate aggregate, QueryBlock* block) {
  aggregate.type = AggregateType(aggregate.kind, aggregate.args, state_.session);
  const uint32_t index = FindOrAddAggregate(std::move(aggregate), block);
  Aggregate& stored = block->aggregates[index];
  auto* slot =
      state_.arena()->New<SlotExpr>(index, state_.position.level - block->level, stored.type);
  slot->set_coercibility(stored.type.collation != nullptr ? 2 : 5);
  slot->set_function_result();
  stored.references.push_back(slot);
  return slot;
}

Expression* AggregateBinder::BindAggregate(const sql::AggregateCall& call) {
  if (call.over != nullptr) return windows_.BindWindow(call);
  if (call.function == sql::AggregateFunction::kAnyValue) return BindAnyValue(call);
  if (state_.position.scope == nullptr || state_.position.scope->block == nullptr)
    throw MakeError(ErrorCode::kInvalidGroupFuncUse);
  const bool is_grouping = call.function == sql::AggregateFunction::kGrouping;
  if (is_grouping && state_.position.scope->specification != nullptr &&
      !state_.position.scope->specification->with_rollup)
    throw MakeError(ErrorCode::kInvalidGroupFuncUse);
  // A subquery refers to a select item of an enclosing query by its alias.
  if (state_.position.scope->block->level < state_.position.level)
    return BindEnclosingAggregate(call, state_.position.scope);
  if (state_.position.inside_aggregate && state_.position.alias_depth > 0)
    throw MakeError(ErrorCode::kInvalidGroupFuncUse);
  const bool allowed = state_.position.scope->block->aggregates_allowed;

  std::vector<size_t> references;
  for (const OpenQuery& open : state_.nesting.open_queries)
    references.push_back(open.query->outer_references.size());
  const size_t blocks = state_.memory.blocks.size();
  const uint32_t outer_results = state_.nesting.outer_results;
  Aggregate aggregate = BindArgumentsOf(call);
  if (Scope* owner = state_.nesting.outer_results == outer_results
                         ? EnclosingOwnerOf(aggregate, allowed || state_.position.inside_aggregate)
                         : nullptr) {
    for (size_t i = 0; i < references.size(); i++)
      state_.nesting.open_queries[i].query->outer_references.resize(references[i]);
    state_.memory.blocks.resize(blocks);
    return BindEnclosingAggregate(call, owner);
  }
  if (!allowed) throw MakeError(ErrorCode::kInvalidGroupFuncUse);
  return AddAggregate(std::move(aggregate), state_.position.scope->block);
}

/// ANY_VALUE is not an aggregate. It is bound as its argument, which ONLY_FULL_GROUP_BY then skips.
Expression* AggregateBinder::BindAnyValue(const sql::AggregateCall& call) {
  if (call.arguments.size() != 1)
    throw MakeError(ErrorCode::kWrongParamcountToNativeFct, "ANY_VALUE");
  const bool in_any_value = std::exchange(state_.position.inside_any_value, true);
  Expression* value = expressions_.BindScalar(*call.arguments[0]);
  state_.position.inside_any_value = in_any_value;
  if (state_.position.scope != nullptr && state_.position.scope->block != nullptr)
    state_.position.scope->block->any_values.push_back(value);
  return value;
}

void AggregateBinder::PrepareArguments(Aggregate* aggregate) {
  auto is_number = [](const types::DataType& type) {
    return type.IsNumeric() || type.id == types::TypeId::kNull;
  };
  types::DataType number;
  switch (aggregate->kind) {
    case AggregateKind::kGroupConcat:
      aggregate->args = {calls_.Call("concat", aggregate->args)};
      return;
    case AggregateKind::kBitAnd:
    case AggregateKind::kBitOr:
    case AggregateKind::kBitXor:
      if (aggregate->args[0]->type().IsInteger() || IsByteString(aggregate->args[0]->type()))
        return;
      // The | operator converts its operands in the same way as the bit aggregates.
      aggregate->args[0] = calls_.Call("|", {aggregate->args[0], literals_.IntLiteral(0)});
      return;
    case AggregateKind::kSum:
    case AggregateKind::kAvg:
    case AggregateKind::kStdPop:
    case AggregateKind::kStdSamp:
    case AggregateKind::kVarPop:
    case AggregateKind::kVarSamp: {
      const types::DataType& type = aggregate->args[0]->type();
      if (is_number(type)) return;
      if (aggregate->distinct && type.IsString()) {
        aggregate->args[0] = calls_.Call("quiet number", aggregate->args);
        return;
      }
      number.id = types::TypeId::kDouble;
      number.scale = 31;
      if (type.id == types::TypeId::kBit) {
        number = {};
        number.id = types::TypeId::kBigInt;
        number.is_unsigned = true;
        number.length = type.length;
      } else if (type.IsTemporal()) {
        number = {};
        number.id = types::TypeId::kDecimal;
        number.precision = static_cast<uint8_t>(types::IntegerDigitsOf(type) + type.scale);
        number.scale = type.scale;
      }
      break;
    }
    default:
      return;
  }
  aggregate->args[0] = calls_.CastTo(aggregate->args[0], number);
}

}  // namespace sixfold::plan

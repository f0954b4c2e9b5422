#include "core/engine/plan/bind/select_binder.h"

#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/expression/condition_binder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/expression/name_resolver.h"
#include "core/engine/plan/bind/expression/window_binder.h"
#include "core/engine/plan/bind/from/from_binder.h"
#include "core/engine/plan/bind/from/locking_clauses.h"
#include "core/engine/plan/bind/grouping.h"
#include "core/engine/plan/bind/only_full_group_by.h"
#include "core/engine/plan/bind/result_names.h"
#include "core/engine/plan/bind/subquery/subquery_binder.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/plan_block.h"
#include "core/engine/plan/optimize/push_down.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/select.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::plan {

namespace {

const sql::Literal* IntegerLiteral(const sql::Expression& expression) {
  const auto* literal = sql::TryAs<sql::Literal>(&expression);
  return literal != nullptr && literal->type == sql::LiteralType::kInteger ? literal : nullptr;
}

}  // namespace

SelectBinder::SelectBinder(BindState& state, OptimizerContext& optimizer, CallBuilder& calls,
                           LockingClauses& locks, NameResolver& names,
                           ExpressionBinder& expressions, ConditionBinder& conditions,
                           SubqueryBinder& subqueries, FromBinder& from)
    : state_(state),
      optimizer_(optimizer),
      calls_(calls),
      locks_(locks),
      names_(names),
      expressions_(expressions),
      conditions_(conditions),
      subqueries_(subqueries),
      from_(from) {}

void SelectBinder::BindSelect(const sql::QuerySpecification& select,
                              const sql::QueryExpression* owner, Scope* parent, uint32_t level,
                              const CteEntry* ctes, BoundQuery* query) {
  QueryBlock* block = &query->blocks.emplace_back();
  block->level = level;
  block->select_number = ++state_.nesting.select_count;
  auto* scope = state_.arena()->New<Scope>();
  scope->parent = parent;
  scope->block = block;
  scope->ctes = ctes;
  scope->specification = &select;
  scope->owner = owner;
  block->scope = scope;
  const BindPosition outer =
      std::exchange(state_.position, {.scope = scope, .level = level, .clause = Clause::kFrom});

  if (!select.windows.empty()) CheckNamedWindows(select);
  block->joins.straight = select.straight_join;
  if (select.from != nullptr) from_.BindTables(*select.from, select.hints, scope, &block->joins);
  locks_.ApplyLocks(*scope);
  BindOutput(select, owner, scope, query);
  block->aggregates_allowed = false;
  if (select.where != nullptr) {
    if (select.from != nullptr) state_.position.semi_joins = &block->joins;
    conditions_.BindConjuncts(*select.where, scope, Clause::kWhere, &block->conditions);
    state_.position.semi_joins = nullptr;
  }
  BindGroupBy(select, scope, block);
  block->aggregates_allowed = true;
  if (select.having != nullptr)
    conditions_.BindConjuncts(*select.having, scope, Clause::kHaving, &block->having);
  block->distinct = select.distinct;
  // In a member of a UNION, SQL_CALC_FOUND_ROWS applies to the whole UNION.
  block->calc_found_rows = select.sql_calc_found_rows && owner != nullptr &&
                           subqueries_.UseOf(owner) == SubqueryUse::kRows;
  if (owner != nullptr) {
    BindOrderBy(owner->order_by, scope, block);
    if (owner->has_limit) BindLimit(owner->limit, scope, block);
    if (owner->order_by.empty()) InheritOrder(scope, block);
  }
  if (!block->windows.empty()) DescribeWindowedColumns(*scope, query);
  if (FinishGrouping(select, owner, block, query)) query->root = PlanBlock(optimizer_, block);

  state_.position = outer;
}

namespace {

/// Makes the warnings of a call name the column alias instead of the source text of the call.
void UseAliasInWarnings(const SelectAlias& alias, Expression* bound) {
  auto* call = dynamic_cast<FunctionCall*>(bound);
  if (!alias.is_explicit || call == nullptr) return;
  if (dynamic_cast<const WrittenCall*>(call->state()) == nullptr) return;
  call->set_state(std::make_unique<WrittenCall>(alias.name));
}

/// Returns true if other clauses may depend on the select list, so that EXISTS cannot ignore it.
bool MayUseSelectList(const sql::QuerySpecification& select, const sql::QueryExpression& owner) {
  return !select.group_by.empty() || select.having != nullptr || !owner.order_by.empty() ||
         (select.distinct && owner.has_limit);
}

/// Returns true if a subquery in `item` contains an aggregate that belongs to `block`.
bool HasOuterAggregateOf(const QueryBlock& block, Expression* item) {
  bool reads = false;
  WalkExpression(item, [&](Expression* node) {
    const auto* subquery = dynamic_cast<SubqueryExpr*>(node);
    if (subquery == nullptr) return;
    for (const OuterReference& reference : subquery->query().outer_references)
      reads |= reference.slot != nullptr && reference.level == block.level;
  });
  return reads;
}

bool IsAnyValue(const sql::Expression* written) {
  const auto* call = written == nullptr ? nullptr : sql::TryAs<sql::AggregateCall>(written);
  return call != nullptr && call->function == sql::AggregateFunction::kAnyValue;
}

}  // namespace

/// The names of the items are collected first, because GROUP BY, HAVING and ORDER BY may use them.
void SelectBinder::BindOutput(const sql::QuerySpecification& select,
                              const sql::QueryExpression* owner, Scope* scope, BoundQuery* query) {
  QueryBlock* block = scope->block;
  auto* aliases = state_.arena()->New<std::vector<SelectAlias>>();
  for (const sql::SelectItem& item : select.items) {
    if (const auto* wildcard = sql::TryAs<sql::Wildcard>(item.expression)) {
      const bool for_existence = subqueries_.UseOf(owner) == SubqueryUse::kExistence;
      if (select.from == nullptr && !for_existence) throw MakeError(ErrorCode::kNoTablesUsed);
      const bool read = !for_existence || MayUseSelectList(select, *owner);
      std::vector<FromColumn> columns;
      if (select.from != nullptr) columns = names_.ExpandWildcard(*wildcard, *scope, read);
      if (select.from == nullptr || !read) {
        auto* one = state_.arena()->New<sql::Literal>();
        one->type = sql::LiteralType::kInteger;
        one->integer = 1;
        aliases->push_back({"1", one, {}, false});
        continue;
      }
      for (const FromColumn& column : columns) aliases->push_back({column.name, nullptr, column});
      continue;
    }
    aliases->push_back({names_.ResultName(*scope, item), item.expression, {}, item.has_alias});
    block->grouped_syntax |= ContainsAggregate(*item.expression);
  }
  block->grouped_syntax |=
      !select.group_by.empty() || (select.having != nullptr && ContainsAggregate(*select.having));
  if (owner != nullptr) {
    // In a subquery, an aggregate in ORDER BY may belong to an enclosing query.
    const bool outermost = state_.InOutermostQuery();
    const bool sorts_rows = outermost && !block->grouped_syntax;
    int position = 0;
    for (const sql::OrderItem& item : owner->order_by) {
      ++position;
      if (!ContainsAggregate(*item.expression)) continue;
      if (sorts_rows) throw MakeError(ErrorCode::kAggregateOrderNonAggQuery, position);
      block->grouped_syntax = true;
    }
  }
  block->aggregates_allowed = block->windows_allowed = true;
  scope->aliases = aliases;
  for (const SelectAlias& alias : *aliases) {
    state_.position.clause = Clause::kSelect;
    Expression* bound = alias.expression == nullptr ? names_.BindFromColumn(alias.column)
                                                    : expressions_.BindScalar(*alias.expression);
    UseAliasInWarnings(alias, bound);
    OutputColumn column;
    column.info = ColumnInfo(*bound);
    if (const auto* written =
            alias.expression == nullptr ? nullptr : sql::TryAs<sql::Default>(alias.expression);
        written != nullptr && written->column != nullptr)
      column.info = ColumnInfo(*names_.BindColumn(*written->column));
    if (IsWindowCall(alias.expression)) column.info.source = ColumnSource::kWindow;
    if (IsAnyValue(alias.expression)) ClearColumnOrigin(&column.info);
    FromColumn storage;
    if (const FromColumn* named = names_.ColumnOfItem(*scope, alias, &storage))
      SetColumnOrigin(*named, &column.info);
    column.info.name = alias.name;
    column.type = bound->type();
    column.coercibility = bound->coercibility();
    column.has_unknown_size = HasUnknownSize(bound);
    if (bound->IsConstant()) column.constant = bound;
    query->columns.push_back(std::move(column));
    block->output.push_back(calls_.CacheConstant(bound));
  }
  block->visible = static_cast<uint32_t>(block->output.size());
}

bool SelectBinder::FinishGrouping(const sql::QuerySpecification& select,
                                  const sql::QueryExpression* owner, QueryBlock* block,
                                  BoundQuery* query) {
  block->grouped = !select.group_by.empty() || !block->aggregates.empty();
  block->single_group = block->grouped && select.group_by.empty();
  if (subqueries_.decorrelator().IsDecorrelating(owner)) {
    if (!subqueries_.decorrelator().GroupByOuterKeys(block, query)) return false;
    block->grouped = true;
    block->single_group = false;
    RewriteGrouped(state_.arena(), block);
    return true;
  }
  if (subqueries_.implied_conditions().IsSelectingKeysOf(owner))
    return subqueries_.implied_conditions().SelectOuterKeys(block, query);
  const bool order_is_irrelevant =
      subqueries_.UseOf(owner) != SubqueryUse::kRows && block->limit == nullptr;
  if (block->single_group || order_is_irrelevant) {
    block->order_by.clear();
    block->output.resize(block->visible);
  }
  // A view is checked under its reader's sql_mode.
  const bool defines_view = state_.resolved != nullptr;
  if ((state_.session.sql_mode() & types::kSqlModeOnlyFullGroupBy) != 0 && !defines_view) {
    if (block->grouped) CheckOnlyFullGroupBy(*block);
    if (block->distinct) CheckDistinctOrder(*block);
  }
  // MySQL groups by sorting if an aggregate needs the rows of each group together. Otherwise the
  // order is unspecified, but users expect the groups of the outermost query to be sorted.
  const bool outermost = state_.InOutermostQuery();
  block->sorted_groups = outermost && (owner == nullptr || owner->order_by.empty());
  for (const Aggregate& aggregate : block->aggregates) {
    block->sorted_groups |= aggregate.distinct || aggregate.kind == AggregateKind::kGroupConcat;
  }
  if (block->rollup) {
    for (OutputColumn& column : query->columns) column.type.nullable = true;
  }
  if (block->grouped) RewriteGrouped(state_.arena(), block);
  if (state_.memory.optimized && !state_.nesting.open_queries.back().query->HasLocalSideEffects())
    PushHavingIntoWhere(optimizer_, block);
  query->at_most_one_row = block->single_group;
  return true;
}

Expression* SelectBinder::BindGroupKey(const sql::Expression& written, Scope* scope, int* output) {
  const QueryBlock& block = *scope->block;
  const SelectAlias* alias = nullptr;
  *output = -1;
  if (const sql::Literal* literal = IntegerLiteral(written)) {
    if (literal->integer == 0 || literal->integer > scope->aliases->size())
      throw MakeError(ErrorCode::kBadFieldError, std::to_string(literal->integer),
                      "group statement");
    alias = &(*scope->aliases)[literal->integer - 1];
  } else if (const auto* name = sql::TryAs<sql::ColumnReference>(&written);
             name != nullptr && name->table.empty()) {
    alias = names_.FindAlias(*scope, name->column, Clause::kGroupBy);
    for (const FromColumn& column : scope->columns) {
      if (alias == nullptr || !EqualNames(column.name, name->column)) continue;
      // The table column takes precedence. The select list may contain it under the same name.
      Expression* key = expressions_.BindIn(written, scope, Clause::kGroupBy);
      const auto at = static_cast<size_t>(alias - scope->aliases->data());
      if (SameExpression(block.output[at], key)) {
        *output = static_cast<int>(at);
      } else if (alias->is_explicit) {
        state_.session.diagnostics().Warn(ErrorCode::kNonUniqError, name->column,
                                          "group statement");
      }
      return key;
    }
  }
  if (alias == nullptr) return expressions_.BindIn(written, scope, Clause::kGroupBy);
  if (alias->expression != nullptr &&
      (ContainsAggregate(*alias->expression) || ContainsWindowCall(*alias->expression)))
    throw MakeError(ErrorCode::kWrongGroupField, alias->name);
  *output = static_cast<int>(alias - scope->aliases->data());
  Expression* item = block.output[static_cast<size_t>(*output)];
  if (HasOuterAggregateOf(block, item)) throw MakeError(ErrorCode::kWrongGroupField, alias->name);
  if (dynamic_cast<ColumnExpr*>(item) == nullptr) return item;
  state_.position.clause = Clause::kGroupBy;
  return names_.BindAlias(*scope, *alias);
}

void SelectBinder::BindGroupBy(const sql::QuerySpecification& select, Scope* scope,
                               QueryBlock* block) {
  block->rollup = select.with_rollup;
  for (const sql::OrderItem& item : select.group_by) {
    int output = -1;
    Expression* key = BindGroupKey(*item.expression, scope, &output);
    bool known = false;
    for (Expression* other : block->group_by)
      known = known || (!block->rollup && SameExpression(other, key));
    if (known) continue;
    if (key->IsConstant() && !block->rollup) continue;
    block->group_by.push_back(Scalar(key));
    block->group_descending.push_back(item.descending);
    block->group_outputs.push_back(output);
  }
}

void SelectBinder::AddOrderKey(Expression* key, bool descending, QueryBlock* block) {
  if (key->IsConstant()) return;
  uint32_t output = 0;
  while (output < block->output.size() && !SameExpression(block->output[output], key)) output++;
  if (output == block->output.size()) block->output.push_back(key);
  block->order_by.push_back({output, descending});
}

void SelectBinder::BindOrderBy(const sql::List<sql::OrderItem>& order_by, Scope* scope,
                               QueryBlock* block) {
  for (const sql::OrderItem& item : order_by) {
    int output = -1;
    if (const sql::Literal* literal = IntegerLiteral(*item.expression)) {
      if (literal->integer == 0 || literal->integer > block->visible) {
        throw MakeError(ErrorCode::kBadFieldError, std::to_string(literal->integer),
                        "order clause");
      }
      output = static_cast<int>(literal->integer) - 1;
    } else if (const auto* name = sql::TryAs<sql::ColumnReference>(item.expression);
               name != nullptr && name->table.empty()) {
      if (const SelectAlias* alias = names_.FindAlias(*scope, name->column, Clause::kOrderBy))
        output = static_cast<int>(alias - scope->aliases->data());
    }
    if (output >= 0) {
      block->order_by.push_back({static_cast<uint32_t>(output), item.descending});
    } else {
      AddOrderKey(Scalar(expressions_.BindIn(*item.expression, scope, Clause::kOrderBy)),
                  item.descending, block);
    }
  }
}

Expression* SelectBinder::BindViewOrderKey(const FromTable& table, const sql::Expression& written) {
  const MergedView& view = *table.merged;
  if (const sql::Literal* literal = IntegerLiteral(written)) {
    if (literal->integer == 0 || literal->integer > view.items.size())
      throw MakeError(ErrorCode::kBadFieldError, std::to_string(literal->integer), "order clause");
    return names_.BindFromColumn({"", &table, static_cast<uint32_t>(literal->integer - 1)});
  }
  const ScopedViewContext view_context(&state_, view.view);
  const auto* name = sql::TryAs<sql::ColumnReference>(&written);
  const SelectAlias* alias = name != nullptr && name->table.empty()
                                 ? names_.FindAlias(*view.scope, name->column, Clause::kOrderBy)
                                 : nullptr;
  if (alias == nullptr) return expressions_.BindScalarIn(written, view.scope, Clause::kOrderBy);
  if (alias->expression == nullptr) return names_.BindFromColumn(alias->column);
  return expressions_.BindScalarIn(*alias->expression, view.scope, Clause::kSelect);
}

void SelectBinder::InheritOrder(Scope* scope, QueryBlock* block) {
  if (scope->tables.size() != 1 || scope->tables[0].merged == nullptr) return;
  if (block->distinct || block->grouped_syntax || !block->windows.empty()) return;
  const MergedView& view = *scope->tables[0].merged;
  if (view.order_by == nullptr) {
    const ScopedViewContext view_context(&state_, view.view);
    return InheritOrder(view.scope, block);
  }
  for (const sql::OrderItem& item : *view.order_by)
    AddOrderKey(BindViewOrderKey(scope->tables[0], *item.expression), item.descending, block);
}

void SelectBinder::BindLimit(const sql::Limit& limit, Scope* scope, QueryBlock* block) {
  if (limit.count != nullptr)
    block->limit = expressions_.BindIn(*limit.count, scope, Clause::kLimit);
  if (limit.offset != nullptr)
    block->offset = expressions_.BindIn(*limit.offset, scope, Clause::kLimit);
}

}  // namespace sixfold::plan

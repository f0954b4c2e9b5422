// Binds one SELECT. The clauses are bound in the order FROM, select list, WHERE, GROUP BY, HAVING
// and ORDER BY, so that a statement with several errors reports the same one as in MySQL.
#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/binder.h"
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

/// The binder state that is restored after a nested SELECT has been bound.
struct SavedState {
  Scope* scope;
  uint32_t level;
  Clause clause;
  bool inside_aggregate, aliases_visible;
  uint32_t binding_alias, outer_join_depth;
  bool in_any_value;
  JoinNest* semi_joins;
};

}  // namespace

SubqueryUse Binder::UseOf(const sql::QueryExpression* query) const {
  const auto found = subquery_uses_.find(query);
  return found == subquery_uses_.end() ? SubqueryUse::kRows : found->second;
}

void Binder::BindSelect(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
                        Scope* parent, uint32_t level, const CteEntry* ctes, BoundQuery* query) {
  SavedState saved{scope_,           level_,         clause_,           inside_aggregate_,
                   aliases_visible_, binding_alias_, outer_join_depth_, inside_any_value_,
                   semi_joins_};
  QueryBlock* block = &query->blocks.emplace_back();
  block->level = level;
  block->select_number = ++select_count_;
  auto* scope = arena()->New<Scope>();
  scope->parent = parent;
  scope->block = block;
  scope->ctes = ctes;
  scope->specification = &select;
  scope->owner = owner;
  block->scope = scope;
  scope_ = scope;
  level_ = level;
  inside_aggregate_ = aliases_visible_ = inside_any_value_ = false;
  binding_alias_ = outer_join_depth_ = 0;
  semi_joins_ = nullptr;

  clause_ = Clause::kFrom;
  if (!select.windows.empty()) CheckNamedWindows(select);
  block->joins.straight = select.straight_join;
  if (select.from != nullptr) BindTables(*select.from, select.hints, scope, &block->joins);
  ApplyLocks(*scope);
  BindOutput(select, owner, scope, query);
  block->aggregates_allowed = false;
  if (select.where != nullptr) {
    if (forced_lock == txn::LockMode::kNone && select.from != nullptr) semi_joins_ = &block->joins;
    BindConjuncts(*select.where, scope, Clause::kWhere, &block->conditions);
    semi_joins_ = nullptr;
  }
  BindGroupBy(select, scope, block);
  block->aggregates_allowed = true;
  if (select.having != nullptr)
    BindConjuncts(*select.having, scope, Clause::kHaving, &block->having);
  block->distinct = select.distinct;
  // In a member of a UNION, SQL_CALC_FOUND_ROWS applies to the whole UNION.
  block->calc_found_rows =
      select.sql_calc_found_rows && owner != nullptr && UseOf(owner) == SubqueryUse::kRows;
  if (owner != nullptr) {
    BindOrderBy(owner->order_by, scope, block);
    if (owner->has_limit) BindLimit(owner->limit, scope, block);
    if (owner->order_by.empty()) InheritOrder(scope, block);
  }
  if (!block->windows.empty()) DescribeWindowedColumns(*scope, query);
  if (FinishGrouping(select, owner, block, query)) query->root = PlanBlock(*this, block);

  scope_ = saved.scope;
  level_ = saved.level;
  clause_ = saved.clause;
  inside_aggregate_ = saved.inside_aggregate;
  aliases_visible_ = saved.aliases_visible;
  binding_alias_ = saved.binding_alias;
  outer_join_depth_ = saved.outer_join_depth;
  inside_any_value_ = saved.in_any_value;
  semi_joins_ = saved.semi_joins;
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
void Binder::BindOutput(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
                        Scope* scope, BoundQuery* query) {
  QueryBlock* block = scope->block;
  auto* aliases = arena()->New<std::vector<SelectAlias>>();
  for (const sql::SelectItem& item : select.items) {
    if (const auto* wildcard = sql::TryAs<sql::Wildcard>(item.expression)) {
      const bool for_existence = UseOf(owner) == SubqueryUse::kExistence;
      if (select.from == nullptr && !for_existence) throw MakeError(ErrorCode::kNoTablesUsed);
      const bool read = !for_existence || MayUseSelectList(select, *owner);
      std::vector<FromColumn> columns;
      if (select.from != nullptr) columns = ExpandWildcard(*wildcard, *scope, read);
      if (select.from == nullptr || !read) {
        auto* one = arena()->New<sql::Literal>();
        one->type = sql::LiteralType::kInteger;
        one->integer = 1;
        aliases->push_back({"1", one, {}, false});
        continue;
      }
      for (const FromColumn& column : columns) aliases->push_back({column.name, nullptr, column});
      continue;
    }
    aliases->push_back({ResultName(*scope, item), item.expression, {}, item.has_alias});
    block->grouped_syntax |= ContainsAggregate(*item.expression);
  }
  block->grouped_syntax |=
      !select.group_by.empty() || (select.having != nullptr && ContainsAggregate(*select.having));
  if (owner != nullptr) {
    // In a subquery, an aggregate in ORDER BY may belong to an enclosing query.
    const bool outermost = level_ == 0 && open_queries_.size() == 1;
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
    clause_ = Clause::kSelect;
    Expression* bound =
        alias.expression == nullptr ? BindFromColumn(alias.column) : BindScalar(*alias.expression);
    UseAliasInWarnings(alias, bound);
    OutputColumn column;
    column.info = ColumnInfo(*bound);
    if (const auto* written =
            alias.expression == nullptr ? nullptr : sql::TryAs<sql::Default>(alias.expression);
        written != nullptr && written->column != nullptr)
      column.info = ColumnInfo(*BindColumn(*written->column));
    if (IsWindowCall(alias.expression)) column.info.source = ColumnSource::kWindow;
    if (IsAnyValue(alias.expression)) ClearColumnOrigin(&column.info);
    FromColumn storage;
    if (const FromColumn* named = ColumnOfItem(*scope, alias, &storage))
      SetColumnOrigin(*named, &column.info);
    column.info.name = alias.name;
    column.type = bound->type();
    column.coercibility = bound->coercibility();
    column.has_unknown_size = HasUnknownSize(bound);
    if (bound->IsConstant()) column.constant = bound;
    query->columns.push_back(std::move(column));
    block->output.push_back(CacheConstant(bound));
  }
  block->visible = static_cast<uint32_t>(block->output.size());
}

bool Binder::FinishGrouping(const sql::QuerySpecification& select,
                            const sql::QueryExpression* owner, QueryBlock* block,
                            BoundQuery* query) {
  block->grouped = !select.group_by.empty() || !block->aggregates.empty();
  block->single_group = block->grouped && select.group_by.empty();
  if (batch_ != nullptr && owner == batch_query_) {
    if (!GroupByOuterKeys(block, query)) return false;
    block->grouped = true;
    block->single_group = false;
    RewriteGrouped(*this, block);
    return true;
  }
  if (owner != nullptr && owner == keys_query_) return SelectOuterKeys(block, query);
  const bool order_is_irrelevant = UseOf(owner) != SubqueryUse::kRows && block->limit == nullptr;
  if (block->single_group || order_is_irrelevant) {
    block->order_by.clear();
    block->output.resize(block->visible);
  }
  const bool defines_view = resolved != nullptr;  // A view is checked under its reader's sql_mode.
  if ((session_.sql_mode() & types::kSqlModeOnlyFullGroupBy) != 0 && !defines_view) {
    if (block->grouped) CheckOnlyFullGroupBy(*block);
    if (block->distinct) CheckDistinctOrder(*block);
  }
  // MySQL groups by sorting if an aggregate needs the rows of each group together. Otherwise the
  // order is unspecified, but users expect the groups of the outermost query to be sorted.
  const bool outermost = level_ == 0 && open_queries_.size() == 1;
  block->sorted_groups = outermost && (owner == nullptr || owner->order_by.empty());
  for (const Aggregate& aggregate : block->aggregates) {
    block->sorted_groups |= aggregate.distinct || aggregate.kind == AggregateKind::kGroupConcat;
  }
  if (block->rollup) {
    for (OutputColumn& column : query->columns) column.type.nullable = true;
  }
  if (block->grouped) RewriteGrouped(*this, block);
  if (memory_.optimized && !open_queries_.back().query->HasLocalSideEffects())
    PushHavingIntoWhere(*this, block);
  query->at_most_one_row = block->single_group;
  return true;
}

Expression* Binder::BindGroupKey(const sql::Expression& written, Scope* scope, int* output) {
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
    alias = FindAlias(*scope, name->column, Clause::kGroupBy);
    for (const FromColumn& column : scope->columns) {
      if (alias == nullptr || !EqualNames(column.name, name->column)) continue;
      // The table column takes precedence. The select list may contain it under the same name.
      Expression* key = BindIn(written, scope, Clause::kGroupBy);
      const auto at = static_cast<size_t>(alias - scope->aliases->data());
      if (SameExpression(block.output[at], key)) {
        *output = static_cast<int>(at);
      } else if (alias->is_explicit) {
        session_.diagnostics().Warn(ErrorCode::kNonUniqError, name->column, "group statement");
      }
      return key;
    }
  }
  if (alias == nullptr) return BindIn(written, scope, Clause::kGroupBy);
  if (alias->expression != nullptr &&
      (ContainsAggregate(*alias->expression) || ContainsWindowCall(*alias->expression)))
    throw MakeError(ErrorCode::kWrongGroupField, alias->name);
  *output = static_cast<int>(alias - scope->aliases->data());
  Expression* item = block.output[static_cast<size_t>(*output)];
  if (HasOuterAggregateOf(block, item)) throw MakeError(ErrorCode::kWrongGroupField, alias->name);
  if (dynamic_cast<ColumnExpr*>(item) == nullptr) return item;
  clause_ = Clause::kGroupBy;
  return BindAlias(*scope, *alias);
}

void Binder::BindGroupBy(const sql::QuerySpecification& select, Scope* scope, QueryBlock* block) {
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

void Binder::AddOrderKey(Expression* key, bool descending, QueryBlock* block) {
  if (key->IsConstant()) return;
  uint32_t output = 0;
  while (output < block->output.size() && !SameExpression(block->output[output], key)) output++;
  if (output == block->output.size()) block->output.push_back(key);
  block->order_by.push_back({output, descending});
}

void Binder::BindOrderBy(const sql::List<sql::OrderItem>& order_by, Scope* scope,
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
      if (const SelectAlias* alias = FindAlias(*scope, name->column, Clause::kOrderBy))
        output = static_cast<int>(alias - scope->aliases->data());
    }
    if (output >= 0) {
      block->order_by.push_back({static_cast<uint32_t>(output), item.descending});
    } else {
      AddOrderKey(Scalar(BindIn(*item.expression, scope, Clause::kOrderBy)), item.descending,
                  block);
    }
  }
}

Expression* Binder::BindViewOrderKey(const FromTable& table, const sql::Expression& written) {
  const MergedView& view = *table.merged;
  if (const sql::Literal* literal = IntegerLiteral(written)) {
    if (literal->integer == 0 || literal->integer > view.items.size())
      throw MakeError(ErrorCode::kBadFieldError, std::to_string(literal->integer), "order clause");
    return BindFromColumn({"", &table, static_cast<uint32_t>(literal->integer - 1)});
  }
  const ScopedViewContext view_context(this, view.view);
  const auto* name = sql::TryAs<sql::ColumnReference>(&written);
  const SelectAlias* alias = name != nullptr && name->table.empty()
                                 ? FindAlias(*view.scope, name->column, Clause::kOrderBy)
                                 : nullptr;
  if (alias == nullptr) return BindScalarIn(written, view.scope, Clause::kOrderBy);
  if (alias->expression == nullptr) return BindFromColumn(alias->column);
  return BindScalarIn(*alias->expression, view.scope, Clause::kSelect);
}

void Binder::InheritOrder(Scope* scope, QueryBlock* block) {
  if (scope->tables.size() != 1 || scope->tables[0].merged == nullptr) return;
  if (block->distinct || block->grouped_syntax || !block->windows.empty()) return;
  const MergedView& view = *scope->tables[0].merged;
  if (view.order_by == nullptr) {
    const ScopedViewContext view_context(this, view.view);
    return InheritOrder(view.scope, block);
  }
  for (const sql::OrderItem& item : *view.order_by)
    AddOrderKey(BindViewOrderKey(scope->tables[0], *item.expression), item.descending, block);
}

void Binder::BindLimit(const sql::Limit& limit, Scope* scope, QueryBlock* block) {
  if (limit.count != nullptr) block->limit = BindIn(*limit.count, scope, Clause::kLimit);
  if (limit.offset != nullptr) block->offset = BindIn(*limit.offset, scope, Clause::kLimit);
}

}  // namespace sixfold::plan

#include "core/engine/plan/bind/from/derived_table_binder.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/apply_hints.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/bind/expression/condition_binder.h"
#include "core/engine/plan/bind/expression/name_resolver.h"
#include "core/engine/plan/bind/from/from_binder.h"
#include "core/engine/plan/bind/from/locking_clauses.h"
#include "core/engine/plan/bind/from/table_resolver.h"
#include "core/engine/plan/bind/query_binder.h"
#include "core/engine/plan/bind/result_names.h"
#include "core/engine/plan/bind/state/required_privileges.h"
#include "core/engine/plan/bind/state/scope_tables.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::plan {

namespace {

// Returns the type of a derived table's column. It is the type in the query, except that a computed
// BIGINT that is short enough is reported to clients as INT.
types::DataType DerivedColumnType(const OutputColumn& column) {
  constexpr uint32_t kShortOfInt = 10;
  types::DataType type = column.type;
  const bool computed =
      column.info.source == ColumnSource::kFunction || column.info.source == ColumnSource::kLiteral;
  if (computed && type.id == types::TypeId::kBigInt && type.length < kShortOfInt)
    type.id = types::TypeId::kInt;
  return type;
}

/// Throws ER_TOO_MANY_FIELDS (1117) if a derived table or view is wider than a table may be.
void RequireDerivedWidth(size_t columns) {
  constexpr size_t kMaxDerivedColumns = 4096;
  if (columns > kMaxDerivedColumns) throw MakeError(ErrorCode::kTooManyFields);
}

/// Returns true if the expression refers to a column outside of its subqueries.
bool ReferencesColumn(const sql::Expression& expression) {
  bool names = expression.kind == sql::Expression::Kind::kColumnReference;
  ForEachOperand(expression,
                 [&](const sql::Expression& operand) { names |= ReferencesColumn(operand); });
  return names;
}

bool HasSubqueryOperand(const sql::Expression& expression) {
  using enum sql::Expression::Kind;
  const sql::Expression::Kind kind = expression.kind;
  bool has = kind == kSubquery || kind == kExists || kind == kInSubquery || kind == kQuantified;
  ForEachOperand(expression,
                 [&](const sql::Expression& operand) { has |= HasSubqueryOperand(operand); });
  return has;
}

bool HasComputedItem(const sql::QuerySpecification& select) {
  return std::any_of(select.items.begin(), select.items.end(), [](const sql::SelectItem& item) {
    return item.expression->kind != sql::Expression::Kind::kColumnReference &&
           item.expression->kind != sql::Expression::Kind::kWildcard;
  });
}

}  // namespace

DerivedTableBinder::DerivedTableBinder(BindState& state, RequiredPrivileges& privileges,
                                       LockingClauses& locks, TableResolver& tables,
                                       NameResolver& names, ConditionBinder& conditions,
                                       FromBinder& from, QueryBinder& queries)
    : state_(state),
      privileges_(privileges),
      locks_(locks),
      tables_(tables),
      names_(names),
      conditions_(conditions),
      from_(from),
      queries_(queries) {}

void DerivedTableBinder::AddDerived(std::shared_ptr<BoundQuery> query, std::string_view schema,
                                    std::string_view alias, const std::vector<std::string>& names,
                                    Scope* scope, JoinNest* nest, bool lateral,
                                    uint32_t temporary_id) {
  if (!names.empty() && names.size() != query->columns.size())
    throw MakeError(ErrorCode::kViewWrongList);
  RequireDerivedWidth(query->columns.size());
  SetRole(query.get(), "DERIVED");
  TableRef* ref = NewTableRef(state_.position, scope, TableKind::kDerived);
  ref->schema = schema;
  ref->name = ref->alias = std::string(alias);
  ref->lateral = lateral;
  ref->temporary_id = temporary_id;
  ref->allows_pushdown = AllowsConditionPushdown(*scope, alias, state_.session);
  query->readers++;
  for (size_t c = 0; c < query->columns.size(); c++) {
    OutputColumn column = query->columns[c];
    if (!names.empty()) column.info.name = names[c];
    CountWork(c);
    for (const OutputColumn& other : ref->columns) {
      if (EqualNames(other.info.name, column.info.name))
        throw MakeError(ErrorCode::kDupFieldname, column.info.name);
    }
    column.info.table = std::string(alias);
    if (!schema.empty()) column.info.schema = schema;
    column.type = DerivedColumnType(column);
    column.info.type = column.type;
    column.info.source = ColumnSource::kStored;
    column.info.primary_key = column.info.unique_key = column.info.multiple_key = false;
    column.info.auto_increment = false;
    ref->columns.push_back(std::move(column));
  }
  ref->derived = std::move(query);
  AddFromTable(scope, ref, true);
  nest->tables.push_back(ref);
}

void DerivedTableBinder::BindDerived(const sql::DerivedTable& derived, Scope* scope,
                                     JoinNest* nest) {
  if (derived.alias.empty()) throw MakeError(ErrorCode::kDerivedMustHaveAlias);
  const ScopedIncrement within(&state_.nesting.derived_depth);
  std::vector<std::string> names;
  for (std::string_view name : derived.columns) names.push_back(std::string(name));
  if (!derived.lateral &&
      TryMerge(*derived.query, "", derived.alias, names, scope, scope->parent, scope->ctes, nest))
    return;
  const uint32_t saved_level = state_.position.level;
  Scope* parent = scope->parent;
  if (derived.lateral) {
    parent = scope;
    state_.position.level = scope->block->level + 1;
  } else {
    state_.position.level = scope->block->level;
  }
  std::vector<FromColumn> joined_so_far;
  if (derived.lateral) joined_so_far = ExposeAllColumns(scope);
  auto query = queries_.BindQuery(*derived.query, parent, state_.position.level, scope->ctes);
  state_.position.level = saved_level;
  if (derived.lateral) scope->columns = std::move(joined_so_far);
  AddDerived(std::move(query), "", derived.alias, names, scope, nest, derived.lateral,
             state_.NewState());
  scope->tables.back().defines_result_names = HasMergeableForm(*derived.query);
}

bool DerivedTableBinder::MergesEagerly(const catalog::ViewDef& view,
                                       const sql::QueryExpression& query) {
  const bool is_changed = state_.nesting.InTargetTables();
  if (!(is_changed || locks_.IsLockedView(query)) || !HasMergeableForm(query)) return false;
  const auto plain = [this](const sql::SelectItem& item) {
    return IsMergeable(*item.expression, state_.functions, /*eagerly=*/false);
  };
  const auto& items = sql::As<sql::QuerySpecification>(*query.body).items;
  if (std::all_of(items.begin(), items.end(), plain)) return false;
  if (view.algorithm == "MERGE") return true;
  for (const sql::SelectItem& item : items) {
    if (HasSubqueryOperand(*item.expression) && ReferencesColumn(*item.expression)) return false;
  }
  // Only binding can show whether a subquery is correlated, and a merge cannot be undone. Therefore
  // the view is bound once on trial with a separate binder.
  PlanMemory memory;
  Binder trial(state_.session, state_.functions, memory, {}, view.select_text);
  trial.state().nesting.depth = state_.nesting.depth;
  trial.state().views = state_.views;
  trial.derived_tables().open_views_ = open_views_;
  trial.queries().BindTopQuery(query);
  return !trial.subqueries().has_dependent_item();
}

bool DerivedTableBinder::IsModifiedView(const catalog::ViewDef& view,
                                        const sql::QueryExpression& query,
                                        std::string_view alias) const {
  const auto* select = sql::TryAs<sql::QuerySpecification>(query.body);
  if (!may_modify_ || select == nullptr || state_.nesting.subquery_depth > 0 ||
      state_.nesting.derived_depth > 0)
    return false;
  for (size_t i = 0; i < select->items.size(); i++) {
    const bool renamed = i < view.column_names.size();
    if (may_modify_(alias, renamed ? view.column_names[i] : ItemName(select->items[i])))
      return true;
  }
  return false;
}

void DerivedTableBinder::BindView(const catalog::ViewPtr& view, std::string_view alias,
                                  Scope* scope, JoinNest* nest) {
  privileges_.RequireColumns("SELECT", view->schema, view->name);
  tables_.UseView(*view, state_.InView() ? "" : alias);
  const std::string_view text = state_.arena()->Copy(view->select_text);
  sql::QueryExpression* query = sql::ParseQuery(text, {}, state_.arena());
  if (open_views_.empty()) {
    named_view_ = {view.get(), state_.arena()->Copy(alias)};
    named_view_is_inner_target_ =
        state_.position.outer_join_depth > 0 && IsModifiedView(*view, *query, alias);
  }
  const std::pair name(view->schema, view->name);
  if (std::ranges::contains(open_views_, name))
    throw MakeError(ErrorCode::kViewRecursive, view->schema, view->name);
  open_views_.push_back(name);
  if (view->algorithm != "TEMPTABLE")
    locks_.RecordViewLockingClause(*scope, view->schema, alias, *query);
  const ScopedViewContext view_context(&state_, view);
  try {
    const bool merged = view->algorithm != "TEMPTABLE" &&
                        TryMerge(*query, view->schema, alias, view->column_names, scope, nullptr,
                                 nullptr, nest, MergesEagerly(*view, *query));
    if (merged) {
      scope->tables.back().merged->view = view;
    } else {
      const ScopedIncrement within(&state_.nesting.derived_depth);
      const uint32_t saved_level = state_.position.level;
      state_.position.level = scope->block->level;
      auto bound = queries_.BindQuery(*query, nullptr, state_.position.level, nullptr);
      state_.position.level = saved_level;
      AddDerived(std::move(bound), view->schema, alias, view->column_names, scope, nest, false,
                 state_.NewState());
      scope->tables.back().view = view;
      scope->tables.back().defines_result_names =
          view->algorithm != "TEMPTABLE" && HasMergeableForm(*query);
    }
  } catch (const SqlError& error) {
    const ErrorCode code = error.code();
    // With nested views, the error names the outermost view, which is the one in the statement.
    if (code == ErrorCode::kNoSuchTable || code == ErrorCode::kBadDbError ||
        code == ErrorCode::kBadFieldError || code == ErrorCode::kSpDoesNotExist ||
        code == ErrorCode::kViewInvalid) {
      throw MakeError(ErrorCode::kViewInvalid, view->schema, view->name);
    }
    throw;
  }
  open_views_.pop_back();
  if (open_views_.empty()) named_view_.view = nullptr;
}

void DerivedTableBinder::ChooseKeyColumn(JoinNest* tables, MergedView* merged) {
  const auto base = std::ranges::find(tables->tables, TableKind::kBase, &TableRef::kind);
  if (base != tables->tables.end()) {
    merged->key_table = *base;
    merged->key_column = RowKeyColumn(*base);
    return;
  }
  // Any column of another kind of table may be NULL, so a constant is joined to them.
  auto* hidden = state_.arena()->New<Scope>();
  hidden->block = merged->scope->block;
  auto one = queries_.BindQuery(*sql::ParseQuery("SELECT 1", {}, state_.arena()), nullptr,
                                hidden->block->level, nullptr);
  AddDerived(std::move(one), "", "present", {}, hidden, tables, false, state_.NewState());
  merged->key_table = tables->tables.back();
}

bool DerivedTableBinder::TryMerge(const sql::QueryExpression& query, std::string_view schema,
                                  std::string_view alias, const std::vector<std::string>& names,
                                  Scope* scope, Scope* inner_parent, const CteEntry* ctes,
                                  JoinNest* nest, bool eagerly) {
  const auto* select = sql::TryAs<sql::QuerySpecification>(query.body);
  if (!HasMergeableForm(query) || !query.with.empty() || !query.locking.empty() ||
      select->sql_calc_found_rows || HintsForbidMerge(*scope, alias)) {
    return false;
  }
  // Rows can be changed or locked only through a merged view.
  const bool is_target = state_.nesting.InTargetTables();
  if (!state_.memory.optimized && !is_target && !locks_.IsLockedView(query)) return false;
  for (const sql::SelectItem& item : select->items) {
    if (!IsMergeable(*item.expression, state_.functions, eagerly)) return false;
  }
  const bool may_read_outer_row = inner_parent != nullptr && state_.position.level > 0;
  const bool needs_key =
      state_.position.outer_join_depth > 0 && (HasComputedItem(*select) || may_read_outer_row);
  const bool must_merge = is_target && named_view_.view != nullptr && named_view_is_inner_target_;
  if (needs_key && !must_merge && state_.has_many_tables) return false;
  auto* inner = state_.arena()->New<Scope>();
  inner->parent = inner_parent;
  inner->block = scope->block;
  inner->ctes = ctes;
  inner->specification = select;
  JoinNest own;
  from_.BindTables(*select->from, select->hints, inner, &own);
  auto* merged = state_.arena()->New<MergedView>();
  merged->scope = inner;
  if (needs_key) ChooseKeyColumn(&own, merged);
  if (!query.order_by.empty()) merged->order_by = &query.order_by;
  for (const sql::SelectItem& item : select->items) {
    if (const auto* wildcard = sql::TryAs<sql::Wildcard>(item.expression)) {
      for (const FromColumn& column : names_.ExpandWildcard(*wildcard, *inner))
        merged->items.push_back({nullptr, column});
      continue;
    }
    merged->items.push_back({item.expression, {names_.ResultName(*inner, item), nullptr, 0}});
  }
  RequireDerivedWidth(merged->items.size());
  if (!names.empty() && names.size() != merged->items.size())
    throw MakeError(ErrorCode::kViewWrongList);
  for (const FromTable& other : scope->tables) {
    if (other.alias == alias && other.schema == schema)
      throw MakeError(ErrorCode::kNonuniqTable, std::string(alias));
  }
  FromTable& table = scope->tables.emplace_back();
  table.schema = schema;
  table.alias = std::string(alias);
  table.merged = merged;
  table.defines_result_names = true;
  for (uint32_t i = 0; i < merged->items.size(); i++) {
    const std::string& name = names.empty() ? merged->items[i].column.name : names[i];
    CountWork(i);
    for (const std::string& other : table.column_names) {
      if (EqualNames(other, name)) throw MakeError(ErrorCode::kDupFieldname, name);
    }
    table.column_names.push_back(name);
    scope->columns.push_back({name, &table, i});
  }
  std::vector<Expression*> conditions;
  if (select->where != nullptr)
    conditions_.BindConjuncts(*select->where, inner, Clause::kWhere, &conditions);
  // On the inner side of an outer join or semijoin, that join moves them to its own condition.
  scope->block->conditions.insert(scope->block->conditions.end(), conditions.begin(),
                                  conditions.end());
  if (merged->order_by != nullptr) {
    auto* aliases = state_.arena()->New<std::vector<SelectAlias>>();
    for (const MergedView::Item& item : merged->items)
      aliases->push_back({item.column.name, item.expression, item.column, true});
    inner->aliases = aliases;
  }
  for (TableRef* ref : own.tables) nest->tables.push_back(ref);
  for (auto& outer : own.outer_joins) nest->outer_joins.push_back(std::move(outer));
  return true;
}

}  // namespace sixfold::plan

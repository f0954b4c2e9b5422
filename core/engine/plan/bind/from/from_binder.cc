#include "core/engine/plan/bind/from/from_binder.h"

#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/apply_hints.h"
#include "core/engine/plan/bind/from/cte_binder.h"
#include "core/engine/plan/bind/from/derived_table_binder.h"
#include "core/engine/plan/bind/from/table_resolver.h"
#include "core/engine/plan/bind/named_partitions.h"
#include "core/engine/plan/bind/state/required_privileges.h"
#include "core/engine/plan/bind/state/resolved_names.h"
#include "core/engine/plan/bind/state/scope_tables.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

FromBinder::FromBinder(BindState& state, RequiredPrivileges& privileges, CallBuilder& calls,
                       TableResolver& tables, NameResolver& names, ExpressionBinder& expressions,
                       ConditionBinder& conditions, DerivedTableBinder& derived_tables,
                       CteBinder& ctes)
    : state_(state),
      privileges_(privileges),
      tables_(tables),
      derived_tables_(derived_tables),
      ctes_(ctes),
      joins_(state, calls, names, conditions, *this),
      json_tables_(state, expressions, derived_tables) {}

void FromBinder::BindTables(const sql::TableReference& from, const sql::OptimizerHints* hints,
                            Scope* scope, JoinNest* nest) {
  if (state_.advice.pinned != nullptr)
    hints = WithPinnedHints(state_.advice.pinned->hints, hints, state_.arena());
  scope->hints = hints;
  BindFrom(from, scope, nest);
  if (hints != nullptr) ApplyOrderHints(*hints, *scope, nest);
  if (state_.advice.pinned == nullptr) return;
  for (const FromTable& table : scope->tables) state_.memory.aliases.emplace_back(table.alias);
}

void FromBinder::BindFrom(const sql::TableReference& from, Scope* scope, JoinNest* nest) {
  // One level for a join, one for a merged view's column.
  const TreeDepth::Scope levels(&state_.nesting.depth, 2);
  CountWork();
  switch (from.kind) {
    case sql::TableReference::Kind::kBase:
      BindBaseTable(sql::As<sql::BaseTable>(from), scope, nest);
      break;
    case sql::TableReference::Kind::kDerived:
      derived_tables_.BindDerived(sql::As<sql::DerivedTable>(from), scope, nest);
      break;
    case sql::TableReference::Kind::kJoin:
      return joins_.BindJoin(sql::As<sql::JoinTable>(from), scope, nest);
    case sql::TableReference::Kind::kJsonTable:
      json_tables_.BindJsonTable(sql::As<sql::JsonTable>(from), scope, nest);
      break;
  }
  scope->tables.back().label = from.label;
}

void FromBinder::BindBaseTable(const sql::BaseTable& base, Scope* scope, JoinNest* nest) {
  if (base.name.schema.empty()) {
    for (const CteEntry* entry = scope->ctes; entry != nullptr; entry = entry->outer) {
      CountWork();
      if (entry->cte != nullptr && entry->cte->name == base.name.table) {
        if (base.as_of != nullptr)
          throw MakeError(ErrorCode::kWrongUsage, "AS OF TIMESTAMP", "a common table expression");
        return ctes_.BindCte(const_cast<CteEntry*>(entry),
                             base.alias.empty() ? base.name.table : base.alias, scope, nest);
      }
    }
  }
  const std::string schema(base.name.schema.empty()
                               ? std::string_view(state_.session.current_schema())
                               : base.name.schema);
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  privileges_.RequireTableVisible(state_.nesting.target_depth > 0 ? target_command_ : "SELECT",
                                  schema, base.name.table);
  if (base.as_of != nullptr)
    return FinishBaseTable(base, tables_.AddPastTable(base, schema, scope), scope, nest);
  if (state_.RecordsNames()) state_.resolved->AddTable(base, state_.arena()->Copy(schema));
  txn::CatalogView& catalog = state_.session.transaction().catalog();
  const catalog::TablePtr known = state_.InView()
                                      ? catalog.FindPermanentTable(schema, base.name.table)
                                      : catalog.FindTable(schema, base.name.table);
  if (known == nullptr) {
    catalog::ViewPtr view = catalog.FindView(schema, base.name.table);
    if (view == nullptr) view = state_.session.virtual_tables().FindView(schema, base.name.table);
    if (view != nullptr) {
      for (const sql::IndexHint& hint : base.hints) {
        for (std::string_view index : hint.indexes)
          throw MakeError(ErrorCode::kKeyDoesNotExist, std::string(index),
                          std::string(base.alias.empty() ? base.name.table : base.alias));
      }
      derived_tables_.BindView(view, base.alias.empty() ? base.name.table : base.alias, scope,
                               nest);
      scope->tables.back().aliased = !base.alias.empty();
      return;
    }
  }
  FinishBaseTable(base,
                  tables_.AddBaseTable(scope, base.name, base.alias, derived_tables_.named_view()),
                  scope, nest);
}

void FromBinder::FinishBaseTable(const sql::BaseTable& base, TableRef* ref, Scope* scope,
                                 JoinNest* nest) {
  privileges_.RequireColumns("SELECT", ref->schema, ref->name);
  for (const sql::IndexHint& hint : base.hints) {
    std::vector<std::string>* list = hint.kind == sql::IndexHintKind::kUse     ? &ref->hints.use
                                     : hint.kind == sql::IndexHintKind::kForce ? &ref->hints.force
                                                                               : &ref->hints.ignore;
    if (hint.kind == sql::IndexHintKind::kUse) ref->hints.has_use = true;
    for (std::string_view index : hint.indexes) {
      if (ref->table->FindIndex(index) == nullptr)
        throw MakeError(ErrorCode::kKeyDoesNotExist, std::string(index), ref->alias);
      list->push_back(std::string(index));
    }
  }
  ref->order_hints = ref->hints;
  if (scope->hints != nullptr) ApplyIndexHints(*scope->hints, ref, &state_.memory);
  if (!base.partitions.empty()) ref->stores = StoresOf(*ref->table, base.partitions);
  FromTable* table = AddFromTable(scope, ref, true);
  table->aliased = !base.alias.empty();
  table->defines_result_names = ref->virtual_table != nullptr && ref->virtual_table->is_view();
  nest->tables.push_back(ref);
}

void FromBinder::BindTargetTables(const sql::TableReference& from, const sql::OptimizerHints* hints,
                                  std::string_view command, Scope* scope, JoinNest* nest) {
  // With several tables, it is not yet known which of them are modified and which are only read.
  target_command_ = from.kind == sql::TableReference::Kind::kBase ? command : "SELECT";
  const ScopedIncrement within(&state_.nesting.target_depth);
  BindTables(from, hints, scope, nest);
}

}  // namespace sixfold::plan

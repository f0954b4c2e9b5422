// Binds the names in a FROM clause to tables, views and common table expressions.
#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/apply_hints.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/bind/named_partitions.h"
#include "core/engine/plan/bind/state/resolved_names.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/missing_table.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

namespace {

OutputColumn ColumnOf(const catalog::TableDef& table, const TableRef& ref, uint32_t ordinal) {
  const catalog::ColumnDef& def = table.columns[ordinal];
  OutputColumn column;
  column.type = def.type;
  column.info.schema = table.schema;
  column.info.original_table = table.name;
  column.info.as_of = table.as_of;
  column.info.table = ref.alias;
  column.info.name = column.info.original_name = def.name;
  column.info.type = def.type;
  column.info.source = ColumnSource::kStored;
  column.info.auto_increment = def.auto_increment;
  column.info.set_to_now = def.type.id == types::TypeId::kTimestamp &&
                           (def.default_expression.has_value() || def.on_update);
  column.info.now_on_update = column.info.set_to_now && def.on_update.has_value();
  column.info.no_default = !def.defaults_to_null() && !def.default_literal &&
                           !def.default_expression && !def.auto_increment;
  for (const catalog::IndexDef& index : table.indexes) {
    for (size_t part = 0; part < index.parts.size(); part++) {
      if (index.parts[part].column != ordinal) continue;
      if (index.kind == catalog::IndexKind::kPrimary) column.info.primary_key = true;
      if (index.kind == catalog::IndexKind::kUnique && index.parts.size() == 1)
        column.info.unique_key = true;
      if (part == 0 && !(index.unique() && index.parts.size() == 1))
        column.info.multiple_key = true;
    }
  }
  return column;
}

}  // namespace

uint32_t ReadWithRowKey(TableRef* ref) {
  const catalog::TableDef& table = *ref->table;
  ref->read_all = true;
  if (!table.implicit_row_id) return table.indexes[0].parts[0].column;
  if (ref->columns.size() == table.columns.size()) {
    OutputColumn& row_id = ref->columns.emplace_back();
    row_id.type.id = types::TypeId::kBigInt;
    row_id.type.is_unsigned = true;
  }
  return static_cast<uint32_t>(table.columns.size());
}

TableRef* Binder::NewTableRef(Scope* scope, TableKind kind) {
  QueryBlock* block = scope->block;
  if (block->tables.size() >= kMaxTablesPerBlock)
    throw MakeError(ErrorCode::kTooManyTables, kMaxTablesPerBlock);
  TableRef& ref = block->tables.emplace_back();
  ref.kind = kind;
  ref.block = block;
  ref.ordinal = static_cast<uint32_t>(block->tables.size() - 1);
  ref.inner_of_outer_join = outer_join_depth_ > 0;
  return &ref;
}

FromTable* Binder::AddFromTable(Scope* scope, TableRef* ref, bool with_columns) {
  for (const FromTable& other : scope->tables) {
    if (other.alias == ref->alias && other.schema == ref->schema)
      throw MakeError(ErrorCode::kNonuniqTable, ref->alias);
  }
  FromTable& table = scope->tables.emplace_back();
  table.schema = ref->schema;
  table.alias = ref->alias;
  table.ref = ref;
  for (uint32_t c = 0; c < ref->columns.size(); c++) {
    table.column_names.push_back(ref->columns[c].info.name);
    const bool invisible =
        ref->table != nullptr && c < ref->table->columns.size() && ref->table->columns[c].invisible;
    if (invisible && table.invisible.empty()) table.invisible.resize(ref->columns.size(), false);
    if (invisible) table.invisible[c] = true;
    if (invisible && ref->table->columns[c].hidden) table.column_names.back().clear();
    if (with_columns && !invisible)
      scope->columns.push_back({ref->columns[c].info.name, &table, c});
  }
  return &table;
}

catalog::TablePtr Binder::FindTable(std::string_view schema, std::string_view table,
                                    std::string_view called, bool writes) {
  txn::Transaction& transaction = session_.transaction();
  txn::CatalogView& catalog = transaction.catalog();
  auto find = [&] {
    return InView() ? catalog.FindPermanentTable(schema, table) : catalog.FindTable(schema, table);
  };
  if (!transaction.TableLocksInUse()) return find();
  const bool is_table =
      find() != nullptr || (session_.virtual_tables().Find(schema, table) == nullptr &&
                            catalog.FindView(schema, table) == nullptr);
  if (is_table) transaction.LockStatementTables({{{schema, table, called, writes}}});
  return find();
}

void Binder::UseView(const catalog::ViewDef& view, std::string_view called) {
  if (view.version == 0) return;  // Built-in views never change.
  txn::Transaction& transaction = session_.transaction();
  if (transaction.TableLocksInUse()) {
    const txn::Transaction::NamedTable named{view.schema, view.name, called, false, true};
    transaction.LockStatementTables({&named, 1});
  }
  memory_.used_tables.push_back({view.schema, view.name, view.version, true, std::string(called)});
}

TableRef* Binder::AddBaseTable(QueryBlock* block, Scope* scope, const sql::TableName& name,
                               std::string_view alias) {
  std::string schema(name.schema.empty() ? std::string_view(session_.current_schema())
                                         : name.schema);
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  const std::string_view called = InView() ? "" : alias.empty() ? name.table : alias;
  catalog::TablePtr table = FindTable(schema, name.table, called);
  const VirtualTable* virtual_table = nullptr;
  if (table == nullptr) {
    virtual_table = session_.virtual_tables().Find(schema, name.table);
    if (virtual_table == nullptr)
      txn::ThrowMissingTable(session_.transaction().catalog(), schema, name.table);
    table = virtual_table->definition();
    memory_.volatile_plan = true;
  } else {
    memory_.UseTable(schema, name.table, *table, called);
    if (subquery_depth_ > 0 && derived_depth_ == 0)
      read_by_subqueries_.push_back({table->id.value(),
                                     arena()->Copy(alias.empty() ? name.table : alias), named_view_,
                                     named_view_alias_});
  }
  return NewBaseTableRef(scope, schema, alias.empty() ? name.table : alias, table, virtual_table);
}

TableRef* Binder::NewBaseTableRef(Scope* scope, std::string_view schema, std::string_view alias,
                                  const catalog::TablePtr& table,
                                  const VirtualTable* virtual_table) {
  TableRef* ref =
      NewTableRef(scope, virtual_table != nullptr ? TableKind::kVirtual : TableKind::kBase);
  ref->schema = schema;
  ref->name = table->name;
  ref->alias = alias;
  ref->table = table;
  ref->virtual_table = virtual_table;
  ref->lock = virtual_table == nullptr && !table->as_of ? forced_lock : txn::LockMode::kNone;
  for (uint32_t c = 0; c < table->columns.size(); c++)
    ref->columns.push_back(ColumnOf(*table, *ref, c));
  return ref;
}

void Binder::BindTables(const sql::TableReference& from, const sql::OptimizerHints* hints,
                        Scope* scope, JoinNest* nest) {
  scope->hints = hints;
  BindFrom(from, scope, nest);
  if (hints != nullptr) ApplyOrderHints(*hints, *scope, nest);
}

void Binder::BindFrom(const sql::TableReference& from, Scope* scope, JoinNest* nest) {
  // One level for a join, one for a merged view's column.
  const TreeDepth::Scope levels(&depth_, 2);
  CountWork();
  switch (from.kind) {
    case sql::TableReference::Kind::kBase:
      return BindBaseTable(sql::As<sql::BaseTable>(from), scope, nest);
    case sql::TableReference::Kind::kDerived:
      return BindDerived(sql::As<sql::DerivedTable>(from), scope, nest);
    case sql::TableReference::Kind::kJoin:
      return BindJoin(sql::As<sql::JoinTable>(from), scope, nest);
    case sql::TableReference::Kind::kJsonTable:
      return BindJsonTable(sql::As<sql::JsonTable>(from), scope, nest);
  }
}

void Binder::BindBaseTable(const sql::BaseTable& base, Scope* scope, JoinNest* nest) {
  if (base.name.schema.empty()) {
    for (const CteEntry* entry = scope->ctes; entry != nullptr; entry = entry->outer) {
      CountWork();
      if (entry->cte != nullptr && entry->cte->name == base.name.table) {
        if (base.as_of != nullptr)
          throw MakeError(ErrorCode::kWrongUsage, "AS OF TIMESTAMP", "a common table expression");
        return BindCte(const_cast<CteEntry*>(entry),
                       base.alias.empty() ? base.name.table : base.alias, scope, nest);
      }
    }
  }
  const std::string schema(base.name.schema.empty() ? std::string_view(session_.current_schema())
                                                    : base.name.schema);
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  RequireTableVisible(target_depth_ > 0 ? target_command_ : "SELECT", schema, base.name.table);
  if (base.as_of != nullptr)
    return FinishBaseTable(base, AddPastTable(base, schema, scope), scope, nest);
  if (resolved != nullptr && !InView()) resolved->AddTable(base, arena()->Copy(schema));
  txn::CatalogView& catalog = session_.transaction().catalog();
  const catalog::TablePtr known = InView() ? catalog.FindPermanentTable(schema, base.name.table)
                                           : catalog.FindTable(schema, base.name.table);
  if (known == nullptr) {
    catalog::ViewPtr view = catalog.FindView(schema, base.name.table);
    if (view == nullptr) view = session_.virtual_tables().FindView(schema, base.name.table);
    if (view != nullptr) {
      for (const sql::IndexHint& hint : base.hints) {
        for (std::string_view index : hint.indexes)
          throw MakeError(ErrorCode::kKeyDoesNotExist, std::string(index),
                          std::string(base.alias.empty() ? base.name.table : base.alias));
      }
      BindView(view, base.alias.empty() ? base.name.table : base.alias, scope, nest);
      scope->tables.back().aliased = !base.alias.empty();
      return;
    }
  }
  FinishBaseTable(base, AddBaseTable(scope->block, scope, base.name, base.alias), scope, nest);
}

void Binder::FinishBaseTable(const sql::BaseTable& base, TableRef* ref, Scope* scope,
                             JoinNest* nest) {
  RequireColumns("SELECT", ref->schema, ref->name);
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
  if (scope->hints != nullptr) ApplyIndexHints(*scope->hints, ref, &memory_);
  if (!base.partitions.empty()) ref->stores = StoresOf(*ref->table, base.partitions);
  FromTable* table = AddFromTable(scope, ref, true);
  table->aliased = !base.alias.empty();
  table->defines_result_names = ref->virtual_table != nullptr && ref->virtual_table->is_view();
  nest->tables.push_back(ref);
}

}  // namespace sixfold::plan

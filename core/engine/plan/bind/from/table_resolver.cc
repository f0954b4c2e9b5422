#include "core/engine/plan/bind/from/table_resolver.h"

#include "core/engine/plan/bind/state/scope_tables.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/missing_table.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {
namespace {

/// Returns the error for a kind of table, such as "a view", whose past cannot be read.
SqlError AsOfUnsupported(std::string_view schema, std::string_view name, std::string_view kind,
                         std::string_view advice) {
  return {ErrorCode::kNotSupportedYet, "42000",
          fmt::format("Cannot read '{}.{}' AS OF TIMESTAMP because it is {}; {}", schema, name,
                      kind, advice)};
}

/// Returns the definition that the table had at `point`. Throws if the name did not refer to a
/// table that stores its own rows.
catalog::TablePtr RequireTableAt(SessionContext& session, std::string_view schema,
                                 std::string_view name, const AsOfPoint& point) {
  txn::CatalogView& catalog = session.transaction().catalog();
  if (catalog::TablePtr table = catalog.FindTableAt(schema, name, point.lsn)) {
    if (!table->merge.active) return table;
    throw AsOfUnsupported(schema, name, "a MERGE table", "read its underlying tables instead");
  }
  VirtualTables& system = session.virtual_tables();
  if (system.Find(schema, name) != nullptr || system.FindView(schema, name) != nullptr)
    throw AsOfUnsupported(schema, name, "a system table", "system tables have no history");
  if (catalog.FindViewAt(schema, name, point.lsn) != nullptr ||
      catalog.FindView(schema, name) != nullptr) {
    throw AsOfUnsupported(schema, name, "a view", "apply the clause to its base tables instead");
  }
  throw SqlError(ErrorCode::kNoSuchTable, "42S02",
                 fmt::format("Table '{}.{}' doesn't exist as of '{}'", schema, name, point.text));
}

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

TableResolver::TableResolver(BindState& state) : state_(state) {}

TableRef* TableResolver::AddPastTable(const sql::BaseTable& base, const std::string& schema,
                                      Scope* scope) {
  if (state_.as_of_resolver == nullptr) {
    throw SqlError(ErrorCode::kNotSupportedYet, "42000",
                   "AS OF TIMESTAMP cannot be used in the definition of a view or another object; "
                   "use it in a query or in the body of a stored program");
  }
  const std::string_view name = base.name.table;
  txn::CatalogView& catalog = state_.session.transaction().catalog();
  // No privileges are recorded for the name of a temporary table, so it must not lead to the
  // permanent table that it hides.
  if (const catalog::TablePtr now = catalog.FindTable(schema, name); now && now->temporary)
    throw AsOfUnsupported(schema, name, "a temporary table", "temporary tables have no history");
  const catalog::TablePtr table =
      RequireTableAt(state_.session, schema, name, state_.as_of_resolver->Resolve(*base.as_of));
  // A view may have taken the table's name in order to hide some of its rows or columns. A grant on
  // that view must not reveal them.
  if (catalog.FindView(schema, name) != nullptr)
    state_.session.RequirePrivilege("SELECT", schema, "", "");
  const std::string_view alias = base.alias.empty() ? name : base.alias;
  state_.memory.UseTable(schema, name, *table, alias);
  return NewBaseTableRef(scope, schema, alias, table, /*virtual_table=*/nullptr);
}

catalog::TablePtr TableResolver::FindTable(std::string_view schema, std::string_view table,
                                           std::string_view called, bool writes) {
  txn::Transaction& transaction = state_.session.transaction();
  txn::CatalogView& catalog = transaction.catalog();
  auto find = [&] {
    return state_.InView() ? catalog.FindPermanentTable(schema, table)
                           : catalog.FindTable(schema, table);
  };
  if (!transaction.TableLocksInUse()) return find();
  const bool is_table =
      find() != nullptr || (state_.session.virtual_tables().Find(schema, table) == nullptr &&
                            catalog.FindView(schema, table) == nullptr);
  if (is_table) transaction.LockStatementTables({{{schema, table, called, writes}}});
  return find();
}

void TableResolver::UseView(const catalog::ViewDef& view, std::string_view called) {
  if (view.version == 0) return;  // Built-in views never change.
  txn::Transaction& transaction = state_.session.transaction();
  if (transaction.TableLocksInUse()) {
    const txn::Transaction::NamedTable named{view.schema, view.name, called, false, true};
    transaction.LockStatementTables({&named, 1});
  }
  state_.memory.used_tables.push_back(
      {view.schema, view.name, view.version, true, std::string(called)});
}

TableRef* TableResolver::AddBaseTable(Scope* scope, const sql::TableName& name,
                                      std::string_view alias, const NamedView& through) {
  std::string schema(name.schema.empty() ? std::string_view(state_.session.current_schema())
                                         : name.schema);
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  const std::string_view called = state_.InView() ? "" : alias.empty() ? name.table : alias;
  catalog::TablePtr table = FindTable(schema, name.table, called);
  const VirtualTable* virtual_table = nullptr;
  if (table == nullptr) {
    virtual_table = state_.session.virtual_tables().Find(schema, name.table);
    if (virtual_table == nullptr)
      txn::ThrowMissingTable(state_.session.transaction().catalog(), schema, name.table);
    table = virtual_table->definition();
    state_.memory.volatile_plan = true;
  } else {
    state_.memory.UseTable(schema, name.table, *table, called);
    if (state_.nesting.subquery_depth > 0 && state_.nesting.derived_depth == 0)
      read_by_subqueries_.push_back({table->id.value(),
                                     state_.arena()->Copy(alias.empty() ? name.table : alias),
                                     through.view, through.alias});
  }
  return NewBaseTableRef(scope, schema, alias.empty() ? name.table : alias, table, virtual_table);
}

TableRef* TableResolver::NewBaseTableRef(Scope* scope, std::string_view schema,
                                         std::string_view alias, const catalog::TablePtr& table,
                                         const VirtualTable* virtual_table) {
  TableRef* ref = NewTableRef(state_.position, scope,
                              virtual_table != nullptr ? TableKind::kVirtual : TableKind::kBase);
  ref->schema = schema;
  ref->name = table->name;
  ref->alias = alias;
  ref->table = table;
  ref->virtual_table = virtual_table;
  for (uint32_t c = 0; c < table->columns.size(); c++)
    ref->columns.push_back(ColumnOf(*table, *ref, c));
  return ref;
}

}  // namespace sixfold::plan

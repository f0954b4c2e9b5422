// Binds a table that has an AS OF TIMESTAMP clause. The name is resolved in the catalog of that
// time, and the privileges on it are those of today. The resulting definition carries the LSN to
// read (catalog::TableDef::as_of), so the optimizer and the operators treat it as any other table.
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/catalog/catalog_view.h"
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

}  // namespace

TableRef* Binder::AddPastTable(const sql::BaseTable& base, const std::string& schema,
                               Scope* scope) {
  if (as_of_resolver_ == nullptr) {
    throw SqlError(ErrorCode::kNotSupportedYet, "42000",
                   "AS OF TIMESTAMP cannot be used in the definition of a view or another object; "
                   "use it in a query or in the body of a stored program");
  }
  const std::string_view name = base.name.table;
  txn::CatalogView& catalog = session_.transaction().catalog();
  // No privileges are recorded for the name of a temporary table, so it must not lead to the
  // permanent table that it hides.
  if (const catalog::TablePtr now = catalog.FindTable(schema, name); now && now->temporary)
    throw AsOfUnsupported(schema, name, "a temporary table", "temporary tables have no history");
  const catalog::TablePtr table =
      RequireTableAt(session_, schema, name, as_of_resolver_->Resolve(*base.as_of));
  // A view may have taken the table's name in order to hide some of its rows or columns. A grant on
  // that view must not reveal them.
  if (catalog.FindView(schema, name) != nullptr)
    session_.RequirePrivilege("SELECT", schema, "", "");
  const std::string_view alias = base.alias.empty() ? name : base.alias;
  memory_.UseTable(schema, name, *table, alias);
  return NewBaseTableRef(scope, schema, alias, table, /*virtual_table=*/nullptr);
}

}  // namespace sixfold::plan

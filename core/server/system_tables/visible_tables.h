// Enumerates the schemas, tables and views that a session can see, for the tables of
// information_schema.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"
#include "core/server/auth/accounts.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::exec {
class PreparedStatement;
}

namespace sixfold::server {

/// Returns the catalog as the session's transaction sees it.
txn::CatalogView& CatalogOf(Session& session);

/// Returns the names of the visible schemas, including the virtual ones. If `wanted` is not empty,
/// returns at most that schema.
std::vector<std::string> SchemaNames(Session& session, std::string_view wanted);

/// Returns the session's show_gipk_in_create_table_and_information_schema.
bool ShowsGeneratedKeys(Session& session);
/// Returns true if the first column and index of `table` are a generated invisible primary key that
/// the session does not see.
bool HidesGeneratedKey(Session& session, const catalog::TableDef& table);

/// Plans `query` without running it, and passes the plan to `inspect`. Throws SqlError if parsing
/// or planning fails.
void WithPlan(Session& session, const std::string& query,
              const std::function<void(const exec::PreparedStatement&)>& inspect);
/// Returns the statement "SELECT * FROM schema.view", with quoted names.
std::string QueryOver(std::string_view schema, std::string_view view);

/// Calls `visit(table, is_virtual)` for each table that the session can see, including virtual
/// tables. `is_virtual` is true only in information_schema and performance_schema.
template <typename Visit>
void ForEachTable(Session& session, const NameFilter& schemas, const NameFilter& tables,
                  Visit visit) {
  const std::string_view wanted_table = tables.only;
  const auto can_see = [&](std::string_view schema, std::string_view table) {
    return session.server().accounts().CanSeeTable(session, schema, table) && tables.Accepts(table);
  };
  for (const std::string& schema : SchemaNames(session, schemas.only)) {
    if (!schemas.Accepts(schema)) continue;
    const bool all_virtual = IsVirtualSchema(schema);
    for (const plan::VirtualTable* table : session.server().virtual_tables().List(schema)) {
      const catalog::TableDef& definition = *table->definition();
      if (!wanted_table.empty() && !EqualNames(wanted_table, definition.name)) {
        continue;
      }
      // The virtual tables of `mysql` and `sys` share their schema with stored tables, and are
      // listed like them.
      if (all_virtual ? tables.Accepts(definition.name) : can_see(schema, definition.name))
        visit(definition, all_virtual);
    }
    if (all_virtual) continue;
    if (!wanted_table.empty()) {
      const catalog::TablePtr table = CatalogOf(session).FindTable(schema, wanted_table);
      if (table != nullptr && can_see(schema, table->name)) visit(*table, false);
      continue;
    }
    for (const auto& table : CatalogOf(session).ListTables(schema)) {
      if (can_see(schema, table->name)) visit(*table, false);
    }
  }
}

/// Calls `visit` for each view that the session can see, including the built-in `sys` views.
template <typename Visit>
void ForEachView(Session& session, const NameFilter& schemas, const NameFilter& names,
                 Visit visit) {
  for (const std::string& schema : SchemaNames(session, schemas.only)) {
    if (!schemas.Accepts(schema)) continue;
    if (IsVirtualSchema(schema)) continue;
    const std::vector<catalog::ViewPtr> stored =
        names.only.empty() ? CatalogOf(session).ListViews(schema)
                           : std::vector{CatalogOf(session).FindView(schema, names.only)};
    for (const auto& views : {stored, session.server().virtual_tables().ListViews(schema)}) {
      for (const catalog::ViewPtr& view : views) {
        if (view == nullptr || (!names.only.empty() && view->name != names.only)) continue;
        if (session.server().accounts().CanSeeTable(session, schema, view->name) &&
            names.Accepts(view->name))
          visit(*view);
      }
    }
  }
}

}  // namespace sixfold::server

// The schemas, tables and views a session may see, for the tables of information_schema.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/plan/virtual_table.h"
#include "core/server/auth/accounts.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/txn/catalog/catalog_view.h"
#include "core/txn/transaction.h"
#include "core/types/text/collation.h"

namespace sixfold::exec {
class PreparedStatement;
}

namespace sixfold::server {

txn::CatalogView& CatalogOf(Session& session);

/// Real schemas and the virtual ones, those a hint leaves.
std::vector<std::string> SchemaNames(Session& session, std::string_view wanted);

/// Plans the query and lets `look` at the plan, which does not run. Throws what planning throws.
void WithPlan(Session& session, const std::string& query,
              const std::function<void(const exec::PreparedStatement&)>& look);
/// SELECT * FROM the view.
std::string QueryOver(std::string_view schema, std::string_view view);

/// Calls with each table the session sees; virtual ones too. `wanted`: hints, may be empty.
template <typename Visit>
void ForEachTable(Session& session, std::string_view wanted_schema, std::string_view wanted_table,
                  Visit visit) {
  const auto sees = [&session](std::string_view schema, std::string_view table) {
    return session.server().accounts().SeesTable(session, schema, table);
  };
  for (const std::string& schema : SchemaNames(session, wanted_schema)) {
    const bool all_virtual = IsVirtualSchema(schema);
    for (const plan::VirtualTable* table : session.server().virtual_tables().List(schema)) {
      const catalog::TableDef& definition = *table->definition();
      if (!wanted_table.empty() && !types::EqualsIgnoreAsciiCase(wanted_table, definition.name)) {
        continue;
      }
      // Those of `mysql` stand beside stored tables and are listed as such.
      if (all_virtual || sees(schema, definition.name)) visit(definition, all_virtual);
    }
    if (all_virtual) continue;
    if (!wanted_table.empty()) {
      const catalog::TablePtr table = CatalogOf(session).FindTable(schema, wanted_table);
      if (table != nullptr && sees(schema, table->name)) visit(*table, false);
      continue;
    }
    for (const auto& table : CatalogOf(session).ListTables(schema)) {
      if (sees(schema, table->name)) visit(*table, false);
    }
  }
}

template <typename Visit>
void ForEachView(Session& session, std::string_view wanted_schema, std::string_view wanted_view,
                 Visit visit) {
  for (const std::string& schema : SchemaNames(session, wanted_schema)) {
    if (IsVirtualSchema(schema)) continue;
    for (const auto& views : {CatalogOf(session).ListViews(schema),
                              session.server().virtual_tables().ListViews(schema)}) {
      for (const catalog::ViewPtr& view : views) {
        if (!wanted_view.empty() && view->name != wanted_view) continue;
        if (session.server().accounts().SeesTable(session, schema, view->name)) visit(*view);
      }
    }
  }
}

}  // namespace sixfold::server

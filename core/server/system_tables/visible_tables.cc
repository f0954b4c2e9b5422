#include "core/server/system_tables/visible_tables.h"

#include "core/engine/catalog/generated_key.h"
#include "core/engine/exec/statement.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/names.h"

namespace sixfold::server {

txn::CatalogView& CatalogOf(Session& session) { return session.transaction().catalog(); }

std::vector<std::string> SchemaNames(Session& session, std::string_view wanted) {
  std::vector<std::string> names;
  const auto can_see = [&session](std::string_view schema) {
    return session.server().accounts().CanSeeSchema(session, schema);
  };
  for (const std::string_view schema : {"information_schema", "performance_schema"}) {
    if (wanted.empty() || EqualNames(wanted, schema)) names.emplace_back(schema);
  }
  if (!wanted.empty()) {
    if (!names.empty()) return names;
    if (CatalogOf(session).FindSchema(wanted) != nullptr && can_see(wanted)) {
      names.emplace_back(wanted);
    }
    return names;
  }
  for (const auto& schema : CatalogOf(session).ListSchemas()) {
    if (can_see(schema->name)) names.push_back(schema->name);
  }
  return names;
}

bool ShowsGeneratedKeys(Session& session) {
  return session.UnsignedVariable("show_gipk_in_create_table_and_information_schema") != 0;
}

bool HidesGeneratedKey(Session& session, const catalog::TableDef& table) {
  return catalog::HasGeneratedPrimaryKey(table) && !ShowsGeneratedKeys(session);
}

void WithPlan(Session& session, const std::string& query,
              const std::function<void(const exec::PreparedStatement&)>& inspect) {
  Arena arena;
  inspect(*exec::Prepare(session, *sql::Parse(query, {}, &arena).statement, query));
}

std::string QueryOver(std::string_view schema, std::string_view view) {
  return fmt::format("SELECT * FROM {}.{}", sql::PrintIdentifier(schema),
                     sql::PrintIdentifier(view));
}

}  // namespace sixfold::server

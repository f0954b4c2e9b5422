#include "core/migrate/schema_writer.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/checksum.h"
#include "core/engine/types/sql_mode.h"
#include "core/migrate/verify/definition_comparison.h"

namespace sixfold::migrate {
namespace {

std::string DefinitionHash(const Table& table) {
  return fmt::format("{:016x}", Checksum64(table.definition.statement));
}

/// Returns `user`@`host` for a definer of the form user@host.
std::string QuoteDefiner(const std::string& definer) {
  const size_t at = std::min(definer.rfind('@'), definer.size());
  return QuoteName(definer.substr(0, at)) + "@" +
         QuoteName(definer.substr(std::min(at + 1, definer.size())));
}

}  // namespace

SchemaWriter::SchemaWriter(const ServerAddress& target, const SourceServer& source,
                           MigrationState& state)
    : DefinitionWriter(target, source), state_(state) {
  // A statement that a killed run has left behind must end before the next run begins.
  MigrationState::RegisterWorker(target_, MigrationState::kSchemaWorker);
}

ObjectProblems SchemaWriter::FindUnsupported(const Definitions& definitions) {
  ObjectProblems problems = definitions.unreadable;
  target_.Execute("DROP DATABASE IF EXISTS sixfold_migration_check");
  target_.Execute("CREATE DATABASE sixfold_migration_check");
  target_.Execute("USE sixfold_migration_check");
  for (const Table& table : definitions.tables)
    if (auto problem = Rehearse(table)) problems[table.name] = *problem;
  target_.Execute("DROP DATABASE sixfold_migration_check");
  for (const Program& program : definitions.programs) {
    if (auto problem =
            SyntaxProblem(program.statement, *types::ParseSqlMode(program.sql_mode, nullptr)))
      problems[program.name] = *problem;
  }
  return problems;
}

std::optional<std::string> SchemaWriter::Rehearse(const Table& table) {
  for (const char* engine : {"FEDERATED", "CONNECT", "SPIDER"})
    if (table.engine == engine) return fmt::format("Sixfold does not have the {} engine", engine);
  if (IsCurrent(table)) return std::nullopt;
  if (const auto error = target_.TryExecute(table.definition.statement)) return error->what();
  target_.Execute("DROP TABLE " + QuoteName(table.name.name));
  return std::nullopt;
}

bool SchemaWriter::IsCurrent(const Table& table) const {
  return state_.Get("table", table.name.Quoted()) == DefinitionHash(table);
}

void SchemaWriter::CreateTables(const Definitions& definitions) {
  for (const std::string& schema : state_.Names("database")) {
    if (definitions.collations.contains(schema)) continue;
    target_.Execute("DROP DATABASE IF EXISTS " + QuoteName(schema));
    state_.Erase("database", schema);
  }
  std::set<ObjectName> kept;
  for (const auto& [schema, collation] : definitions.collations) {
    CreateDatabase(schema, collation);
    kept.merge(DropOutdated(schema, definitions));
  }
  for (const Table& table : definitions.tables) {
    if (kept.contains(table.name)) continue;
    state_.Set("table", table.name.Quoted(), DefinitionHash(table));
    CreateTable(table);
  }
}

void SchemaWriter::CreateDatabase(const std::string& name, const std::string& collation) {
  state_.Set("database", name);
  target_.Execute("CREATE DATABASE IF NOT EXISTS " + QuoteName(name));
  target_.Execute(
      fmt::format("ALTER DATABASE {} COLLATE {}", QuoteName(name), QuoteName(collation)));
}

std::set<ObjectName> SchemaWriter::DropOutdated(const std::string& schema,
                                                const Definitions& definitions) {
  std::map<ObjectName, const Table*> current;
  std::set<ObjectName> kept;
  for (const Table& table : definitions.tables)
    if (table.name.schema == schema && IsCurrent(table)) current[table.name] = &table;
  for (const ObjectName& object : ListObjects(target_, schema)) {
    // The table can have been altered in the cluster since it was created.
    if (current.contains(object) &&
        CompareDefinitions(*current[object], ReadTable(target_, object)).error.empty()) {
      kept.insert(object);
    } else {
      target_.Execute(fmt::format("DROP {} IF EXISTS {}", object.kind, object.Quoted()));
    }
  }
  return kept;
}

int SchemaWriter::EnableEvents(Connection& source, const Definitions& definitions) {
  int enabled = 0;
  for (const auto& row : source.Query("SELECT EVENT_SCHEMA, EVENT_NAME, DEFINER FROM "
                                      "information_schema.EVENTS WHERE STATUS = 'ENABLED'")) {
    const ObjectName event{"EVENT", row[0], row[1]};
    if (!std::ranges::contains(definitions.programs, event, &Program::name)) continue;
    // Without a DEFINER clause, the event would run with the privileges of this session's account.
    target_.Execute(
        fmt::format("ALTER DEFINER = {} EVENT {} ENABLE", QuoteDefiner(row[2]), event.Quoted()));
    ++enabled;
  }
  return enabled;
}

}  // namespace sixfold::migrate

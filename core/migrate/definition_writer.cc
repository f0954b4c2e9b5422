#include "core/migrate/definition_writer.h"

#include <fmt/format.h>

namespace sixfold::migrate {
namespace {

// Strict mode keeps the cluster from adjusting a definition. Zero dates remain valid defaults.
constexpr char kDefinitionSettings[] =
    "SET sql_mode = 'STRICT_ALL_TABLES,ALLOW_INVALID_DATES', time_zone = '+00:00', "
    "collation_connection = utf8mb4_general_ci";

}  // namespace

DefinitionWriter::DefinitionWriter(const ServerAddress& target, const SourceServer& source)
    : target_(target, Side::kTarget) {
  target_.Execute(kDefinitionSettings);
  target_.Execute(
      fmt::format("SET foreign_key_checks = 0, unique_checks = 0, "
                  "explicit_defaults_for_timestamp = 1, "
                  "sql_require_primary_key = 0, pseudo_replica_mode = 1, "
                  "sql_generate_invisible_primary_key = 0, default_collation_for_utf8mb4 = {}",
                  source.is_mysql_8() ? "utf8mb4_0900_ai_ci" : "utf8mb4_general_ci"));
}

void DefinitionWriter::CreateTable(const Table& table) {
  target_.Execute("USE " + QuoteName(table.name.schema));
  if (const auto error = target_.TryExecute(table.definition.statement))
    throw MigrationError(fmt::format("cannot create {}: {}", table.name.Title(), error->what()));
}

ObjectProblems DefinitionWriter::CreatePrograms(const Definitions& definitions,
                                                const std::set<std::string>& kinds,
                                                const std::function<void()>& before_retry) {
  std::vector<const Program*> remaining;
  for (const Program& program : definitions.programs)
    if (kinds.contains(program.name.kind)) remaining.push_back(&program);
  while (true) {
    ObjectProblems problems;
    std::vector<const Program*> failed;
    for (const Program* program : remaining) {
      const auto error = CreateProgram(*program);
      if (!error) continue;
      problems[program->name] = error->what();
      failed.push_back(program);
    }
    if (failed.empty() || failed.size() == remaining.size()) return problems;
    if (before_retry) before_retry();
    remaining = std::move(failed);
  }
}

std::optional<MigrationError> DefinitionWriter::CreateProgram(const Program& program) {
  target_.Execute("USE " + QuoteName(program.name.schema));
  auto error = target_.TryExecute(
      fmt::format("SET sql_mode = {}, collation_connection = {}, time_zone = {}",
                  QuoteString(program.sql_mode), QuoteString(program.collation),
                  QuoteString(program.time_zone.empty() ? "+00:00" : program.time_zone)));
  if (!error) error = target_.TryExecute(program.statement);
  target_.Execute(kDefinitionSettings);
  return error;
}

void DefinitionWriter::RaiseCounters(const Definitions& definitions) {
  for (const Table& table : definitions.tables) {
    const uint64_t next = table.definition.auto_increment;
    if (next != 0 && ReadTableDefinition(target_, table.name).auto_increment < next)
      target_.Execute(fmt::format("ALTER TABLE {} AUTO_INCREMENT = {}", table.name.Quoted(), next));
  }
}

}  // namespace sixfold::migrate

#include "core/migrate/definitions.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <fmt/format.h>

#include <algorithm>

#include "core/base/checksum.h"
#include "core/engine/catalog/session_dependence.h"
#include "core/engine/replication/row_placement.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::migrate {
namespace {

ColumnKind KindOfColumnType(const std::string& type) {
  const std::string name = type.substr(0, type.find_first_of("( "));
  if (name == "float" || name == "double") return ColumnKind::kFloat;
  if (name == "bit" || name == "set") return ColumnKind::kBits;
  if (name == "enum") return ColumnKind::kEnum;
  if (name == "json") return ColumnKind::kJson;
  if (name.starts_with("date") || name.starts_with("time")) return ColumnKind::kTemporal;
  if (name.starts_with("geom") || name.ends_with("point") || name.ends_with("linestring") ||
      name.ends_with("polygon"))
    return ColumnKind::kGeometry;
  if (name.ends_with("int") || name == "decimal" || name == "year") return ColumnKind::kNumber;
  return ColumnKind::kString;
}

void ReadColumns(Connection& source, Table* table) {
  enum { kName, kType, kCollation, kNull, kKey, kDefault, kExtra };
  for (const auto& row : source.Query("SHOW FULL COLUMNS FROM " + table->name.Quoted())) {
    table->columns.push_back({.name = row[kName],
                              .type = row[kType],
                              .collation = row[kCollation],
                              .kind = KindOfColumnType(row[kType]),
                              .charset = row[kCollation].substr(0, row[kCollation].find('_')),
                              .nullable = row[kNull] == "YES",
                              .is_virtual = absl::StrContains(row[kExtra], "VIRTUAL GENERATED")});
    Column& column = table->columns.back();
    if (column.kind == ColumnKind::kJson && source.QueryValue("SELECT 0 /*!80004 + 1 */") == "0")
      column.kind = ColumnKind::kUntypedJson;
    if (column.charset != "utf8mb4" && !column.charset.starts_with("utf16") &&
        column.charset != "utf32")
      continue;
    column.question_mark_in_members = absl::StrContains(row[kType], '?');
    // MySQL 8.0 writes such a default value as a hexadecimal literal in SHOW CREATE TABLE.
    column.question_mark_in_default = absl::StrContains(row[kDefault], '?') &&
                                      absl::StrContains(table->definition.statement, '?');
  }
}

/// Returns true if comparing the column with a literal agrees with the order of an index, and
/// selects the same rows on both sides.
bool CanDelimitChunks(const Column& column) {
  if (replication::CanSortDifferently(types::FindCollation(column.collation))) return false;
  return !column.nullable && !column.is_virtual &&
         (column.kind == ColumnKind::kNumber || column.kind == ColumnKind::kTemporal ||
          column.kind == ColumnKind::kString);
}

/// Chooses the first suitable unique key. The primary key is listed first.
void ChooseChunkKey(Connection& source, Table* table) {
  enum { kNonUnique = 1, kName, kColumn = 4, kOrder, kPrefix = 7, kType = 10, kVisible = 13 };
  std::vector<std::string> names;
  std::map<std::string, std::vector<size_t>> parts;
  std::set<std::string> unsuitable;
  for (const auto& row : source.Query("SHOW INDEX FROM " + table->name.Quoted())) {
    if (row[kNonUnique] != "0") continue;
    names.push_back(row[kName]);
    const auto column = std::ranges::find(table->columns, row[kColumn], &Column::name);
    parts[row[kName]].push_back(column - table->columns.begin());
    // Column 13 is Visible in MySQL 8.0, which has 15 columns, and Ignored in MariaDB.
    const bool hidden = row.size() > kVisible && row[kVisible] == (row.size() > 14 ? "NO" : "YES");
    if (column == table->columns.end() || !CanDelimitChunks(*column) || row[kOrder] != "A" ||
        !row[kPrefix].empty() || row[kType] != "BTREE" || hidden)
      unsuitable.insert(row[kName]);
  }
  table->has_unique_key = !names.empty();
  std::erase_if(names, [&](const std::string& name) { return unsuitable.contains(name); });
  if (names.empty()) return;
  table->key_name = names.front();
  table->key = parts[table->key_name];
}

void FindCascades(const sql::CreateTableStatement& tree, Table* table) {
  const auto acts = [](sql::ReferenceAction action) {
    return action == sql::ReferenceAction::kCascade || action == sql::ReferenceAction::kSetNull;
  };
  for (const sql::KeyDefinition* key : tree.keys) {
    const sql::ForeignKeyReference* parent = key->references;
    if (parent == nullptr || !(acts(parent->on_delete) || acts(parent->on_update))) continue;
    const std::string schema(parent->table.schema.empty() ? table->name.schema
                                                          : parent->table.schema);
    table->cascades.push_back({{"TABLE", schema, std::string(parent->table.table)},
                               {parent->columns.begin(), parent->columns.end()},
                               acts(parent->on_delete),
                               acts(parent->on_update)});
  }
}

void FindColumnsThatDependOnReader(const sql::CreateTableStatement& tree, Table* table) {
  catalog::TableDef outline;
  for (size_t c = 0; c < std::min(tree.columns.size(), table->columns.size()); ++c) {
    const sql::ColumnDefinition& syntax = *tree.columns[c];
    Column& column = table->columns[c];
    const bool is_timestamp = syntax.type.keyword == sql::TypeKeyword::kTimestamp;
    outline.columns.push_back(
        {.name = column.name,
         .type = {.id = is_timestamp ? types::TypeId::kTimestamp : types::TypeId::kInt}});
    if (column.is_virtual && syntax.generated_as != nullptr)
      outline.columns.back().generated = sql::PrintExpression(*syntax.generated_as);
  }
  // Such a column makes the virtual columns that read it vary as a TIMESTAMP column does.
  for (size_t known = SIZE_MAX;;) {
    const std::vector<uint32_t> dependent = catalog::SessionDependentColumns(outline);
    if (std::exchange(known, dependent.size()) == dependent.size()) return;
    for (const uint32_t c : dependent) {
      table->columns[c].depends_on_reader = true;
      outline.columns[c].type.id = types::TypeId::kTimestamp;
    }
  }
}

Table ReadSourceTable(Connection& source, const ObjectName& name) {
  Table table = ReadTable(source, name);
  for (const auto& row : source.Query(fmt::format(
           "SELECT TABLE_NAME, ENGINE, TABLE_ROWS, DATA_LENGTH FROM information_schema.TABLES "
           "WHERE TABLE_SCHEMA = {} AND TABLE_NAME = {}",
           QuoteString(name.schema), QuoteString(name.name)))) {
    if (row[0] != name.name) continue;
    table.engine = absl::AsciiStrToUpper(row[1]);
    table.estimated_rows = ToNumber(row[2]);
    table.estimated_bytes = ToNumber(row[3]);
  }
  ChooseChunkKey(source, &table);
  Arena arena;
  if (const sql::CreateTableStatement* tree = ParseTable(table.definition, &arena)) {
    FindCascades(*tree, &table);
    FindColumnsThatDependOnReader(*tree, &table);
  }
  return table;
}

Program ReadSourceProgram(Connection& source, const ObjectName& name) {
  auto record = source.QueryRecord(fmt::format("SHOW CREATE {} {}", name.kind, name.Quoted()));
  const std::string title = name.kind[0] + absl::AsciiStrToLower(name.kind.substr(1));
  Program program{
      .name = name,
      .statement = record[name.kind == "TRIGGER" ? "SQL Original Statement" : "Create " + title],
      .collation = record["collation_connection"],
      .time_zone = record["time_zone"]};
  program.sql_mode = KnownSqlModes(record["sql_mode"], &program.unknown_sql_modes);
  if (name.kind == "EVENT") {
    program.statement =
        DisableEvent(program.statement, *types::ParseSqlMode(program.sql_mode, nullptr));
  }
  return program;
}

void ReadSourceObject(Connection& source, const ObjectName& name, Definitions* definitions) {
  try {
    if (name.kind == "TABLE") return definitions->tables.push_back(ReadSourceTable(source, name));
    Program program = ReadSourceProgram(source, name);
    if (!program.statement.empty()) return definitions->programs.push_back(std::move(program));
    definitions->unreadable[name] = "the source account may not read its definition";
  } catch (const MigrationError& error) {
    if (!error.is_refusal()) throw;
    const bool was_dropped = !std::ranges::contains(ListObjects(source, name.schema), name);
    if (!was_dropped) definitions->unreadable[name] = error.what();
  }
}

void ReadSourceDatabase(Connection& source, const std::string& schema, Definitions* definitions) {
  definitions->target_schemas[schema] = schema;
  const std::vector<ObjectName> objects = ListObjects(source, schema);
  for (const ObjectName& name : objects)
    if (name.kind == "TABLE") ReadSourceObject(source, name, definitions);
  // The server keeps the text of a program in the character set of the client that created it.
  source.Execute("SET character_set_results = utf8mb4");
  for (const ObjectName& name : objects)
    if (name.kind != "TABLE") ReadSourceObject(source, name, definitions);
  source.Execute("SET character_set_results = binary");
  for (const auto& row : source.Query("SHOW TRIGGERS FROM " + QuoteName(schema)))
    definitions->trigger_tables[{"TRIGGER", schema, row[0]}] = {"TABLE", schema, row[2]};
}

}  // namespace

std::string ObjectName::Quoted() const { return QuoteName(schema) + "." + QuoteName(name); }

std::string ObjectName::Title() const { return absl::AsciiStrToLower(kind) + " " + Quoted(); }

bool Table::is_transactional() const {
  return engine == "INNODB" || engine == "ROCKSDB" || engine == "TOKUDB";
}

uint64_t Table::bytes_per_row() const {
  constexpr uint64_t kWithoutStatistics = 200;
  return estimated_rows == 0 ? kWithoutStatistics
                             : std::max<uint64_t>(estimated_bytes / estimated_rows, 1);
}

Definitions Definitions::Read(Connection& source, const std::set<std::string>& databases) {
  source.Execute("SET /*!80003 information_schema_stats_expiry = 0, */ sql_notes = 0");
  Definitions definitions;
  for (const auto& row : source.Query(
           "SELECT SCHEMA_NAME, DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA")) {
    if (!IsSystemDatabase(row[0]) && (databases.empty() || databases.contains(row[0])))
      definitions.collations[row[0]] = row[1];
  }
  for (const auto& [schema, collation] : definitions.collations)
    ReadSourceDatabase(source, schema, &definitions);
  return definitions;
}

uint64_t Definitions::Fingerprint() const {
  uint64_t sum = 0;
  for (const auto& [schema, collation] : collations)
    sum += Checksum64(schema, Checksum64(collation));
  for (const Table& table : tables)
    sum += Checksum64(table.definition.statement, Checksum64(table.name.schema));
  for (const Program& program : programs)
    sum += Checksum64(program.statement, Checksum64(program.name.schema));
  return sum;
}

void Definitions::Remove(const std::set<ObjectName>& objects) {
  removed.insert(objects.begin(), objects.end());
  std::erase_if(unreadable, [&](const auto& entry) { return objects.contains(entry.first); });
  std::erase_if(tables, [&](const Table& table) { return objects.contains(table.name); });
  std::erase_if(programs, [&](const Program& program) {
    const auto table = trigger_tables.find(program.name);
    return objects.contains(program.name) ||
           (table != trigger_tables.end() && objects.contains(table->second));
  });
}

bool IsSystemDatabase(std::string_view name) {
  return name == "mysql" || name == "sys" || name == "information_schema" ||
         name == "performance_schema" || name == "sixfold_migration" ||
         name == "sixfold_migration_check" || name.starts_with("#mysql50#");
}

std::vector<ObjectName> ListObjects(Connection& connection, const std::string& schema) {
  constexpr const char* kQueries[] = {
      "SELECT IF(TABLE_TYPE = 'VIEW', 'VIEW', 'TABLE'), TABLE_SCHEMA, TABLE_NAME "
      "FROM information_schema.TABLES WHERE TABLE_SCHEMA = {} ORDER BY TABLE_NAME",
      "SELECT ROUTINE_TYPE, ROUTINE_SCHEMA, ROUTINE_NAME "
      "FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = {} ORDER BY ROUTINE_NAME",
      "SELECT 'TRIGGER', TRIGGER_SCHEMA, TRIGGER_NAME "
      "FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = {} ORDER BY ACTION_ORDER",
      "SELECT 'EVENT', EVENT_SCHEMA, EVENT_NAME "
      "FROM information_schema.EVENTS WHERE EVENT_SCHEMA = {} ORDER BY EVENT_NAME"};
  std::vector<ObjectName> objects;
  for (const char* query : kQueries) {
    // Some servers compare the names without regard to case.
    for (const auto& row : connection.Query(fmt::format(fmt::runtime(query), QuoteString(schema))))
      if (row[1] == schema) objects.push_back({row[0], schema, row[2]});
  }
  return objects;
}

Table ReadTable(Connection& connection, const ObjectName& name) {
  Table table{.name = name,
              .target_schema = name.schema,
              .definition = ReadTableDefinition(connection, name)};
  ReadColumns(connection, &table);
  return table;
}

TranslatedTable ReadTableDefinition(Connection& connection, const ObjectName& table) {
  return TranslateTable(connection.Query("SHOW CREATE TABLE " + table.Quoted()).at(0).at(1));
}

}  // namespace sixfold::migrate

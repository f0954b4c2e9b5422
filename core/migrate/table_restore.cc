#include "core/migrate/table_restore.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <cstring>

#include "core/engine/sql/name_case.h"
#include "core/migrate/row_copier.h"

namespace sixfold::migrate {

TableRestore::TableRestore(const Request& request, Report& report)
    : request_(request),
      names_(*request.restore),
      report_(report),
      target_(request.target, Side::kTarget) {
  if (target_.QueryValue("SELECT @@lower_case_table_names") == "0") return;
  for (std::string* name : {&names_.schema, &names_.table, &names_.new_schema, &names_.new_table,
                            &names_.staging_schema})
    *name = sql::LowerCaseName(*name);
}

bool TableRestore::keeps_name() const {
  return names_.new_schema == names_.schema && names_.new_table == names_.table;
}

void TableRestore::Run() {
  if (names_.job == "check") return CheckTarget();
  if (names_.job == "clean_up") return CleanUp();
  if (names_.job != "copy") throw MigrationError("unknown job " + names_.job);
  try {
    Copy();
  } catch (const MigrationError& error) {
    if (error.number() == 0 || error.is_refusal()) throw;
    throw MigrationError(
        fmt::format(
            "the copy lost its connection, for example in a failover; start the restore again ({})",
            error.what()),
        error.number());
  }
}

void TableRestore::CheckTarget() {
  if (IsSystemDatabase(names_.schema) || IsSystemDatabase(names_.new_schema))
    throw MigrationError(
        "the system databases cannot be restored; use `sixfoldctl cluster restore`");
  if (const auto object = FindObjectWithNewName()) {
    throw MigrationError(object->Title() +
                         " exists, and nothing is ever replaced; choose a new name (--as)");
  }
  if (target_.QueryValue("SELECT @@local_infile") != "1")
    throw MigrationError("the cluster has local_infile turned off; turn it on for the restore");
}

void TableRestore::Copy() {
  Connection source(request_.source, Side::kSource);
  const std::string staging = QuoteName(names_.staging_schema);
  // An earlier attempt may have dropped triggers and constraints of the source.
  if (source.TryQuery("SHOW CREATE DATABASE " + staging))
    throw MigrationError("the copy was interrupted; start the restore again");
  CheckTarget();
  const Definitions originals = ReadOriginals(source);
  const Definitions staged = Stage(source, originals);
  DefinitionWriter writer(request_.target, SourceServer::Read(source));
  target_.Execute("CREATE DATABASE " + staging);
  for (const Table& table : staged.tables) writer.CreateTable(table);
  report_.Count("tables", staged.tables.size());
  report_.Count("rows", CopyRows(staged));
  writer.RaiseCounters(staged);
  MoveIntoPlace(staged);
  target_.Execute("DROP DATABASE " + staging);
  RestorePrograms(writer, originals);
}

void TableRestore::CleanUp() {
  target_.Execute("DROP DATABASE IF EXISTS " + QuoteName(names_.staging_schema));
  if (const auto object = FindObjectWithNewName()) {
    report_.Warning(object->Title() +
                    " exists now. If this restore created it, it has all its rows, but triggers, "
                    "views and stored programs may be missing");
  }
}

std::optional<ObjectName> TableRestore::FindObjectWithNewName() {
  for (const ObjectName& object : ListObjects(target_, names_.new_schema)) {
    const bool is_table = object.kind == "TABLE" || object.kind == "VIEW";
    if (names_.table.empty() || (is_table && object.name == names_.new_table)) return object;
  }
  return std::nullopt;
}

Definitions TableRestore::ReadOriginals(Connection& source) const {
  Definitions definitions = Definitions::Read(source, {names_.schema});
  if (!names_.table.empty()) {
    const ObjectName wanted{"TABLE", names_.schema, names_.table};
    std::erase_if(definitions.tables, [&](const Table& table) { return table.name != wanted; });
    std::erase_if(definitions.unreadable, [&](const auto& each) { return each.first != wanted; });
    std::erase_if(definitions.programs, [&](const Program& program) {
      const auto table = definitions.trigger_tables.find(program.name);
      return table == definitions.trigger_tables.end() || table->second != wanted;
    });
  }
  for (const auto& [object, reason] : definitions.unreadable) {
    if (object.kind == "TABLE")
      throw MigrationError(fmt::format("cannot read {}: {}", object.Title(), reason));
  }
  if (names_.table.empty() ? definitions.collations.empty() : definitions.tables.empty()) {
    throw MigrationError(
        fmt::format("there was no {} {}{} at that time; check the name, or choose another time",
                    names_.table.empty() ? "database" : "table", QuoteName(names_.schema),
                    names_.table.empty() ? "" : "." + QuoteName(names_.table)));
  }
  return definitions;
}

void TableRestore::RollBackPrepared(Connection& source) {
  // The columns are the format ID, the lengths of the two parts of the XID, and both parts in hex.
  for (const auto& row : source.Query("XA RECOVER CONVERT XID")) {
    const std::string_view digits = std::string_view(row[3]).substr(std::strlen("0x"));
    const size_t split = 2 * ToNumber(row[1]);
    const std::string xid =
        fmt::format("X'{}', X'{}', {}", digits.substr(0, split), digits.substr(split), row[0]);
    source.Execute("XA ROLLBACK " + xid);
    report_.Warning(
        fmt::format("XA transaction {} was prepared but not committed at that time, so its changes "
                    "are left out",
                    xid));
  }
}

Definitions TableRestore::Stage(Connection& source, const Definitions& originals) {
  source.Execute("SET GLOBAL read_only = OFF");  // SET PERSIST may have turned it on.
  RollBackPrepared(source);
  source.Execute("SET foreign_key_checks = 0");
  source.Execute(fmt::format("CREATE DATABASE {} COLLATE {}", QuoteName(names_.staging_schema),
                             QuoteName(originals.collations.at(names_.schema))));
  // A table with triggers cannot move to another database.
  for (const auto& [trigger, table] : originals.trigger_tables)
    source.Execute("DROP TRIGGER " + trigger.Quoted());
  for (const Table& table : originals.tables) {
    const ObjectName staged{"TABLE", names_.staging_schema, table.name.name};
    source.Execute(fmt::format("RENAME TABLE {} TO {}", table.name.Quoted(), staged.Quoted()));
  }
  for (const Table& table : originals.tables)
    DropConstraints(source, {"TABLE", names_.staging_schema, table.name.name});
  Definitions staged = Definitions::Read(source, {names_.staging_schema});
  if (staged.tables.size() != originals.tables.size())
    throw MigrationError("cannot read the definitions of the restored tables");
  return staged;
}

void TableRestore::DropConstraints(Connection& source, const ObjectName& table) {
  const std::string of_table = fmt::format("CONSTRAINT_SCHEMA = {} AND TABLE_NAME = {}",
                                           QuoteString(table.schema), QuoteString(table.name));
  // The foreign keys between the tables of a database move with them.
  const bool is_database = names_.table.empty();
  Rows constraints = source.Query(fmt::format(
      "SELECT 'FOREIGN KEY', CONSTRAINT_NAME FROM information_schema.REFERENTIAL_CONSTRAINTS "
      "WHERE {} AND {}",
      of_table, is_database ? "UNIQUE_CONSTRAINT_SCHEMA <> CONSTRAINT_SCHEMA" : "TRUE"));
  if (!is_database) {
    const Rows checks = source.Query(
        "SELECT 'CHECK', CONSTRAINT_NAME FROM information_schema.TABLE_CONSTRAINTS "
        "WHERE CONSTRAINT_TYPE = 'CHECK' AND " +
        of_table);
    constraints.insert(constraints.end(), checks.begin(), checks.end());
  }
  for (const auto& row : constraints) {
    if (keeps_name() && !IsConstraintNameInUse(row[0], row[1])) continue;
    source.Execute(
        fmt::format("ALTER TABLE {} DROP {} {}", table.Quoted(), row[0], QuoteName(row[1])));
    report_.Warning(fmt::format(
        "the {} constraint {} of table {} is left out {}", row[0], QuoteName(row[1]),
        QuoteName(table.name),
        keeps_name() ? "because another table has taken its name" : "under the new name"));
  }
}

bool TableRestore::IsConstraintNameInUse(const std::string& type, const std::string& name) {
  return target_.QueryValue(fmt::format(
             "SELECT COUNT(*) FROM information_schema.TABLE_CONSTRAINTS WHERE CONSTRAINT_SCHEMA = "
             "{} AND CONSTRAINT_TYPE = {} AND CONSTRAINT_NAME = {}",
             QuoteString(names_.new_schema), QuoteString(type), QuoteString(name))) != "0";
}

uint64_t TableRestore::CopyRows(const Definitions& staged) {
  Workers workers(request_);
  // Nothing else uses the source, so separate transactions see the same rows.
  for (const auto& worker : workers.all()) {
    worker->source.Execute("START TRANSACTION READ ONLY");
    worker->source.Execute("SAVEPOINT snapshot");
  }
  TableList tables;
  for (const Table& table : staged.tables)
    if (table.has_own_rows()) tables.push_back(&table);
  RowCopier copier(workers, target_);
  copier.Copy(tables);
  return copier.rows_copied();
}

void TableRestore::MoveIntoPlace(const Definitions& staged) {
  target_.Execute(fmt::format("CREATE DATABASE IF NOT EXISTS {} COLLATE {}",
                              QuoteName(names_.new_schema),
                              QuoteName(staged.collations.at(names_.staging_schema))));
  std::vector<std::string> moves;
  for (const Table& table : staged.tables) {
    const ObjectName to{"TABLE", names_.new_schema,
                        names_.table.empty() ? table.name.name : names_.new_table};
    moves.push_back(table.name.Quoted() + " TO " + to.Quoted());
  }
  if (!moves.empty()) target_.Execute(fmt::format("RENAME TABLE {}", fmt::join(moves, ", ")));
}

/// The text of a program refers to the original names, so under another name it would act on the
/// tables that are in use.
void TableRestore::RestorePrograms(DefinitionWriter& writer, const Definitions& originals) {
  ObjectProblems problems = originals.unreadable;
  if (keeps_name()) {
    problems.merge(
        writer.CreatePrograms(originals, {"VIEW", "PROCEDURE", "FUNCTION", "TRIGGER", "EVENT"}));
  }
  for (const Program& program : originals.programs) {
    if (!keeps_name()) problems[program.name] = "it refers to the original names";
    if (program.name.kind == "EVENT" && !problems.contains(program.name))
      report_.Warning(program.name.Title() + " is disabled; enable it with ALTER EVENT");
  }
  for (const auto& [object, reason] : problems)
    report_.Warning(fmt::format("{} is left out: {}", object.Title(), reason));
}

}  // namespace sixfold::migrate

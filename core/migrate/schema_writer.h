// Creates the source's databases, tables and programs in the cluster. Every step can be repeated
// after an interruption.
//
// Triggers are created after the rows, so that the copy does not activate them, and row-based
// replication never does. Events are created disabled, and are enabled by the cutover.
#pragma once

#include <string>

#include "core/migrate/definition_writer.h"
#include "core/migrate/state.h"

namespace sixfold::migrate {

class SchemaWriter final : public DefinitionWriter {
 public:
  /// Opens a connection of its own. `state` must outlive the object.
  SchemaWriter(const ServerAddress& target, const SourceServer& source, MigrationState& state);

  /// Returns the objects that the cluster cannot have. Tables are created and dropped in a scratch
  /// database. Programs are only parsed, because they refer to the real databases.
  ObjectProblems FindUnsupported(const Definitions& definitions);

  /// Creates the databases and tables. Of what an earlier run has left, keeps only the tables whose
  /// definitions are unchanged.
  void CreateTables(const Definitions& definitions);
  /// Enables the events that are enabled on the source. Returns their number.
  int EnableEvents(Connection& source, const Definitions& definitions);

 private:
  std::optional<std::string> Rehearse(const Table& table);
  bool IsCurrent(const Table& table) const;
  void CreateDatabase(const std::string& name, const std::string& collation);
  /// Drops the programs and outdated tables of a database. Returns the remaining tables.
  std::set<ObjectName> DropOutdated(const std::string& schema, const Definitions& definitions);

  MigrationState& state_;
};

}  // namespace sixfold::migrate

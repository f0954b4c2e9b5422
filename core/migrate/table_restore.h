// Copies a table or a database from a temporary cluster that has an earlier state of the target.
//
// The temporary cluster is disposable, so the tables are moved to a staging database there, and
// lose the constraints that their new names must not have. The copy then has the same names on both
// sides, as in a migration. One RENAME TABLE finally moves all tables into place.
//
// Invariants:
// 1. No existing table or row of the target is changed or replaced.
// 2. The restored tables appear at once, with all their rows, or not at all.
#pragma once

#include "core/migrate/definition_writer.h"
#include "core/migrate/report.h"
#include "core/migrate/request.h"

namespace sixfold::migrate {

class TableRestore {
 public:
  /// `request.restore` must be set. The arguments must outlive the object.
  TableRestore(const Request& request, Report& report);

  /// Runs the job that the request names. Throws MigrationError.
  void Run();

 private:
  bool keeps_name() const;
  void CheckTarget();
  void Copy();
  void CleanUp();
  /// Returns an object of the target that has the new name or is in the new database.
  std::optional<ObjectName> FindObjectWithNewName();
  /// Returns the definitions of what is restored, under the original names.
  Definitions ReadOriginals(Connection& source) const;
  /// Rolls back the source's prepared XA transactions, whose locks would block the copy.
  void RollBackPrepared(Connection& source);
  /// Moves the tables to the staging database of the source, and returns their new definitions.
  Definitions Stage(Connection& source, const Definitions& originals);
  /// Drops the constraints that would bind other tables to a copy, or whose names are in use.
  void DropConstraints(Connection& source, const ObjectName& table);
  bool IsConstraintNameInUse(const std::string& type, const std::string& name);
  uint64_t CopyRows(const Definitions& staged);
  void MoveIntoPlace(const Definitions& staged);
  void RestorePrograms(DefinitionWriter& writer, const Definitions& originals);

  const Request& request_;
  messages::TableRestoreJob names_;  // As the cluster stores them.
  Report& report_;
  Connection target_;
};

}  // namespace sixfold::migrate

// Stores the state of a migration in the cluster, in the table sixfold_migration.state. It is
// durable when a call returns, and it survives a failover together with the rows that it describes.
//
//   kind        name                          value
//   migration   phase, source, ...            see migration.cc
//   position    file, offset, gtids           the source's position at the copy or the cutover
//   selection   a database of --database
//   database    a database that the migration owns
//   ignored     a database of the cluster that replication leaves alone
//   table       its quoted name               the hash of the definition from which it was created
//   account     its quoted name               the hash of its statements, or "" while it is created
//   skipped     kind, schema and name of an object that was left out, separated by NUL
//
// An object is recorded as owned before it is created. A resumed migration changes only what it
// owns.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/migrate/definitions.h"
#include "core/migrate/request.h"
#include "core/migrate/source_server.h"

namespace sixfold::migrate {

class MigrationState {
 public:
  /// The number of the session that executes DDL. The threads have the numbers below it.
  static constexpr int kSchemaWorker = kMaxThreads;

  /// Takes the cluster's migration lock for the lifetime of `target`, waits until the sessions of
  /// an interrupted run have ended, and reads the state. Throws if another migration is running.
  explicit MigrationState(Connection& target);

  /// Marks `target` as a session that changes tables, for which the next run must wait.
  static void RegisterWorker(Connection& target, int number);

  /// Returns a value, or an empty string if there is none.
  std::string Get(const std::string& kind, const std::string& name) const;
  bool Has(const std::string& kind, const std::string& name) const;
  std::set<std::string> Names(const std::string& kind) const;
  void Set(const std::string& kind, const std::string& name, const std::string& value = "");
  void Erase(const std::string& kind, const std::string& name);

  std::set<ObjectName> SkippedObjects() const;
  void SetSkippedObjects(const std::set<ObjectName>& objects);

  /// Returns the source's position at the end of the copy or of replication. Its file is empty if
  /// none is stored.
  BinlogPosition LastPosition() const;
  void SetLastPosition(const BinlogPosition& position);

  /// Forgets the state of a completed migration. The stored one is replaced by the next Set().
  void StartOver();

 private:
  Connection& target_;
  std::map<std::pair<std::string, std::string>, std::string> values_;
};

}  // namespace sixfold::migrate

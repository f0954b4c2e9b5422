// Carries out one `sixfoldctl migration` command. A migration passes through these phases:
//
//   (none) -> copying -> following -> cutover -> complete
//                ^    \> copied    /
//                |          |
//                +----------+  --resync, which is also possible in `following` and `cutover`
//
// Invariants:
//   1. In `copying`, the cluster's rows can be from any number of snapshots, and replication is not
//      running. The phase ends only after one run has made all tables equal to its one snapshot.
//   2. In `following`, replication is configured to start at that snapshot's position.
//   3. In `cutover`, the cluster has the source's transactions up to a stored position. The phase
//      ends only if the source has changed no migrated table since.
//   4. A phase is stored before its first action, and each action can be repeated. Running the same
//      command again therefore resumes after an interruption at any point.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "core/migrate/accounts.h"
#include "core/migrate/replication.h"
#include "core/migrate/schema_writer.h"

namespace sixfold::migrate {

class Migration {
 public:
  /// Connects to both sides and reads the state. `report` must outlive the object.
  Migration(Request request, Report& report);

  /// Runs the command. Throws MigrationError if it fails.
  void Run();

 private:
  std::string phase() const { return state_.Get("migration", "phase"); }
  void SetPhase(const std::string& phase);
  bool RepeatsCompletedMigration();
  void AdoptStoredOptions();
  void RequireFinishedCopy(const char* step) const;

  /// Reports all findings. Returns the objects to leave out, or throws if there are errors.
  std::set<ObjectName> Check(const Definitions& definitions);
  /// Reports the problems and adds their objects to `skipped`. Throws if there has been any error.
  void Skip(const ObjectProblems& problems, std::set<ObjectName>* skipped);

  void Copy();
  void CopyOnce();
  void BeginCopy();
  /// Creates everything that may exist before the rows are copied.
  void CreateObjects(const Definitions& definitions, std::set<ObjectName>* skipped);
  BinlogPosition CopyRows(const Definitions& definitions, uint64_t fingerprint);
  /// Returns the databases that the cluster has besides the migrated ones.
  std::set<std::string> RecordIgnoredDatabases();
  void Follow();

  /// Returns the source's current definitions without the skipped objects.
  Definitions MigratedDefinitions();
  /// Returns the position at which the sides are equal, or throws. See VerifyCluster() for `since`.
  BinlogPosition Verify(const std::optional<BinlogPosition>& since = {});
  /// Verifies all rows, and then the changes that were made meanwhile, until few are left.
  BinlogPosition VerifyWhileWritable();
  void Cutover();
  /// Confirms a completed cutover. Throws if the application has gone back to the source since.
  void RepeatCutover();
  /// Makes the source read-only if the request asks for that.
  void StopWrites();
  /// These three return the source's position after its last transaction, which the cluster has.
  /// Its file is empty if it is unknown.
  BinlogPosition VerifyIdleSource();
  BinlogPosition CatchUpForCutover();
  BinlogPosition AwaitLastTransaction(std::optional<BinlogPosition> verified);
  void CopyCountersAndAccounts();
  /// Returns true, with a warning, if the source's binary log no longer ends at that position.
  bool HasAdvancedSince(const BinlogPosition& last);
  /// Throws if the migrated tables have changed on the source since that position, as they can
  /// after an interrupted cutover.
  void RequireNoLateChanges();
  void FinishCutover();

  Request request_;
  Report& report_;
  Connection source_;
  Connection target_;
  const SourceServer server_;
  MigrationState state_;
  SchemaWriter schema_;
  AccountCopier accounts_;
  Replication replication_;
  bool made_read_only_ = false;
};

}  // namespace sixfold::migrate

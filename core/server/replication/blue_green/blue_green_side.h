// BlueGreenSide is the part of the Server that keeps the cluster in its role in a blue/green
// deployment (docs/internals/blue-green.md). The roles are a record in the volume, so they survive
// a failover, and the green cluster has its role from the moment at which it is cloned.
//
// Invariants
// 1. The term in the volume never decreases, and the roles of a term never change.
// 2. Production gives up its role only while commits are paused, and only if the standby has all
//    its GTIDs. From then on it commits nothing of a client, even if the outcome is unknown.
// 3. The standby becomes production only if it has all GTIDs of the former production.
// 4. A pause is not durable and ends by itself, so a switchover that is abandoned before step 2
//    needs no undoing.
// 5. The binary log of a member stays on, whatever the parameter binlog_format says.
//
// Thread-safe. Functions that throw, throw SqlError.
#pragma once

#include <atomic>
#include <string>

#include "core/base/mutex.h"
#include "core/base/uuid.h"
#include "core/cluster/messages/blue_green.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/dispatch/commit_gate.h"

namespace sixfold::sql {
struct Statement;
}
namespace sixfold::storage {
class ReadView;
}

namespace sixfold::server {

class Server;
class Session;

class BlueGreenSide {
 public:
  /// `server` must outlive the object.
  explicit BlueGreenSide(Server& server);

  /// Returns true if `view`, which shows the volume `volume`, assigns it a role in a deployment.
  static bool IsMember(storage::ReadView& view, const Uuid& volume);

  /// Reads the role from the volume unless that has been done. Call it on a writer.
  void Load();
  /// Returns the role, which is kIndependent before Load().
  BlueGreenRole role() const { return gate_.role(); }
  bool is_member() const { return role() != BlueGreenRole::kIndependent; }
  /// Returns true if the cluster is in a deployment and is not production.
  bool is_standby() const { return !RoleAllows(role(), ChangeKind::kLogged); }

  /// Returns true if the role forbids the session's statement to change data.
  bool RefusesChanges(Session& session) const;
  /// Returns `error`, and adds the reason if it is a refusal that the role has caused.
  SqlError ExplainRefusal(Session& session, const SqlError& error) const;
  /// Lets a DDL or account statement run on a standby, and does nothing in another role. Throws
  /// like RequireRowsUnchanged().
  void AdmitSchemaChange(Session& session, const sql::Statement& tree) const;
  /// Waits for the end of a pause. The caller holds the result until its commit has an outcome.
  /// Throws ER_OPTION_PREVENTS_STATEMENT (1290) if the role forbids the change.
  CommitGate::Pass AdmitCommit(ChangeKind change);
  CommitGate::Pass AdmitCommit(Session& session);

  /// Carries out a command of sixfoldd. Returns Unavailable if this is not the writer or a commit
  /// fails, after which the command can be repeated.
  StatusOr<messages::BlueGreenSideStatus> Execute(const messages::BlueGreenCommand& command);
  /// Carries out a command of sixfoldd on any instance. Call it on the main loop only.
  void Disconnect(const messages::DisconnectClientsCommand& command);

 private:
  using Roles = messages::BlueGreenRoles;

  BlueGreenRole RoleIn(const Roles& roles) const;
  /// Waits for commits whose outcome is unknown, and then reads the roles.
  void Reload() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Creates, restores or drops the account with which the standby replicates.
  void RepairAccount() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Takes the roles of the command, unless invariant 2 or 3 forbids that.
  void Offer(const messages::BlueGreenCommand& command) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Retire(const messages::BlueGreenCommand& command) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Commits the roles together with the configuration of replication that they imply.
  void Store(const Roles& roles) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Pauses the commits unless they are paused. Returns the reason if that is not possible now.
  std::string PauseCommits() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Commits a record, so that every earlier commit is known to be visible.
  void CommitBarrier();
  std::string FindConflict() const;
  void DescribeReplication(messages::BlueGreenSideStatus& status) const;

  Server& server_;
  CommitGate gate_;
  std::atomic<bool> is_loaded_{false};
  uint64_t disconnection_term_ = 0;  // Only the main loop uses it.

  Mutex mutex_;  // Serializes the commands.
  Roles roles_ ABSL_GUARDED_BY(mutex_);
  /// True in a new clone, whose roles have been written by its source.
  bool is_inherited_ ABSL_GUARDED_BY(mutex_) = false;
  /// True if the volume may have later roles than `roles_`.
  bool is_in_doubt_ ABSL_GUARDED_BY(mutex_) = false;
  /// True if nothing has been committed since the barrier of the current pause.
  bool is_drained_ ABSL_GUARDED_BY(mutex_) = false;
  uint64_t account_term_ ABSL_GUARDED_BY(mutex_) = 0;  // The term of the last RepairAccount().
  uint64_t next_pause_ms_ ABSL_GUARDED_BY(mutex_) = 0;
  std::string obstacle_ ABSL_GUARDED_BY(mutex_);  // The reason why the last pause was in vain.
};

}  // namespace sixfold::server

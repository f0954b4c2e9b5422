// Applier is the thread that MySQL calls the replication SQL thread. It takes transactions from the
// TransactionQueue and commits them in groups (see group_applier.h).
//
// If a transaction fails, its group is rolled back, and the transactions before it are committed
// without it. What happens next depends on the error:
//
//   deadlock, lock wait timeout    it is retried up to replica_transaction_retries times
//   no write quorum, full disk     it is retried until the volume accepts it
//   unknown outcome of the commit  the thread ends, and lost_position() becomes true
//   any other                      the thread ends, and the error stays in the status
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <set>
#include <span>

#include "core/base/ids.h"
#include "core/base/runtime/background_thread.h"
#include "core/server/replication/replica/group_applier.h"
#include "core/server/replication/replica/stop_signal.h"

namespace sixfold {
class SqlError;
}

namespace sixfold::server {

class Applier {
 public:
  /// Starts the thread. `progress` is the durable state, at which the queue must begin.
  Applier(const ReplicaContext& context, ReplicaConfiguration configuration,
          ApplierProgress progress);
  ~Applier();

  /// Stops the thread, which rolls back its open group, and waits for it.
  void Stop();

  /// Returns true if the queue may no longer begin at the durable position. Both threads must then
  /// be started again.
  bool lost_position() const { return lost_position_; }

 private:
  using Transactions = std::span<const binlog::SourceTransaction* const>;

  void Run();
  /// Applies one group, or waits for a delay. Returns false if the thread must end.
  bool Step(Transactions queued);
  /// Commits a prefix of `queued`, and returns its length. Keeps `*current` at the transaction
  /// that is being applied, and resets it for the commit.
  size_t ApplyGroup(ApplierSession& session, Transactions queued, size_t* current);
  /// Durably counts this applier's first transaction as unfinished. Throws ER_REPLICA_FATAL_ERROR
  /// (13117) if several appliers before it never finished theirs, so that a transaction which
  /// crashes the process cannot crash every new writer in turn.
  void RecordAttempt();
  void RecordCommit(const GroupApplier& group);
  /// Decides about the error of the first queued transaction. Returns true to try it again.
  bool Retries(const SqlError& error, const binlog::SourceTransaction& transaction);

  /// Returns true if KILL CONNECTION has named one of the sessions.
  bool WasKilled() const;
  bool IsBeyondUntil(const ApplierProgress& progress, const binlog::SourceTransaction* next) const;
  /// Returns true if SOURCE_DELAY allows the transaction to be applied.
  bool IsDue(const binlog::SourceTransaction& transaction) const;

  /// Returns the session that has the temporary tables of the transaction's connection, or else the
  /// shared one, and makes it the one that Stop() interrupts.
  ApplierSession& SessionFor(const binlog::SourceTransaction& transaction);
  /// Reserves a session for a connection of the source while it has temporary tables.
  void UpdateSessions(const binlog::SourceTransaction& transaction);

  const ReplicaContext context_;
  ReplicaConfiguration configuration_;
  const UntilCondition until_;
  StopSignal stop_;
  std::atomic<bool> lost_position_{false};
  std::atomic<ConnectionId> active_connection_{};

  // Only the thread uses these members.
  ApplierProgress progress_;
  FilteredParents filtered_parents_{configuration_.filter};
  bool has_begun_ = false;         // True after RecordAttempt().
  size_t group_limit_ = SIZE_MAX;  // Keeps a failed transaction out of the next group.
  uint64_t retries_ = 0;           // Since the last commit.
  std::unique_ptr<ApplierSession> shared_session_;
  std::map<uint32_t, std::unique_ptr<ApplierSession>> temporary_table_sessions_;
  std::set<std::string> reported_system_tables_;

  BackgroundThread thread_;
};

}  // namespace sixfold::server

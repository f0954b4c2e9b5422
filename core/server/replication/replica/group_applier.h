// GroupApplier applies consecutive transactions of the source in one transaction of the cluster,
// and commits them together with the position after the last. One commit for many transactions is
// what lets a single thread keep up with the concurrent sessions of a source.
//
// Invariants:
// 1. The rows, the position and the GTIDs of a group become durable together or not at all.
// 2. A transaction with statements is the only one of its group.
#pragma once

#include <set>
#include <string>

#include "core/engine/binlog/decode/source_transaction.h"
#include "core/server/replication/replica/replica_context.h"
#include "core/server/replication/replica/replica_store.h"
#include "core/server/replication/replica/row_applier.h"

namespace sixfold::server {

/// The state that the applier carries from one group to the next.
struct ApplierProgress {
  binlog::SourcePosition position;
  binlog::GtidSet applied;   // The value of ReplicaStore::AppliedGtids().
  binlog::GtidSet executed;  // It also has the GTIDs of the cluster's own binary log.
  uint64_t events_to_skip = 0;
  bool has_unfinished_attempt = false;  // True until the first commit after a start.
};

/// If a function throws, the group is rolled back when this object is destroyed.
class GroupApplier {
 public:
  /// The arguments other than `progress` must outlive this object.
  GroupApplier(const ReplicaContext& context, const ReplicaConfiguration& configuration,
               FilteredParents& parents, ApplierSession& session, ApplierProgress progress);
  ~GroupApplier();

  /// Applies one transaction, or skips it if it has been executed. An error names the event.
  void Add(const binlog::SourceTransaction& transaction);
  /// Commits the group and waits. Throws the errors of a commit.
  void Commit();

  /// Returns the state after the transactions that were added.
  const ApplierProgress& progress() const { return progress_; }
  const ApplierCounts& counts() const { return counts_; }
  /// Returns the tables in the system schemas whose rows were ignored.
  const std::set<std::string>& ignored_system_tables() const { return ignored_system_tables_; }

 private:
  bool Skips(const binlog::SourceTransaction& transaction);
  void ApplyChanges(const binlog::SourceTransaction& transaction);
  replication::FilterResult ApplyRows(const binlog::RowsEvent& rows,
                                      const binlog::SourceDialect& dialect);
  /// Commits or discards the changes of an XA transaction that was prepared earlier.
  void EndPrepared(const binlog::SourceTransaction& decision, bool commits);
  /// Calls `body` in a statement of the group's transaction, with the records locked.
  void ChangeRecords(const ReplicaStore::Body& body);

  const ReplicaContext& context_;
  const ReplicaConfiguration& configuration_;
  ApplierSession& session_;
  ApplierProgress progress_;
  ApplierCounts counts_;
  std::set<std::string> ignored_system_tables_;
  bool has_new_gtids_ = false;
  std::optional<uint32_t> own_server_id_;  // Set if the cluster has a binary log.
  std::optional<RowApplier> rows_;         // Destroyed before the rollback.
};

}  // namespace sixfold::server

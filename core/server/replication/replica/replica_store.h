// Reads and writes the durable state of replication from an external source. The records are
// specified in docs/internals/formats/replica.md.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/engine/binlog/decode/source_transaction.h"
#include "core/engine/binlog/gtid_set.h"
#include "core/engine/replication/replication_filter.h"
#include "core/engine/replication/source_settings.h"

namespace sixfold::storage {
class ReadView;
}
namespace sixfold::txn {
class Transaction;
class TransactionManager;
}  // namespace sixfold::txn

namespace sixfold::server {

/// The UNTIL clause of START REPLICA. At most one member is set.
struct UntilCondition {
  std::optional<binlog::SourcePosition> position;
  std::optional<binlog::GtidSet> before_gtids, after_gtids;

  /// Throws ER_BAD_REPLICA_UNTIL_COND (1277) if the options do not form one condition.
  static UntilCondition Parse(const replication::ReplicaOptions& options);
};

/// The part of the state that statements change.
struct ReplicaConfiguration {
  replication::SourceSettings source;
  replication::ReplicationFilter filter;
  replication::ReplicaOptions until;
  /// True from START REPLICA to STOP REPLICA, even if an error has ended the thread.
  bool receiver_started = false, applier_started = false;
  /// The history of the volume in which the threads were started. A clone, a restore and a
  /// backtrack each begin another.
  std::string timeline;
};

/// Gives access to the records through one transaction, in which a statement must be running. Every
/// function throws storage errors, and ER_REPLICA_FATAL_ERROR (13117) if a record is corrupt.
class ReplicaStore {
 public:
  using Body = std::function<void(ReplicaStore&)>;

  explicit ReplicaStore(txn::Transaction& transaction) : transaction_(transaction) {}

  /// Calls `body` with a snapshot of the records. This also works on a reader instance.
  static void Read(txn::TransactionManager& manager, const Body& body);
  /// Calls `body` with the records locked, and commits its changes. Throws the errors of a commit.
  static void Update(txn::TransactionManager& manager, const Body& body);

  ReplicaConfiguration Configuration();
  void SetConfiguration(const ReplicaConfiguration& configuration);
  /// Returns the end of the last transaction that was applied or skipped.
  binlog::SourcePosition Position();
  void SetPosition(const binlog::SourcePosition& position);
  /// Returns the GTIDs that were applied, skipped or added to gtid_purged.
  binlog::GtidSet AppliedGtids();
  void SetAppliedGtids(const binlog::GtidSet& gtids);

  /// Returns how many appliers in a row have begun a transaction and were not heard of again.
  uint64_t UnfinishedAttempts();
  void SetUnfinishedAttempts(uint64_t attempts);

  /// Returns the events of an XA transaction that the source has prepared but not ended.
  std::optional<std::string> Prepared(std::string_view gtrid, std::string_view bqual);
  void AddPrepared(const binlog::SourceTransaction& prepared);
  void RemovePrepared(std::string_view gtrid, std::string_view bqual);
  void RemoveAllPrepared();

  /// Returns the record of BlueGreenSide, or nullopt if the cluster was never in a deployment.
  std::optional<std::string> BlueGreenRoles();
  static std::optional<std::string> BlueGreenRolesIn(storage::ReadView& view);
  void SetBlueGreenRoles(std::string_view record);

  txn::Transaction& transaction() { return transaction_; }

 private:
  txn::Transaction& transaction_;
};

}  // namespace sixfold::server

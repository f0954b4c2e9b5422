// VolumeTransaction implements Transaction on the cluster volume. It owns the parts in state/ and
// coordinates them when a statement or the transaction begins or ends:
//
//   TransactionContext   options, lock owner, and whether the transaction is open and may write
//   StatementStack       the running statement and its callers
//   CommitDependency     the submitted commits whose locks the transaction has taken
//   PendingChanges       the write sets
//   ReadViews            the snapshot and the latest view
//   RowLocks             record and gap locks
//   MetadataLocks        locks on schemas, tables and routines
//   Sequences            AUTO_INCREMENT values and ids
//   SavepointStack       named savepoints
//
// States: open -> (Commit, Rollback, Detach, deadlock) -> closed. After the rollback of a deadlock
// victim, only Rollback() and the destructor may be called.
//
// While a commit is in flight, the TransactionCore keeps the locks, even if this object is gone.
// Other transactions may take the row locks of a small commit meanwhile (see overlay/README.md).
//
// Threads: one thread at a time.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/txn/state/savepoint_stack.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/txn/volume_catalog_view.h"
#include "core/engine/txn/volume_catalog_writer.h"

namespace sixfold::txn {

class VolumeTransaction final : public Transaction {
 public:
  VolumeTransaction(TransactionManager& manager, const TransactionOptions& options);
  ~VolumeTransaction() override;

  /// Begins a separate REPEATABLE READ transaction that does work for the running statement of the
  /// transaction `owner`, and begins a statement in it. It shares the KILL flag and progress
  /// counter of `owner`.
  static std::unique_ptr<VolumeTransaction> BeginHelper(const TransactionContext& owner);

  // The Transaction interface; see transaction.h.

  TxnId id() const override { return context_.lock_owner().id(); }
  const TransactionOptions& options() const override { return context_.options(); }
  bool has_changes() const override { return !changes_.empty(); }
  bool has_permanent_changes() const override { return changes_.changes_volume(); }
  void SetWaitTimeouts(uint64_t lock_ms, uint64_t metadata_ms) override {
    context_.SetWaitTimeouts(lock_ms, metadata_ms);
  }

  void BeginStatement() override;
  void EndStatement() override;
  void RollbackStatement() override;
  void BeginInnerStatement() override;
  void EndInnerStatement() override { statements_.EndInner(); }
  void RollbackInnerStatement() override;
  void MarkPlanOnly() override { statements_.set_only_plans(); }
  void MarkReadsForChanges() override { statements_.set_reads_for_changes(); }
  void MarkLockingReads() override { statements_.set_locks_reads(); }
  void AllowDependencies() override { statements_.set_allows_dependencies(); }
  void AwaitDependencies() override { views_.AwaitDependencies(); }

  void Savepoint(std::string_view name) override;
  void RollbackToSavepoint(std::string_view name) override;
  void ReleaseSavepoint(std::string_view name) override;
  void OpenSavepointLevel() override { savepoints_.OpenLevel(); }
  void CloseSavepointLevel() override { savepoints_.CloseLevel(); }

  bool WritesBinlog() const override;
  void StartBinlogTransaction(const binlog::Origin& origin) override;
  void LogStatement(const binlog::LoggedQuery& query) override;

  void Commit(std::function<void(CommitResult)> done) override;
  bool lost_locks() const override { return context_.core()->lost_locks; }
  void CommitTemporaryTables() override;
  void Rollback() override;

  void TakeSnapshot() override { views_.TakeSnapshot(); }
  void ReleaseViews() override { views_.Pause(); }
  void ReleaseExpiredViews() override { views_.PauseExpired(); }

  CatalogView& catalog() override { return catalog_view_; }
  CatalogWriter& catalog_writer() override;
  std::optional<Lsn> LsnAt(int64_t time_us) override;
  std::optional<int64_t> EarliestTime() override;
  std::unique_ptr<TableReader> NewReader(const catalog::TablePtr& table) override;
  std::unique_ptr<TableWriter> NewWriter(const catalog::TablePtr& table) override;
  std::unique_ptr<FulltextIndex> NewFulltextIndex(const catalog::TablePtr& table,
                                                  const catalog::IndexDef& index,
                                                  bool newest) override;
  bool ReadsOnlySnapshot() const override {
    return changes_.permanent().empty() && !row_locks_.LocksPlainReads();
  }
  std::optional<Lsn> RegisteredSnapshotLsn() override { return views_.RegisteredSnapshotLsn(); }
  std::unique_ptr<Transaction> ShareSnapshot(StatementWork* work,
                                             std::vector<TableUse>* uses) override;
  std::vector<KeySlice> SliceScan(const catalog::TableDef& table,
                                  std::span<const ScanRequest> ranges,
                                  const SliceOptions& options) override;
  void CheckStore(const catalog::TablePtr& table, uint32_t ordinal, const RowInspector& inspect,
                  TableProblems* problems) override;
  void RefreshStatistics(const catalog::TableDef& store, bool persist) override;

  uint64_t ReserveAutoIncrement(const catalog::TableDef& table, uint64_t count, uint64_t increment,
                                uint64_t offset) override;
  void ReturnAutoIncrement(const catalog::TableDef& table, uint64_t from,
                           uint64_t reserved_to) override;
  uint64_t NextAutoIncrementInGroup(const catalog::TablePtr& table,
                                    std::span<const types::Value> row, uint64_t increment,
                                    uint64_t offset) override;
  void AdvanceAutoIncrement(const catalog::TableDef& table, uint64_t value) override;

  void LockChangeIntention() override { metadata_locks_.LockChangeIntention(); }
  void LockCommitIntention() override { metadata_locks_.LockCommitIntention(); }
  bool TableLocksInUse() const override { return metadata_locks_.TableLocksInUse(); }
  bool RetainsMetadataLocks() const override;
  void LockStatementTables(std::span<const NamedTable> tables) override {
    metadata_locks_.LockStatementTables(tables);
  }
  void LockRoutineForUse(std::string_view schema, catalog::RoutineType type,
                         std::string_view name) override {
    metadata_locks_.LockRoutineForUse(schema, type, name);
  }
  std::unique_ptr<DefinitionHold> HoldTable(std::string_view schema,
                                            std::string_view table) override;
  std::unique_ptr<DefinitionHold> HoldRoutine(std::string_view schema, catalog::RoutineType type,
                                              std::string_view name) override;

  // For use inside core/engine/txn.

  const TransactionParts& parts() { return parts_; }

  /// Closes the transaction for XA PREPARE. It keeps its changes and locks, runs no more statements
  /// and no longer needs its session.
  void Detach();
  /// Fills `request` with everything that the commit writes. The mutations point into the write set
  /// and into `bytes`, which must be empty and must outlive the request. Returns the number of
  /// leading mutations that come from the write set.
  size_t Collect(storage::CommitRequest* request, std::vector<std::string>* bytes);
  /// Appends only the mutations that raise sequences. `bytes` is used as in Collect().
  void CollectSequences(storage::CommitRequest* request, std::vector<std::string>* bytes);

 private:
  /// Sends the commit to the coordinator of a cluster with several writers.
  void CommitRemotely(std::function<void(CommitResult)> done);
  /// Returns the id under which the binary log stores the events if they are large.
  uint64_t BinlogBodyId();
  void CollectBinlog(storage::CommitRequest* request);
  void CollectRowCounts(storage::CommitRequest* request, std::vector<std::string>* bytes);
  /// Copies the changes into the CommitOverlay if they qualify, and links `request` to the commits
  /// that it depends on. Otherwise waits for those commits.
  void PrepareEarlyRelease(std::span<const storage::Mutation> changes,
                           storage::CommitRequest* request);
  /// Returns the value for CommitRequest::duration_us.
  uint64_t DurationForCommitDelayUs();
  void Close();
  /// Ends a transaction that commits nothing. Drops the keys that online DDL has committed for it
  /// (see online_ddl/unfinished_keys.h), and releases its locks.
  void FinishWithoutCommit();

  // Each part refers only to parts declared before it, and to this object for Rollback().
  TransactionContext context_;
  StatementStack statements_;
  StatementCounters counters_;
  CommitDependency dependency_;
  PendingChanges changes_;
  ReadViews views_;
  RowLocks row_locks_;
  MetadataLocks metadata_locks_;
  Sequences sequences_;
  SavepointStack savepoints_;
  VolumeCatalogView catalog_view_;
  const TransactionParts parts_;
  VolumeCatalogWriter catalog_writer_;
  const uint64_t began_ns_;
};

/// Returns the parts of `transaction`, for use inside core/engine/txn. The cast is safe because
/// VolumeTransaction is the only implementation.
inline const TransactionParts& PartsOf(Transaction& transaction) {
  return static_cast<VolumeTransaction&>(transaction).parts();
}

}  // namespace sixfold::txn

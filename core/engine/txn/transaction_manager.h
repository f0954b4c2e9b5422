// TransactionManager holds the state that the transactions of one compute process share: the
// volume, transaction ids, the lock table, the catalog cache, sequences and row counts.
//
// Without a VolumeWriter, the instance is a reader and refuses writes with
// ER_OPTION_PREVENTS_STATEMENT (1290). SetWriter() makes it the writer. SetWriter(nullptr) ends
// that role when the instance is fenced; running transactions then fail at their next lock or
// commit.
//
// In a cluster with several writers, an instance without a VolumeWriter may also write, through the
// instance that has one (see multi_writer/README.md).
//
// Sequences (AUTO_INCREMENT values, implicit row ids and definition ids) are kept in memory and are
// loaded from the catalog on first use. A transaction that takes numbers logs the highest one in
// its commit record, as a kMax mutation. Numbers may be skipped, but a committed number is never
// issued again.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <unordered_map>
#include <vector>

#include "core/base/mutex.h"
#include "core/engine/txn/catalog/catalog_cache.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/freshness.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/overlay/commit_overlay.h"
#include "core/engine/txn/stats/index_statistics.h"
#include "core/engine/txn/stats/table_uses.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/txn/transaction_ids.h"

namespace sixfold {
class Clock;
}

namespace sixfold::txn {

class BinaryLog;
class ChangeLogs;
class Coordination;
class Outbox;
class PreparedTransactions;
struct SequenceRequest;
struct SequenceResult;
struct TransactionCore;

struct TransactionLimits {
  /// The maximum memory for the changes of one transaction. Exceeding it raises ER_TRANS_CACHE_FULL
  /// (1197).
  uint64_t write_set_bytes = 2ull << 30;
};

/// Takes `count` AUTO_INCREMENT values of the form offset + n * increment that are greater than
/// `*taken`, and returns the first. Sets `*taken` to the last. Saturates at UINT64_MAX.
uint64_t TakeAutoIncrementValues(uint64_t* taken, uint64_t count, uint64_t increment,
                                 uint64_t offset);

class TransactionManager {
 public:
  TransactionManager(storage::VolumeReader& reader, Clock& clock, TransactionLimits limits = {});
  ~TransactionManager();
  TransactionManager(const TransactionManager&) = delete;
  TransactionManager& operator=(const TransactionManager&) = delete;

  /// Makes this instance the writer or, if `writer` is null, a reader. Call it at promotion, after
  /// the volume is open for writing, and at fencing. A writer must outlive every transaction that
  /// began before it was replaced.
  void SetWriter(storage::VolumeWriter* writer);
  storage::VolumeWriter* writer() const { return writer_.load(std::memory_order_acquire); }
  /// Returns true if transactions may lock and change rows. On a peer, writer() is still null.
  bool is_writer() const { return is_peer() || writer() != nullptr; }
  /// Returns true if this instance writes through the coordinator of a cluster with several
  /// writers.
  bool is_peer() const { return coordination_ != nullptr && IsCoordinationPeer(); }

  /// Begins a transaction. The caller must call BeginStatement() before it reads or writes.
  std::unique_ptr<Transaction> Begin(const TransactionOptions& options);

  /// Returns the current accounts, for authentication and privilege checks. The result is cached
  /// until the catalog changes.
  catalog::AccountSetPtr Accounts() { return catalog_.Accounts(); }
  /// Returns the LSN of the last change to any definition or account. It is part of plan cache
  /// keys.
  Lsn CatalogLsn() const { return catalog_.CatalogLsn(); }

  /// Returns the next AUTO_INCREMENT value, as shown by SHOW CREATE TABLE and information_schema.
  uint64_t NextAutoIncrement(const catalog::TableDef& table);
  /// Returns the estimated number of rows in an unpartitioned table or in one partition.
  uint64_t EstimatedRows(const catalog::TableDef& table);

  LockTable& locks() { return locks_; }
  PreparedTransactions& prepared() { return *prepared_; }
  ChangeLogs& change_logs() { return *change_logs_; }
  BinaryLog& binlog() { return *binlog_; }
  Outbox& outbox() { return *outbox_; }
  /// Returns the number of sessions that hold or wait for table locks (see lock/table_locks.h).
  std::atomic<uint32_t>& table_lockers() { return table_lockers_; }
  CatalogCache& catalog() { return catalog_; }
  Freshness& freshness() { return freshness_; }
  CommitOverlay& overlay() { return overlay_; }
  IndexStatistics& index_statistics() { return index_statistics_; }
  TableUses& table_uses() { return table_uses_; }
  storage::VolumeReader& reader() { return reader_; }
  Clock& clock() { return clock_; }
  const TransactionLimits& limits() const { return limits_; }

  // The remaining functions are for use inside core/engine/txn.
  TxnId NewTransactionId() { return ids_.Next(); }
  /// Returns an id that may be stored in the volume. Unlike the id of a transaction that began on a
  /// peer, it is unique there.
  uint64_t NewStoredId();
  TransactionIds& ids() { return ids_; }
  /// Returns the link to the other writers, or null unless the cluster has several.
  Coordination* coordination() const { return coordination_.get(); }
  /// Sets the link to the other writers. Call this before the first transaction.
  void SetCoordination(std::unique_ptr<Coordination> coordination);
  /// Returns an LSN that includes every acknowledged commit that this instance knows of.
  Lsn SnapshotLsn() const;
  /// Returns the LSN for a new snapshot. Unlike SnapshotLsn(), it includes the commits that other
  /// writers have acknowledged, so it may wait and throw SqlError. `killed` may be null.
  Lsn FetchSnapshotLsn(const std::atomic<int>* killed);
  /// Runs an operation on a sequence of this instance or, on a peer, of the coordinator.
  SequenceResult UseSequence(const SequenceRequest& request);
  /// Waits, inside a BlockingScope, until this instance can read at `lsn`. Throws
  /// ER_QUERY_INTERRUPTED (1317) if `killed` (which may be null) is set, and a storage error if the
  /// applied LSN stops advancing.
  void WaitApplied(Lsn lsn, const std::atomic<int>* killed);
  /// Takes `count` consecutive numbers from a sequence and returns the first. Sets `*last` to the
  /// value that the commit must log.
  uint64_t TakeNumbers(SequenceKind kind, uint64_t id, uint64_t count, uint64_t* last);
  /// Takes `count` AUTO_INCREMENT values of the form offset + n * increment and returns the first.
  /// Sets `*last` to the value that the commit must log.
  uint64_t TakeAutoIncrement(const catalog::TableDef& table, uint64_t count, uint64_t increment,
                             uint64_t offset, uint64_t* last);
  /// Raises a sequence to at least `value`. Returns true if it changed.
  bool RaiseSequence(SequenceKind kind, uint64_t id, uint64_t value);
  /// Lowers a sequence to `to` if it is still at `from`. Returns true if it did.
  bool LowerSequence(SequenceKind kind, uint64_t id, uint64_t from, uint64_t to);
  /// Sets the highest number taken from a sequence, in memory only.
  void SetSequence(SequenceKind kind, uint64_t id, uint64_t last);
  /// Completes the commits whose outcome was unknown and that have since become durable, which
  /// releases their locks. The server calls this periodically while the instance is the writer.
  /// Commits that a writer leaves unresolved are resolved by the next epoch (see SetWriter()).
  void ResolveUndecidedCommits();
  /// Submits the commit of a closed transaction, and calls Finish() and `done` with its outcome. If
  /// the commit is in the overlay, other transactions may take its row locks from now on.
  void Submit(storage::VolumeWriter& writer, std::shared_ptr<TransactionCore> core,
              const storage::CommitRequest& request, std::function<void(CommitResult)> done);
  /// Completes a commit: publishes its effects if it is durable, and releases its locks. If the
  /// outcome is unknown, the locks stay held until it is resolved. Usually runs on the volume
  /// writer's thread.
  void Finish(const std::shared_ptr<TransactionCore>& core, storage::CommitOutcome outcome,
              Lsn lsn);
  /// Records that a commit is durable at `lsn`, so that new snapshots include it. Finish() does
  /// this for transactions; code that commits directly, such as an index build, calls it itself.
  void RecordCommit(Lsn lsn);
  /// Returns the highest LSN that was passed to RecordCommit().
  Lsn last_commit() const { return Lsn(last_commit_.load(std::memory_order_acquire)); }
  /// Adds `delta` to the cached row count of `table`, if there is one.
  void AddRows(TableId table, int64_t delta);
  /// Returns true if a commit that adds `delta` rows should also store the table's row count,
  /// because the count has moved far enough from the stored one. In that case, sets `*rows` to the
  /// count to store.
  bool RowsToPersist(TableId table, int64_t delta, uint64_t* rows);

 private:
  bool IsCoordinationPeer() const;
  /// Loads the state that earlier writers have left in the volume.
  void BeginEpoch(storage::VolumeWriter& writer);
  /// Releases the locks of the commits that earlier writers in this process left undecided. Opening
  /// the new epoch has either made them durable or discarded them.
  void ReleaseUndecidedCommits();
  struct RowCount {
    int64_t rows = 0;
    /// The count that is stored in the catalog.
    int64_t persisted = 0;
    /// The monotonic time at which the stored count was read.
    uint64_t read_ms = 0;
  };

  /// Returns the highest number taken from a sequence. On first use, releases the mutex while it
  /// reads the stored value.
  uint64_t& LoadSequence(SequenceKind kind, uint64_t id, uint64_t initial)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(sequences_mutex_);
  /// Returns the cached row count of a table. Releases the mutex while it reads the stored count.
  RowCount& LoadRows(TableId table) ABSL_EXCLUSIVE_LOCKS_REQUIRED(rows_mutex_);

  storage::VolumeReader& reader_;
  Clock& clock_;
  const TransactionLimits limits_;
  std::atomic<storage::VolumeWriter*> writer_{nullptr};
  TransactionIds ids_;
  std::atomic<uint64_t> last_commit_{0};  // The highest LSN acknowledged by this process.
  LockTable locks_;
  std::unique_ptr<Coordination> coordination_;
  std::atomic<uint32_t> table_lockers_{0};
  CatalogCache catalog_;
  Freshness freshness_;
  CommitOverlay overlay_;
  TableUses table_uses_;
  IndexStatistics index_statistics_;

  Mutex sequences_mutex_;
  std::map<std::pair<SequenceKind, uint64_t>, uint64_t> sequences_
      ABSL_GUARDED_BY(sequences_mutex_);  // The highest number taken.
  Mutex rows_mutex_;
  std::unordered_map<TableId, RowCount> rows_ ABSL_GUARDED_BY(rows_mutex_);
  Mutex undecided_mutex_;
  struct Undecided {
    std::shared_ptr<TransactionCore> core;
    Lsn lsn;
  };
  /// Commits whose outcome is unknown. They keep their locks.
  std::vector<Undecided> undecided_ ABSL_GUARDED_BY(undecided_mutex_);
  const std::unique_ptr<PreparedTransactions> prepared_;
  const std::unique_ptr<ChangeLogs> change_logs_;
  const std::unique_ptr<Outbox> outbox_;
  const std::unique_ptr<BinaryLog> binlog_;
};

}  // namespace sixfold::txn

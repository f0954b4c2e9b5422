// Defines the Transaction interface, through which a session reads and changes the volume (the
// cluster's shared storage).
//
// A session has at most one Transaction at a time, and only one thread at a time may use it. The
// transaction collects its mutations in a write set, takes locks as it goes, and commits everything
// as one log record. It reads committed rows through read views (see state/read_views.h). State
// that transactions share is in the TransactionManager, of which each compute process has one.
//
// Each statement runs between BeginStatement() and either EndStatement(), which keeps its changes,
// or RollbackStatement(), which undoes them but keeps its locks. Every change carries the number of
// its statement. A scan sees only the changes of earlier statements, so that a statement never
// reads the rows that it has just written (the Halloween problem). Unique and foreign key checks
// see all changes.
//
// Errors are thrown as SqlError:
//
//   ER_LOCK_WAIT_TIMEOUT (1205)           a lock wait timed out
//   ER_LOCK_DEADLOCK (1213)               deadlock; the transaction is already rolled back
//   ER_QUERY_INTERRUPTED (1317)           the statement was killed
//   ER_OPTION_PREVENTS_STATEMENT (1290)   the instance is read-only
//   ER_READ_ONLY_MODE (1836)              the volume has no write quorum
//   ER_TABLE_DEF_CHANGED (1412)           a table's definition changed after it was looked up
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/maintenance/table_problems.h"
#include "storage/client/volume.h"

namespace sixfold {
class Arena;
namespace binlog {
struct LoggedQuery;
struct Origin;
struct SessionLogging;
}  // namespace binlog
namespace types {
class Value;
}
}  // namespace sixfold

namespace sixfold::txn {

class CatalogView;    // core/engine/txn/catalog/catalog_view.h
class CatalogWriter;  // core/engine/txn/catalog/catalog_writer.h
class TableReader;    // core/engine/txn/table/table_reader.h
class TableWriter;    // core/engine/txn/table/table_writer.h
class LockTable;
class DefinitionHold;  // core/engine/txn/lock/definition_hold.h
class TableLocks;
class TemporaryTables;  // core/engine/txn/state/temporary_tables.h
class FulltextIndex;
struct KeySlice;      // core/engine/txn/table/key_slice.h
struct SliceOptions;  // core/engine/txn/table/key_slice.h
struct ScanRequest;   // core/engine/txn/table/table_reader.h

enum class Isolation : uint8_t { kReadUncommitted, kReadCommitted, kRepeatableRead, kSerializable };
/// The mode of a lock. An intention mode on a table declares that the transaction locks individual
/// rows of that table in shared or exclusive mode.
enum class LockMode : uint8_t {
  kNone,
  kIntendShared,
  kIntendExclusive,
  kShared,
  kExclusive,
};
/// The behaviour of a lock request that conflicts: wait, NOWAIT or SKIP LOCKED.
enum class LockWait : uint8_t { kWait, kNoWait, kSkipLocked };

/// The reason why a session is waiting, as shown in the process list.
enum class WaitFor : uint8_t {
  kNothing,
  kRow,
  kTableMetadata,
  kSchemaMetadata,
  kFunctionMetadata,
  kProcedureMetadata,
  kBackupLock,
  kGlobalReadLock,  // FLUSH TABLES WITH READ LOCK and data changes wait for each other.
  kCommitLock,      // FLUSH TABLES WITH READ LOCK and commits wait for each other.
  kUserLock,        // GET_LOCK().
  kSleep,
  kService,  // A call to an external service, such as S3 or Lambda.
  kCommit,   // A commit waits to become durable.
};

/// Counts the work that statements do, for status variables and for the diagnosis of slow queries.
struct StatementWork {
  uint64_t rows_examined = 0;
  uint64_t rows_inserted = 0, rows_updated = 0, rows_deleted = 0;  // Includes foreign key actions.
  uint64_t lock_wait_us = 0;
  bool scanned_whole_index = false;  // True if a table or index was scanned from end to end.
  uint64_t sorts = 0, sorted_rows = 0, sorts_on_disk = 0;
  /// Internal temporary tables, used for GROUP BY, DISTINCT and derived tables.
  uint64_t internal_tables = 0, internal_tables_on_disk = 0;
  uint64_t temporary_files = 0;
  /// Index lookups, and those among them that start at the first or the last entry of an index.
  uint64_t index_seeks = 0, seeks_to_first = 0, seeks_to_last = 0;
  /// Rows read in index order, in reverse order, by their clustered key, and by table scans.
  uint64_t reads_forward = 0, reads_backward = 0, reads_by_position = 0, reads_in_scan = 0;
  /// Tables read by index ranges, joins by index ranges, and joins that use no index.
  uint64_t range_scans = 0, range_joins = 0, full_joins = 0;
  uint64_t immediate_table_locks = 0;
  /// Scans that read servers evaluated, and scans that fell back to plain reads instead.
  uint64_t pushed_scans = 0, pushdown_fallbacks = 0;

  void Add(const StatementWork& other);
};

struct TableUse;  // core/engine/txn/stats/table_uses.h

/// Configures a transaction. The session owns the objects that the raw pointers refer to.
struct TransactionOptions {
  ConnectionId connection;
  Isolation isolation = Isolation::kRepeatableRead;
  bool read_only = false;
  /// True if the transaction runs one statement and commits immediately. EndStatement() then skips
  /// the work that is only needed if the client can be idle between statements.
  bool autocommit = false;
  uint64_t lock_wait_timeout_ms = 50'000;
  uint64_t metadata_wait_timeout_ms = 50'000;
  /// A flag that KILL and shutdown set. It is checked during every wait and between batches of
  /// rows. May be null.
  const std::atomic<int>* killed = nullptr;
  /// Receives the kind of lock being waited for, so that the server can watch for a client that
  /// disconnects during the wait. May be null.
  std::atomic<WaitFor>* waiting = nullptr;
  /// True while SET GLOBAL read_only applies to this session. Changes then fail with
  /// ER_OPTION_PREVENTS_STATEMENT (1290). May be null.
  const bool* changes_refused = nullptr;
  /// A counter that increases while rows are read and written, for hang detection. May be null.
  std::atomic<uint64_t>* progress = nullptr;
  /// The counters of the running statement. May be null.
  StatementWork* work = nullptr;
  /// The row counters of the running statement by table and index, excluding temporary tables. May
  /// be null.
  std::vector<TableUse>* uses = nullptr;
  /// The session's temporary tables. If null, creating one fails with ER_NOT_SUPPORTED_YET (1235).
  TemporaryTables* temporary = nullptr;
  /// The locks that the session holds through LOCK TABLES or FLUSH TABLES WITH READ LOCK, or null.
  std::shared_ptr<TableLocks> table_locks;
  /// The session's settings for the binary log. If null, the changes are not logged.
  const binlog::SessionLogging* binlog = nullptr;
};

/// The outcome of a commit.
enum class CommitResult {
  kOk,
  kRefused,  // The transaction was rolled back. See CommitRefusedError().
  /// The commit may or may not be durable. The server must close the client's connection without a
  /// reply.
  kUnknown,
};

/// A transaction of one session. See the top of this file for its life cycle and errors.
class Transaction {
 public:
  virtual ~Transaction() = default;  // Rolls back the transaction if it is still open.

  virtual TxnId id() const = 0;
  virtual const TransactionOptions& options() const = 0;
  /// Returns true if there are changes to permanent or temporary tables. If there are none,
  /// Rollback() has the same effect as Commit().
  virtual bool has_changes() const = 0;
  /// Returns true if there are changes to the volume, as opposed to temporary tables.
  virtual bool has_permanent_changes() const = 0;
  /// Sets the timeouts for row locks and metadata locks, so that a new innodb_lock_wait_timeout
  /// also applies to an open transaction.
  virtual void SetWaitTimeouts(uint64_t lock_ms, uint64_t metadata_ms) = 0;

  /// Begins a statement. The snapshot is taken at the first consistent read of each statement under
  /// READ COMMITTED, and of the transaction under REPEATABLE READ. That read waits until this
  /// instance has applied the snapshot's LSN.
  virtual void BeginStatement() = 0;
  /// Ends the statement and keeps its changes. Except in autocommit mode, it also releases the read
  /// views, because the client may now be idle (see ReleaseViews()).
  virtual void EndStatement() = 0;
  /// Undoes the changes of the statement. Its row locks remain held.
  virtual void RollbackStatement() = 0;
  /// Begins a statement that a stored function or trigger runs on behalf of the open statement. The
  /// inner statement shares its caller's snapshot, and sees the changes of its caller and of
  /// earlier inner statements. Inner statements may nest.
  virtual void BeginInnerStatement() = 0;
  /// Ends the inner statement and keeps its changes.
  virtual void EndInnerStatement() = 0;
  /// Ends the inner statement and undoes only its own changes.
  virtual void RollbackInnerStatement() = 0;
  /// Opens a savepoint level for a stored function or trigger. Existing savepoints are hidden until
  /// CloseSavepointLevel().
  virtual void OpenSavepointLevel() = 0;
  /// Discards the savepoints of the current level and returns to the enclosing level.
  virtual void CloseSavepointLevel() = 0;
  /// Takes the snapshot immediately, for START TRANSACTION WITH CONSISTENT SNAPSHOT.
  virtual void TakeSnapshot() = 0;

  /// Declares that this statement changes shared data, so that it and FLUSH TABLES WITH READ LOCK
  /// wait for each other. NewWriter() does this automatically; DDL statements call it before they
  /// begin. Throws ER_CANT_UPDATE_WITH_READLOCK (1223) if the session itself holds the global read
  /// lock.
  virtual void LockChangeIntention() = 0;
  /// Declares that the transaction is about to commit, so that the commit and FLUSH TABLES WITH
  /// READ LOCK wait for each other.
  virtual void LockCommitIntention() = 0;

  /// Sets a savepoint, replacing an earlier one of the same name.
  virtual void Savepoint(std::string_view name) = 0;
  /// Undoes the changes made after the savepoint. Throws ER_SP_DOES_NOT_EXIST (1305) if it is
  /// unknown.
  virtual void RollbackToSavepoint(std::string_view name) = 0;
  /// Removes the savepoint and all later ones. Throws ER_SP_DOES_NOT_EXIST (1305) if it is unknown.
  virtual void ReleaseSavepoint(std::string_view name) = 0;

  /// Returns true if the changes of this transaction go to the binary log (see binlog/README.md).
  virtual bool WritesBinlog() const = 0;
  /// Makes the following row changes a separate transaction in the binary log, with the identity
  /// `origin`. Does nothing unless WritesBinlog() is true.
  virtual void StartBinlogTransaction(const binlog::Origin& origin) = 0;
  /// Adds a DDL or account statement to the binary log. Requires WritesBinlog().
  virtual void LogStatement(const binlog::LoggedQuery& query) = 0;

  /// Submits the write set and returns immediately. `done` is called exactly once, usually on
  /// another thread (inline if nothing is submitted), and must only queue work. When it is called
  /// with kOk, the locks are released and the commit is visible to the session's next statement.
  virtual void Commit(std::function<void(CommitResult)> done) = 0;
  /// Returns true if Commit() has reported kRefused because the transaction lost its locks to a
  /// failure of another writer. The client must then receive ER_LOCK_DEADLOCK (1213).
  virtual bool lost_locks() const = 0;
  /// Applies the changes to temporary tables. The session calls this after Commit() has reported
  /// kOk, so that a refused commit leaves its temporary tables unchanged too.
  virtual void CommitTemporaryTables() = 0;
  /// Discards all changes and releases the locks. Does nothing if the transaction has already
  /// ended.
  virtual void Rollback() = 0;

  /// Returns the definitions that the current statement sees.
  virtual CatalogView& catalog() = 0;
  /// Returns the interface through which DDL changes definitions.
  virtual CatalogWriter& catalog_writer() = 0;
  /// Returns the LSN that was current at `time_us` (microseconds since 1970), for use with
  /// CatalogView::FindTableAt(). Returns nullopt if the time precedes the backtrack window or there
  /// is no window. The result does not depend on the transaction's snapshot.
  virtual std::optional<Lsn> LsnAt(int64_t time_us) = 0;
  /// Returns the earliest time that LsnAt() accepts, or nullopt if there is no backtrack window or
  /// it cannot be read. Does not wait.
  virtual std::optional<int64_t> EarliestTime() = 0;
  /// Returns a TableReader for `table`. It must not outlive the transaction.
  virtual std::unique_ptr<TableReader> NewReader(const catalog::TablePtr& table) = 0;
  /// Takes the intention lock on `table` and returns a writer for it, which must not outlive the
  /// transaction. Throws SqlError if the transaction may not write.
  virtual std::unique_ptr<TableWriter> NewWriter(const catalog::TablePtr& table) = 0;
  /// Returns an object that searches `index`, which must be a FULLTEXT index of `table` that has
  /// entries. If `newest` is true, it searches the latest rows instead of the snapshot.
  virtual std::unique_ptr<FulltextIndex> NewFulltextIndex(const catalog::TablePtr& table,
                                                          const catalog::IndexDef& index,
                                                          bool newest) = 0;

  /// Returns true if another transaction with the same snapshot would read what the plain reads of
  /// this statement do. That requires that they take no locks and that there are no changes.
  virtual bool ReadsOnlySnapshot() const = 0;
  /// Takes the snapshot if there is none, registers it with storage until the statement ends, and
  /// returns its LSN. Returns nullopt if it cannot be registered.
  virtual std::optional<Lsn> RegisteredSnapshotLsn() = 0;
  /// Returns a read-only transaction with this statement's snapshot, which another thread may use
  /// until this statement ends. It counts its work in `work` and `uses`. Returns null if the
  /// snapshot cannot be registered with storage.
  virtual std::unique_ptr<Transaction> ShareSnapshot(StatementWork* work,
                                                     std::vector<TableUse>* uses) = 0;
  /// Divides a scan of the snapshot into slices. See core/engine/txn/table/key_slice.h.
  virtual std::vector<KeySlice> SliceScan(const catalog::TableDef& table,
                                          std::span<const ScanRequest> ranges,
                                          const SliceOptions& options) = 0;

  /// Checks the rows and indexes of a table or partition. See
  /// core/engine/txn/maintenance/store_check.h.
  virtual void CheckStore(const catalog::TablePtr& table, uint32_t ordinal,
                          const RowInspector& inspect, TableProblems* problems) = 0;
  /// Refreshes the statistics of a table or partition. See
  /// core/engine/txn/maintenance/refresh_statistics.h.
  virtual void RefreshStatistics(const catalog::TableDef& store, bool persist) = 0;

  /// Reserves `count` consecutive AUTO_INCREMENT values of the form offset + n * increment, and
  /// returns the first.
  virtual uint64_t ReserveAutoIncrement(const catalog::TableDef& table, uint64_t count,
                                        uint64_t increment, uint64_t offset) = 0;
  /// Gives back the unused values from `from` to `reserved_to`, so that the next reservation reuses
  /// them. Does nothing if other values have been reserved since.
  virtual void ReturnAutoIncrement(const catalog::TableDef& table, uint64_t from,
                                   uint64_t reserved_to) = 0;
  /// Returns the AUTO_INCREMENT value for `row` in a table that numbers rows per group (see
  /// table/grouped_auto_increment.h). Other transactions cannot get one for this table until this
  /// transaction ends.
  virtual uint64_t NextAutoIncrementInGroup(const catalog::TablePtr& table,
                                            std::span<const types::Value> row, uint64_t increment,
                                            uint64_t offset) = 0;
  /// Advances the AUTO_INCREMENT counter past a value that was inserted explicitly.
  virtual void AdvanceAutoIncrement(const catalog::TableDef& table, uint64_t value) = 0;
  /// Describes a table or view that a statement uses. `alias` is its name in the statement, or
  /// empty if the statement uses it only through a view.
  struct NamedTable {
    std::string_view schema, table, alias;
    bool writes = false;
    bool is_view = false;
    bool is_past = false;  // True for a table that is read AS OF TIMESTAMP. It is never locked.
  };
  /// Returns true if any session of this instance holds or waits for table locks. Statements must
  /// then call LockStatementTables() before they read the first row.
  virtual bool TableLocksInUse() const = 0;
  /// Returns true for a multi-statement transaction on the writer instance. The definitions of the
  /// tables it uses must not change until it ends, so its statements also call
  /// LockStatementTables().
  virtual bool RetainsMetadataLocks() const = 0;
  /// Takes metadata locks on the tables of a statement. Throws if a lock wait fails. Under LOCK
  /// TABLES, also throws ER_TABLE_NOT_LOCKED (1100) or ER_TABLE_NOT_LOCKED_FOR_WRITE (1099).
  virtual void LockStatementTables(std::span<const NamedTable> tables) = 0;
  /// Prevents changes to the routine, if it exists, until the transaction ends or rolls back to an
  /// earlier savepoint. Throws if the lock wait fails.
  virtual void LockRoutineForUse(std::string_view schema, catalog::RoutineType type,
                                 std::string_view name) = 0;
  /// Returns a metadata lock that prevents changes to the table's definition for as long as the
  /// returned object exists. Returns null for a temporary table and on a reader instance. Throws if
  /// the lock wait fails.
  virtual std::unique_ptr<DefinitionHold> HoldTable(std::string_view schema,
                                                    std::string_view table) = 0;
  /// Returns a metadata lock that prevents changes to the routine for as long as the returned
  /// object exists. Returns null on a reader instance. Throws if the lock wait fails.
  virtual std::unique_ptr<DefinitionHold> HoldRoutine(std::string_view schema,
                                                      catalog::RoutineType type,
                                                      std::string_view name) = 0;
  /// Declares that this statement is only planned and reads no rows, so it does not wait for table
  /// locks.
  virtual void MarkPlanOnly() = 0;
  /// Declares that this statement's changes depend on the rows it reads. Under REPEATABLE READ and
  /// SERIALIZABLE, its plain reads then see the latest rows and take shared locks.
  virtual void MarkReadsForChanges() = 0;
  /// Makes the statement read the latest rows with shared locks at every isolation level, as SET
  /// and DO do in MySQL. Has no effect in a stored function or trigger, which reads as its caller
  /// does.
  virtual void MarkLockingReads() = 0;
  /// Lets the statement take row locks from commits that are submitted but not yet durable, and
  /// read their changes (see overlay/README.md). Its inner statements do not. The caller must not
  /// reveal anything about the statement until Commit() has reported a result for changes to the
  /// volume, or AwaitDependencies() has returned.
  virtual void AllowDependencies() = 0;
  /// Waits until the commits whose locks this transaction has taken are durable. May also be called
  /// after a rollback. Throws ER_LOCK_DEADLOCK (1213) if one of them was refused, in which case the
  /// transaction can only be rolled back. Otherwise fails like a wait for a row lock.
  virtual void AwaitDependencies() = 0;

  /// Ends the LMDB read transactions of the read views before a wait. The snapshot is first
  /// registered with storage, which then retains its row versions. The statement can therefore
  /// continue afterwards, and its next read reopens the views. Must not be called from inside a
  /// TableReader or TableWriter call.
  virtual void ReleaseViews() = 0;
  /// Releases the read views that have been open for too long. Call this between batches of rows.
  virtual void ReleaseExpiredViews() = 0;
};

}  // namespace sixfold::txn

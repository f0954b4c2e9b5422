// Transactions of one session over the volume.
//
// TransactionManager  one per compute process: transaction ids, the lock table, the catalog cache,
//                     sequences. Thread-safe.
// Transaction         one at a time per session; one thread at a time. Gathers mutations in a write
//                     set, takes locks on the way, commits as one record.
//
// Statement bracket: BeginStatement() … then EndStatement() (keeps its changes) or
// RollbackStatement() (undoes them to the mark; locks stay). Write-set entries carry the
// statement's number: a scan sees entries of earlier statements only (no Halloween problem); unique
// and foreign-key checks see all.
//
// Errors are thrown as SqlError: 1205 lock wait timeout, 1213 deadlock (the transaction is already
// rolled back), 1317 interrupted, 1290 read-only instance, 1836 no write quorum, 1412 definition
// changed.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/catalog/definitions.h"
#include "storage/client/volume.h"

namespace sixfold {
class Arena;
namespace types {
class Value;
}
}  // namespace sixfold

namespace sixfold::txn {

class CatalogView;    // core/txn/catalog/catalog_view.h: definitions as this statement sees them
class CatalogWriter;  // core/txn/catalog/catalog_writer.h: DDL's way to change them
class TableReader;    // core/txn/table/table_reader.h: scans and point reads as rows
class TableWriter;    // core/txn/table/table_writer.h: insert, update, delete with all keys
class LockTable;
class DefinitionHold;  // core/txn/lock/definition_hold.h: a definition kept beyond the transaction
class TableLocks;
class TemporaryTables;  // core/txn/table/temporary_tables.h: the session's own
class WordIndex;

enum class Isolation : uint8_t { kReadUncommitted, kReadCommitted, kRepeatableRead, kSerializable };
/// The intention modes are for tables: rows of them are locked one by one, shared or exclusively.
enum class LockMode : uint8_t {
  kNone,
  kIntendShared,
  kIntendExclusive,
  kShared,
  kExclusive,
};
enum class LockWait : uint8_t { kWait, kNoWait, kSkipLocked };

/// What a session waits for, as the process list tells.
enum class WaitFor : uint8_t {
  kNothing,
  kRow,
  kTableMetadata,
  kSchemaMetadata,
  kFunctionMetadata,
  kProcedureMetadata,
  kBackupLock,
  kGlobalReadLock,  // FLUSH TABLES WITH READ LOCK, or changes because of it
  kCommitLock,      // the same for commits
  kUserLock,        // GET_LOCK
  kSleep,
  kCommit,  // to be durable
};

/// What the statements of a session do, for who wants to know which are slow, and why.
struct StatementWork {
  uint64_t rows_examined = 0;
  uint64_t rows_inserted = 0, rows_updated = 0, rows_deleted = 0;  // by foreign keys, too
  uint64_t lock_wait_us = 0;
  bool scanned_whole_index = false;  // some table was read from end to end
  uint64_t sorts = 0, sorted_rows = 0, sorts_on_disk = 0;
  /// Rows kept aside: of groups, of DISTINCT, of derived tables.
  uint64_t internal_tables = 0, internal_tables_on_disk = 0;
  uint64_t temporary_files = 0;
  /// Index lookups, and those among them that start at the first or the last entry of an index.
  uint64_t index_seeks = 0, seeks_to_first = 0, seeks_to_last = 0;
  /// Rows read in index order, in reverse order, by their clustered key, and by table scans.
  uint64_t reads_forward = 0, reads_backward = 0, reads_by_position = 0, reads_in_scan = 0;
  /// Tables read by index ranges, joins by index ranges, and joins that use no index.
  uint64_t range_scans = 0, range_joins = 0, full_joins = 0;
  uint64_t immediate_table_locks = 0;

  void Add(const StatementWork& other);
};

struct TableUse;

struct TransactionOptions {
  ConnectionId connection;
  Isolation isolation = Isolation::kRepeatableRead;
  bool read_only = false;
  /// Only one statement runs in it and it commits right after that: EndStatement() then leaves out
  /// what only matters if the client may think in between.
  bool autocommit = false;
  uint64_t lock_wait_timeout_ms = 50'000;
  uint64_t metadata_wait_timeout_ms = 50'000;
  /// Set by KILL and by shutdown; checked at every wait and between batches. May be null.
  const std::atomic<int>* killed = nullptr;
  /// What lock is waited for, for who watches whether the client is still there. May be null.
  std::atomic<WaitFor>* waiting = nullptr;
  /// True while SET GLOBAL read_only keeps this session from changing rows: 1290. May be null.
  const bool* changes_refused = nullptr;
  /// Counted up while rows are read and written, for who watches that work goes on. May be null.
  std::atomic<uint64_t>* progress = nullptr;
  /// Added to while a statement runs. May be null.
  StatementWork* work = nullptr;
  /// The same by table and index, but for temporary tables.
  std::vector<TableUse>* uses = nullptr;
  /// The session's temporary tables; null: it has none and can have none (1235).
  TemporaryTables* temporary = nullptr;
  /// Computes the generated columns of a row that a foreign key's action has changed. May be
  /// null where nobody changes rows of parents.
  std::function<void(const catalog::TablePtr&, std::span<types::Value>, Arena*)> complete_row;
  /// What the session locked by LOCK TABLES; null: nothing.
  std::shared_ptr<TableLocks> table_locks;
};

enum class CommitResult {
  kOk,
  kRefused,  // 1836; rolled back
  kUnknown,  // outcome unknown: the server must close the client's connection without an answer
};

class Transaction {
 public:
  virtual ~Transaction() = default;  // rolls back what is open

  virtual TxnId id() const = 0;
  virtual const TransactionOptions& options() const = 0;
  /// False: nothing to commit, neither rows nor temporary ones; Rollback() ends it as well.
  virtual bool has_changes() const = 0;
  /// Some of them are to tables that others see.
  virtual bool has_lasting_changes() const = 0;
  /// SET innodb_lock_wait_timeout counts from the next statement on, also in an open transaction.
  virtual void SetWaitTimeouts(uint64_t lock_ms, uint64_t metadata_ms) = 0;

  /// Takes S: per statement under READ COMMITTED, at the first consistent read under REPEATABLE
  /// READ. Waits (bracketed) until this instance's copy has applied it.
  virtual void BeginStatement() = 0;
  /// Also gives the map read transactions back and registers the snapshot: the client may think.
  virtual void EndStatement() = 0;
  virtual void RollbackStatement() = 0;
  /// The same for a statement that a stored function or trigger runs on behalf of the one that is
  /// open: it sees what that one and those before it in the program changed, and keeps its
  /// snapshot. What is undone is the inner statement alone. May nest.
  virtual void BeginInnerStatement() = 0;
  virtual void EndInnerStatement() = 0;
  virtual void RollbackInnerStatement() = 0;
  /// While a stored function or trigger runs: its savepoints are its own, and end with it.
  virtual void OpenSavepointLevel() = 0;
  virtual void CloseSavepointLevel() = 0;
  /// START TRANSACTION WITH CONSISTENT SNAPSHOT.
  virtual void TakeSnapshot() = 0;

  /// This statement changes something that others see: FLUSH TABLES WITH READ LOCK waits for its
  /// end, or it for that; 1223 where the session itself has said that. Writers do it by themselves,
  /// definition statements before they begin.
  virtual void AnnounceChanges() = 0;
  /// The same for the commit, which comes next.
  virtual void AnnounceCommit() = 0;

  virtual void Savepoint(std::string_view name) = 0;
  virtual void RollbackToSavepoint(std::string_view name) = 0;  // 1305 when unknown
  virtual void ReleaseSavepoint(std::string_view name) = 0;

  /// Hands the write set over and returns at once; `done` is called exactly once, on another thread
  /// (or inline where there is nothing to write), and must only queue work. Locks are released and
  /// the commit is visible to this session's next statement when it is called with kOk.
  virtual void Commit(std::function<void(CommitResult)> done) = 0;
  /// Applies the changes to temporary tables. The session calls this after Commit() has reported
  /// kOk, so that a refused commit leaves its temporary tables unchanged too.
  virtual void CommitTemporaryTables() = 0;
  virtual void Rollback() = 0;

  /// Definitions as of this statement.
  virtual CatalogView& catalog() = 0;
  virtual CatalogWriter& catalog_writer() = 0;
  virtual std::unique_ptr<TableReader> NewReader(const catalog::TablePtr& table) = 0;
  virtual std::unique_ptr<TableWriter> NewWriter(const catalog::TablePtr& table) = 0;
  /// `index`: one of its FULLTEXT keys, which has entries. `newest`: see WordIndex.
  virtual std::unique_ptr<WordIndex> NewWordIndex(const catalog::TablePtr& table,
                                                  const catalog::IndexDef& index, bool newest) = 0;

  /// Next AUTO_INCREMENT values of the table: reserves `count` consecutive steps, returns the
  /// first.
  virtual uint64_t ReserveAutoIncrement(const catalog::TableDef& table, uint64_t count,
                                        uint64_t increment, uint64_t offset) = 0;
  /// The last ones reserved, `from` on, were not used: who takes the next finds them, unless others
  /// took some meanwhile.
  virtual void ReturnAutoIncrement(const catalog::TableDef& table, uint64_t from,
                                   uint64_t reserved_to) = 0;
  /// The next one for this row where the table counts in groups (TableDef::GroupsOfNumbers). Until
  /// the transaction's end nobody else gets any.
  virtual uint64_t NextNumberInGroup(const catalog::TablePtr& table,
                                     std::span<const types::Value> row, uint64_t increment,
                                     uint64_t offset) = 0;
  /// An explicit value was inserted: the counter moves past it.
  virtual void NoteAutoIncrement(const catalog::TableDef& table, uint64_t value) = 0;
  /// A table or view a statement names: `alias` is the name it goes by there, empty where the
  /// statement does not name it itself (under a view).
  struct NamedTable {
    std::string_view schema, table, alias;
    bool writes = false;
    bool is_view = false;
  };
  /// True while sessions of this instance hold or await table locks: statements then ask for the
  /// tables they use before they read the first row. Throws 1100, 1099, 1205.
  virtual bool AsksForTables() const = 0;
  /// True for a transaction of several statements on the writer: the tables it uses keep their
  /// definition until its end, so it asks for them, too.
  virtual bool KeepsDefinitions() const = 0;
  virtual void AskForTables(std::span<const NamedTable> tables) = 0;
  /// The routine, if there is one, stays as it is until the transaction's end, or until it is
  /// rolled back to a savepoint from before. Throws 1205, 1213, 1317.
  virtual void KeepRoutine(std::string_view schema, catalog::RoutineType type,
                           std::string_view name) = 0;
  /// The table's definition stays as it is while the object lives; null where nobody else can
  /// change it, and on readers. Throws 1205, 1213, 1317.
  virtual std::unique_ptr<DefinitionHold> HoldTable(std::string_view schema,
                                                    std::string_view table) = 0;
  /// The same for a routine.
  virtual std::unique_ptr<DefinitionHold> HoldRoutine(std::string_view schema,
                                                      catalog::RoutineType type,
                                                      std::string_view name) = 0;
  /// This statement reads nothing: the tables are planned with, whoever has them locked.
  virtual void OnlyPlan() = 0;
  /// What this statement reads decides what it changes: from REPEATABLE READ on, its plain reads
  /// are of the newest rows and lock them shared.
  virtual void ReadForChanges() = 0;

  /// Gives the map read transactions back before a wait; the next read renews them. The statement
  /// may go on afterwards: its snapshot is registered. Not while a reader or writer is at work.
  virtual void ReleaseViews() = 0;
  /// The same where they have lasted long enough; for whoever comes by between two batches.
  virtual void EndOldReads() = 0;
};

}  // namespace sixfold::txn

// VolumeTransaction: the Transaction over the volume.
//
// Views. A transaction has up to two: the snapshot view at S for consistent reads, and the latest
// view, which locking reads, unique and foreign-key checks use and which only moves forward. Both
// are opened when first needed. Each has a generation number that grows when views into the map
// end; readers compare it and seek again. A view's LMDB reads end after kReadMaxNs at the latest,
// between two batches, and before every wait (EndOldReads, ReleaseViews): a snapshot that is to be
// read again is registered first. So no reader hands out values that point into the map.
//
// States: open -> (Commit, Rollback, deadlock) -> closed. After a deadlock's rollback the object
// refuses everything but Rollback() and the destructor.
//
// The part that outlives the object while a commit is in flight (locks and what the commit changed)
// is the TransactionCore.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/txn/catalog/catalog_store.h"
#include "core/txn/lock/lock_table.h"
#include "core/txn/lock/table_locks.h"
#include "core/txn/stats/table_uses.h"
#include "core/txn/transaction.h"
#include "core/txn/write_set.h"

namespace sixfold::txn {

class TransactionManager;
class VolumeCatalogView;
class VolumeCatalogWriter;

struct TransactionCore {
  TransactionCore(TxnId id, std::shared_ptr<TableLocks> locks)
      : table_locks(std::move(locks)),
        owner(id, table_locks == nullptr ? nullptr : &table_locks->owner()) {}

  const std::shared_ptr<TableLocks> table_locks;  // the session's, or null
  LockOwner owner;
  std::vector<uint32_t> slots;  // of Freshness, of the keys changed
  bool everything_changed = false;
  bool changes_catalog = false;
  std::vector<std::pair<TableId, int64_t>> row_deltas;
};

/// A ReadView that is opened when needed and can be given back meanwhile.
class ViewSlot {
 public:
  ViewSlot(storage::VolumeReader& reader, const Clock& clock) : reader_(reader), clock_(clock) {}

  bool has_lsn() const { return lsn_ != Lsn(0); }
  bool open() const { return open_; }
  bool OpenedBefore(uint64_t recent_ns) const { return open_ && opened_ns_ < recent_ns; }
  Lsn lsn() const { return lsn_; }
  uint64_t generation() const { return generation_; }
  /// The view at lsn(), open.
  storage::ReadView& Use() {
    if (!open_) Open();
    return *view_;
  }
  /// Throws where what was read since ForgetFaults() may be wrong (ReadView::Verify).
  void Verify();
  void ForgetFaults() { fault_ = OkStatus(); }
  /// Both end views handed out.
  void MoveTo(Lsn lsn);
  void Release();
  /// Release() in the middle of a statement: what was read counts, Verify() comes later.
  void Pause();

 private:
  void Open();
  void NoteFault();

  storage::VolumeReader& reader_;
  const Clock& clock_;
  std::unique_ptr<storage::ReadView> view_;
  Lsn lsn_{0};
  bool open_ = false;
  uint64_t opened_ns_ = 0;  // Clock::RecentNanos()
  uint64_t generation_ = 0;
  Status fault_;  // of a view that was moved or paused
};

class VolumeTransaction final : public Transaction, private LockWaiter {
 public:
  VolumeTransaction(TransactionManager& manager, const TransactionOptions& options);
  ~VolumeTransaction() override;

  TxnId id() const override { return core_->owner.id(); }
  const TransactionOptions& options() const override { return options_; }
  bool has_changes() const override { return !changes_.empty() || !temporary_changes_.empty(); }
  bool has_lasting_changes() const override { return !changes_.empty(); }
  void SetWaitTimeouts(uint64_t lock_ms, uint64_t metadata_ms) override {
    options_.lock_wait_timeout_ms = lock_ms;
    options_.metadata_wait_timeout_ms = metadata_ms;
  }

  void BeginStatement() override;
  void EndStatement() override;
  void RollbackStatement() override;
  void BeginInnerStatement() override;
  void EndInnerStatement() override;
  void RollbackInnerStatement() override;
  void OpenSavepointLevel() override {
    outer_savepoints_.push_back(std::exchange(savepoints_, {}));
  }
  void CloseSavepointLevel() override;
  void TakeSnapshot() override;

  void AnnounceChanges() override;
  void AnnounceCommit() override;

  void Savepoint(std::string_view name) override;
  void RollbackToSavepoint(std::string_view name) override;
  void ReleaseSavepoint(std::string_view name) override;

  void Commit(std::function<void(CommitResult)> done) override;
  void CommitTemporaryTables() override;
  void Rollback() override;

  CatalogView& catalog() override;
  CatalogWriter& catalog_writer() override;
  std::unique_ptr<TableReader> NewReader(const catalog::TablePtr& table) override;
  std::unique_ptr<TableWriter> NewWriter(const catalog::TablePtr& table) override;
  std::unique_ptr<WordIndex> NewWordIndex(const catalog::TablePtr& table,
                                          const catalog::IndexDef& index, bool newest) override;

  uint64_t ReserveAutoIncrement(const catalog::TableDef& table, uint64_t count, uint64_t increment,
                                uint64_t offset) override;
  void ReturnAutoIncrement(const catalog::TableDef& table, uint64_t from,
                           uint64_t reserved_to) override;
  uint64_t NextNumberInGroup(const catalog::TablePtr& table, std::span<const types::Value> row,
                             uint64_t increment, uint64_t offset) override;
  void NoteAutoIncrement(const catalog::TableDef& table, uint64_t value) override;
  bool AsksForTables() const override;
  bool KeepsDefinitions() const override;
  void AskForTables(std::span<const NamedTable> tables) override;
  void KeepRoutine(std::string_view schema, catalog::RoutineType type,
                   std::string_view name) override;
  std::unique_ptr<DefinitionHold> HoldTable(std::string_view schema,
                                            std::string_view table) override;
  std::unique_ptr<DefinitionHold> HoldRoutine(std::string_view schema, catalog::RoutineType type,
                                              std::string_view name) override;
  void OnlyPlan() override { only_plans_ = true; }
  void ReadForChanges() override { reads_for_changes_ = true; }
  void ReleaseViews() override;
  void EndOldReads() override;

  // ---- for readers, writers and the catalog ----

  TransactionManager& manager() { return manager_; }
  WriteSet& changes() { return changes_; }
  WriteSet& temporary_changes() { return temporary_changes_; }
  /// Of a session that has temporary tables: everything committed to them.
  ViewSlot& temporary_slot();
  TemporaryTables* temporary() { return options_.temporary; }
  uint32_t statement() const { return statement_; }
  LockOwner& lock_owner() { return core_->owner; }
  const std::shared_ptr<TransactionCore>& core() { return core_; }

  // ---- for PreparedTransactions ----

  /// No statement runs in it any more, and nothing of its session is needed; what it changed and
  /// locked stays.
  void StopForDecision();
  /// What its commit writes. `bytes` keeps what the request points to besides the write set.
  void Collect(storage::CommitRequest* request, std::vector<std::string>* bytes);
  void CollectSequences(storage::CommitRequest* request, std::vector<std::string>* bytes);

  ViewSlot& snapshot();  // takes S where there is none yet
  ViewSlot& latest() { return latest_; }
  /// The latest view shows at least what was committed under the slot. True: it had to move.
  bool RefreshLatest(uint32_t freshness_slot);
  storage::ReadView& LatestView();
  /// Before a locking scan. Where gaps are locked, each tells of rows that came into it; else the
  /// statement must begin with everything that was acknowledged before it, its session's own rows
  /// above all.
  void FreshenForScan();
  /// The latest view, not older than any catalog change known here.
  storage::ReadView& FreshCatalogView();
  /// The latest view, not older than anything acknowledged.
  storage::ReadView& NewestView();
  bool has_snapshot() const { return snapshot_.has_lsn(); }

  /// Throws 1317 when killed, 1205 or 1213 …; sets closed_ after a deadlock.
  void CheckInterrupted() const;
  void NoteProgress() const {
    if (options_.progress != nullptr) options_.progress->fetch_add(1, std::memory_order_relaxed);
  }
  /// Rows were read; index 0: from one end of the table to the other.
  void NoteExamined(const catalog::TableDef& table, IndexId index, uint64_t rows) const {
    if (options_.work != nullptr) options_.work->rows_examined += rows;
    if (options_.uses != nullptr && !table.temporary)
      UseOf(options_.uses, table.id, index).fetched += rows;
  }
  /// A row was written: `rows` and `use` say how.
  void NoteWritten(const catalog::TableDef& table, uint64_t StatementWork::*rows,
                   uint64_t TableUse::*use) const {
    if (options_.work != nullptr) ++(options_.work->*rows);
    if (options_.uses != nullptr && !table.temporary)
      ++(UseOf(options_.uses, table.id, IndexId(0)).*use);
  }
  /// Adds to one counter of the running statement.
  void Count(uint64_t StatementWork::*counter, uint64_t amount = 1) const {
    if (options_.work != nullptr) options_.work->*counter += amount;
  }
  void NoteWholeScan() const {
    if (options_.work != nullptr) options_.work->scanned_whole_index = true;
  }
  uint64_t* WaitedUs() const {
    return options_.work == nullptr ? nullptr : &options_.work->lock_wait_us;
  }
  /// Turns what is no grant into its error. kUnavailable is the caller's under kSkipLocked.
  void RequireLock(LockOutcome outcome, LockWait wait);
  LockPatience Patience(LockWait wait);
  /// Throws 1290 on readers, 1792 in read-only transactions.
  void RequireWritable();
  /// Keys that were committed ahead of it (unfinished_keys.h): they go if it rolls back.
  void Publishes(const std::vector<std::string>& prefixes);
  void RequireChangesAllowed();  // by read_only
  void RequireWriter();
  /// 3989 where it is READ ONLY. Asked under a lock that ALTER DATABASE waits for.
  void RequireWritableSchema(std::string_view schema);

  /// Metadata lock on the table, an intention to lock rows shared or exclusively; its newest
  /// definition must still be `table`: 1412.
  void UseTable(const catalog::TablePtr& table, LockMode intention);
  /// Metadata locks; kAlreadyHeld where the session's table locks include them.
  LockOutcome LockSchemaName(std::string_view schema, LockMode mode);
  LockOutcome LockTableName(std::string_view schema, std::string_view table, LockMode mode);
  LockOutcome LockRoutineName(std::string_view schema, catalog::RoutineType type,
                              std::string_view name, LockMode mode);
  /// This session holds the table's metadata lock exclusively: its rows need no locks.
  bool HasForItself(const catalog::TableDef& table) const;
  /// For a long change of a definition: the exclusive lock is one of `mode` in between. Who is in a
  /// deadlock with the second call loses, however much it has changed. Nothing under LOCK TABLES.
  void LetOthersIn(const catalog::TableDef& table, LockMode mode);
  void ShutOthersOut(const catalog::TableDef& table);
  /// Another transaction, REPEATABLE READ, that works for this one's statement: the same KILL ends
  /// it, and its progress counts.
  std::unique_ptr<VolumeTransaction> BeginHelper();
  /// What it writes from here on are rows of a table that nobody else can name.
  void WriteHiddenTable() { writes_hidden_table_ = true; }
  /// Remembers that the statement resolved to this definition.
  void NoteDefinition(const catalog::TablePtr& table);
  /// Gives up every version of definitions it knows: after DDL changed them in this transaction.
  void ForgetTable(TableId table);

  void Put(std::string_view key, std::string_view value);
  void Delete(std::string_view key);
  /// Another key readers wait for the freshness of: a unique value, an index.
  void NoteChanged(std::string_view key);
  void ChangeRows(TableId table, int64_t delta);
  void MarkCatalogChanged() { core_->changes_catalog = true; }
  bool catalog_changed() const { return core_->changes_catalog; }
  void DropPrefix(std::string_view prefix) { changes_.DropPrefix(prefix); }
  /// The sequence's highest number goes into the commit record.
  void LogSequence(SequenceKind kind, uint64_t id, uint64_t last);
  uint64_t NewRowId(const catalog::TableDef& table);
  /// Unique on the volume, as transaction ids are.
  uint64_t NewBlobId();

  Isolation isolation() const { return options_.isolation; }
  bool LocksGaps() const { return options_.isolation >= Isolation::kRepeatableRead; }
  /// Plain reads of this statement lock rows, too.
  bool LocksWhatItReads() const {
    if (reads_for_changes_) return LocksGaps();
    return options_.isolation == Isolation::kSerializable && !options_.autocommit;
  }

 private:
  /// How far both write sets were.
  struct Mark {
    size_t changes = 0;
    size_t temporary = 0;
  };
  struct NamedMark {
    std::string name;
    Mark mark;
    size_t kept_routines;
  };
  struct LoggedSequence {
    SequenceKind kind;
    uint64_t id;
    uint64_t last;
  };

  void BeforeWait() override { ReleaseViews(); }
  Lsn NewestApplied(Lsn waited) const;
  LockOutcome LockMetadata(std::string_view lock_key, LockMode mode, WaitFor what,
                           uint64_t extra_weight = 0);
  std::unique_ptr<DefinitionHold> Hold(std::string_view lock_key, LockMode mode);
  /// The session's; null where there are none.
  const TableLocks* table_locks() const {
    const TableLocks* locks = core_->table_locks.get();
    return locks == nullptr || locks->released() ? nullptr : locks;
  }
  void CheckOpen() const;
  bool HasAskedFor(const NamedTable& named) const;
  void EndChanges();
  void Hold();
  bool KeepSnapshot();
  Mark MarkNow() const { return {changes_.Mark(), temporary_changes_.Mark()}; }
  void Undo(const Mark& mark);
  void AbandonPublished();
  void KeepStatementRows();
  void VerifyDefinitions();
  void LookUpAnew();
  void AddRowCounts(storage::CommitRequest* request, std::vector<std::string>* bytes);
  void Close();

  TransactionManager& manager_;
  TransactionOptions options_;
  std::shared_ptr<TransactionCore> core_;
  WriteSet changes_;
  WriteSet temporary_changes_;
  uint32_t statement_ = 1;       // its changes carry this number
  uint32_t last_statement_ = 1;  // inner ones have their own, higher than their caller's
  Mark statement_mark_;
  /// Statements that wait for an inner one to end.
  struct Outer {
    uint32_t statement;
    Mark mark;
    bool reads_for_changes;
    std::vector<std::pair<TableId, int64_t>> rows;  // statement_rows_ when the inner one began
  };
  std::vector<Outer> outer_;
  std::vector<std::string> published_;  // prefixes
  bool closed_ = false;
  bool announced_ = false;        // this statement's changes
  bool fresh_for_scans_ = false;  // by this statement
  ViewSlot snapshot_;
  ViewSlot latest_;
  std::unique_ptr<ViewSlot> temporary_slot_;
  std::unique_ptr<storage::SnapshotHold> hold_;
  uint64_t snapshot_taken_ns_ = 0;  // Clock::RecentNanos()
  bool too_late_to_hold_ = false;
  bool writes_hidden_table_ = false;
  bool only_plans_ = false;
  bool reads_for_changes_ = false;
  std::vector<std::pair<TableId, int64_t>> statement_rows_;  // into the core when it ends
  std::vector<NamedMark> savepoints_;
  std::vector<std::vector<NamedMark>> outer_savepoints_;  // of the callers of what runs
  std::vector<LoggedSequence> sequences_;
  Lsn statement_catalog_;                    // no later than this statement's first look-up
  std::vector<catalog::TablePtr> resolved_;  // by this statement, before it took S
  struct UsedTable {
    catalog::TablePtr table;
    LockMode intention;
  };
  std::vector<UsedTable> used_;  // under metadata locks
  struct AskedTable {
    std::string schema, table;
    bool writes;
  };
  std::vector<std::string> kept_routines_;  // their keys
  std::vector<AskedTable> asked_;           // under metadata locks, in whatever version
  std::unique_ptr<VolumeCatalogView> catalog_view_;
  std::unique_ptr<VolumeCatalogWriter> catalog_writer_;
};

}  // namespace sixfold::txn

// MetadataLocks takes and tracks the metadata locks of one transaction: locks on the names of
// schemas, tables and routines, which keep a definition unchanged while it is in use, and the
// intention locks that FLUSH TABLES WITH READ LOCK waits for.
//
// Invariants:
//  1. A lock that the session already holds through LOCK TABLES is not requested again.
//  2. Locks last until the transaction ends. The exceptions are the intention to change data, which
//     ends with the statement, and routine locks, which a rollback to a savepoint releases.
//
// Every function that takes a lock may wait. It throws ER_LOCK_WAIT_TIMEOUT (1205),
// ER_QUERY_INTERRUPTED (1317) or ER_LOCK_DEADLOCK (1213) if the wait fails. After a deadlock the
// transaction is already rolled back, except in HoldTable() and HoldRoutine().
//
// Threads: one thread at a time.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/state/pending_changes.h"
#include "core/engine/txn/state/read_views.h"
#include "core/engine/txn/state/statement_stack.h"
#include "core/engine/txn/state/transaction_context.h"
#include "core/engine/txn/stats/statement_counters.h"

namespace sixfold::txn {

class MetadataLocks {
 public:
  using NamedTable = Transaction::NamedTable;

  /// `transaction` is rolled back if it loses a deadlock.
  MetadataLocks(Transaction& transaction, const TransactionContext& context,
                const StatementStack& statements, const StatementCounters& counters,
                const PendingChanges& changes, ReadViews& views);

  /// Locks a schema's name. Throws ER_CANT_UPDATE_WITH_READLOCK (1223) if the session holds the
  /// global read lock, and ER_SCHEMA_READ_ONLY (3989) for kIntendExclusive on a READ ONLY schema.
  LockOutcome LockSchemaName(std::string_view schema, LockMode mode);
  /// Locks a table's name. Returns kAlreadyHeld if the session's LOCK TABLES covers the request.
  LockOutcome LockTableName(std::string_view schema, std::string_view table, LockMode mode);
  LockOutcome LockRoutineName(std::string_view schema, catalog::RoutineType type,
                              std::string_view name, LockMode mode);

  /// Returns true if statements must call LockStatementTables() because some session of this
  /// instance holds or waits for table locks.
  bool TableLocksInUse() const;
  /// Locks the tables that a statement names, before it looks up their definitions. Under LOCK
  /// TABLES, throws the errors of TableLocks::CheckNamed().
  void LockStatementTables(std::span<const NamedTable> tables);
  /// Takes the intention lock (kIntendShared or kIntendExclusive) that must precede row locks in
  /// `table`. Throws ER_TABLE_DEF_CHANGED (1412) if `table` is no longer the newest definition.
  void LockForRowAccess(const catalog::TablePtr& table, LockMode intention);
  /// Forgets the checked definitions of a table that this transaction has altered or dropped.
  void ForgetTable(TableId table);

  /// Locks a routine in shared mode. Does nothing on a reader instance.
  void LockRoutineForUse(std::string_view schema, catalog::RoutineType type, std::string_view name);
  /// Returns the number of locks that LockRoutineForUse() holds.
  size_t routine_lock_count() const { return routine_keys_.size(); }
  /// Releases the routine locks taken since routine_lock_count() returned `count`.
  void ReleaseRoutineLocksAfter(size_t count);

  /// Returns a lock on a table that can outlive the transaction. Returns null on a reader instance
  /// and for a temporary table.
  std::unique_ptr<DefinitionHold> HoldTable(std::string_view schema, std::string_view table);
  /// Returns a lock on a routine that can outlive the transaction, or null on a reader instance.
  std::unique_ptr<DefinitionHold> HoldRoutine(std::string_view schema, catalog::RoutineType type,
                                              std::string_view name);

  /// Takes the intention to change data, which conflicts with the global read lock. Throws
  /// ER_CANT_UPDATE_WITH_READLOCK (1223) if the session itself holds that lock.
  void LockChangeIntention();
  /// Releases the intention to change data, so that an idle session does not block FLUSH TABLES
  /// WITH READ LOCK.
  void ReleaseChangeIntention();
  /// Takes the intention to commit, which conflicts with the global read lock.
  void LockCommitIntention();

  /// Returns true if no other session can use `table`, so that its rows need no locks.
  bool HasExclusiveAccess(const catalog::TableDef& table) const;
  /// Declares that the transaction writes only to a table that no other session can name, such as
  /// the ShadowTable of a rebuild.
  void set_writes_hidden_table() { writes_hidden_table_ = true; }
  /// Reduces the exclusive lock on a permanent table to `mode` for the long phase of online DDL.
  /// Has no effect on a lock taken by LOCK TABLES, nor on a peer of another writer.
  void Downgrade(const catalog::TableDef& table, LockMode mode);
  /// Makes the lock exclusive again after Downgrade(). If this causes a deadlock, the other
  /// transaction is the victim, however many rows it has changed.
  void UpgradeToExclusive(const catalog::TableDef& table);

 private:
  /// Describes a definition that LockForRowAccess() has locked and checked.
  struct CheckedTable {
    catalog::TablePtr table;
    LockMode intention;
  };
  /// Describes a name that LockStatementTables() has locked.
  struct LockedTableName {
    std::string schema, table;
    bool writes;
  };

  LockWaitOptions WaitOptions(WaitFor what) const;
  LockOutcome Lock(std::string_view lock_key, LockMode mode, WaitFor what,
                   uint64_t extra_weight = 0);
  std::unique_ptr<DefinitionHold> Hold(std::string_view lock_key, LockMode mode);
  /// Returns the locks that the session holds through LOCK TABLES or FLUSH TABLES, or null.
  const TableLocks* table_locks() const;
  bool IsNameLocked(const NamedTable& named) const;
  /// Throws ER_SCHEMA_READ_ONLY (3989). The caller holds a lock that ALTER DATABASE waits for.
  void RequireWritableSchema(std::string_view schema);

  Transaction& transaction_;
  const TransactionContext& context_;
  TransactionManager& manager_;
  const StatementStack& statements_;
  const StatementCounters& counters_;
  const PendingChanges& changes_;
  ReadViews& views_;

  bool has_change_intention_ = false;
  bool writes_hidden_table_ = false;
  std::vector<CheckedTable> checked_tables_;
  std::vector<LockedTableName> locked_names_;
  std::vector<std::string> routine_keys_;  // in the order in which they were locked
};

}  // namespace sixfold::txn

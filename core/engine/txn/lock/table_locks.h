// TableLocks holds the locks that one session takes with LOCK TABLES or FLUSH TABLES WITH READ
// LOCK.
//
// A READ lock is the table's metadata lock in shared mode. It blocks row changes, which need the
// intention exclusive mode, and DDL. A WRITE lock is the same lock in exclusive mode. It also
// blocks plain reads, which then request the intention shared mode. A multi-statement transaction
// always takes these intention locks, so LOCK TABLES waits for it. An autocommit read takes no
// metadata locks while no session of the instance holds or waits for table locks. If it began
// before LOCK TABLES, it continues to read its snapshot and LOCK TABLES does not wait for it.
//
// The locks outlive transactions, so they have their own LockOwner. The session's transactions
// share ownership of this object, so that their changes stay locked until their outcome is known.
// They do not request locks that this object already holds.
//
// The global read lock (FLUSH TABLES WITH READ LOCK) locks operations rather than tables. It waits
// for the statements that change rows or definitions, then for the commits in progress, and blocks
// new ones of both kinds. Open transactions can still read and roll back. A WRITE lock on a table
// counts as a statement that changes rows until it is released.
//
// Threads: the session's thread, except that the destructor may run on another thread.
#pragma once

#include <algorithm>
#include <atomic>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::txn {

class TransactionManager;

class TableLocks {
 public:
  /// Describes the lock on one table or view.
  struct LockSpec {
    std::string schema, table;
    /// The alias, or the table's own name if it has none. Empty for a table that is locked only
    /// because a view uses it; statements may still refer to such a table by name.
    std::string alias;
    bool write = false;
    bool is_view = false;
  };
  /// Distinguishes LOCK TABLES (kNamed) from the global read lock (kEverything).
  enum class Scope : uint8_t { kNamed, kEverything };

  TableLocks(TransactionManager& manager, Scope scope, ConnectionId connection);
  ~TableLocks();
  TableLocks(const TableLocks&) = delete;
  TableLocks& operator=(const TableLocks&) = delete;

  Scope scope() const { return scope_; }
  /// Releases all locks. They no longer cover a transaction that is still open.
  void Release();
  bool released() const { return released_; }
  LockOwner& owner() { return owner_; }

  /// Acquires the locks in the order of their names. Throws ER_NONUNIQ_TABLE (1066) if an alias
  /// occurs twice, and the errors of RequireHeld(). After an error, the object may only be
  /// destroyed.
  void Lock(std::vector<LockSpec> wanted, const LockWaitOptions& wait_options);
  /// Acquires the global read lock. The scope must be kEverything. Throws the errors of
  /// RequireHeld().
  void LockEverything(const LockWaitOptions& wait_options);
  /// Returns true if these locks include the intention lock that the global read lock waits for
  /// (see Transaction::LockChangeIntention()). The session's transactions then need not take it.
  bool has_change_intention() const { return has_change_intention_; }
  /// Returns true if no locked table remains. Views do not count.
  bool empty() const {
    return scope_ == Scope::kNamed && std::ranges::all_of(tables_, &LockSpec::is_view);
  }
  /// Returns the locks to take for a table that replaces `schema`.`table` under a new name: a WRITE
  /// lock for the new name, and one lock for each alias of the old table.
  std::vector<LockSpec> Renamed(std::string_view schema, std::string_view table,
                                std::string_view new_schema, std::string_view new_table) const;
  /// Releases the lock on a table that was dropped or renamed.
  void Forget(std::string_view schema, std::string_view table);

  /// Checks that a statement may use `tables` under LOCK TABLES. Throws ER_TABLE_NOT_LOCKED (1100)
  /// if a table is not locked under the name used, if that name is used twice, or if a view is not
  /// locked under any name. Throws ER_TABLE_NOT_LOCKED_FOR_WRITE (1099) if the statement changes a
  /// table that has a READ lock. Does nothing under the global read lock.
  void CheckNamed(std::span<const Transaction::NamedTable> tables) const;
  /// Checks that DDL may change the table. Throws ER_TABLE_NOT_LOCKED (1100),
  /// ER_TABLE_NOT_LOCKED_FOR_WRITE (1099) or, under the global read lock,
  /// ER_CANT_UPDATE_WITH_READLOCK (1223).
  void CheckChanged(std::string_view schema, std::string_view table) const;
  /// Returns true if these locks cover `mode` on the table. If `mode` is for writing, throws
  /// ER_TABLE_NOT_LOCKED_FOR_WRITE (1099) under a READ lock and ER_CANT_UPDATE_WITH_READLOCK (1223)
  /// under the global read lock.
  bool Covers(std::string_view schema, std::string_view table, LockMode mode) const;
  /// Returns true if the table has a WRITE lock.
  bool HoldsExclusiveMetadataLock(std::string_view schema, std::string_view table) const;
  /// Returns true if the table is locked in any mode, under any alias.
  bool Has(std::string_view schema, std::string_view table) const {
    return Held(schema, table) != LockMode::kNone;
  }

 private:
  void LockKey(std::string_view key, LockMode mode, const LockWaitOptions& wait_options,
               WaitFor what = WaitFor::kTableMetadata);
  bool HasView(std::string_view schema, std::string_view view) const;
  /// Returns the strongest mode in which the table is locked under any alias.
  LockMode Held(std::string_view schema, std::string_view table) const;

  TransactionManager& manager_;
  const Scope scope_;
  bool released_ = false;
  bool has_change_intention_ = false;
  LockOwner owner_;
  std::vector<LockSpec> tables_;  // Sorted by schema and table.
};

}  // namespace sixfold::txn

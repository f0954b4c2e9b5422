// SessionResources owns the objects that a session holds across transactions: table locks, the
// backup lock, open HANDLER tables and temporary tables. They exist in this process only, so a
// session that holds any of them cannot move to another instance.
//
// An open transaction points to the temporary tables, so it must end before ReleaseAll() or the
// destructor runs. The class is not thread-safe.
#pragma once

#include <memory>
#include <string_view>
#include <utility>

namespace sixfold::exec {
class Handlers;
}

namespace sixfold::txn {
class InstanceLock;
class TableLocks;
class TemporaryTables;
}  // namespace sixfold::txn

namespace sixfold::server {

class SessionResources {
 public:
  SessionResources();
  ~SessionResources();

  /// Returns the locks taken by LOCK TABLES or FLUSH TABLES WITH READ LOCK, or null.
  const std::shared_ptr<txn::TableLocks>& table_locks() const { return table_locks_; }
  void set_table_locks(std::shared_ptr<txn::TableLocks> locks) { table_locks_ = std::move(locks); }
  /// Returns true if the session holds locks on named tables, as opposed to the global read lock.
  bool HasLockedTables() const;
  /// Releases the table locks, if there are any.
  void ReleaseTableLocks();

  /// Returns the lock taken by LOCK INSTANCE FOR BACKUP, or null.
  const txn::InstanceLock* backup_lock() const { return backup_lock_.get(); }
  /// Stores the backup lock. Passing null releases it.
  void set_backup_lock(std::unique_ptr<txn::InstanceLock> lock);

  /// Returns the tables opened by HANDLER ... OPEN, or null before the first HANDLER statement.
  exec::Handlers* handlers() const { return handlers_.get(); }
  void set_handlers(std::unique_ptr<exec::Handlers> handlers);

  /// Returns the session's temporary tables. The first call creates the empty set.
  txn::TemporaryTables& temporary_tables();
  /// Returns true if the session has a temporary table with this name.
  bool HasTemporaryTable(std::string_view schema, std::string_view table) const;
  /// Reclaims unused space in the temporary tables. No transaction may be open.
  void CompactTemporaryTables();

  /// Returns true if the session holds no lock, open HANDLER table or temporary table.
  bool empty() const;
  /// Releases all locks, closes all HANDLER tables and drops all temporary tables.
  void ReleaseAll();

 private:
  std::shared_ptr<txn::TableLocks> table_locks_;
  std::unique_ptr<txn::InstanceLock> backup_lock_;
  std::unique_ptr<exec::Handlers> handlers_;
  std::unique_ptr<txn::TemporaryTables> temporary_tables_;
};

}  // namespace sixfold::server

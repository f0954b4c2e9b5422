// Gives all workers the same view of the source, at a known position of its binary log.
//
// Writes to the source are blocked while each worker starts a transaction with a consistent
// snapshot, which normally takes a few milliseconds. The lock is FLUSH TABLES WITH READ LOCK, or
// LOCK TABLES on the migrated tables where that is not permitted, as on Amazon RDS, or while a long
// statement runs. Tables of engines without transactions stay locked until they have been read.
// Each lock belongs to a connection, which the source closes if this process or the cluster hangs.
#pragma once

#include <functional>
#include <memory>

#include "core/migrate/source_server.h"
#include "core/migrate/workers.h"

namespace sixfold::migrate {

class SourceSnapshot {
 public:
  /// Takes the snapshot. `while_locked` may be null. It is called while writes are blocked, and
  /// returns false to have the lock released and the snapshot taken again. `before_lock` may be
  /// null, and is called before each attempt. Throws if no attempt succeeds.
  SourceSnapshot(const Request& request, const Definitions& definitions, Workers& workers,
                 const std::function<void()>& before_lock = nullptr,
                 const std::function<bool(const BinlogPosition&)>& while_locked = nullptr);
  ~SourceSnapshot();

  /// Returns the position of the snapshot. Its file is empty if the source has no binary log, or if
  /// the account may not read the position.
  const BinlogPosition& position() const { return position_; }

  /// Calls `read` for the locked tables, unlocks them, and calls `read` for the other tables.
  void ReadTables(const std::function<void(const TableList&)>& read);

 private:
  class TableLock;

  /// Returns the reason why writes could not be blocked, or an empty string.
  std::string BlockWrites();
  void Start(const Request& request);

  Workers& workers_;
  TableList transactional_;
  TableList others_;
  Connection global_lock_;
  std::unique_ptr<TableLock> table_lock_;  // Holds the locks on `others_`.
  BinlogPosition position_;
};

}  // namespace sixfold::migrate

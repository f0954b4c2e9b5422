// TransactionCore is the part of a transaction that outlives the Transaction object while its
// commit is in flight: its locks, and a summary of what the commit changes.
//
// Threads: the session's thread uses it until the commit is submitted. After that, only the
// TransactionManager uses it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/lock/table_locks.h"

namespace sixfold::txn {

/// Lists, for each table, the number of rows inserted minus the number of rows deleted.
using RowCountDeltas = std::vector<std::pair<TableId, int64_t>>;

class OverlayCommit;

struct TransactionCore {
  TransactionCore(TxnId id, std::shared_ptr<TableLocks> locks)
      : table_locks(std::move(locks)),
        owner(id, table_locks == nullptr ? nullptr : &table_locks->owner()) {}
  /// Creates the coordinator's counterpart of a transaction that runs on another writer.
  TransactionCore(TxnId id, LockOwner* session_locks) : owner(id, session_locks) {}

  const std::shared_ptr<TableLocks> table_locks;  // the session's LOCK TABLES locks, or null
  LockOwner owner;
  std::vector<uint32_t> slots;      // The hash slots of the changed keys (see freshness.h).
  bool everything_changed = false;  // too many keys changed to list them in `slots`
  bool changes_catalog = false;
  RowCountDeltas row_deltas;
  /// The lowest sequence number that was changed in each queue of the Outbox.
  std::map<std::string, uint64_t> outbox_changes;
  /// True for an XA branch that an earlier writer prepared, whose `outbox_changes` are unknown.
  bool recovered = false;
  bool lost_locks = false;                    // See Transaction::lost_locks().
  std::shared_ptr<OverlayCommit> in_overlay;  // The commit's copy in the CommitOverlay, or null.
};

}  // namespace sixfold::txn

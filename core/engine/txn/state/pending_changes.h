// PendingChanges holds the uncommitted changes of one transaction: one write set for the volume and
// one for the session's temporary tables, and its events for the binary log. It also records in the
// TransactionCore which Freshness slots the commit must advance, so that the next holder of a key's
// lock sees the change (see core/engine/txn/freshness.h).
//
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/txn/binlog/binlog_capture.h"
#include "core/engine/txn/state/statement_stack.h"
#include "core/engine/txn/state/transaction_core.h"
#include "core/engine/txn/write_set.h"

namespace sixfold::txn {

class PendingChanges {
 public:
  /// Each write set may grow to `limit_bytes`.
  PendingChanges(TransactionCore& core, const StatementStack& statements, uint64_t limit_bytes,
                 ConnectionId connection = {})
      : core_(core),
        statements_(statements),
        permanent_(limit_bytes),
        temporary_(limit_bytes),
        binlog_(connection, limit_bytes) {}

  /// Returns the changes to the volume.
  WriteSet& permanent() { return permanent_; }
  const WriteSet& permanent() const { return permanent_; }
  /// Returns the changes to temporary tables.
  WriteSet& temporary() { return temporary_; }
  BinlogCapture& binlog() { return binlog_; }
  /// Returns true if a commit would write to the volume.
  bool changes_volume() const { return !permanent_.empty() || !binlog_.empty(); }
  bool empty() const { return !changes_volume() && temporary_.empty(); }

  /// Writes a key of the volume. Throws ER_TRANS_CACHE_FULL (1197) if the write set is full.
  void Put(std::string_view key, std::string_view value);
  /// Deletes a key of the volume. Throws ER_TRANS_CACHE_FULL (1197) if the write set is full.
  void Delete(std::string_view key);
  /// Writes or deletes a secondary index entry of the volume with WriteSet::ChangeDeferred().
  void ChangeDeferred(const storage::Mutation& change);
  /// Makes the commit drop all keys that start with `prefix`, which must not be empty.
  void DropPrefix(std::string_view prefix);
  /// Makes the commit advance the Freshness slot of `key`. Put() and Delete() do this for their own
  /// keys; callers add the unique values and index prefixes that other transactions lock.
  void RecordChangedKey(std::string_view key);

  void MarkCatalogChanged() { core_.changes_catalog = true; }
  bool catalog_changed() const { return core_.changes_catalog; }

  /// Returns the current position in both write sets and in the events.
  ChangeMark Mark() { return {permanent_.Mark(), temporary_.Mark(), binlog_.Mark()}; }
  /// Undoes all changes made after `mark`.
  void Undo(ChangeMark mark);
  /// Discards both write sets and the events.
  void Clear();

  /// Records the prefixes of keys that online DDL has committed ahead of this transaction (see
  /// online_ddl/unfinished_keys.h). These keys must be dropped if the transaction rolls back.
  void AddPrecommittedPrefixes(const std::vector<std::string>& prefixes);
  /// Returns the recorded prefixes and forgets them.
  std::vector<std::string> TakePrecommittedPrefixes() {
    return std::exchange(precommitted_prefixes_, {});
  }

 private:
  TransactionCore& core_;
  const StatementStack& statements_;
  WriteSet permanent_;
  WriteSet temporary_;
  BinlogCapture binlog_;
  std::vector<std::string> precommitted_prefixes_;
};

}  // namespace sixfold::txn

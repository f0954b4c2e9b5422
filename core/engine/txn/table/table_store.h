// TableStore gives a TableReader or TableWriter access to the read views and the write set for one
// table. These belong to the volume for a permanent table, and to the session's in-memory volume
// for a temporary table. A table that is read AS OF TIMESTAMP has a single view in the backtrack
// window and an empty write set. The class is unrelated to the "stores" of a partitioned table.
#pragma once

#include <memory>
#include <string_view>

#include "core/engine/txn/write_set.h"
#include "storage/client/volume.h"

namespace sixfold::catalog {
struct TableDef;
}

namespace sixfold::txn {

class PastSnapshot;
class PendingChanges;
class ReadViews;
class StatementStack;
class ViewSlot;
struct TransactionParts;

class TableStore {
 public:
  TableStore(const TransactionParts& transaction, const catalog::TableDef& table);

  bool temporary() const { return temporary_; }
  WriteSet& changes() const { return *changes_; }
  /// Returns the holder of the view for consistent reads, and takes the snapshot if there is none
  /// yet. Temporary and past tables use the same view for all reads.
  ViewSlot& Snapshot() const;
  /// Returns the holder of the view for locking reads and constraint checks.
  ViewSlot& Latest() const;
  /// Returns the view that Latest() holds, opening it if necessary.
  storage::ReadView& LatestView() const;

  void Put(std::string_view key, std::string_view value) const;
  void Delete(std::string_view key) const;
  /// Writes or deletes a secondary index entry with WriteSet::ChangeDeferred().
  void ChangeDeferred(const storage::Mutation& change) const;
  /// Makes the commit record a change to an additional key that other transactions lock, such as a
  /// unique value (see core/engine/txn/freshness.h). Does nothing for a temporary table.
  void RecordChangedKey(std::string_view key) const;

 private:
  const StatementStack& statements_;
  PendingChanges& pending_;
  ReadViews& views_;
  bool temporary_;
  std::shared_ptr<PastSnapshot> past_;  // Null for a current table.
  WriteSet* changes_;
};

}  // namespace sixfold::txn

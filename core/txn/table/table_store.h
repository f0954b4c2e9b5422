// TableStore gives table readers and writers access to the views and the write set for one table.
// These belong to the volume for a permanent table, and to the session's in-memory volume for a
// temporary table.
#pragma once

#include <string_view>

#include "core/txn/write_set.h"
#include "storage/client/volume.h"

namespace sixfold::catalog {
struct TableDef;
}

namespace sixfold::txn {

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
  /// Returns the slot for consistent reads, and takes the snapshot if there is none yet. Temporary
  /// tables use the same slot for all reads.
  ViewSlot& Snapshot() const;
  /// Returns the slot for locking reads and constraint checks.
  ViewSlot& Latest() const;
  /// Returns the view of the Latest() slot, opening it if necessary.
  storage::ReadView& LatestView() const;

  void Put(std::string_view key, std::string_view value) const;
  void Delete(std::string_view key) const;
  /// Makes the commit advance the Freshness slot of an additional key that other transactions lock,
  /// such as a unique value. Does nothing for a temporary table.
  void RecordChangedKey(std::string_view key) const;

 private:
  const StatementStack& statements_;
  PendingChanges& pending_;
  ReadViews& views_;
  bool temporary_;
  WriteSet* changes_;
};

}  // namespace sixfold::txn

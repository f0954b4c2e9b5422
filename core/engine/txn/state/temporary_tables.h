// TemporaryTables holds the temporary tables of one session: their definitions, and an in-memory
// volume for their rows. The server creates one per session and passes it in TransactionOptions.
//
// Changes to the rows are transactional, but changes to the definitions are not: CREATE and DROP
// TEMPORARY TABLE take effect immediately, as in MySQL. No other session can access these tables,
// so they need no locks. Nothing about them is logged.
//
// Threads: only the session's thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/state/memory_volume.h"

namespace sixfold::txn {

class TemporaryTables {
 public:
  /// Returns the temporary table of this name, or null.
  catalog::TablePtr Find(std::string_view schema, std::string_view table) const;
  std::vector<catalog::TablePtr> All() const;
  bool empty() const { return tables_.empty(); }

  /// Adds a definition, or replaces the one of the same name.
  void Put(catalog::TablePtr table);
  /// Removes a definition. The next Compact() frees its rows, unless Put() adds it again first.
  void Erase(std::string_view schema, std::string_view table);
  /// Frees the rows of dropped tables and old versions of rows. No transaction may be open.
  void Compact();
  /// Returns a new id for a temporary table, index or definition version.
  uint64_t NewId() { return next_id_++; }
  uint64_t NewRowId() { return ++row_id_; }
  /// Returns a reference to the highest AUTO_INCREMENT value taken for the table.
  uint64_t& AutoIncrement(TableId table) { return auto_increment_[table.value()]; }
  MemoryVolume& volume() { return volume_; }

 private:
  MemoryVolume volume_;
  std::map<std::pair<std::string, std::string>, catalog::TablePtr> tables_;
  std::map<uint64_t, uint64_t> auto_increment_;
  std::set<TableId> erased_;  // The tables dropped since the last Compact().
  // These ids start far above those of the volume, so that a cached plan never confuses the two.
  uint64_t next_id_ = uint64_t{1} << 56;
  uint64_t row_id_ = 0;
};

}  // namespace sixfold::txn

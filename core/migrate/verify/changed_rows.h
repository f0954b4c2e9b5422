// Finds the rows that the source has changed in a period, so that a cutover has to compare only
// those while writes are stopped. It reads the source's binary log without using the cluster.
//
// Invariant: the result covers every logged change. Where the log does not name the rows, as for a
// statement or a foreign key action, it covers whole tables.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "core/engine/binlog/decode/source_transaction.h"
#include "core/migrate/source_server.h"
#include "core/migrate/workers.h"

namespace sixfold::migrate {

class ChangedRows {
 public:
  /// `definitions` are those at the end of the period, and must outlive the object.
  explicit ChangedRows(const Definitions& definitions);

  /// Reads the log between two positions. If that fails, warns and treats all rows as changed.
  void Read(const ServerAddress& source, bool uses_tls, const BinlogPosition& from,
            const BinlogPosition& to, Report& report);

  /// Returns true if any row of the table can have changed.
  bool IsWhollyChanged(const Table& table) const {
    return all_changed_ || wholly_changed_.contains(table.name);
  }
  /// Returns chunks that cover the changed rows of a table that is not wholly changed.
  std::vector<Chunk> ChunksOf(const Table& table) const;

 private:
  void AddStatement(const binlog::QueryEvent& query);
  void AddRows(const binlog::RowsEvent& event);
  /// Records the keys of the rows. Returns false if the event does not reveal them.
  bool AddKeys(const Table& table, const binlog::RowsEvent& event);
  /// Marks a table and all that its foreign key actions can reach.
  void MarkWithDescendants(const ObjectName& name);

  std::map<ObjectName, const Table*> tables_;
  std::multimap<ObjectName, std::pair<const Table*, const Cascade*>> children_;
  bool all_changed_ = false;
  std::set<ObjectName> wholly_changed_;
  /// The literals of the leading key columns of the changed rows.
  std::map<const Table*, std::set<std::vector<std::string>>> keys_;
  size_t key_count_ = 0;
};

}  // namespace sixfold::migrate

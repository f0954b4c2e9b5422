#include "core/server/status_counters.h"

#include "core/txn/transaction.h"

namespace sixfold::server {

void SessionCounters::AddWork(const txn::StatementWork& work) {
  Add(Counted::kRowsRead, work.rows_examined);
  Add(Counted::kRowsInserted, work.rows_inserted);
  Add(Counted::kRowsUpdated, work.rows_updated);
  Add(Counted::kRowsDeleted, work.rows_deleted);
  Add(Counted::kWholeScans, work.scanned_whole_index ? 1 : 0);
  Add(Counted::kSorts, work.sorts);
  Add(Counted::kSortedRows, work.sorted_rows);
  Add(Counted::kSortsOnDisk, work.sorts_on_disk);
  Add(Counted::kInternalTables, work.internal_tables);
  Add(Counted::kInternalTablesOnDisk, work.internal_tables_on_disk);
}

}  // namespace sixfold::server

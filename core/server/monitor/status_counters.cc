#include "core/server/monitor/status_counters.h"

#include "core/engine/txn/transaction.h"

namespace sixfold::server {

void SessionCounters::AddWork(const txn::StatementWork& work) {
  Add(Counted::kRowsRead, work.rows_examined);
  Add(Counted::kRowsInserted, work.rows_inserted);
  Add(Counted::kRowsUpdated, work.rows_updated);
  Add(Counted::kRowsDeleted, work.rows_deleted);
  Add(Counted::kFullScans, work.scanned_whole_index ? 1 : 0);
  Add(Counted::kSorts, work.sorts);
  Add(Counted::kSortedRows, work.sorted_rows);
  Add(Counted::kSortsOnDisk, work.sorts_on_disk);
  Add(Counted::kInternalTables, work.internal_tables);
  Add(Counted::kInternalTablesOnDisk, work.internal_tables_on_disk);
  Add(Counted::kTemporaryFiles, work.temporary_files);
  Add(Counted::kIndexSeeks, work.index_seeks);
  Add(Counted::kSeeksToFirst, work.seeks_to_first);
  Add(Counted::kSeeksToLast, work.seeks_to_last);
  Add(Counted::kReadsForward, work.reads_forward);
  Add(Counted::kReadsBackward, work.reads_backward);
  Add(Counted::kReadsByPosition, work.reads_by_position);
  Add(Counted::kReadsInScan, work.reads_in_scan);
  Add(Counted::kRangeScans, work.range_scans);
  Add(Counted::kRangeJoins, work.range_joins);
  Add(Counted::kFullJoins, work.full_joins);
  Add(Counted::kImmediateTableLocks, work.immediate_table_locks);
  Add(Counted::kPushedScans, work.pushed_scans);
  Add(Counted::kPushdownFallbacks, work.pushdown_fallbacks);
}

}  // namespace sixfold::server

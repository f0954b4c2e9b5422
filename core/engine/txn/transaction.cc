#include "core/engine/txn/transaction.h"

namespace sixfold::txn {

void StatementWork::Add(const StatementWork& other) {
  rows_examined += other.rows_examined;
  rows_inserted += other.rows_inserted;
  rows_updated += other.rows_updated;
  rows_deleted += other.rows_deleted;
  lock_wait_us += other.lock_wait_us;
  scanned_whole_index |= other.scanned_whole_index;
  sorts += other.sorts;
  sorted_rows += other.sorted_rows;
  sorts_on_disk += other.sorts_on_disk;
  internal_tables += other.internal_tables;
  internal_tables_on_disk += other.internal_tables_on_disk;
  temporary_files += other.temporary_files;
  index_seeks += other.index_seeks;
  seeks_to_first += other.seeks_to_first;
  seeks_to_last += other.seeks_to_last;
  reads_forward += other.reads_forward;
  reads_backward += other.reads_backward;
  reads_by_position += other.reads_by_position;
  reads_in_scan += other.reads_in_scan;
  range_scans += other.range_scans;
  range_joins += other.range_joins;
  full_joins += other.full_joins;
  immediate_table_locks += other.immediate_table_locks;
  pushed_scans += other.pushed_scans;
  pushdown_fallbacks += other.pushdown_fallbacks;
}

}  // namespace sixfold::txn

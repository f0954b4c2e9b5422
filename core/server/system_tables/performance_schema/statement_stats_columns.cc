#include "core/server/system_tables/performance_schema/statement_stats_columns.h"

#include <algorithm>

#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {

void PutCounts(const StatementStats& stats, VirtualRow& row) {
  const txn::StatementWork& work = stats.work;
  row.Uint(stats.errors).Uint(stats.warnings).Uint(stats.rows_affected).Uint(stats.rows_sent);
  row.Uint(work.rows_examined).Uint(work.internal_tables_on_disk).Uint(work.internal_tables);
  row.Uint(work.full_joins).Uint(work.range_joins).Uint(work.range_scans);
  row.Uint(0);                 // SELECT_RANGE_CHECK
  row.Uint(stats.full_scans);  // SELECT_SCAN
  row.Uint(work.sorts_on_disk).Uint(0).Uint(work.sorted_rows).Uint(work.sorts);
  row.Uint(stats.full_scans).Uint(0);  // NO_INDEX_USED, NO_GOOD_INDEX_USED
}

void PutStats(const StatementStats& stats, VirtualRow& row) {
  row.Uint(stats.runs);
  for (const uint64_t us : {stats.elapsed_us, std::min(stats.elapsed_us_min, stats.elapsed_us),
                            stats.elapsed_us / std::max<uint64_t>(stats.runs, 1),
                            stats.elapsed_us_max, stats.work.lock_wait_us}) {
    row.Uint(us * kPicosPerMicro);
  }
  PutCounts(stats, row);
  for (int i = 0; i < 4; ++i) row.Uint(0);  // CPU time, two memory columns and COUNT_SECONDARY.
}

}  // namespace sixfold::server

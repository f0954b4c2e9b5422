#include "core/server/system_tables/performance_schema/statement_figures.h"

#include <algorithm>

#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {

void PutCounts(const StatementSums& sums, VirtualRow& row) {
  const txn::StatementWork& work = sums.work;
  row.Uint(sums.errors).Uint(sums.warnings).Uint(sums.rows_affected).Uint(sums.rows_sent);
  row.Uint(work.rows_examined).Uint(work.internal_tables_on_disk).Uint(work.internal_tables);
  row.Uint(work.full_joins).Uint(work.range_joins).Uint(work.range_scans);
  row.Uint(0);                 // SELECT_RANGE_CHECK
  row.Uint(sums.whole_scans);  // SELECT_SCAN
  row.Uint(work.sorts_on_disk).Uint(0).Uint(work.sorted_rows).Uint(work.sorts);
  row.Uint(sums.whole_scans).Uint(0);  // NO_INDEX_USED, NO_GOOD_INDEX_USED
}

void PutSums(const StatementSums& sums, VirtualRow& row) {
  row.Uint(sums.runs);
  for (const uint64_t us : {sums.elapsed_us, std::min(sums.elapsed_us_min, sums.elapsed_us),
                            sums.elapsed_us / std::max<uint64_t>(sums.runs, 1), sums.elapsed_us_max,
                            sums.work.lock_wait_us}) {
    row.Uint(us * kPicosAMicro);
  }
  PutCounts(sums, row);
  for (int i = 0; i < 4; ++i) row.Uint(0);  // CPU time, two memory columns and COUNT_SECONDARY.
}

}  // namespace sixfold::server

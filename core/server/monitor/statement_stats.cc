#include "core/server/monitor/statement_stats.h"

#include <algorithm>

namespace sixfold::server {

void StatementStats::Add(const StatementRun& run) {
  ++runs;
  elapsed_us += run.elapsed_us;
  elapsed_us_min = std::min(elapsed_us_min, run.elapsed_us);
  elapsed_us_max = std::max(elapsed_us_max, run.elapsed_us);
  errors += run.failed ? 1 : 0;
  warnings += run.warnings;
  rows_affected += run.rows_affected;
  rows_sent += run.rows_sent;
  work.Add(run.work);
  full_scans += run.work.scanned_whole_index ? 1 : 0;
}

void StatementStats::Add(const StatementStats& other) {
  runs += other.runs;
  elapsed_us += other.elapsed_us;
  elapsed_us_min = std::min(elapsed_us_min, other.elapsed_us_min);
  elapsed_us_max = std::max(elapsed_us_max, other.elapsed_us_max);
  errors += other.errors;
  warnings += other.warnings;
  rows_affected += other.rows_affected;
  rows_sent += other.rows_sent;
  work.Add(other.work);
  full_scans += other.full_scans;
}

}  // namespace sixfold::server

// StatementStats holds the statistics of several statement executions, aggregated.
#pragma once

#include <cstdint>

#include "core/server/monitor/statement_run.h"

namespace sixfold::server {

struct StatementStats {
  uint64_t runs = 0;
  uint64_t elapsed_us = 0, elapsed_us_min = UINT64_MAX, elapsed_us_max = 0;
  uint64_t errors = 0, warnings = 0;
  uint64_t rows_affected = 0, rows_sent = 0;
  txn::StatementWork work;
  /// The number of executions that scanned a whole table or index.
  uint64_t full_scans = 0;

  void Add(const StatementRun& run);
  void Add(const StatementStats& other);
};

}  // namespace sixfold::server

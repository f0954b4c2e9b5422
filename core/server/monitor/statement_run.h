// StatementRun holds the statistics of one execution of a statement.
#pragma once

#include <cstdint>

#include "core/engine/txn/transaction.h"

namespace sixfold::server {

struct StatementRun {
  int64_t began_us = 0;  // Microseconds since the Unix epoch.
  uint64_t elapsed_us = 0;
  bool failed = false;
  uint64_t warnings = 0;
  uint64_t rows_affected = 0, rows_sent = 0;
  txn::StatementWork work;
};

}  // namespace sixfold::server

// Fills the statistics columns that the statement tables of performance_schema have in common.
#pragma once

#include <cstdint>

#include "core/server/monitor/statement_stats.h"

namespace sixfold::server {

class VirtualRow;

inline constexpr uint64_t kPicosPerMicro = 1'000'000;

/// Appends the columns ERRORS through NO_GOOD_INDEX_USED.
void PutCounts(const StatementStats& stats, VirtualRow& row);
/// Appends the columns COUNT_STAR through COUNT_SECONDARY. Times are in picoseconds.
void PutStats(const StatementStats& stats, VirtualRow& row);

}  // namespace sixfold::server

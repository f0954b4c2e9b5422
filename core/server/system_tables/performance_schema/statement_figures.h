// The columns that all of performance_schema's tables over statements have.
#pragma once

#include <cstdint>

#include "core/server/monitor/statement_sums.h"

namespace sixfold::server {

class VirtualRow;

inline constexpr uint64_t kPicosAMicro = 1'000'000;

/// From ERRORS to NO_GOOD_INDEX_USED.
void PutCounts(const StatementSums& sums, VirtualRow& row);
/// From COUNT_STAR to COUNT_SECONDARY.
void PutSums(const StatementSums& sums, VirtualRow& row);

}  // namespace sixfold::server

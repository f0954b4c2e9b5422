// What the sizes of tables and the numbers of their keys are estimated by.
#pragma once

#include "core/catalog/definitions.h"

namespace sixfold::server {

class Session;

inline constexpr uint64_t kAssumedRowBytes = 100;
inline constexpr uint64_t kPageBytes = 16384;

/// Of the first `parts` columns of an index, in a table of so many rows.
double DistinctValues(Session& session, const catalog::TableDef& table,
                      const catalog::IndexDef& index, size_t parts, uint64_t rows);

}  // namespace sixfold::server

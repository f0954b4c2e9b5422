// Names the estimates that an execution can correct (core/engine/plan/advice/plan_advisor.h).
#pragma once

#include <fmt/format.h>

#include <string>

#include "core/engine/plan/advice/plan_advisor.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

struct EstimateId {
  enum Kind : uint8_t {
    kScanRows,        // The rows that an index returns for the constant conditions.
    kLookupRows,      // The rows of one lookup from other tables.
    kRowsUntilLimit,  // The rows that are read in index order until LIMIT is reached.
    kSkipScanRows,
    kMergeRows,
    kSelectivity,  // The fraction of a table's rows that passes its remaining conditions.
  };

  const TableRef& table;
  Kind kind;
  uint32_t index = 0;

  std::string Name() const {
    const uint64_t version = table.table == nullptr ? 0 : table.table->version;
    return fmt::format("{} {} {} {}", table.alias, version, int{kind}, index);
  }

  /// Returns the factor for this estimate. `corrections` may be null.
  double FactorIn(const Corrections* corrections) const {
    if (corrections == nullptr) return 1;
    const auto found = corrections->find(Name());
    return found == corrections->end() ? 1 : found->second;
  }
};

}  // namespace sixfold::plan

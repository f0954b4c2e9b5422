// What the planner is told of a statement's parameters, and of the rows they lead to.
#pragma once

#include <optional>
#include <span>

#include "core/types/data_type.h"

namespace sixfold::catalog {
struct TableDef;
}

namespace sixfold::plan {

struct AccessPath;

/// Looks into an index while a statement is planned (MySQL's "index dives").
class RangeCounter {
 public:
  virtual ~RangeCounter() = default;
  /// About how many rows the path reads with the parameters' present values. Its bounds are
  /// constants. Nothing where they, or the table, cannot tell.
  virtual std::optional<double> Rows(const catalog::TableDef& table, const AccessPath& path,
                                     uint32_t constant_count) const = 0;
};

struct KnownParameters {
  std::span<const types::DataType> types;  // of the first ones
  const RangeCounter* counter = nullptr;   // null: rows are guessed
};

}  // namespace sixfold::plan

// Defines the information about a statement's parameters that is available to the planner: their
// types, and a way to estimate how many rows their current values select. It also
// defines how the planner learns the times of AS OF TIMESTAMP clauses.
#pragma once

#include <bitset>
#include <optional>
#include <span>
#include <string>

#include "core/base/ids.h"
#include "core/engine/types/data_type.h"

namespace sixfold::catalog {
struct TableDef;
}

namespace sixfold::sql {
struct Expression;
}

namespace sixfold::plan {

class Expression;
struct AccessPath;
struct PlanAdvice;

/// The outcome of a condition for each row of a sample of a table.
struct SampleOutcome {
  std::bitset<1024> matches;
  uint32_t rows = 0;  // The size of the sample.
};

/// Estimates row counts by reading an index while a statement is planned. MySQL calls this an
/// "index dive".
class RangeCounter {
 public:
  virtual ~RangeCounter() = default;
  /// Returns the approximate number of rows that `path` reads with the current parameter values.
  /// The bounds of `path` must be constants. `constant_count` is the plan's
  /// PlanMemory::constant_count, which is needed to evaluate them. Returns nullopt if the bounds or
  /// the table allow no estimate.
  virtual std::optional<double> Rows(const catalog::TableDef& table, const AccessPath& path,
                                     uint32_t constant_count) const = 0;
  /// Evaluates `condition` for a sample of the rows of `table`. The condition must have no side
  /// effects, and must read `columns[i]` from slot i. Returns nullopt if there is no sample, if a
  /// parameter has no value yet, or if the evaluation fails.
  virtual std::optional<SampleOutcome> TestSample(const catalog::TableDef& table,
                                                  std::span<const uint32_t> columns,
                                                  Expression* condition,
                                                  uint32_t constant_count) const = 0;
};

/// The point in the backtrack window that an AS OF TIMESTAMP clause refers to.
struct AsOfPoint {
  Lsn lsn;
  std::string text;  // The time in the session's time zone, for messages.
};

/// Evaluates AS OF TIMESTAMP clauses. A plan that uses a result is valid for one execution only.
class AsOfResolver {
 public:
  virtual ~AsOfResolver() = default;
  /// Returns the point that `time` refers to. Throws SqlError if that point cannot be read.
  virtual AsOfPoint Resolve(const sql::Expression& time) = 0;
};

/// The parameter information that is passed to the binder.
struct KnownParameters {
  std::span<const types::DataType> types;  // The types of the first parameters.
  const RangeCounter* counter = nullptr;   // If null, row counts come from the cost model.
  AsOfResolver* as_of = nullptr;           // If null, AS OF TIMESTAMP is refused.
  const PlanAdvice* advice = nullptr;      // May be null.
  bool is_explained = false;               // True if the plan is built for EXPLAIN.
  /// True if merging all views would exceed the limit on the tables of a join. Those with computed
  /// columns are then not merged into outer joins.
  bool has_many_tables = false;
};

}  // namespace sixfold::plan

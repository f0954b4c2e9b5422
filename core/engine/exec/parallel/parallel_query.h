// ParallelQuery is the entry point of parallel query (see README.md). As the cursor factory of an
// execution, it replaces the cursors of the plan's fragments with ones that use several threads.
// The plan itself is the same with and without parallel query.
#pragma once

#include <memory>
#include <string_view>

#include "core/engine/exec/operators/cursor_factory.h"
#include "core/engine/exec/parallel/fragment.h"

namespace sixfold::exec {

class SlicePlanner;

class ParallelQuery final : public CursorFactory {
 public:
  /// Returns the factory for one execution of `query`, or null if it runs serially. This is cheap
  /// for a query that reads few rows.
  static std::unique_ptr<ParallelQuery> Create(const BoundQuery& query, const PlanMemory& memory,
                                               Execution& execution);

  ParallelQuery(FragmentsByNode fragments, std::shared_ptr<SlicePlanner> planner)
      : fragments_(std::move(fragments)), planner_(std::move(planner)) {}

  std::unique_ptr<Cursor> Make(const PlanNode& node, Execution& execution) override;

  /// Returns true if several threads may read the table `alias` of `block`, for EXPLAIN.
  bool ReadsInParallel(const QueryBlock& block, std::string_view alias) const;

 private:
  const FragmentsByNode fragments_;
  const std::shared_ptr<SlicePlanner> planner_;  // The cursors of subqueries outlive this object.
};

}  // namespace sixfold::exec

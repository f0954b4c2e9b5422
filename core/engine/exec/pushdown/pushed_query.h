// PushedQuery is the entry point of push-down on an instance (see README.md). As the cursor factory
// of an execution, it replaces the cursors of large scans, and of the aggregations directly above
// them, with ones that use read servers. The plan itself is the same with and without push-down.
#pragma once

#include <memory>
#include <string_view>
#include <unordered_map>

#include "core/engine/exec/operators/cursor_factory.h"
#include "core/engine/exec/pushdown/pushed_cursors.h"

namespace sixfold::exec::pushdown {

class PushedQuery final : public CursorFactory {
 public:
  /// Returns the factory for one execution of `query`, or null if nothing is pushed down. This is
  /// cheap on an instance with local storage, and for a query that reads few rows.
  static std::unique_ptr<PushedQuery> Create(const BoundQuery& query, const PlanMemory& memory,
                                             Execution& execution);

  std::unique_ptr<Cursor> Make(const PlanNode& node, Execution& execution) override;

  /// Returns the note of EXPLAIN for the table `alias` of `block`, or an empty string.
  std::string_view Describe(const QueryBlock& block, std::string_view alias) const;

 private:
  /// Records the scan of `fragment`, and `node` if it aggregates that scan, if they can be pushed.
  void Add(const PlanNode& node, const Fragment& fragment, const PlanMemory& memory,
           Execution& execution);

  std::unordered_map<const PlanNode*, PushedNode> nodes_;
};

}  // namespace sixfold::exec::pushdown

#include "core/engine/exec/parallel/parallel_query.h"

#include <algorithm>

#include "core/engine/exec/parallel/parallel_cursors.h"
#include "core/engine/plan/physical/joins.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/plan/session_context.h"

namespace sixfold::exec {
namespace {

/// Returns false if the estimates of the plan rule out a fragment with enough work.
bool MayHaveLargeFragment(const PlanMemory& memory) {
  double rows_read = 0;
  for (const QueryBlock* block : memory.blocks) {
    double joined = 1;
    for (const ExplainStep& step : block->steps) {
      rows_read += joined * step.rows;
      joined *= step.rows;
    }
  }
  return rows_read * kIndexLookupWork >= kMinParallelWork;
}

bool FragmentReadsTable(const Fragment& fragment, std::string_view alias) {
  if (fragment.scan != nullptr && fragment.scan->access.alias == alias) return true;
  const PlanNode* const source = fragment.scan != nullptr ? fragment.scan : fragment.input;
  for (const PlanNode* node = fragment.root; node != source; node = node->children()[0]) {
    const auto* join = dynamic_cast<const plan::IndexJoin*>(node);
    if (join != nullptr && join->access.alias == alias) return true;
  }
  return false;
}

}  // namespace

std::unique_ptr<ParallelQuery> ParallelQuery::Create(const BoundQuery& query,
                                                     const PlanMemory& memory,
                                                     Execution& execution) {
  SessionContext& session = execution.session();
  if (session.parallel_workers() == nullptr || memory.used_tables.empty()) return nullptr;
  const bool forced = session.UnsignedVariable("aurora_pq_force") != 0;
  if (!forced && !MayHaveLargeFragment(memory)) return nullptr;
  // Side effects would reveal that rows are read ahead, and a stored function can change settings.
  if (query.HasSideEffects() || !memory.used_functions.empty()) return nullptr;
  if (!memory.optimized || execution.profile != nullptr) return nullptr;
  if (session.UnsignedVariable("aurora_parallel_query") == 0) return nullptr;
  FragmentsByNode fragments = FindFragments(*query.root, memory, {.any_size = forced});
  if (fragments.empty()) return nullptr;
  return std::make_unique<ParallelQuery>(std::move(fragments),
                                         std::make_shared<SlicePlanner>(execution, memory, forced));
}

std::unique_ptr<Cursor> ParallelQuery::Make(const PlanNode& node, Execution& execution) {
  const auto found = fragments_.find(&node);
  if (found == fragments_.end()) return nullptr;
  const Fragment& fragment = found->second;
  if (fragment.root == &node) return MakeGatherCursor(fragment, planner_, execution);
  return MakeTwoPhaseCursor(node, fragment, planner_, execution);
}

bool ParallelQuery::ReadsInParallel(const QueryBlock& block, std::string_view alias) const {
  return std::ranges::any_of(fragments_, [&](const auto& entry) {
    return entry.second.block == &block && FragmentReadsTable(entry.second, alias);
  });
}

}  // namespace sixfold::exec

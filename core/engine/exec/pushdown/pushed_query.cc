#include "core/engine/exec/pushdown/pushed_query.h"

#include <algorithm>

#include "core/engine/exec/parallel/two_phase_plan.h"
#include "core/engine/exec/pushdown/scan_messages.h"
#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/plan/session_context.h"

namespace sixfold::exec::pushdown {
namespace {

/// A row that is found through a secondary index may cost a round trip of its own.
constexpr double kLookedUpRowWeight = 20;

bool LooksUpRows(const TableAccess& access) {
  return access.path.index != 0 && !access.path.covering;
}

double WeightedRows(const plan::TableScan& scan) {
  return scan.estimated_rows * (LooksUpRows(scan.access) ? kLookedUpRowWeight : 1);
}

bool ReadsAtLeast(const PlanMemory& memory, double rows) {
  return std::ranges::any_of(memory.blocks, [rows](const QueryBlock* block) {
    return std::ranges::any_of(block->steps,
                               [rows](const auto& step) { return step.rows >= rows; });
  });
}

/// Returns true if the scan reads ordinary index entries in ascending order.
bool IsPushableAccess(const TableAccess& access) {
  const catalog::IndexDef& index = access.table->indexes[access.path.index];
  return !access.path.backward && index.kind <= catalog::IndexKind::kSecondary &&
         access.table->ArrayPart(index) == nullptr;
}

/// Returns true if a read server would send less than plain reads, or in fewer round trips.
bool SavesTransfer(const plan::TableScan& scan) {
  const TableAccess& access = scan.access;
  if (!scan.filters.empty() || LooksUpRows(access)) return true;
  return access.path.index == 0 && access.columns.size() < access.table->columns.size();
}

std::optional<std::string> EncodePartialAggregation(const PlanNode& node,
                                                    const plan::TableScan& scan,
                                                    Execution& execution) {
  const auto* aggregation = dynamic_cast<const plan::Aggregation*>(&node);
  if (aggregation == nullptr || aggregation->child != &scan) return std::nullopt;
  // The server takes an aggregation without keys for one that always returns a row.
  if (aggregation->single != aggregation->block->group_by.empty()) return std::nullopt;
  const std::unique_ptr<TwoPhasePlan> phases = TwoPhasePlan::Create(node, execution);
  const auto& partial = static_cast<const plan::Aggregation&>(phases->partial_phase());
  return EncodeProgram(scan, partial.block, execution);
}

}  // namespace

std::unique_ptr<PushedQuery> PushedQuery::Create(const BoundQuery& query, const PlanMemory& memory,
                                                 Execution& execution) {
  SessionContext& session = execution.session();
  if (session.read_servers() == nullptr || memory.used_tables.empty()) return nullptr;
  const auto min_rows = static_cast<double>(session.UnsignedVariable("sixfold_pushdown_min_rows"));
  if (!ReadsAtLeast(memory, min_rows / kLookedUpRowWeight) ||
      session.UnsignedVariable("sixfold_pushdown") == 0)
    return nullptr;
  // Side effects would reveal that rows are read ahead, and a stored function can change settings.
  if (query.HasSideEffects() || !memory.used_functions.empty()) return nullptr;
  if (!memory.optimized || execution.profile != nullptr) return nullptr;
  auto pushed = std::make_unique<PushedQuery>();
  for (const auto& [node, fragment] :
       FindFragments(*query.root, memory, {.any_size = true, .plain_scans = true})) {
    if (fragment.scan != nullptr && WeightedRows(*fragment.scan) >= min_rows)
      pushed->Add(*node, fragment, memory, execution);
  }
  return pushed->nodes_.empty() ? nullptr : std::move(pushed);
}

void PushedQuery::Add(const PlanNode& node, const Fragment& fragment, const PlanMemory& memory,
                      Execution& execution) {
  const plan::TableScan& scan = *fragment.scan;
  if (!IsPushableAccess(scan.access)) return;
  const auto add = [&](const PlanNode& root, std::optional<std::string> program) {
    if (program) nodes_[&root] = {&scan, fragment.block, &memory, *std::move(program)};
  };
  if (&node != fragment.root) return add(node, EncodePartialAggregation(node, scan, execution));
  if (SavesTransfer(scan)) add(scan, EncodeProgram(scan, nullptr, execution));
}

std::unique_ptr<Cursor> PushedQuery::Make(const PlanNode& node, Execution& execution) {
  const auto found = nodes_.find(&node);
  if (found == nodes_.end()) return nullptr;
  const PushedNode& pushed = found->second;
  if (pushed.scan == &node) return MakePushedScanCursor(pushed, execution);
  return MakePushedAggregateCursor(node, pushed, execution);
}

std::string_view PushedQuery::Describe(const QueryBlock& block, std::string_view alias) const {
  std::string_view note;
  for (const auto& [node, pushed] : nodes_) {
    if (pushed.block != &block || pushed.scan->access.alias != alias) continue;
    if (node != pushed.scan) return "Using pushed aggregate";
    note = "Using pushed scan";
  }
  return note;
}

}  // namespace sixfold::exec::pushdown

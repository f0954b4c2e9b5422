#include "core/engine/exec/pushdown/scan_ranges.h"

#include <absl/cleanup/cleanup.h>

#include "core/engine/exec/operators/scan/key_ranges.h"
#include "core/engine/exec/operators/scan/partition_pruning.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/txn/table/index_range.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_classes.h"

namespace sixfold::exec::pushdown {
namespace {

constexpr size_t kMaxPushedRanges = 256;

std::vector<const catalog::TableDef*> StoresOfScan(const TableAccess& access,
                                                   EvalContext& context) {
  const catalog::TableDef& table = *access.table;
  if (!table.partitioning.active()) return {&table};
  std::vector<const catalog::TableDef*> stores;
  for (const uint32_t ordinal : StoresToRead(access, context, context.arena))
    stores.push_back(table.stores[ordinal].get());
  return stores;
}

std::vector<txn::KeySlice> EncodeScanRanges(const TableAccess& access, EvalContext& context) {
  std::vector<KeyRange> ranges;
  EvaluateRanges(access.path, context, context.arena, &ranges);
  const std::vector<const catalog::TableDef*> stores = StoresOfScan(access, context);
  // An ordered scan alternates between the partitions.
  if (access.path.ordered && stores.size() > 1) return {};
  if (ranges.size() * stores.size() > kMaxPushedRanges) return {};
  std::vector<txn::KeySlice> slices;
  for (const KeyRange& range : ranges) {
    for (const catalog::TableDef* store : stores) {
      txn::KeySlice keys{.store = store->id};
      const txn::RangeShape shape =
          txn::EncodeRange(*store, store->indexes[access.path.index], range.Lower(), range.Upper(),
                           &keys.begin, &keys.end);
      if (shape != txn::RangeShape::kEmpty) slices.push_back(std::move(keys));
    }
  }
  return slices;
}

/// Returns true if a plain scan that is restricted to one of the slices reads exactly its keys. The
/// ranges on an index of column prefixes can overlap.
bool AreDisjointSlices(std::vector<txn::KeySlice> slices) {
  std::ranges::sort(slices, {}, &txn::KeySlice::begin);
  const auto overlap = [](const auto& first, const auto& next) { return first.end > next.begin; };
  return std::ranges::adjacent_find(slices, overlap) == slices.end();
}

}  // namespace

std::vector<txn::KeySlice> KeyRangesOfScan(const TableAccess& access, const PlanMemory& memory,
                                           Execution& execution) {
  Execution scratch(execution.environment(), execution.subqueries(), execution.parameters(),
                    memory.constant_count, memory.state_count);
  types::Diagnostics& diagnostics = execution.environment().diagnostics();
  types::Diagnostics conditions = std::exchange(diagnostics, {});
  const absl::Cleanup restore = [&] { diagnostics = std::move(conditions); };
  EvalContext context = scratch.Context(scratch.arena());
  try {
    std::vector<txn::KeySlice> slices = EncodeScanRanges(access, context);
    if (diagnostics.total() == 0 && AreDisjointSlices(slices)) return slices;
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
  }
  return {};
}

}  // namespace sixfold::exec::pushdown

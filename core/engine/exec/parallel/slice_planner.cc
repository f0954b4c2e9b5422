#include "core/engine/exec/parallel/slice_planner.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>

#include "core/engine/exec/operators/scan/key_ranges.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_classes.h"

namespace sixfold::exec {
namespace {

/// Many slices for each core even out differences in their size and in the speed of the threads.
constexpr double kSlicesPerCore = 16;
constexpr double kMinSliceWork = 2048;
constexpr double kMaxSlices = 16'384;
/// Every slice evaluates all ranges of the scan.
constexpr size_t kMaxSlicedRanges = 32;
/// A fragment with this much work is divided even under load, as a core may become idle later.
constexpr double kLongFragmentWork = 5'000'000;

/// Returns the ranges of `path`, or none if evaluating them raises a warning or an error. Only the
/// serial scan raises those exactly once. `scratch` holds the values of the bounds.
std::vector<KeyRange> EvaluateRangesSilently(const AccessPath& path, Execution& scratch) {
  types::Diagnostics& diagnostics = scratch.environment().diagnostics();
  types::Diagnostics conditions = std::exchange(diagnostics, {});
  const absl::Cleanup restore = [&] { diagnostics = std::move(conditions); };
  EvalContext context = scratch.Context(scratch.arena());
  std::vector<KeyRange> ranges;
  try {
    EvaluateRanges(path, context, scratch.arena(), &ranges);
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    return {};
  }
  if (diagnostics.total() > 0) return {};
  return ranges;
}

/// Returns the number of rows that the scan of `fragment` must really have to be divided. A cached
/// plan may have been estimated for other values, and a short scan must not pay for threads.
size_t MinSourceRows(const Fragment& fragment) {
  constexpr double kMinVerifiedWork = kMinParallelWork / 4;
  const double work_per_row = fragment.work / std::max(1.0, fragment.scan->estimated_rows);
  return static_cast<size_t>(kMinVerifiedWork / std::max(1.0, work_per_row));
}

}  // namespace

std::optional<plan::ParallelEvent> SlicePlanner::Refusal(const Fragment& fragment) const {
  SessionContext& session = execution_.session();
  if (has_failed_ || !session.transaction().ReadsOnlySnapshot())
    return plan::ParallelEvent::kNotChosen;
  const plan::ParallelWorkers& threads = *session.parallel_workers();
  // If the cores are just enough, one is often about to be released, as by the previous fragment.
  const bool expects_core = threads.IdleCores() >= 0 || fragment.work >= kLongFragmentWork;
  if (forced_ || (expects_core && threads.CoreLimit() > 1)) return std::nullopt;
  return plan::ParallelEvent::kThrottled;
}

size_t SlicePlanner::SliceCount(double work, double max_work) const {
  const double cores = execution_.session().parallel_workers()->CoreLimit();
  const double slice_work = std::clamp(work / (kSlicesPerCore * cores), kMinSliceWork, max_work);
  return static_cast<size_t>(
      std::clamp(work / slice_work, forced_ ? kSlicesPerCore : 1, kMaxSlices));
}

std::vector<txn::KeySlice> SlicePlanner::DivideScan(const Fragment& fragment,
                                                    double max_work) const {
  const TableAccess& access = fragment.scan->access;
  Execution scratch(execution_.environment(), execution_.subqueries(), execution_.parameters(),
                    memory_.constant_count, memory_.state_count);
  const std::vector<KeyRange> ranges = EvaluateRangesSilently(access.path, scratch);
  if (ranges.empty() || ranges.size() > kMaxSlicedRanges) return {};
  std::vector<txn::ScanRequest> requests;
  for (const KeyRange& range : ranges) {
    requests.push_back({.index = access.path.index,
                        .lower = range.Lower(),
                        .upper = range.Upper(),
                        .backward = access.path.backward,
                        .ordered = access.path.ordered});
  }
  const txn::SliceOptions options{.count = SliceCount(fragment.work, max_work),
                                  .min_rows = forced_ ? 0 : MinSourceRows(fragment)};
  std::vector<txn::KeySlice> slices =
      execution_.instance().transaction().SliceScan(*access.table, requests, options);
  if (slices.size() < 2) slices.clear();
  return slices;
}

std::vector<Slice> SlicePlanner::DivideRows(const Fragment& fragment, const RowStore& rows,
                                            double max_work) const {
  const double work_per_row = fragment.work / std::max(1.0, fragment.input->estimated_rows);
  const double work = work_per_row * static_cast<double>(rows.size());
  const bool is_small = work < kMinParallelWork && !forced_;
  const size_t count = is_small ? 1 : std::min(SliceCount(work, max_work), rows.size());
  std::vector<Slice> slices;
  for (size_t i = 0; i < count; ++i) {
    slices.push_back(
        {.rows = &rows, .begin = rows.size() * i / count, .end = rows.size() * (i + 1) / count});
  }
  return slices;
}

std::vector<Slice> SlicesOf(const std::vector<txn::KeySlice>& keys) {
  std::vector<Slice> slices;
  for (const txn::KeySlice& range : keys) slices.push_back({.keys = &range});
  return slices;
}

}  // namespace sixfold::exec

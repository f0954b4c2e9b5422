// Finds the fragments of a plan: the parts that several threads can run at the same time.
//
// A fragment is a chain of filters and index joins over a source of rows. These operators treat
// each row separately and keep the order of the rows. Running the chain on consecutive slices of
// the source and concatenating the results therefore yields exactly the rows of the serial plan.
// The source is one of the following:
//
// - A table scan, which belongs to the fragment. Its slices are key ranges.
// - Any other node, such as a hash join. The session's thread runs it, and the slices are groups
//   of the rows that it has returned.
//
// The expressions of a fragment depend only on the current row and on the settings of the session.
#pragma once

#include <cstdint>
#include <unordered_map>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/physical/scans.h"

namespace sixfold::exec {

/// The least work for which parallel query pays off, in the units of Fragment::work.
inline constexpr double kMinParallelWork = 20'000;
/// The work of one index lookup, in the units of Fragment::work.
inline constexpr double kIndexLookupWork = 8;

/// The slots [begin, end) of rows that have `width` slots.
struct SlotRange {
  uint32_t begin = 0, end = 0, width = 0;
};

struct Fragment {
  const PlanNode* root = nullptr;
  const plan::TableScan* scan = nullptr;  // The source, if it is divided into key ranges.
  const PlanNode* input = nullptr;        // The source otherwise.
  SlotRange slots;                        // The slots that `root` fills.
  SlotRange input_slots;                  // The slots that `input` fills.
  double work = 0;                        // The estimated work, counted in rows of a table scan.
  const QueryBlock* block = nullptr;      // The block that contains the fragment.
};

/// Maps the root of each fragment to the fragment. An Aggregation or Sort node maps to the fragment
/// below it if it can run in two phases (see two_phase_plan.h).
using FragmentsByNode = std::unordered_map<const PlanNode*, Fragment>;

struct FragmentSelection {
  bool any_size = false;     // If true, includes the fragments that do little work.
  bool plain_scans = false;  // If true, includes scans that only copy their rows to the client.
};

/// Returns the fragments of the query with the plan `root`, including those of its subqueries.
FragmentsByNode FindFragments(const PlanNode& root, const PlanMemory& memory,
                              FragmentSelection selection);

}  // namespace sixfold::exec

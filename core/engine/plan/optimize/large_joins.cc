// Plans an expensive join a second time, with better estimates and costs.
//
// The first plan uses default selectivities, and assumes that a lookup costs about as much as
// reading the next row. That is quick, and it favors index lookups as MySQL does, which is the safe
// choice for the short statements of a transaction. If that plan is expensive, more planning pays:
//
// - The conditions on single tables are tested on a sample of their rows (selectivity.h).
// - A lookup is charged for its search of the index and the cache misses on the way (cost.h). A
//   hash join with one scan of the table is then often cheaper.
//
// Two kinds of blocks keep the first plan:
//
// - A locking read, because a scan would lock rows that a lookup does not.
// - A subquery of which only the first rows may be needed, as in EXISTS. Index lookups return those
//   at once, whereas a hash join first reads a whole input.
#include <algorithm>
#include <set>

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/cost.h"
#include "core/engine/plan/optimize/join_plan.h"
#include "core/engine/plan/optimize/optimizer_context.h"

namespace sixfold::plan {
namespace {

/// A join of this cost takes a few times as long as sampling its tables and planning it again.
constexpr double kCostOfLargeJoin = 4000;

/// Returns the number of searches that one read through `access` makes in addition to its first:
/// one in the clustered index for each row, unless the index that it reads is covering.
double RowLookups(const AccessChoice& access) {
  return (access.path.index == 0 && access.path.branches.empty()) || access.path.covering
             ? 0
             : access.rows;
}

bool KeepsFirstPlan(const QueryBlock& block) {
  const auto is_locked = [](const TableRef& table) { return table.lock != txn::LockMode::kNone; };
  const bool may_stop_early = block.level > 0 && !block.grouped && block.order_by.empty();
  return may_stop_early || std::ranges::any_of(block.tables, is_locked);
}

/// Returns the estimated memory that the used columns of `tables` take in one row of a hash table.
double StoredRowBytes(const QueryBlock& block, TableMask tables) {
  double bytes = 0;
  for (const TableRef& table : block.tables) {
    if ((table.mask() & tables) == 0) continue;
    std::set<uint32_t> seen;
    for (const ColumnExpr* column : table.references) {
      if (column->table() == &table && seen.insert(column->ordinal()).second)
        bytes += StoredValueBytes(column->type());
    }
  }
  return bytes;
}

}  // namespace

void JoinPlanner::ReplanIfLarge(Nest* nest) {
  if (nest->steps.size() < 2 || nest->cost < kCostOfLargeJoin || KeepsFirstPlan(*block_)) return;
  samples_.emplace(context_);
  options_.clear();
  ordered_ = groups_in_order_ = false;
  ChooseOrder(nest, 0);
  UseIndexOrder(nest);
  samples_.reset();
}

bool JoinPlanner::LooksUpInKeyOrder(const Nest& nest, const AccessChoice& access) const {
  if (access.path.parts.empty()) return false;
  const ColumnExpr* key = ColumnOf(access.path.parts[0].predicates[0][0].lower, block_);
  return key != nullptr && std::ranges::any_of(nest.steps, [&](const Step& step) {
           if (step.table != key->table() || !step.in_key_order) return false;
           const auto& parts = step.table->table->indexes[step.access.path.index].parts;
           return !parts.empty() && parts[0].column == key->ordinal();
         });
}

double JoinPlanner::LargeHashJoinCost(const StepInput& input, const JoinOptions& options) const {
  const AccessChoice& scan = options.paths->scan();
  // See core/engine/exec/operators/join/hash_join.cc for the rows that each strategy stores.
  const double left = input.rows;
  const double right = options.scan_rows;
  const bool may_keep_order = !block_->grouped && !block_->order_by.empty();
  const bool stores_right = left > scan.rows || may_keep_order || input.kind == JoinKind::kLeft;
  const double stored_left = std::min(left, scan.rows), stored_right = stores_right ? right : 0;
  const double bytes = stored_left * StoredRowBytes(*block_, input.available) +
                       stored_right * StoredRowBytes(*block_, input.table->mask());
  return HashJoinCost(stored_left + stored_right, bytes, std::max(left, right));
}

JoinPlanner::Candidate JoinPlanner::EstimateLargeStep(const Nest& nest, const StepInput& input,
                                                      const JoinOptions& options) const {
  const double search_cost = SearchCost(options.paths->table_rows());
  const AccessChoice& scan = options.paths->scan();
  Candidate step{.access = &scan,
                 .cost = scan.cost + RowLookups(scan) * search_cost,
                 .fanout = options.hash_fanout};
  if (input.available == 0) {
    step.in_key_order = input.table->kind == TableKind::kBase && scan.path.branches.empty();
    return step;
  }
  step.hash = true;
  step.cost +=
      options.has_hash_key ? LargeHashJoinCost(input, options) : PairingCost(input.rows, scan.rows);
  if (!options.lookup) return step;
  const AccessChoice& lookup = *options.lookup;
  step.has_lookup = true;
  // The statistics of the index give the better estimate, whichever method is used.
  step.fanout = options.lookup_fanout;
  const bool in_key_order = LooksUpInKeyOrder(nest, lookup);
  // The cost of a semijoin's lookup accounts for the rows that it does not reach.
  double row_lookups = std::min(RowLookups(lookup), lookup.cost);
  // The size of one range is only guessed. It costs a few scans at worst, and often almost nothing.
  if (input.rows <= 1 && lookup.path.IsRange()) row_lookups = 0;
  const double lookups_cost =
      input.rows *
      (lookup.cost + (in_key_order ? kNearbySearchCost : search_cost) + row_lookups * search_cost);
  if (step.cost < lookups_cost) return step;
  return {.access = &lookup,
          .has_lookup = true,
          .in_key_order = in_key_order,
          .cost = lookups_cost,
          .fanout = step.fanout};
}

}  // namespace sixfold::plan

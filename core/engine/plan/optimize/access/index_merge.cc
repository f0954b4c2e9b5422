#include "core/engine/plan/optimize/access/index_merge.h"

#include <algorithm>

#include "core/engine/plan/optimize/access/estimates.h"
#include "core/engine/plan/optimize/access/match_access.h"
#include "core/engine/plan/optimize/cost.h"
#include "core/engine/types/key_codec.h"

namespace sixfold::plan {

namespace {

/// The ranges of a union with more branches are not counted.
constexpr size_t kMaxCountedBranches = 16;

void AddBranch(AccessChoice branch, AccessChoice* merge) {
  merge->depends_on_tables |= branch.depends_on_tables;
  merge->path.branches.push_back(std::move(branch.path));
}

std::optional<AccessChoice> UnionOf(const AccessRequest& request, const Disjunction& disjunction,
                                    bool dependent,
                                    const std::function<void(AccessChoice*)>& count) {
  if (disjunction.branches.size() > kMaxMergedPaths) return std::nullopt;
  std::vector<AccessChoice> paths;
  for (const Disjunction::Branch& branch : disjunction.branches) {
    auto match = AccessByMatch(*request.table, branch.conditions, request.table_rows);
    paths.push_back(match ? std::move(*match)
                          : ChooseAccess(request.ForBranch(disjunction, branch), dependent));
    if (!match && !std::ranges::contains(paths.back().used_conjuncts, disjunction.conjunct))
      return std::nullopt;
  }
  // The ranges of one index are read in order, and without a search for duplicates.
  const auto is_first_index = [&](const AccessChoice& other) {
    return other.path.ReadsRanges() && other.path.index == paths[0].path.index;
  };
  if (std::ranges::all_of(paths, is_first_index) &&
      std::ranges::contains(AccessThrough(request, paths[0].path.index, dependent).used_conjuncts,
                            disjunction.conjunct))
    return std::nullopt;
  AccessChoice merge{.used_conjuncts = {disjunction.conjunct}, .rows = 0, .cost = 0};
  const double factor =
      EstimateId{*request.table, EstimateId::kMergeRows}.FactorIn(request.corrections);
  for (AccessChoice& path : paths) {
    if (paths.size() <= kMaxCountedBranches) count(&path);
    merge.rows = std::min(merge.rows + path.rows * factor, request.table_rows);
    merge.cost += path.cost * factor;
    AddBranch(std::move(path), &merge);
  }
  return merge;
}

/// Returns true if the clustered key can be decoded from any index entry, and sorts as its values
/// do.
bool HasMergeableKey(const catalog::TableDef& table) {
  return !table.implicit_row_id && !table.partitioning.active() &&
         std::ranges::all_of(table.indexes[0].parts, [&](const catalog::KeyPart& part) {
           const types::DataType& type = table.columns[part.column].type;
           return !part.descending && (type.IsInteger() || type.IsString()) &&
                  types::KeyPartIsInvertible(type, {part.prefix_length});
         });
}

/// Returns the paths that read one value of a whole secondary index, and thus return their rows in
/// the order of the clustered key. The path with the fewest rows comes first.
std::vector<AccessChoice> LookupsInKeyOrder(const AccessRequest& request, bool dependent) {
  const catalog::TableDef& table = *request.table->table;
  std::vector<AccessChoice> lookups;
  for (uint32_t i = 1; i < table.indexes.size(); ++i) {
    if (!IndexAllowed(*request.table, i) || table.ArrayPart(table.indexes[i]) != nullptr) continue;
    AccessChoice lookup = AccessThrough(request, i, dependent);
    const size_t parts = table.indexes[i].parts.size();
    if (lookup.exact_points >= parts && lookup.path.alternatives.empty() &&
        std::ranges::all_of(std::span(lookup.path.parts).first(parts),
                            &KeyPartAccess::single_value))
      lookups.push_back(std::move(lookup));
  }
  std::ranges::stable_sort(lookups, {}, &AccessChoice::rows);
  return lookups;
}

}  // namespace

void ConsiderUnion(const AccessRequest& request, bool dependent,
                   const std::function<void(AccessChoice*)>& count, AccessChoice* choice) {
  if (choice->path.unique_point || !request.table->allows_index_merge) return;
  for (const Disjunction& disjunction : request.disjunctions) {
    auto merge = UnionOf(request, disjunction, dependent, count);
    if (merge && merge->cost < choice->cost) *choice = *std::move(merge);
  }
}

void ConsiderIntersection(const AccessRequest& request, bool dependent, AccessChoice* choice) {
  constexpr double kMinRows = 200;
  constexpr double kKeyCost = 0.5;  // The cost of reading and comparing one key.
  const TableRef& table = *request.table;
  // A locking read would lock the rows of all branches.
  if (choice->rows < kMinRows || !table.allows_index_merge || table.lock != txn::LockMode::kNone ||
      !HasMergeableKey(*table.table))
    return;
  AccessChoice merge{.path = {.is_intersection = true}, .rows = request.table_rows};
  double keys = 0;
  for (AccessChoice& lookup : LookupsInKeyOrder(request, dependent)) {
    if (std::ranges::find_first_of(lookup.used_conjuncts, merge.used_conjuncts) !=
        lookup.used_conjuncts.end())
      continue;
    keys += lookup.rows;
    merge.rows = std::max(1.0, merge.rows * lookup.rows / request.table_rows);
    merge.cost = keys * kKeyCost + ScanCost(merge.rows, 1, false);
    std::ranges::copy(lookup.used_conjuncts, std::back_inserter(merge.used_conjuncts));
    lookup.path.covering = true;
    AddBranch(std::move(lookup), &merge);
    if (merge.path.branches.size() > 1 && merge.cost < choice->cost) *choice = merge;
  }
}

}  // namespace sixfold::plan

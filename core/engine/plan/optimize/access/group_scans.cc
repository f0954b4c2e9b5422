#include "core/engine/plan/optimize/access/group_scans.h"

#include <algorithm>

#include "core/engine/plan/optimize/access/estimates.h"
#include "core/engine/plan/optimize/cost.h"
#include "core/engine/txn/catalog/catalog_view.h"

namespace sixfold::plan {

namespace {

/// The cost of the seeks for one range of one group.
constexpr double kGroupSeekCost = 16;

/// Returns true if the value of a row can serve as a bound for this part.
bool IsSeekable(const catalog::TableDef& table, const catalog::KeyPart& part) {
  const catalog::ColumnDef& column = table.columns[part.column];
  return part.prefix_length == 0 && !column.elements && column.type.id != types::TypeId::kGeometry;
}

bool AllowsGroupScan(const TableRef& table, uint32_t index) {
  return table.lock == txn::LockMode::kNone && !table.table->merge.active &&
         IndexAllowed(table, index) &&
         table.table->ArrayPart(table.table->indexes[index]) == nullptr;
}

/// Returns the scan that reads the ranges of `inner` in each group of the first `parts` columns
/// within the ranges of `outer`. Its cost is that of the seeks only.
std::optional<AccessChoice> ScanOfGroups(const AccessRequest& request, AccessChoice outer,
                                         uint32_t parts, const AccessChoice& inner) {
  const catalog::TableDef& table = *request.table->table;
  const catalog::IndexDef& index = table.indexes[outer.path.index];
  GroupScan scan{.parts = inner.path.parts};
  for (const catalog::KeyPart& part : std::span(index.parts).first(parts)) {
    if (!IsSeekable(table, part)) return std::nullopt;
    scan.columns.push_back(part.column);
  }
  double groups = 1;
  if (parts > 0) {
    const auto keys = request.statistics->DistributionOf(table, index, parts);
    if (!keys) return std::nullopt;
    groups = std::max(1.0, keys->distinct * outer.rows / request.table_rows);
  }
  outer.path.groups = std::move(scan);
  outer.path.unique_point = false;
  outer.path.ordered = true;
  std::ranges::copy(inner.used_conjuncts, std::back_inserter(outer.used_conjuncts));
  std::ranges::copy(inner.exact_conjuncts, std::back_inserter(outer.exact_conjuncts));
  outer.rows = std::min(outer.rows, groups * inner.rows);
  outer.ranges = groups * inner.ranges;
  outer.cost = outer.ranges * kGroupSeekCost;
  return outer;
}

std::optional<AccessChoice> SkipScanOf(const AccessRequest& request, uint32_t index) {
  const size_t index_parts = request.table->table->indexes[index].parts.size();
  if (index_parts < 2) return std::nullopt;
  const AccessChoice outer = AccessThrough(request, index, false);
  if (!outer.path.alternatives.empty()) return std::nullopt;
  for (auto parts = std::max<uint32_t>(1, outer.path.parts.size()); parts < index_parts; ++parts) {
    const AccessChoice inner = AccessThroughParts(request, index, parts);
    if (inner.path.parts.empty()) continue;
    // The size of a range is only guessed, and looking up most rows is slower than a table scan.
    if (!outer.path.covering && outer.path.parts.empty() && inner.path.IsRange()) break;
    auto scan = ScanOfGroups(request, outer, parts, inner);
    if (!scan) break;
    scan->rows *=
        EstimateId{*request.table, EstimateId::kSkipScanRows, index}.FactorIn(request.corrections);
    scan->cost += ScanCost(scan->rows, 0, scan->path.covering);
    return scan;
  }
  return std::nullopt;
}

/// Returns the rows that supply `missing` from a range in which the first `equal_parts` of `parts`
/// have one value. Returns nullopt if the ends of the range are not enough.
std::optional<RangeEnds> EndsFor(DecidingColumns missing, const catalog::TableDef& table,
                                 std::span<const catalog::KeyPart> parts, uint32_t equal_parts) {
  for (const catalog::KeyPart& part : parts.first(equal_parts)) {
    if (!IsSeekable(table, part)) return std::nullopt;
    for (auto* columns : {&missing.each_value, &missing.least, &missing.greatest})
      columns->erase(part.column);
  }
  RangeEnds ends{equal_parts};
  if (equal_parts < parts.size() && IsSeekable(table, parts[equal_parts])) {
    ends.next_column = parts[equal_parts].column;
    ends.least = missing.least.erase(ends.next_column) > 0;
    ends.greatest = missing.greatest.erase(ends.next_column) > 0;
  }
  const bool is_complete =
      missing.each_value.empty() && missing.least.empty() && missing.greatest.empty();
  return is_complete ? std::optional(ends) : std::nullopt;
}

/// Returns the loose scan of `index` with the fewest group columns.
std::optional<AccessChoice> LooseScanOf(const AccessRequest& request, uint32_t index,
                                        const DecidingColumns& deciding, size_t conjuncts) {
  const catalog::TableDef& table = *request.table->table;
  const std::vector<catalog::KeyPart> entry_parts = EntryParts(table, index);
  for (uint32_t parts = 0; parts <= table.indexes[index].parts.size(); ++parts) {
    const AccessChoice inner = AccessThroughParts(request, index, parts);
    const auto ends = EndsFor(deciding, table, entry_parts, parts + inner.exact_points);
    if (!ends) continue;
    auto scan = ScanOfGroups(request, AccessThroughParts(request, index, 0, parts), parts, inner);
    if (!scan) break;
    std::set<size_t> used(scan->used_conjuncts.begin(), scan->used_conjuncts.end());
    used.erase(kNoConjunct);
    if (used.size() < conjuncts) continue;
    scan->path.groups->ends = ends;
    scan->rows = scan->ranges;
    return scan;
  }
  return std::nullopt;
}

std::optional<AccessChoice> CheapestLooseScan(const AccessRequest& request,
                                              const DecidingColumns& deciding, size_t conjuncts) {
  std::optional<AccessChoice> best;
  for (uint32_t i = 0; i < request.table->table->indexes.size(); ++i) {
    if (!AllowsGroupScan(*request.table, i)) continue;
    auto scan = LooseScanOf(request, i, deciding, conjuncts);
    if (scan && (!best || scan->cost < best->cost)) best = std::move(scan);
  }
  return best;
}

/// Returns the union of one loose scan for each minimum and maximum.
std::optional<AccessChoice> UnionOfLooseScans(const AccessRequest& request,
                                              const DecidingColumns& deciding, size_t conjuncts) {
  std::vector<DecidingColumns> singles;
  for (const uint32_t column : deciding.least)
    singles.push_back({deciding.each_value, {column}, {}});
  for (const uint32_t column : deciding.greatest)
    singles.push_back({deciding.each_value, {}, {column}});
  if (singles.size() < 2) return std::nullopt;
  AccessChoice merge{.rows = 0, .cost = 0};
  for (const DecidingColumns& single : singles) {
    auto scan = CheapestLooseScan(request, single, conjuncts);
    if (!scan) return std::nullopt;
    merge.rows += scan->rows;
    merge.cost += scan->cost;
    merge.path.branches.push_back(std::move(scan->path));
  }
  return merge;
}

}  // namespace

void ConsiderSkipScan(const AccessRequest& request, AccessChoice* choice) {
  if (!request.table->allows_skip_scan || request.sargs.empty()) return;
  for (uint32_t i = 0; i < request.table->table->indexes.size(); ++i) {
    if (choice->cost < 2 * kGroupSeekCost || !AllowsGroupScan(*request.table, i)) continue;
    auto scan = SkipScanOf(request, i);
    if (scan && scan->cost < choice->cost) *choice = *std::move(scan);
  }
}

void ConsiderLooseScan(const AccessRequest& request, const DecidingColumns& deciding,
                       size_t conjuncts, AccessChoice* choice) {
  if (choice->path.unique_point) return;
  auto scan = CheapestLooseScan(request, deciding, conjuncts);
  if (auto merge = UnionOfLooseScans(request, deciding, conjuncts);
      merge && (!scan || merge->cost < scan->cost))
    scan = std::move(merge);
  if (scan && 2 * scan->cost <= std::max(choice->rows, choice->cost)) *choice = *std::move(scan);
}

}  // namespace sixfold::plan

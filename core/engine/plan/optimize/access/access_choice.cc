#include "core/engine/plan/optimize/access/access_choice.h"

#include <algorithm>
#include <cmath>

#include "core/base/work_monitor.h"
#include "core/engine/plan/optimize/access/estimates.h"
#include "core/engine/plan/optimize/cost.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/types/key_codec.h"

namespace sixfold::plan {

namespace {

bool Contains(const std::vector<std::string>& names, const std::string& name) {
  for (const std::string& n : names) {
    if (n.size() == name.size() && strcasecmp(n.c_str(), name.c_str()) == 0) return true;
  }
  return false;
}

/// An additional selectivity factor for bounding boxes, which restrict two coordinates.
constexpr double kBoxSelectivity = 0.1;

bool Covers(const AccessRequest& request, uint32_t index) {
  const catalog::TableDef& table = *request.table->table;
  if (index == 0) return true;
  for (uint32_t column : request.used_columns) {
    bool found = column == table.columns.size();
    // Index entries hold grid cells rather than geometries, and single elements rather than arrays.
    if (!found && (table.columns[column].type.id == types::TypeId::kGeometry ||
                   table.columns[column].elements))
      return false;
    for (const catalog::KeyPart& part : table.indexes[index].parts) {
      found = found || (part.column == column && part.prefix_length == 0);
    }
    for (const catalog::KeyPart& part : table.indexes[0].parts) {
      found = found || (part.column == column && part.prefix_length == 0);
    }
    if (!found) return false;
  }
  return true;
}

/// Returns true if the used columns can be decoded from the keys of a covering index. The keys of
/// most collations hold only the weights of a string, so its row must be read after all.
bool DecodesUsedColumns(const AccessRequest& request) {
  const auto& columns = request.table->table->columns;
  return std::ranges::all_of(request.used_columns, [&](uint32_t column) {
    return column >= columns.size() || types::KeyPartIsInvertible(columns[column].type, {});
  });
}

/// Returns the estimated number of rows for an equality on the first `parts` columns of `index`.
double EqualRows(const AccessRequest& request, const catalog::IndexDef& index, uint32_t parts,
                 bool unique_key) {
  if (!unique_key && parts > 0 && request.statistics != nullptr) {
    // The value may be a rare one, so the estimate stays low enough for the index to beat a scan.
    const double most = std::max(64.0, request.table_rows / 4);
    if (const auto keys = request.statistics->DistributionOf(*request.table->table, index, parts))
      return std::min(keys->rows_per_key, most);
  }
  return plan::EqualRows(request.table_rows, parts, unique_key);
}

/// Returns the predicates on the leading partitioning columns, in the order of those columns.
std::vector<KeyPartAccess> PartitionParts(const AccessRequest& request, bool dependent) {
  const catalog::TableDef& table = *request.table->table;
  std::vector<KeyPartAccess> parts;
  for (const uint32_t column : table.partitioning.by.columns) {
    KeyPartAccess part;
    part.column = column;
    part.type = table.columns[column].type;
    for (const Sarg& sarg : request.sargs) {
      if (sarg.table != request.table || sarg.column != column) continue;
      if ((sarg.depends & ~request.available) != 0 || (sarg.depends != 0 && !dependent)) continue;
      // Prefixes of strings give no bounds.
      if (std::ranges::any_of(sarg.intervals, &IntervalSpec::like) ||
          std::ranges::any_of(sarg.intervals, &IntervalSpec::ignores_trailing_spaces))
        continue;
      part.predicates.push_back(sarg.intervals);
      part.single_value |= sarg.single_equality;
    }
    if (part.predicates.empty()) break;
    parts.push_back(std::move(part));
  }
  return parts;
}

/// Builds an access path by adding the key parts of an index in order. It stops at the first part
/// that has no sargs, or after the first part that is not restricted to individual values.
class PathBuilder {
 public:
  PathBuilder(const AccessRequest& request, uint32_t index, bool dependent)
      : request_(request),
        table_(*request.table->table),
        index_(table_.indexes[index]),
        dependent_(dependent) {
    choice_.path.index = index;
    choice_.path.covering = Covers(request, index);
  }

  /// Uses at most the key parts [first, end).
  AccessChoice Build(uint32_t first = 0, uint32_t end = UINT32_MAX) && {
    const bool has_array = table_.ArrayPart(index_) != nullptr;
    const bool extends = !index_.unique() && !has_array;
    const std::vector<catalog::KeyPart> parts = EntryParts(table_, choice_.path.index);
    equal_parts_ = first;
    for (size_t i = first; i < std::min<size_t>(end, extends ? parts.size() : index_.parts.size());
         ++i) {
      if (!Take(parts[i])) break;
      if (all_exact_) ++choice_.exact_points;
    }
    if (has_array && !one_element_) {
      choice_.path.repeats_rows = true;
      choice_.path.covering = false;
    }
    Estimate();
    if (table_.partitioning.active() &&
        (request_.branch_of == nullptr || request_.branch_of->branches.size() <= kMaxMergedPaths))
      choice_.path.partition_parts = PartitionParts(request_, choice_.depends_on_tables);
    return std::move(choice_);
  }

 private:
  bool IsUsable(const Sarg& sarg, uint32_t column) const {
    return sarg.table == request_.table && sarg.column == column &&
           (sarg.depends & ~request_.available) == 0 && (sarg.depends == 0 || dependent_) &&
           (sarg.intervals[0].intersects != nullptr) ==
               (index_.kind == catalog::IndexKind::kSpatial);
  }

  /// Returns false for a sarg that the branch in hand replaces, or that is too long to copy for
  /// each branch.
  bool SharesWithBranch(const Sarg& sarg) const {
    constexpr double kMaxCopiedIntervals = 50'000;
    const Disjunction* const of = request_.branch_of;
    if (of == nullptr) return true;
    const size_t copies = of->branches.size() * (sarg.single_equality ? 0 : request_.sargs.size());
    const double size =
        IntervalCount(sarg) + static_cast<double>(sarg.intervals[0].excluded.size());
    return sarg.conjunct != of->conjunct &&
           size * static_cast<double>(copies) <= kMaxCopiedIntervals;
  }

  /// Adds `part` to the path if it has usable sargs. Returns false if no further part can be used.
  bool Take(const catalog::KeyPart& part) {
    const auto& taken = choice_.path.parts;
    if (std::ranges::contains(taken, part.column, &KeyPartAccess::column)) return false;
    const Sarg* equality = nullptr;
    std::vector<const Sarg*> others;
    const auto consider = [&](const Sarg& sarg) {
      if (!IsUsable(sarg, part.column)) return;
      if (!sarg.single_equality) {
        others.push_back(&sarg);
      } else if (equality == nullptr || (sarg.depends == 0 && equality->depends != 0)) {
        equality = &sarg;
      } else {
        others.push_back(&sarg);
      }
    };
    CountWork(request_.sargs.size());
    for (const Sarg& sarg : request_.sargs) {
      if (SharesWithBranch(sarg)) consider(sarg);
    }
    std::ranges::for_each(request_.branch_sargs, consider);
    const bool is_array = table_.columns[part.column].elements.has_value();
    if (equality != nullptr) {
      AddPart(part, {&equality, 1}).single_value = true;
      if (!is_array && equality->depends == 0) AddChecks(others);
      equal_parts_++;
      one_element_ |= all_exact_ && is_array;
      return true;
    }
    // After a prefix of a column, bounds are always inclusive, so intervals could overlap.
    if (std::ranges::any_of(taken, &KeyPartAccess::prefix_length)) return false;
    // Different conditions may match different elements of an array, so they cannot be intersected.
    if (is_array && others.size() > 1) others.resize(1);
    return !others.empty() && TakeIntervals(part, others);
  }

  /// Makes the range of the last part, which has one value, empty if one of `sargs` contradicts it.
  void AddChecks(std::span<const Sarg* const> sargs) {
    constexpr size_t kMaxChecks = 4;
    for (const Sarg* sarg : sargs.first(std::min(sargs.size(), kMaxChecks))) {
      if (sarg->depends == 0 && !sarg->unpredictable && sarg->intervals[0].in_subquery == nullptr)
        choice_.path.parts.back().predicates.push_back(sarg->intervals);
    }
  }

  bool TakeIntervals(const catalog::KeyPart& part, std::span<const Sarg* const> sargs) {
    constexpr double kMaxRanges = 10'000;
    double intervals = 0;
    for (const Sarg* sarg : sargs) intervals = std::max(intervals, IntervalCount(*sarg));
    if (points_ > 1 && points_ * intervals > kMaxRanges) return false;
    AddPart(part, sargs);
    if (sargs.size() == 1 && HasPointsOnly(*sargs[0])) {
      points_ *= intervals;
      equal_parts_++;
      return true;
    }
    for (const Sarg* sarg : sargs) selectivity_ *= Selectivity(*sarg);
    return false;
  }

  KeyPartAccess& AddPart(const catalog::KeyPart& part, std::span<const Sarg* const> sargs) {
    KeyPartAccess& access = choice_.path.parts.emplace_back(AccessTo(table_, part));
    for (const Sarg* sarg : sargs) {
      access.predicates.push_back(sarg->intervals);
      choice_.depends_on_tables |= sarg->depends != 0;
      choice_.unpredictable |= sarg->unpredictable;
      bounds_cost_ += sarg->cost;
      choice_.used_conjuncts.push_back(sarg->conjunct);
      all_exact_ = all_exact_ && sarg->exact && part.prefix_length == 0;
      if (all_exact_) choice_.exact_conjuncts.push_back(sarg->conjunct);
    }
    return access;
  }

  static double IntervalCount(const Sarg& sarg) {
    return std::max(static_cast<double>(sarg.intervals.size()), std::floor(sarg.points));
  }
  static bool HasPointsOnly(const Sarg& sarg) {
    return std::ranges::all_of(sarg.intervals, [](const IntervalSpec& spec) {
      return spec.equality() || spec.in_subquery != nullptr;
    });
  }

  double Selectivity(const Sarg& sarg) const {
    if (sarg.unpredictable) return 1;
    const IntervalSpec& first = sarg.intervals[0];
    const bool both_bounds =
        (first.lower != nullptr && first.upper != nullptr) || first.like != nullptr;
    return IntervalSelectivity(static_cast<size_t>(IntervalCount(sarg)), HasPointsOnly(sarg),
                               both_bounds, request_.table_rows) *
           (first.intersects != nullptr ? kBoxSelectivity : 1);
  }

  void Estimate() {
    AccessPath& path = choice_.path;
    const bool unique_key =
        index_.unique() && equal_parts_ > 0 && equal_parts_ == index_.parts.size();
    path.unique_point =
        unique_key && path.parts.size() == equal_parts_ &&
        std::ranges::all_of(path.parts, [](const KeyPartAccess& part) {
          const IntervalSpec& spec = part.predicates[0][0];
          return part.single_value && part.prefix_length == 0 && !spec.is_null && !spec.null_safe;
        });
    const bool is_whole_entry =
        !table_.implicit_row_id &&
        equal_parts_ == index_.parts.size() + table_.indexes[0].parts.size();
    const double rows = EqualRows(request_, index_, equal_parts_, unique_key || is_whole_entry) *
                        points_ * selectivity_;
    choice_.ranges = points_;
    choice_.rows = path.parts.empty() ? request_.table_rows
                                      : std::min(std::max(rows, 1.0), request_.table_rows);
    choice_.cost = bounds_cost_ + ScanCost(choice_.rows, points_, path.index == 0 || path.covering);
  }

  const AccessRequest& request_;
  const catalog::TableDef& table_;
  const catalog::IndexDef& index_;
  const bool dependent_;
  AccessChoice choice_;
  double points_ = 1;  // The number of key combinations of the equality parts.
  double selectivity_ = 1;
  double bounds_cost_ = 0;
  uint32_t equal_parts_ = 0;
  bool all_exact_ = true;
  bool one_element_ = false;  // True if one element of a multi-valued index finds each row once.
};

/// Returns `wide` with a separate list of ranges for each branch of `disjunction`. Returns nullopt
/// if they would be no narrower than its own.
std::optional<AccessChoice> WithAlternatives(const AccessRequest& request,
                                             const Disjunction& disjunction,
                                             const AccessChoice& wide, bool dependent) {
  AccessChoice narrow = wide;
  double rows = 0, ranges = 0;
  size_t most_parts = 0;
  for (const Disjunction::Branch& branch : disjunction.branches) {
    const AccessRequest of_branch = request.ForBranch(disjunction, branch);
    AccessChoice own = PathBuilder(of_branch, wide.path.index, dependent).Build();
    if (!std::ranges::contains(own.used_conjuncts, disjunction.conjunct)) return std::nullopt;
    rows += own.rows;
    ranges += own.ranges;
    most_parts = std::max(most_parts, own.path.parts.size());
    narrow.depends_on_tables |= own.depends_on_tables;
    std::erase_if(narrow.exact_conjuncts,
                  [&](size_t c) { return !std::ranges::contains(own.exact_conjuncts, c); });
    narrow.path.alternatives.push_back(std::move(own.path.parts));
  }
  const bool pairs_values = std::ranges::count(wide.used_conjuncts, disjunction.conjunct) > 1;
  if (most_parts <= wide.path.parts.size() && !pairs_values) return std::nullopt;
  narrow.path.table = request.table->table.get();
  narrow.used_conjuncts.push_back(disjunction.conjunct);
  narrow.cost += ScanCost(0, ranges - wide.ranges, true);
  narrow.ranges = ranges;
  narrow.SetRows(std::min(rows, wide.rows));
  return narrow;
}

/// Narrows the ranges of `*choice` by the disjunction that leaves the fewest rows, if any.
void UseAlternatives(const AccessRequest& request, bool dependent, AccessChoice* choice) {
  const catalog::TableDef& table = *request.table->table;
  const catalog::IndexDef& index = table.indexes[choice->path.index];
  if (choice->path.parts.empty() || choice->path.unique_point || index.is_spatial() ||
      table.ArrayPart(index) != nullptr)
    return;
  std::optional<AccessChoice> best;
  for (const Disjunction& disjunction : request.disjunctions) {
    auto narrow = WithAlternatives(request, disjunction, *choice, dependent);
    if (narrow && (!best || narrow->rows < best->rows)) best = std::move(narrow);
  }
  if (best) *choice = *std::move(best);
}

bool AllowedBy(const IndexHints& hints, const catalog::TableDef& table, uint32_t index) {
  const catalog::IndexDef& def = table.indexes[index];
  if (!def.stored()) return false;
  if (index != 0 && (!def.visible || table.merge.active)) return false;
  if (Contains(hints.ignore, def.name)) return false;
  if (!hints.force.empty()) return Contains(hints.force, def.name);
  if (hints.has_use) return Contains(hints.use, def.name);
  return true;
}

}  // namespace

void AccessChoice::SetRows(double new_rows) {
  cost += ScanCost(new_rows - rows, 0, path.index == 0 || path.covering);
  rows = new_rows;
}

AccessRequest AccessRequest::ForBranch(const Disjunction& disjunction,
                                       const Disjunction::Branch& branch) const {
  return {.table = table,
          .sargs = sargs,
          .available = available,
          .table_rows = table_rows,
          .used_columns = used_columns,
          .statistics = statistics,
          .branch_of = &disjunction,
          .branch_sargs = branch.sargs};
}

bool IsIndexed(const catalog::TableDef& table, uint32_t column) {
  return std::ranges::any_of(table.indexes, [&](const catalog::IndexDef& index) {
    return std::ranges::contains(index.parts, column, &catalog::KeyPart::column);
  });
}

bool IndexAllowed(const TableRef& table, uint32_t index) {
  return AllowedBy(index == 0 ? IndexHints() : table.hints, *table.table, index);
}

bool IndexAllowedForOrder(const TableRef& table, uint32_t index) {
  return AllowedBy(table.order_hints, *table.table, index);
}

std::vector<catalog::KeyPart> EntryParts(const catalog::TableDef& table, uint32_t index) {
  std::vector<catalog::KeyPart> parts = table.indexes[index].parts;
  const std::vector<catalog::KeyPart>& clustered = table.indexes[0].parts;
  if (index != 0) parts.insert(parts.end(), clustered.begin(), clustered.end());
  return parts;
}

KeyPartAccess AccessTo(const catalog::TableDef& table, const catalog::KeyPart& part) {
  return {.column = part.column,
          .type = table.columns[part.column].key_type(),
          .prefix_length = part.prefix_length,
          .descending = part.descending};
}

AccessChoice AccessThrough(const AccessRequest& request, uint32_t index, bool dependent) {
  AccessChoice choice = PathBuilder(request, index, dependent).Build();
  if (choice.path.parts.empty()) return choice;
  UseAlternatives(request, dependent, &choice);
  const EstimateId estimate{
      *request.table, choice.depends_on_tables ? EstimateId::kLookupRows : EstimateId::kScanRows,
      index};
  double rows = choice.rows * estimate.FactorIn(request.corrections);
  if (!request.counted_rows.empty() && request.counted_rows[index]) {
    // A lookup reads a part of the rows that the constant conditions select.
    const double counted = *request.counted_rows[index];
    rows = choice.depends_on_tables ? std::min(rows, counted) : counted;
  }
  choice.SetRows(std::clamp(rows, 1.0, request.table_rows));
  return choice;
}

AccessChoice AccessThroughParts(const AccessRequest& request, uint32_t index, uint32_t first,
                                uint32_t end) {
  return PathBuilder(request, index, false).Build(first, end);
}

AccessChoice ChooseAccess(const AccessRequest& request, bool dependent) {
  const catalog::TableDef& table = *request.table->table;
  AccessChoice best = AccessThrough(request, 0, dependent);
  const bool forced = !request.table->hints.force.empty();
  if (forced && best.path.parts.empty()) best.cost *= 1000;
  for (uint32_t i = 1; i < table.indexes.size(); i++) {
    if (!IndexAllowed(*request.table, i)) continue;
    AccessChoice choice = AccessThrough(request, i, dependent);
    if (choice.path.parts.empty()) {
      // A full scan of a secondary index is worthwhile only if the index is covering.
      if (!choice.path.covering || best.path.unique_point || !best.path.parts.empty()) continue;
      const bool is_whole = table.indexes[i].parts.size() >= table.columns.size();
      if (is_whole && !table.implicit_row_id) continue;
      // For a small table, it is more important to return the rows in the same order as MySQL.
      constexpr double kSmallTableRows = 10'000;
      if (!forced && request.table_rows > kSmallTableRows && !DecodesUsedColumns(request)) continue;
      choice.cost *= 0.9;
    }
    if (choice.cost < best.cost) best = std::move(choice);
  }
  return best;
}

}  // namespace sixfold::plan

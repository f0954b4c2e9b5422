#include "core/engine/plan/optimize/access_choice.h"

#include <algorithm>
#include <cmath>

#include "core/engine/plan/optimize/cost.h"
#include "core/engine/txn/catalog/catalog_view.h"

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

/// Returns the estimated number of rows for an equality on the first `parts` columns of `index`.
double EqualRows(const AccessRequest& request, const catalog::IndexDef& index, uint32_t parts,
                 bool unique_key) {
  if (!unique_key && parts > 0 && request.statistics != nullptr) {
    const double rows = request.statistics->RowsPerKey(*request.table->table, index, parts);
    if (rows > 0) return rows;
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
      // LIKE gives no bounds.
      if (std::ranges::any_of(sarg.intervals, &IntervalSpec::like)) continue;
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

  AccessChoice Build() && {
    const bool has_array = table_.ArrayPart(index_) != nullptr;
    const bool extends = !index_.unique() && !has_array;
    for (const catalog::KeyPart& part : EntryParts(table_, choice_.path.index)) {
      if (!extends && choice_.path.parts.size() == index_.parts.size()) break;
      if (!Take(part)) break;
    }
    if (has_array && !one_element_) {
      choice_.path.repeats_rows = true;
      choice_.path.covering = false;
    }
    Estimate();
    if (table_.partitioning.active())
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

  /// Adds `part` to the path if it has usable sargs. Returns false if no further part can be used.
  bool Take(const catalog::KeyPart& part) {
    const auto& taken = choice_.path.parts;
    if (std::ranges::count(taken, part.column, &KeyPartAccess::column) > 0) return false;
    const Sarg* equality = nullptr;
    std::vector<const Sarg*> others;
    for (const Sarg& sarg : request_.sargs) {
      if (!IsUsable(sarg, part.column)) continue;
      if (!sarg.single_equality) {
        others.push_back(&sarg);
      } else if (equality == nullptr || (sarg.depends == 0 && equality->depends != 0)) {
        equality = &sarg;
      }
    }
    const bool is_array = table_.columns[part.column].elements.has_value();
    if (equality != nullptr) {
      AddPart(part, {&equality, 1}).single_value = true;
      equal_parts_++;
      one_element_ |= all_exact_ && is_array;
      return part.prefix_length == 0;
    }
    // Different conditions may match different elements of an array, so they cannot be intersected.
    if (is_array && !others.empty()) others.resize(1);
    return !others.empty() && TakeIntervals(part, others);
  }

  bool TakeIntervals(const catalog::KeyPart& part, std::span<const Sarg* const> sargs) {
    constexpr double kMaxRanges = 10'000;
    double intervals = 0;
    for (const Sarg* sarg : sargs) intervals = std::max(intervals, IntervalCount(*sarg));
    if (points_ > 1 && points_ * intervals > kMaxRanges) return false;
    AddPart(part, sargs);
    if (sargs.size() == 1 && HasPointsOnly(*sargs[0]) && part.prefix_length == 0) {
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
      all_exact_ = all_exact_ && sarg->exact;
      if (all_exact_ && part.prefix_length == 0) choice_.exact_conjuncts.push_back(sarg->conjunct);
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
        unique_key && std::ranges::all_of(path.parts, [](const KeyPartAccess& part) {
          const IntervalSpec& spec = part.predicates[0][0];
          return part.single_value && part.prefix_length == 0 && !spec.is_null && !spec.null_safe;
        });
    double rows = EqualRows(request_, index_, equal_parts_, unique_key) * points_ * selectivity_;
    if (!request_.counted_rows.empty() && !choice_.depends_on_tables)
      rows = request_.counted_rows[path.index].value_or(rows);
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

bool AllowedBy(const IndexHints& hints, const catalog::TableDef& table, uint32_t index) {
  const catalog::IndexDef& def = table.indexes[index];
  if (!def.stored()) return false;
  if (index == 0) return true;
  if (!def.visible || table.merge.active) return false;
  if (Contains(hints.ignore, def.name)) return false;
  if (!hints.force.empty()) return Contains(hints.force, def.name);
  if (hints.has_use) return Contains(hints.use, def.name);
  return true;
}

}  // namespace

bool IndexAllowed(const TableRef& table, uint32_t index) {
  return AllowedBy(table.hints, *table.table, index);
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
  return PathBuilder(request, index, dependent).Build();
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
      choice.cost *= 0.9;
    }
    if (choice.cost < best.cost) best = std::move(choice);
  }
  return best;
}

}  // namespace sixfold::plan

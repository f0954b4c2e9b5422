// Lets JoinPlanner use the order of an index to avoid a sort, to group without a hash table, and to
// stop at a LIMIT before all rows are read.
#include <algorithm>
#include <limits>

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/access/estimates.h"
#include "core/engine/plan/optimize/join_plan.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/types/convert.h"

namespace sixfold::plan {

/// The columns of one table by which the joined rows should be ordered.
struct JoinPlanner::WantedOrder {
  struct Column {
    uint32_t ordinal;
    bool descending;
  };
  TableRef* table = nullptr;
  std::vector<Column> columns;
  bool is_final = false;  // True if the result needs no further sort.

  /// Appends a sort key. Returns false if it is not an orderable column of the same base table.
  bool Add(Expression* key, bool descending, const QueryBlock* block) {
    const ColumnExpr* column = ColumnOf(key, block);
    if (column == nullptr || column->table()->kind != TableKind::kBase) return false;
    if (table != nullptr && column->table() != table) return false;
    // The index orders grid cells.
    if (column->type().id == types::TypeId::kGeometry) return false;
    table = column->table();
    columns.push_back({column->ordinal(), descending});
    return true;
  }

  /// Returns true if `path` produces this order, and sets `*backward` to the scan direction.
  bool IsProvidedBy(const AccessPath& path, bool* backward) const {
    if (path.match != nullptr || !path.branches.empty()) return false;
    const auto is_constant = [&](uint32_t column) {
      return std::ranges::any_of(path.parts, [&](const KeyPartAccess& part) {
        return part.column == column && part.single_value && part.prefix_length == 0;
      });
    };
    const std::vector<catalog::KeyPart> parts = EntryParts(*table->table, path.index);
    auto part = parts.begin();
    std::optional<bool> reversed;
    for (const Column& column : columns) {
      if (is_constant(column.ordinal)) continue;
      while (part != parts.end() && is_constant(part->column)) ++part;
      if (part == parts.end() || part->column != column.ordinal || part->prefix_length != 0)
        return false;
      const bool own = column.descending != (part++)->descending;
      if (reversed.value_or(own) != own) return false;
      reversed = own;
    }
    *backward = reversed.value_or(false);
    return !(path.groups && *backward);
  }
};

namespace {

/// The cost of sorting one row, in addition to reading it.
constexpr double kSortCost = 0.5;
constexpr double kRowsPerGroup = 10;
/// A safety factor, because matching rows are seldom spread evenly over an index.
constexpr double kUnevenness = 2;
/// The assumed probability that all rows which the conditions reject come before the others.
constexpr double kWorstCaseChance = 0.01;

/// Returns true if ORDER BY is empty or is a prefix of the GROUP BY keys.
bool OrdersByFirstGroupKeys(const QueryBlock& block) {
  for (uint32_t k = 0; k < block.order_by.size(); k++) {
    const auto* key = dynamic_cast<const ColumnExpr*>(block.output[block.order_by[k].output]);
    if (k >= block.group_by.size() || key == nullptr || key->depth() != 0 ||
        key->table() != nullptr || key->slot() != k)
      return false;
  }
  return true;
}

bool HasAtMostOneRow(OptimizerContext& context, const TableRef& table, const AccessChoice& access) {
  // An inexact key, such as a floating-point value, can equal several integers.
  if (table.kind != TableKind::kDerived)
    return access.path.unique_point && access.exact_points == access.path.parts.size();
  return std::ranges::any_of(context.memory().blocks, [&](const QueryBlock* block) {
    return block->root == table.derived->root && block->single_group;
  });
}

double CountOf(const Expression* count) {
  constexpr double kParameterEstimate = 20;
  if (count == nullptr) return 0;
  const auto* literal = dynamic_cast<const LiteralExpr*>(count);
  return literal == nullptr ? kParameterEstimate
                            : static_cast<double>(literal->value().uint_value());
}

}  // namespace

std::optional<JoinPlanner::WantedOrder> JoinPlanner::OrderOfGroups() const {
  if (block_->rollup || block_->group_by.empty()) return std::nullopt;
  WantedOrder wanted;
  wanted.is_final = block_->windows.empty() && OrdersByFirstGroupKeys(*block_);
  const auto& order_by = block_->order_by;
  for (size_t k = 0; k < block_->group_by.size(); k++) {
    const bool descending = wanted.is_final && !order_by.empty()
                                ? order_by[std::min(k, order_by.size() - 1)].descending
                                : block_->group_descending[k];
    if (!wanted.Add(block_->group_by[k], descending, block_)) return std::nullopt;
  }
  return wanted;
}

std::optional<JoinPlanner::WantedOrder> JoinPlanner::OrderOfRows() const {
  if (!block_->windows.empty()) return std::nullopt;
  WantedOrder wanted{.is_final = true};
  for (const QueryBlock::OrderColumn& order : block_->order_by) {
    if (!wanted.Add(block_->output[order.output], order.descending, block_)) return std::nullopt;
  }
  return wanted;
}

double JoinPlanner::FractionUntilLimit(const WantedOrder& wanted, const Nest& nest) const {
  if (!wanted.is_final || block_->limit == nullptr || block_->calc_found_rows) return 1;
  const double rows = (CountOf(block_->limit) + CountOf(block_->offset)) *
                      (block_->grouped || block_->distinct ? kRowsPerGroup : 1);
  return std::min(1.0, kUnevenness * rows / nest.rows);
}

double JoinPlanner::OrderAfterFirstTable(Nest* nest, TableRef* table, AccessChoice access,
                                         double part) {
  Step first{.table = table,
             .access = std::move(access),
             .mask = table->mask(),
             .ends_at_limit = part < 1};
  const EstimateId estimate{*table, EstimateId::kRowsUntilLimit, first.access.path.index};
  part = std::min(1.0, part * estimate.FactorIn(context_.corrections()));
  const double selectivity = LocalSelectivity(nest->conjuncts, *table, first.access, 0, {});
  first.access.rows *= part;
  first.access.cost *= part;
  first.joined_rows = std::max(1.0, first.access.rows * selectivity);
  const double rows = first.joined_rows, cost = first.access.cost + rows;
  nest->steps = {std::move(first)};
  nest->outer_join_of_step = {SIZE_MAX};
  return OrderRest(nest, table->mask(), nullptr, rows, cost);
}

bool JoinPlanner::MayComeFirst(const Nest& nest, const TableRef& table) const {
  if (nest.steps[0].table == &table) return true;
  return !nest.straight && std::ranges::contains(nest.tables, &table) &&
         !IsDeferredByHint(nest, 0, table);
}

bool JoinPlanner::ReadInOrder(Nest* nest, const WantedOrder& wanted, double part) {
  TableRef& table = *wanted.table;
  const bool forced = !table.order_hints.force.empty();
  const Step before = nest->steps[0];
  const bool is_full_scan = before.table == &table && before.access.path.IsFullScan();
  // Any LIMIT counts, even one above the estimate: it may be reached, and no sort memory is used.
  const bool is_limited = block_->limit != nullptr && wanted.is_final;
  if (!(is_limited || forced) || !MayComeFirst(*nest, table)) return false;
  const bool anyway =
      is_full_scan && (forced || (!block_->grouped && context_.corrections() == nullptr));
  double least = anyway ? std::numeric_limits<double>::max() : nest->cost + kSortCost * nest->rows;
  const AccessRequest request = PathsOf(table).Request(0);
  // The rejected rows would stay locked. But SKIP LOCKED is useless if a sort locks all matches.
  const bool locks = table.lock != txn::LockMode::kNone && table.wait != txn::LockWait::kSkipLocked;
  const double caution = locks ? 1 : kWorstCaseChance;
  std::optional<AccessChoice> best;
  for (uint32_t i = 0; i < table.table->indexes.size(); i++) {
    if (!IndexAllowedForOrder(table, i)) continue;
    AccessChoice choice = AccessThrough(request, i, false);
    if (!wanted.IsProvidedBy(choice.path, &choice.path.backward)) continue;
    choice.path.ordered = true;
    const double rejected = 1 - LocalSelectivity(nest->conjuncts, table, choice, 0, {});
    const double cost =
        OrderAfterFirstTable(nest, &table, choice, part) + caution * rejected * choice.cost;
    if (cost >= least) continue;
    least = cost;
    best = std::move(choice);
  }
  if (best) {
    OrderAfterFirstTable(nest, &table, *best, part);
  } else {
    OrderFrom(nest, 0, before.table);
  }
  return best.has_value();
}

bool JoinPlanner::LookUpInOrder(Nest* nest, const WantedOrder& wanted, double part) {
  TableMask available = 0;
  auto step = nest->steps.begin();
  for (; step != nest->steps.end() && step->table != nullptr &&
         HasAtMostOneRow(context_, *step->table, step->access);
       ++step)
    available |= step->mask;
  if (available == 0 || step == nest->steps.end() || step->table != wanted.table) return false;
  const AccessRequest request = PathsOf(*wanted.table).Request(available);
  for (uint32_t i = 0; i < wanted.table->table->indexes.size(); i++) {
    if (!IndexAllowedForOrder(*wanted.table, i)) continue;
    AccessChoice lookup = AccessThrough(request, i, true);
    if (!lookup.depends_on_tables || !wanted.IsProvidedBy(lookup.path, &lookup.path.backward) ||
        lookup.cost * part > step->access.cost + kSortCost * nest->rows)
      continue;
    lookup.path.ordered = true;
    step->access = std::move(lookup);
    step->hash = false;
    return true;
  }
  return false;
}

bool JoinPlanner::SortBeforeJoin(Nest* nest, const WantedOrder& wanted, double part) {
  constexpr double kMaxPart = 0.25;
  TableRef& table = *wanted.table;
  if (nest->steps.size() < 2 || part > kMaxPart || block_->grouped || !MayComeFirst(*nest, table))
    return false;
  const TableRef* const first = nest->steps[0].table;
  const double cost_of_late_sort = nest->cost + kSortCost * nest->rows;
  const AccessChoice& scan = PathsOf(table).scan();
  OrderAfterFirstTable(nest, &table, scan, part);
  Step& step = nest->steps[0];
  // Unlike a sort of the result, this one has to keep all of its rows.
  nest->cost += scan.cost + 4 * kSortCost * step.joined_rows / part;
  if (nest->cost >= cost_of_late_sort) {
    OrderFrom(nest, 0, first);
    return false;
  }
  step.access = scan;
  step.ends_at_limit = false;
  return step.is_sorted = true;
}

bool JoinPlanner::LookUpFromSingleRow(Nest* nest) {
  if (nest->steps.size() < 2 || block_->limit == nullptr || block_->grouped) return false;
  const TableRef* const first = nest->steps[0].table;
  const std::optional<WantedOrder> wanted = OrderOfRows();
  if (!wanted || wanted->table != first) return false;
  const auto single = std::ranges::find_if(nest->tables, [&](const TableRef* table) {
    return table != first && !table->lateral && table->lookup_keys.empty() &&
           MayComeFirst(*nest, *table) && HasAtMostOneRow(context_, *table, PathsOf(*table).scan());
  });
  if (single == nest->tables.end()) return false;
  OrderFrom(nest, 0, *single);
  ordered_ = LookUpInOrder(nest, *wanted, FractionUntilLimit(*wanted, *nest));
  if (!ordered_) OrderFrom(nest, 0, first);
  return ordered_;
}

void JoinPlanner::UseIndexOrder(Nest* nest) {
  if (LookUpFromSingleRow(nest)) return;
  Step& first = nest->steps[0];
  AccessPath& path = first.access.path;
  if (!block_->grouped && block_->windows.empty() && first.table->kind == TableKind::kBase) {
    if (path.unique_point && nest->steps.size() == 1) {
      ordered_ = true;
      return;
    }
    if (path.match != nullptr && block_->order_by.empty()) {
      // Without ORDER BY, a full-text search returns the most relevant rows first.
      ordered_ = path.ordered = first.table->lock == txn::LockMode::kNone;
      return;
    }
  }
  const std::optional<WantedOrder> wanted = block_->grouped ? OrderOfGroups() : OrderOfRows();
  if (!wanted || path.match != nullptr || (path.unique_point && wanted->table == first.table))
    return;
  const double part = FractionUntilLimit(*wanted, *nest);
  bool backward = false;
  const bool is_provided = wanted->table == first.table && wanted->IsProvidedBy(path, &backward);
  if (path.IsLooseScan() && !is_provided) return;
  // Without a limit, joins that preserve the order cost more than grouping with a hash table.
  if (block_->grouped && nest->steps.size() > 1 && part == 1) return;
  // Another index may have the same order and reach the limit sooner.
  const bool weighs_others = is_provided && part < 1 && !path.groups && !block_->grouped &&
                             IndexAllowedForOrder(*first.table, path.index) &&
                             PathsOf(*first.table).HasRangesBesides(first.access);
  if (weighs_others) {
    ordered_ = ReadInOrder(nest, *wanted, part);
    return;
  }
  if (is_provided) {
    path.backward = backward;
    path.ordered = true;
  }
  if (is_provided || wanted->table == nullptr) {
    if (part < 1 && nest->steps.size() > 1)
      OrderAfterFirstTable(nest, first.table, first.access, part);
    if (!is_provided) return;
  } else if (!LookUpInOrder(nest, *wanted, part) && !ReadInOrder(nest, *wanted, part) &&
             !SortBeforeJoin(nest, *wanted, part)) {
    return;
  }
  groups_in_order_ = block_->grouped;
  ordered_ = wanted->is_final;
}

}  // namespace sixfold::plan

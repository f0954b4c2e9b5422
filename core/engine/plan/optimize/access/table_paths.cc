#include "core/engine/plan/optimize/access/table_paths.h"

#include <algorithm>

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/stored_call.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/access/group_scans.h"
#include "core/engine/plan/optimize/access/index_merge.h"
#include "core/engine/plan/optimize/access/match_access.h"
#include "core/engine/plan/optimize/has_node.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/physical/plan_node.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::plan {

namespace {

/// In a smaller table every plan is fast, and one that uses an index locks fewer rows.
constexpr double kRowsWorthCounting = 50;

bool HasConstantBounds(const AccessPath& path) {
  bool constant = !path.parts.empty();
  path.ForEachBound([&](Expression* bound) {
    constant = constant && bound->IsConstant() && !HasNode<SubqueryExpr, StoredCallExpr>(bound);
  });
  return constant;
}

/// Returns true if decisions other than the choice of an index depend on the rows of the block.
bool HasOtherDecisions(const QueryBlock& block) {
  return block.tables.size() > 1 || block.level > 0 || block.select_number > 1 ||
         (block.limit != nullptr && (!block.order_by.empty() || block.grouped));
}

}  // namespace

double TableRows(OptimizerContext& context, const TableRef& table) {
  constexpr double kGuess = 100;
  if (table.kind == TableKind::kDerived) return std::max(1.0, table.derived->root->estimated_rows);
  if (table.kind != TableKind::kBase) return kGuess;
  return std::max(1.0, static_cast<double>(
                           context.session().transaction().catalog().EstimatedRows(*table.table)));
}

TablePaths::TablePaths(OptimizerContext& context, const TableRef& table,
                       std::span<const Sarg> sargs, const std::vector<Conjunct>& conjuncts)
    : context_(context), table_(table), table_rows_(TableRows(context, table)) {
  for (const Conjunct& conjunct : conjuncts) {
    if ((conjunct.tables & table.mask()) != 0) neighbors_ |= conjunct.tables;
  }
  for (const Sarg& sarg : sargs) {
    if (sarg.table == &table) neighbors_ |= sargs_.emplace_back(sarg).depends;
  }
  std::set<uint32_t> used;
  for (const ColumnExpr* reference : table.references) {
    if (reference->table() == &table) used.insert(reference->ordinal());
  }
  used_columns_.assign(used.begin(), used.end());
  scan_.rows = scan_.cost = table_rows_;
  if (table.kind == TableKind::kDerived) scan_.cost += table.derived->root->estimated_cost;
  if (table.kind == TableKind::kBase) ChooseScan(conjuncts);
}

AccessRequest TablePaths::Request(TableMask available) const {
  return {.table = &table_,
          .sargs = sargs_,
          .available = available,
          .table_rows = table_rows_,
          .used_columns = used_columns_,
          .statistics = &context_.session().transaction().catalog(),
          .counted_rows = counted_rows_,
          .disjunctions = disjunctions_,
          .corrections = context_.corrections()};
}

void TablePaths::ChooseScan(const std::vector<Conjunct>& conjuncts) {
  if (!context_.memory().optimized) {
    scan_ = AccessThrough(Request(0), 0, false);
    return;
  }
  disjunctions_ = FindDisjunctions(table_, conjuncts);
  CountRanges();
  const AccessRequest request = Request(0);
  scan_ = ChooseAccess(request, false);
  if (scan_.path.unique_point) return;
  const auto count = [&](AccessChoice* branch) {
    if (table_rows_ < kRowsWorthCounting || branch->path.unique_point) return;
    if (const auto rows = Count(*branch, /*is_branch=*/true)) branch->SetRows(std::max(1.0, *rows));
  };
  ConsiderUnion(request, false, count, &scan_);
  ConsiderIntersection(request, false, &scan_);
  ConsiderSkipScan(request, &scan_);
  for (const Conjunct& conjunct : conjuncts) {
    auto match = AccessByMatch(table_, {&conjunct.expression, 1}, scan_.rows);
    if (!match) continue;
    scan_ = *std::move(match);
    scan_.used_conjuncts = {static_cast<size_t>(&conjunct - conjuncts.data())};
    return;
  }
}

std::optional<AccessChoice> TablePaths::Lookup(TableMask available) const {
  const AccessRequest request = Request(available);
  AccessChoice lookup = ChooseAccess(request, true);
  ConsiderUnion(
      request, true, [](AccessChoice*) {}, &lookup);
  if (!lookup.depends_on_tables) return std::nullopt;
  ConsiderIntersection(request, true, &lookup);
  return lookup;
}

std::optional<double> TablePaths::Count(AccessChoice choice, bool is_branch) {
  if (context_.range_counter() == nullptr || !HasConstantBounds(choice.path)) return std::nullopt;
  const auto rows =
      context_.range_counter()->Rows(*table_.table, choice.path, context_.memory().constant_count);
  counted_.push_back({std::move(choice), rows, is_branch});
  return rows;
}

bool TablePaths::CountsMatter(std::span<const AccessChoice> paths) const {
  if (paths.size() > 1 || !disjunctions_.empty() || HasOtherDecisions(*table_.block)) return true;
  const AccessChoice& only = paths[0];
  if (only.unpredictable || context_.corrections() != nullptr) return true;
  const catalog::IndexDef& index = table_.table->indexes[only.path.index];
  if (only.path.index == 0 && index.parts.size() == 1) return false;
  if (only.exact_points < only.path.parts.size()) return true;
  // The alternative is a table scan, which is better only for very frequent values.
  const auto keys =
      Request(0).statistics->DistributionOf(*table_.table, index, only.path.parts.size());
  return keys && keys->most_rows * only.ranges > table_rows_ / 10;
}

void TablePaths::CountRanges() {
  if (sargs_.empty()) return;
  const AccessRequest request = Request(0);
  std::vector<AccessChoice> paths;
  for (uint32_t i = 0; i < table_.table->indexes.size(); i++) {
    if (!IndexAllowed(table_, i)) continue;
    AccessChoice guess = AccessThrough(request, i, false);
    if (guess.path.unique_point) return;
    if (!guess.path.parts.empty()) paths.push_back(std::move(guess));
  }
  if (table_rows_ < kRowsWorthCounting && std::ranges::none_of(paths, &AccessChoice::unpredictable))
    return;
  if (paths.empty() || !(context_.is_explained() || CountsMatter(paths))) return;
  counted_rows_.resize(table_.table->indexes.size());
  for (AccessChoice& path : paths) {
    const catalog::IndexDef& index = table_.table->indexes[path.path.index];
    // Values of a unique key have one row each. Most ranges of a spatial search are empty, so a
    // sample of them says little.
    const bool is_key_list = index.unique() && path.exact_points == index.parts.size();
    if (is_key_list || index.is_spatial()) continue;
    std::optional<double>& rows = counted_rows_[path.path.index];
    rows = Count(std::move(path), /*is_branch=*/false);
  }
}

bool TablePaths::HasRangesBesides(const AccessChoice& chosen) const {
  const auto is_unused = [&](size_t conjunct) {
    return !std::ranges::contains(chosen.used_conjuncts, conjunct);
  };
  return std::ranges::any_of(counted_, [&](const CountedPath& path) {
    return std::ranges::any_of(path.choice.used_conjuncts, is_unused);
  });
}

double TablePaths::TakeCountedSelectivity(std::set<size_t>* used) const {
  const CountedPath* best = nullptr;
  const auto is_used = [&](size_t conjunct) { return used->contains(conjunct); };
  for (const CountedPath& path : counted_) {
    if (!path.rows || path.is_branch || std::ranges::any_of(path.choice.used_conjuncts, is_used))
      continue;
    // The range of LIKE '%x' is the whole index, which says nothing about the condition.
    if (path.choice.unpredictable && *path.rows > table_rows_ / 2) continue;
    if (best == nullptr || *path.rows < *best->rows) best = &path;
  }
  if (best == nullptr) return 1;
  used->insert(best->choice.used_conjuncts.begin(), best->choice.used_conjuncts.end());
  return std::clamp(*best->rows, 1.0, table_rows_) / table_rows_;
}

void TablePaths::RecordAssumptions(const AccessChoice& chosen, bool weighs_all) const {
  if (table_.kind != TableKind::kBase) return;
  QueryBlock& block = *table_.block;
  const catalog::TableDef& table = *table_.table;
  const bool reads_only_key = chosen.path.index == 0 && table.indexes[0].parts.size() == 1 &&
                              !chosen.path.parts.empty() &&
                              chosen.used_conjuncts.size() == sargs_.size();
  const bool fits_any_size = (chosen.path.unique_point && !chosen.depends_on_tables) ||
                             (reads_only_key && disjunctions_.empty() && !HasOtherDecisions(block));
  if (!fits_any_size) block.assumptions.push_back({&table, nullptr, table_rows_});
  for (const CountedPath& path : counted_) {
    const bool is_chosen =
        !chosen.depends_on_tables &&
        (!chosen.path.branches.empty() || path.choice.path.index == chosen.path.index);
    if (weighs_all || is_chosen || chosen.path.IsFullScan())
      block.assumptions.push_back(
          {&table, context_.arena()->New<AccessPath>(path.choice.path), path.rows});
  }
}

}  // namespace sixfold::plan

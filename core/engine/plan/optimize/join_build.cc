// Builds the plan nodes for the chosen join order: scans, joins and the filters above outer joins.
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/access/estimates.h"
#include "core/engine/plan/optimize/access/match_access.h"
#include "core/engine/plan/optimize/condition_order.h"
#include "core/engine/plan/optimize/join_plan.h"
#include "core/engine/plan/optimize/keyed_tables.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/plan/physical/scans.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/format.h"

namespace sixfold::plan {

namespace {

/// Returns the type to which both operands of an equality are converted for hashing, if there is
/// one.
std::optional<types::DataType> HashKeyType(const Expression& a, const Expression& b) {
  if (HashComparable(a.type(), b.type())) return HashType(a.type(), b.type());
  for (const auto& [one, other] : {std::pair(&a, &b), std::pair(&b, &a)}) {
    const types::DataType& type = one->type();
    if (!other->type().IsString()) continue;
    if (type.IsInteger())
      return types::DataType{.id = types::TypeId::kDouble, .scale = types::kNotFixedScale};
    const bool decides_collation =
        one->coercibility() == 2 ? UsesColumnCollation(type, *other) : one->coercibility() == 0;
    if (type.IsString() && decides_collation)
      return types::DataType{.id = types::TypeId::kLongText, .collation = type.collation};
  }
  return std::nullopt;
}

EstimateId::Kind EstimateKindOf(const AccessChoice& access) {
  if (!access.path.branches.empty()) return EstimateId::kMergeRows;
  if (access.path.groups) return EstimateId::kSkipScanRows;
  return access.depends_on_tables ? EstimateId::kLookupRows : EstimateId::kScanRows;
}

}  // namespace

bool MatchHashKey(Expression* conjunct, const QueryBlock* block, TableMask left, TableMask right,
                  HashJoin::Key* key) {
  auto* call = dynamic_cast<FunctionCall*>(conjunct);
  if (call == nullptr || (call->def().name != "=" && call->def().name != "<=>")) return false;
  Expression* a = call->args()[0];
  Expression* b = call->args()[1];
  TableMask ma = TablesOf(a, block), mb = TablesOf(b, block);
  if ((ma & right) != 0) {
    std::swap(a, b);
    std::swap(ma, mb);
  }
  if (ma == 0 || (ma & ~left) != 0 || mb == 0 || (mb & ~right) != 0) return false;
  const std::optional<types::DataType> type = HashKeyType(*a, *b);
  if (!type) return false;
  key->left = a;
  key->right = b;
  key->type = *type;
  key->null_safe = call->def().name == "<=>";
  return true;
}

uint32_t TableRef::SlotOf(uint32_t column_ordinal) const {
  const auto at = std::lower_bound(used.begin(), used.end(), column_ordinal);
  CHECK(at != used.end() && *at == column_ordinal);
  return slot_begin + static_cast<uint32_t>(at - used.begin());
}

std::vector<Expression*> JoinPlanner::TakeLocalConditions(std::vector<Conjunct>* conjuncts,
                                                          TableMask mask, bool only_safe) {
  std::vector<Expression*> taken;
  for (Conjunct& conjunct : *conjuncts) {
    if (conjunct.applied || conjunct.is_volatile || conjunct.tables == 0) continue;
    if ((conjunct.tables & ~mask) != 0) continue;
    if (only_safe && !CannotFail(conjunct.expression)) continue;
    conjunct.applied = true;
    taken.push_back(conjunct.expression);
  }
  return taken;
}

void JoinPlanner::Explain(const Nest* nest, const Step& step, bool filtered) {
  const TableRef& table = *step.table;
  ExplainStep explain_row;
  explain_row.table = table.kind == TableKind::kDerived
                          ? fmt::format("<derived{}>", table.derived->select_number)
                          : table.alias;
  explain_row.rows = std::max(1.0, step.access.rows);
  explain_row.filtered = 100 * step.selectivity;
  explain_row.access = table.lookup_keys.empty() ? "ALL" : "ref";
  if (table.kind == TableKind::kBase) ExplainAccess(*table.table, step.access, nest, &explain_row);
  std::vector<std::string_view> extras;
  if (filtered) extras.push_back("Using where");
  if (step.is_sorted) extras.push_back("Using filesort");
  if (!table.lookup_keys.empty()) extras.push_back("Rematerialize");
  if (step.access.path.groups)
    extras.push_back(step.access.path.IsLooseScan() ? "Using index for group-by"
                                                    : "Using index for skip scan");
  else if (step.access.path.covering && explain_row.access != "ALL" && step.access.path.index != 0)
    extras.push_back("Using index");
  if (step.access.path.match != nullptr && step.access.path.ordered)
    extras.push_back(IsBooleanSearch(*step.access.path.match) ? "Ft_hints: no_ranking"
                                                              : "Ft_hints: sorted");
  if (step.hash && nest->steps.size() > 1 && &step != &nest->steps[0])
    extras.push_back("Using join buffer (hash join)");
  for (std::string_view extra : extras) {
    if (!explain_row.extra.empty()) explain_row.extra += "; ";
    explain_row.extra += extra;
  }
  block_->steps.push_back(std::move(explain_row));
}

ScanOutput JoinPlanner::OutputOf(const TableRef& table, std::vector<Expression*> filters) const {
  return {table.alias, table.used, table.slot_begin, block_->joined_width, std::move(filters)};
}

TableAccess JoinPlanner::AccessOf(const Step& step, const Step* previous) const {
  const TableRef& table = *step.table;
  TableAccess access;
  access.alias = table.alias;
  access.table = table.table;
  access.columns = table.used;
  access.slot_begin = table.slot_begin;
  access.width = block_->joined_width;
  access.stores = table.stores;
  access.lock = table.lock;
  access.wait = table.wait;
  const AccessPath& path = step.access.path;
  std::vector<TableAccess> branches(path.branches.size(), access);
  for (size_t i = 0; i < branches.size(); ++i) {
    branches[i].path = path.branches[i];
    if (path.is_intersection) branches[i].columns = RowKeyColumns(*table.table);
  }
  access.branches = std::move(branches);
  access.path = path;
  access.semi_consistent = table.semi_consistent;
  if (!optimized_ || path.is_intersection || path.match != nullptr || path.IsLooseScan())
    return access;
  const EstimateId rows{
      table, step.ends_at_limit ? EstimateId::kRowsUntilLimit : EstimateKindOf(step.access),
      path.index};
  access.expected = {.reads = previous == nullptr ? 1 : previous->joined_rows,
                     .rows_per_read = std::max(1.0, step.access.rows),
                     .rows_name = rows.Name()};
  if (previous != nullptr && previous->table != nullptr)
    access.expected.reads_name = EstimateId{*previous->table, EstimateId::kSelectivity}.Name();
  return access;
}

DerivedScan* JoinPlanner::BuildDerivedScan(const TableRef& table, std::vector<Expression*> filters,
                                           uint32_t state_id) {
  auto* scan = context_.arena()->New<DerivedScan>(table.derived->root,
                                                  static_cast<uint32_t>(table.columns.size()),
                                                  OutputOf(table, std::move(filters)), state_id);
  for (uint32_t i = 0; i < table.used.size(); i++) {
    const OutputColumn& column = table.columns[table.used[i]];
    if (column.type.id == types::TypeId::kDecimal && !column.has_unknown_size)
      scan->decimals.push_back({table.slot_begin + i, column.type.scale});
  }
  return scan;
}

const PlanNode* JoinPlanner::BuildLateralScan(const TableRef& table) {
  return BuildDerivedScan(table, {}, UINT32_MAX);
}

const PlanNode* JoinPlanner::BuildLeaf(const Step& step, std::vector<Expression*> filters) {
  TableRef& table = *step.table;
  Arena* arena = context_.arena();
  switch (table.kind) {
    case TableKind::kBase: {
      TableAccess access = AccessOf(step, nullptr);
      access.one_at_a_time = table.lock != txn::LockMode::kNone && block_->limit != nullptr;
      auto* scan = arena->New<TableScan>(std::move(access), std::move(filters));
      scan->estimated_rows = step.access.rows;
      scan->estimated_cost = step.access.cost;
      return scan;
    }
    case TableKind::kVirtual:
      return BuildVirtualScan(context_, table, OutputOf(table, std::move(filters)));
    case TableKind::kDerived: {
      // A recursion must be read row by row, so that its own LIMIT can end it.
      const bool again = block_->level > 0 && !table.derived->volatile_result &&
                         table.derived->root->kind != NodeKind::kRecursiveUnion;
      const bool keep = table.derived->outer_references.empty() && (again || table.shared);
      DerivedScan* scan =
          BuildDerivedScan(table, std::move(filters), keep ? table.temporary_id : UINT32_MAX);
      scan->estimated_rows = TableRows(context_, table);
      scan->estimated_cost = std::max(scan->estimated_rows, table.derived->root->estimated_cost);
      return scan;
    }
    case TableKind::kRecursive:
      return arena->New<WorkingScan>(OutputOf(table, std::move(filters)), table.temporary_id);
  }
  throw MakeError(ErrorCode::kNotSupportedYet, "this table");
}

const PlanNode* JoinPlanner::BuildStep(Nest* nest, size_t ordinal, const PlanNode* left,
                                       TableMask before) {
  Step& step = nest->steps[ordinal];
  Arena* arena = context_.arena();
  const bool outer = step.outer;
  auto& conjuncts = nest->ConjunctsOf(ordinal);
  const JoinKind kind =
      outer ? nest->outer_joins[nest->outer_join_of_step[ordinal]].kind : JoinKind::kInner;

  JoinLayout layout;
  layout.width = block_->joined_width;
  layout.left_begin = nest->slot_begin;
  layout.right_begin = step.table != nullptr ? step.table->slot_begin : step.nest->slot_begin;
  layout.right_end = step.table != nullptr ? step.table->slot_end : step.nest->slot_end;
  layout.left_end = layout.right_begin;

  std::vector<Expression*> lookup_keys;
  if (step.table != nullptr) lookup_keys = step.table->lookup_keys;
  bool lateral = step.table != nullptr && (step.table->lateral || !lookup_keys.empty());
  const bool indexed = step.table != nullptr && !step.hash && !lateral;
  const LeftRow* start = nullptr;
  const PlanNode* right = nullptr;
  if (step.table == nullptr && !step.hash) {
    start = arena->New<LeftRow>(layout);
    right = BuildLookup(step.nest, start, before);
  } else if (lateral) {
    right = BuildLateralScan(*step.table);
  } else if (optimized_ && step.table != nullptr && step.table->kind == TableKind::kVirtual) {
    VirtualScan* scan = BuildVirtualScan(
        context_, *step.table, OutputOf(*step.table, TakeLocalConditions(&conjuncts, step.mask)));
    lookup_keys = LookUpVirtualBy(context_, scan, FindJoinKeys(*step.table, conjuncts, before));
    lateral = !lookup_keys.empty();
    right = scan;
  } else if (!indexed) {
    // MySQL would use the lookup, and never evaluate a condition for a row without a match.
    right = step.table != nullptr
                ? BuildLeaf(step, TakeLocalConditions(&conjuncts, step.mask, step.has_lookup))
                : Build(step.nest);
  }
  if (!lookup_keys.empty()) step.hash = false;
  std::vector<HashJoin::Key> keys;
  if (step.hash && !lateral && optimized_) {
    for (Conjunct& conjunct : conjuncts) {
      HashJoin::Key key;
      if (conjunct.applied || conjunct.is_volatile) continue;
      if ((conjunct.tables & ~(before | step.mask)) != 0) continue;
      if (!MatchHashKey(conjunct.expression, block_, before, step.mask, &key)) continue;
      // A conversion to DOUBLE may make different numbers equal.
      conjunct.applied = HashComparable(key.left->type(), key.right->type());
      keys.push_back(key);
    }
  }
  std::vector<Expression*> conditions;
  for (Conjunct& conjunct : conjuncts) {
    if (conjunct.applied || (conjunct.tables & ~(before | step.mask)) != 0) continue;
    if (conjunct.is_volatile && !outer && ordinal + 1 < nest->steps.size()) continue;
    conjunct.applied = true;
    conditions.push_back(conjunct.expression);
  }
  if (step.table != nullptr) Explain(nest, step, !conditions.empty());
  layout.row_by_row = NeedsRowByRow(conditions, MayStopEarly());
  PlanNode* joined = nullptr;
  if (indexed) {
    joined = arena->New<IndexJoin>(
        left, AccessOf(step, ordinal == 0 ? nullptr : &nest->steps[ordinal - 1]), kind, layout,
        std::move(conditions));
  } else if (lateral || start != nullptr) {
    auto* loop = arena->New<LateralJoin>(left, right, kind, layout, std::move(conditions));
    loop->start = start;
    loop->keys = std::move(lookup_keys);
    joined = loop;
  } else {
    const bool reads_left_lazily =
        step.has_lookup && MayStopEarly() && NeedsRowByRow(block_->conditions, true);
    joined = arena->New<HashJoin>(left, right, kind, layout, std::move(keys), std::move(conditions),
                                  ordered_ || groups_in_order_ || reads_left_lazily);
  }
  joined->estimated_rows = step.joined_rows;
  joined->estimated_cost =
      left->estimated_cost + (right == nullptr ? left->estimated_rows * step.access.cost
                                               : right->estimated_cost + joined->estimated_rows);
  if (!outer) return joined;
  // Apply the WHERE conditions that must see the NULL-complemented rows.
  std::vector<Expression*> above;
  for (Conjunct& conjunct : nest->conjuncts) {
    if (conjunct.applied || conjunct.is_volatile || (conjunct.tables & ~(before | step.mask)) != 0)
      continue;
    conjunct.applied = true;
    above.push_back(conjunct.expression);
  }
  if (above.empty()) return joined;
  auto* filter = arena->New<Filter>(joined, above, nest->slot_begin, layout.right_end,
                                    NeedsRowByRow(above, MayStopEarly()));
  filter->estimated_cost = joined->estimated_cost;
  filter->estimated_rows = joined->estimated_rows;
  return filter;
}

const PlanNode* JoinPlanner::BuildSortOfFirst(const Nest& nest, const PlanNode* scan) {
  std::vector<SortColumn> columns;
  for (const QueryBlock::OrderColumn& order : block_->order_by) {
    const ColumnExpr* key = ColumnOf(block_->output[order.output], block_);
    columns.push_back({key->slot(), order.descending, key->type()});
  }
  const auto is_left = [](const Nest::OuterJoin& join) { return join.kind == JoinKind::kLeft; };
  const bool keeps_all_rows =
      nest.tables.size() == 1 && std::ranges::all_of(nest.outer_joins, is_left) &&
      std::ranges::all_of(nest.conjuncts, &Conjunct::applied) && !has_later_conditions_ &&
      !block_->distinct && block_->having.empty() && block_->offset == nullptr;
  auto* sort = context_.arena()->New<Sort>(scan, nest.steps[0].table->slot_end, std::move(columns),
                                           keeps_all_rows ? block_->limit : nullptr, nullptr);
  sort->estimated_rows = nest.steps[0].joined_rows;
  sort->estimated_cost = scan->estimated_cost;
  return sort;
}

const PlanNode* JoinPlanner::BuildFirst(Nest* nest) {
  const Step& first = nest->steps[0];
  std::vector<Expression*> filters = TakeLocalConditions(&nest->conjuncts, first.mask);
  if (first.is_sorted) return BuildSortOfFirst(*nest, BuildLeaf(first, std::move(filters)));
  const bool stops_early = MayStopEarly() && first.table->kind != TableKind::kVirtual;
  const auto late =
      std::ranges::find_if(filters, [&](Expression* e) { return NeedsRowByRow(e, stops_early); });
  // A locking read returns one row at a time anyway.
  if (late == filters.end() || first.table->lock != txn::LockMode::kNone ||
      first.access.path.unique_point)
    return BuildLeaf(first, std::move(filters));
  const PlanNode* scan = BuildLeaf(first, {filters.begin(), late});
  auto* filter =
      context_.arena()->New<Filter>(scan, std::vector(late, filters.end()), first.table->slot_begin,
                                    first.table->slot_end, /*each_row=*/true);
  filter->estimated_rows = scan->estimated_rows;
  filter->estimated_cost = scan->estimated_cost;
  return filter;
}

const PlanNode* JoinPlanner::Build(Nest* nest) {
  const Step& first = nest->steps[0];
  CHECK(first.table != nullptr);
  const PlanNode* root = nullptr;
  const size_t conditions_before = std::count_if(nest->conjuncts.begin(), nest->conjuncts.end(),
                                                 [](const Conjunct& c) { return !c.applied; });
  Explain(nest, first, conditions_before > 0);
  if (first.table->lateral) {
    // A lateral plan expects a row of this block as its outer row, even if that row is empty.
    const PlanNode* scan = BuildLateralScan(*first.table);
    JoinLayout layout;
    layout.width = block_->joined_width;
    layout.left_begin = layout.left_end = layout.right_begin = first.table->slot_begin;
    layout.right_end = first.table->slot_end;
    root = context_.arena()->New<LateralJoin>(context_.arena()->New<SingleRow>(), scan,
                                              JoinKind::kInner, layout,
                                              TakeLocalConditions(&nest->conjuncts, first.mask));
  } else {
    root = BuildFirst(nest);
  }
  TableMask before = first.mask;
  for (size_t s = 1; s < nest->steps.size(); s++) {
    root = BuildStep(nest, s, root, before);
    before |= nest->steps[s].mask;
  }
  return root;
}

}  // namespace sixfold::plan

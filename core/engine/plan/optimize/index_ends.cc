// Lets JoinPlanner compute MIN, MAX and DISTINCT from a few index entries: the first or last entry
// of the index, or of each group (see "Loose Index Scan" in the MySQL manual).
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/access/group_scans.h"
#include "core/engine/plan/optimize/condition_order.h"
#include "core/engine/plan/optimize/join_plan.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/txn/catalog/catalog_view.h"

namespace sixfold::plan {
namespace {

/// Returns the column of a MIN or MAX aggregate if an index has the same order, and otherwise null.
const ColumnExpr* MinMaxColumn(const Aggregate& aggregate, const QueryBlock* block) {
  if (aggregate.kind != AggregateKind::kMin && aggregate.kind != AggregateKind::kMax)
    return nullptr;
  const ColumnExpr* column = ColumnOf(aggregate.args[0], block);
  if (column == nullptr) return nullptr;
  // MIN and MAX compare ENUM and SET values as strings, but an index orders them by number.
  const types::TypeId type = column->type().id;
  return type == types::TypeId::kEnum || type == types::TypeId::kSet ? nullptr : column;
}

/// Returns the columns that determine the result of `block`, or nullopt if duplicate rows affect
/// it.
std::optional<DecidingColumns> DecidingColumnsOf(const QueryBlock* block) {
  DecidingColumns deciding;
  const auto add_all = [&](const std::vector<Expression*>& expressions) {
    return std::ranges::all_of(expressions, [&](Expression* e) {
      const ColumnExpr* column = ColumnOf(e, block);
      if (column != nullptr) deciding.each_value.insert(column->ordinal());
      return column != nullptr;
    });
  };
  if (!block->grouped) {
    const bool is_plain = block->distinct && block->windows.empty() && block->having.empty();
    return is_plain && add_all(block->output) ? std::optional(deciding) : std::nullopt;
  }
  if (!block->first_values.empty() || !add_all(block->group_by)) return std::nullopt;
  for (const Aggregate& aggregate : block->aggregates) {
    if (const ColumnExpr* column = MinMaxColumn(aggregate, block)) {
      const bool is_min = aggregate.kind == AggregateKind::kMin;
      (is_min ? deciding.least : deciding.greatest).insert(column->ordinal());
    } else if (!aggregate.distinct || !aggregate.order_by.empty() || !add_all(aggregate.args)) {
      return std::nullopt;
    }
  }
  return deciding;
}

bool CoversAllConjuncts(const AccessChoice& choice, size_t conjuncts) {
  const std::set<size_t> exact(choice.exact_conjuncts.begin(), choice.exact_conjuncts.end());
  return exact.size() == conjuncts && !choice.path.unique_point;
}

}  // namespace

/// MIN(c) or MAX(c) is at one end of an index range if each key part before c has a single value.
bool JoinPlanner::UseIndexForMinMax(Nest* nest) {
  if (!block_->single_group || block_->aggregates.size() != 1) return false;
  const ColumnExpr* column = MinMaxColumn(block_->aggregates[0], block_);
  if (column == nullptr) return false;
  Step& step = nest->steps[0];
  const catalog::TableDef& table = *step.table->table;
  const AccessRequest request = PathsOf(*step.table).Request(0);
  for (uint32_t i = 0; i < table.indexes.size(); i++) {
    if (!IndexAllowed(*step.table, i)) continue;
    AccessChoice choice = AccessThrough(request, i, false);
    if (!CoversAllConjuncts(choice, nest->conjuncts.size())) continue;
    const std::vector<catalog::KeyPart> parts = EntryParts(table, i);
    size_t at = 0;
    while (at < choice.path.parts.size() && choice.path.parts[at].single_value) at++;
    if (at >= parts.size() || parts[at].column != column->ordinal() ||
        parts[at].prefix_length != 0 || at + 1 < choice.path.parts.size())
      continue;
    if (at == choice.path.parts.size()) choice.path.parts.push_back(AccessTo(table, parts[at]));
    choice.path.parts[at].predicates.push_back({{.not_null = true}});
    choice.path.backward =
        (block_->aggregates[0].kind == AggregateKind::kMax) != parts[at].descending;
    choice.path.ordered = true;
    choice.rows = 1;
    step.access = std::move(choice);
    first_row_suffices_ = true;
    return true;
  }
  return false;
}

void JoinPlanner::UseMinMaxOrLooseScan(Nest* nest) {
  if (nest->steps.size() != 1 || nest->steps[0].table->kind != TableKind::kBase) return;
  if (!block_->grouped && !block_->distinct) return;
  if (UseIndexForMinMax(nest)) return;
  // A loose scan evaluates the conditions twice for the rows that it returns.
  if (!std::ranges::all_of(nest->conjuncts, CannotFail, &Conjunct::expression)) return;
  Step& step = nest->steps[0];
  if (const auto deciding = DecidingColumnsOf(block_))
    ConsiderLooseScan(PathsOf(*step.table).Request(0), *deciding, nest->conjuncts.size(),
                      &step.access);
}

}  // namespace sixfold::plan

// Lets JoinPlanner compute MIN, MAX and DISTINCT from a few index entries: the first or last entry
// of the index, or of each group (see "Loose Index Scan" in the MySQL manual).
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/join_plan.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/txn/catalog/catalog_view.h"

namespace sixfold::plan {
namespace {

/// For groups with fewer rows, a sequential read is faster than a seek.
constexpr double kRowsWorthSeeking = 32;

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

/// The columns that determine the result of a block that is not affected by duplicate rows. The
/// block needs every distinct value of some columns, and only the minimum or maximum of others.
struct DecidingColumns {
  std::set<uint32_t> each_value, least, greatest;

  /// Returns the columns for `block`, or nullopt if it is not such a block.
  static std::optional<DecidingColumns> Of(const QueryBlock* block) {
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

  /// Returns the loose scan of `index` with the shortest group prefix of at least `used_parts`
  /// parts. Returns nullopt if the index does not allow a loose scan.
  std::optional<GroupEnds> EndsIn(const catalog::TableDef& table, uint32_t index,
                                  size_t used_parts) const {
    GroupEnds ends;
    DecidingColumns missing = *this;
    for (const catalog::KeyPart& part : EntryParts(table, index)) {
      if (ends.columns.size() >= used_parts && missing.empty()) return ends;
      const catalog::ColumnDef& column = table.columns[part.column];
      if (part.descending || part.prefix_length != 0 || column.elements ||
          column.type.id == types::TypeId::kGeometry)
        return std::nullopt;
      const bool is_group_column = missing.each_value.erase(part.column) > 0;
      const bool wants_least = missing.least.erase(part.column) > 0;
      const bool wants_greatest = missing.greatest.erase(part.column) > 0;
      if (ends.columns.size() >= used_parts && missing.empty() && !is_group_column)
        return GroupEnds{ends.columns, part.column, wants_least, wants_greatest};
      ends.columns.push_back(part.column);
    }
    return missing.empty() ? std::optional(ends) : std::nullopt;
  }

  bool empty() const { return each_value.empty() && least.empty() && greatest.empty(); }
};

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
  const AccessRequest request = MakeAccessRequest(*step.table, nest->sargs, 0);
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

void JoinPlanner::UseLooseIndexScan(Nest* nest) {
  Step& step = nest->steps[0];
  const catalog::TableDef& table = *step.table->table;
  const std::optional<DecidingColumns> deciding = DecidingColumns::Of(block_);
  if (!deciding || step.table->lock != txn::LockMode::kNone || table.merge.active) return;
  const AccessRequest request = MakeAccessRequest(*step.table, nest->sargs, 0);
  for (uint32_t i = 0; i < table.indexes.size(); i++) {
    if (!IndexAllowed(*step.table, i) || table.indexes[i].kind == catalog::IndexKind::kFulltext)
      continue;
    AccessChoice choice = AccessThrough(request, i, false);
    if (!CoversAllConjuncts(choice, nest->conjuncts.size())) continue;
    choice.path.group_ends = deciding->EndsIn(table, i, choice.path.parts.size());
    if (!choice.path.group_ends) continue;
    const size_t parts = choice.path.group_ends->columns.size();
    if (parts > table.indexes[i].parts.size()) continue;
    const double rows_of_group =
        parts == 0 ? choice.rows : request.statistics->RowsPerKey(table, table.indexes[i], parts);
    if (rows_of_group < kRowsWorthSeeking) continue;
    choice.rows = std::max(1.0, choice.rows / rows_of_group);
    choice.cost = choice.rows * kRowsWorthSeeking / 2;
    choice.path.ordered = true;
    if (choice.cost < step.access.cost) step.access = std::move(choice);
  }
}

void JoinPlanner::UseMinMaxOrLooseScan(Nest* nest) {
  if (nest->steps.size() != 1 || nest->steps[0].table->kind != TableKind::kBase) return;
  if (!block_->grouped && !block_->distinct) return;
  if (!UseIndexForMinMax(nest)) UseLooseIndexScan(nest);
}

}  // namespace sixfold::plan

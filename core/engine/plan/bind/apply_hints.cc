#include "core/engine/plan/bind/apply_hints.h"

#include <algorithm>
#include <vector>

#include "core/engine/plan/optimizer_switch.h"
#include "core/engine/sql/ast/hints.h"

namespace sixfold::plan {
namespace {

using sql::HintKind;

/// Returns the existing indexes that the hint names, or all indexes if it names none.
std::vector<std::string> HintedIndexes(const sql::OptimizerHint& hint,
                                       const catalog::TableDef& table, PlanMemory* memory) {
  std::vector<std::string> indexes;
  for (const std::string_view name : hint.names) {
    if (table.FindIndex(name) != nullptr) {
      indexes.emplace_back(name);
      continue;
    }
    // Only pinned hints belong to no block.
    std::string warning = hint.block.empty()
                              ? fmt::format("Unresolved name `{}` `{}` for pinned {} hint",
                                            hint.table(), name, hint.type->name)
                              : sql::UnresolvedHintText(hint, name);
    // A subquery may be bound more than once.
    if (!std::ranges::contains(memory->unresolved_hints, warning))
      memory->unresolved_hints.push_back(std::move(warning));
  }
  if (!hint.names.empty()) return indexes;
  for (const catalog::IndexDef& index : table.indexes) indexes.push_back(index.name);
  return indexes;
}

void AddHinted(const sql::OptimizerHint& hint, const std::vector<std::string>& indexes,
               IndexHints* to) {
  std::vector<std::string>& list = hint.type->forbids() ? to->ignore : to->force;
  list.insert(list.end(), indexes.begin(), indexes.end());
}

/// Returns the block's tables for a name in FROM. A merged view can stand for several tables.
TableMask UnderlyingTables(const FromTable& table) {
  if (table.merged == nullptr) return table.ref->mask();
  TableMask tables = 0;
  for (const FromTable& inner : table.merged->scope->tables) tables |= UnderlyingTables(inner);
  return tables;
}

/// Returns sets of tables in the order in which the hint requires them to be joined.
std::vector<TableMask> HintedSequence(const sql::OptimizerHint& hint, const Scope& scope) {
  std::vector<TableMask> sequence;
  TableMask others = 0;
  for (const FromTable& table : scope.tables) others |= UnderlyingTables(table);
  for (const sql::HintedTable& named : hint.tables) {
    const auto table = std::ranges::find(scope.tables, named.alias, &FromTable::alias);
    if (table == scope.tables.end() || (!named.block.empty() && named.block != hint.block))
      continue;
    sequence.push_back(UnderlyingTables(*table));
    others &= ~sequence.back();
  }
  if (hint.type->kind == HintKind::kJoinPrefix) sequence.push_back(others);
  if (hint.type->kind == HintKind::kJoinSuffix) sequence.insert(sequence.begin(), others);
  return sequence;
}

/// Adds the ordering constraints of `sequence` to `tables`, unless they would form a cycle.
void RequireSequence(const std::vector<TableMask>& sequence, std::deque<TableRef>* tables) {
  std::vector<TableMask> after;
  for (const TableRef& table : *tables) after.push_back(table.after);
  TableMask earlier = 0;
  for (const TableMask group : sequence) {
    for (const TableRef& table : *tables) {
      if ((group & table.mask()) != 0) after[table.ordinal] |= earlier;
    }
    earlier |= group;
  }
  for (const TableRef& through : *tables) {  // Warshall's transitive closure
    for (TableMask& mask : after) {
      if ((mask & through.mask()) != 0) mask |= after[through.ordinal];
    }
  }
  const auto in_cycle = [&](const TableRef& table) {
    return (after[table.ordinal] & table.mask()) != 0;
  };
  if (std::ranges::any_of(*tables, in_cycle)) return;
  for (TableRef& table : *tables) table.after = after[table.ordinal];
}

}  // namespace

const sql::OptimizerHints* WithPinnedHints(const sql::OptimizerHints& pinned,
                                           const sql::OptimizerHints* written, Arena* arena) {
  if (written == nullptr) return &pinned;
  auto* both = arena->New<sql::OptimizerHints>();
  for (const sql::OptimizerHint& hint : pinned.all) both->all.Add(arena, hint);
  for (const sql::OptimizerHint& hint : written->all) {
    const auto replaces = [&](const sql::OptimizerHint& other) {
      return other.type->shape == sql::HintShape::kIndexes &&
             other.type->shape == hint.type->shape && other.table() == hint.table();
    };
    if (std::ranges::none_of(pinned.all, replaces)) both->all.Add(arena, hint);
  }
  return both;
}

void ApplyIndexHints(const sql::OptimizerHints& hints, TableRef* table, PlanMemory* memory) {
  IndexHints for_rows, for_order;
  bool hinted = false;
  for (const sql::OptimizerHint& hint : hints.all) {
    if (hint.table() != table->alias) continue;
    const std::vector<std::string> indexes = HintedIndexes(hint, *table->table, memory);
    const HintKind kind = hint.type->kind;
    if (kind == HintKind::kIndexMerge) table->allows_index_merge = !hint.type->forbids();
    if (kind == HintKind::kSkipScan) table->allows_skip_scan = !hint.type->forbids();
    const bool of_rows = kind == HintKind::kIndex || kind == HintKind::kJoinIndex;
    const bool of_order = kind == HintKind::kIndex || kind == HintKind::kOrderIndex;
    if (of_rows) AddHinted(hint, indexes, &for_rows);
    if (of_order) AddHinted(hint, indexes, &for_order);
    hinted |= (of_rows || of_order) && !indexes.empty();
  }
  if (!hinted) return;
  table->hints = std::move(for_rows);
  table->order_hints = std::move(for_order);
}

void ApplyOrderHints(const sql::OptimizerHints& hints, const Scope& scope, JoinNest* nest) {
  for (const sql::OptimizerHint& hint : hints.all) {
    if (hint.type->kind == HintKind::kJoinFixedOrder) nest->straight = true;
    if (hint.type->shape == sql::HintShape::kTableOrder)
      RequireSequence(HintedSequence(hint, scope), &scope.block->tables);
  }
}

bool HintsForbidMerge(const Scope& scope, std::string_view alias) {
  if (scope.specification == nullptr) return false;  // The target of a data change must be merged.
  const sql::OptimizerHint* hint = sql::FindHint(scope.hints, HintKind::kMerge, alias);
  return hint != nullptr && hint->type->forbids();
}

bool AllowsConditionPushdown(const Scope& scope, std::string_view alias, SessionContext& session) {
  const sql::OptimizerHint* hint = sql::FindHint(scope.hints, HintKind::kConditionPushdown, alias);
  return hint == nullptr ? IsConditionPushdownEnabled(session) : !hint->type->forbids();
}

bool HintsForbidSemiJoin(const sql::QuerySpecification& select) {
  if (sql::FindHint(select.hints, HintKind::kSubquery) != nullptr) return true;
  const sql::OptimizerHint* hint = sql::FindHint(select.hints, HintKind::kSemijoin);
  return hint != nullptr && hint->type->forbids() && hint->names.empty();
}

}  // namespace sixfold::plan

#include "core/engine/txn/state/statement_stack.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"

namespace sixfold::txn {
namespace {

/// Keeps `deltas` ordered by table, because a statement can change thousands of partitions.
void AddDelta(RowCountDeltas* deltas, TableId table, int64_t delta) {
  auto at = std::ranges::lower_bound(*deltas, table, {}, &RowCountDeltas::value_type::first);
  if (at == deltas->end() || at->first != table) at = deltas->emplace(at, table, 0);
  at->second += delta;
}

}  // namespace

void StatementStack::Begin(ChangeMark start) {
  CHECK(callers_.empty());
  only_plans_ = false;
  reads_for_changes_ = false;
  locks_reads_ = false;
  allows_dependencies_ = false;
  number_ = ++highest_number_;
  rollback_mark_ = start;
  row_deltas_.clear();
}

void StatementStack::BeginInner(ChangeMark start) {
  callers_.push_back({number_, rollback_mark_, reads_for_changes_, row_deltas_});
  number_ = ++highest_number_;
  rollback_mark_ = start;
}

void StatementStack::EndInner() {
  CHECK(!callers_.empty());
  number_ = callers_.back().number;
  rollback_mark_ = callers_.back().rollback_mark;
  reads_for_changes_ = callers_.back().reads_for_changes;
  callers_.pop_back();
}

void StatementStack::LimitRollbackMark(ChangeMark mark) {
  rollback_mark_.permanent = std::min(rollback_mark_.permanent, mark.permanent);
  rollback_mark_.temporary = std::min(rollback_mark_.temporary, mark.temporary);
  rollback_mark_.binlog = std::min(rollback_mark_.binlog, mark.binlog);
}

void StatementStack::AddRowDelta(TableId table, int64_t delta) {
  AddDelta(&row_deltas_, table, delta);
}

void StatementStack::FlushRowDeltas(RowCountDeltas* totals) {
  for (const auto& [table, delta] : row_deltas_) AddDelta(totals, table, delta);
  row_deltas_.clear();
}

void StatementStack::DiscardInnerRowDeltas() {
  CHECK(!callers_.empty());
  row_deltas_ = std::move(callers_.back().row_deltas);
}

}  // namespace sixfold::txn

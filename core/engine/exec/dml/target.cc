#include "core/engine/exec/dml/target.h"

#include <algorithm>

#include "core/engine/plan/bind/state/scope_tables.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/as_of_target.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {

void MakeTarget(Binder& binder, TableRef* ref) {
  if (ref->table->as_of) throw sql::AsOfTargetError(ref->alias);
  for (PlanMemory::UsedTable& used : binder.memory().used_tables) {
    const bool named = !used.is_past && (used.alias.empty() || used.alias == ref->alias);
    if (named && used.schema == ref->schema && used.name == ref->name) used.writes = true;
  }
  ref->lock = txn::LockMode::kExclusive;
  ref->read_all = true;
  plan::RowKeyColumn(ref);
}

void OutputTarget(Binder& binder, QueryBlock* block, ChangeTarget* target) {
  target->begin = static_cast<uint32_t>(block->output.size());
  for (uint32_t c = 0; c < target->output_width(); c++)
    block->output.push_back(binder.names().NewColumn(target->ref, c));
}

bool IsNullComplemented(const ChangeTarget& target, const types::Value* row) {
  if (target.table->implicit_row_id) return row[target.width()].is_null();
  return row[target.table->indexes[0].parts[0].column].is_null();
}

void AppendRowIdentity(const ChangeTarget& target, const types::Value* row, std::string* key) {
  auto append = [key](const types::Value& value) {
    if (value.kind() == types::ValueKind::kDecimal) {
      key->append(value.decimal().ToString()).push_back('\0');
    } else if (HasBytes(value)) {
      const auto size = static_cast<uint32_t>(value.bytes().size());
      key->append(reinterpret_cast<const char*>(&size), sizeof size).append(value.bytes());
    } else {
      const int64_t bits = value.int_value();
      key->append(reinterpret_cast<const char*>(&bits), sizeof bits);
    }
  };
  if (target.table->implicit_row_id) return append(row[target.width()]);
  for (const catalog::KeyPart& part : target.table->indexes[0].parts) append(row[part.column]);
}

void RejectReadsOfTarget(Binder& binder, const catalog::TableDef& table,
                         const NamedTarget& target) {
  const catalog::ViewDef* view = target.view;
  for (const plan::SubqueryTableRead& read : binder.tables().read_by_subqueries()) {
    if (read.table != table.id.value()) continue;
    if (!target.only_alias.empty() && read.alias != target.only_alias) continue;
    const bool same_view = view != nullptr && read.view != nullptr &&
                           view->name == read.view->name && view->schema == read.view->schema;
    if (same_view || (view == nullptr && read.view == nullptr))
      throw MakeError(ErrorCode::kUpdateTableUsed, target.called);
    throw MakeError(ErrorCode::kViewPreventUpdate,
                    read.view != nullptr ? read.called : target.called, target.operation,
                    target.called);
  }
}

void CheckLimitWithoutKey(SessionContext& session, std::string_view view,
                          std::string_view statement) {
  if (view.empty()) return;
  if (session.UnsignedVariable("updatable_views_with_limit") == 0)
    throw MakeError(ErrorCode::kNonUpdatableTable, view, statement);
  session.diagnostics().Note(ErrorCode::kWarnViewWithoutKey);
}

size_t JoinPosition(const QueryBlock& block, const TableRef& table) {
  return std::ranges::find(block.steps, table.alias, &ExplainStep::table) - block.steps.begin();
}

}  // namespace sixfold::exec

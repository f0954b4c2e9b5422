// Target tables of UPDATE and DELETE: which columns of the statement's query hold a target's row.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "core/exec/plan_names.h"
#include "core/plan/bind/binder.h"
#include "core/plan/expression/execution.h"

namespace sixfold::txn {
class TableWriter;
}

namespace sixfold::exec {

/// A table whose rows change; its full row stands at columns [begin, begin + column count) of the
/// query's output, then, for tables without a key, the row id.
struct ChangeTarget {
  TableRef* ref = nullptr;
  catalog::TablePtr table;
  uint32_t begin = 0;

  uint32_t width() const { return static_cast<uint32_t>(table->columns.size()); }
  uint32_t output_width() const { return width() + (table->implicit_row_id ? 1 : 0); }
  /// Of a row with output_width() values; NULL where the table has a key.
  types::Value RowIdOf(std::span<const types::Value> full) const {
    return table->implicit_row_id ? full[width()] : types::Value::Null();
  }
};

/// Makes the table's rows be read whole and locked; adds the row id's pseudo column.
void MakeTarget(Binder& binder, TableRef* ref);
/// Appends the target's columns to the block's output.
void OutputTarget(Binder& binder, QueryBlock* block, ChangeTarget* target);
/// The row of an outer join that was not there.
bool IsNullComplemented(const ChangeTarget& target, const types::Value* row);
/// Bytes that are the same for the same row of the target.
void AppendRowIdentity(const ChangeTarget& target, const types::Value* row, std::string* key);

/// A target as the statement has it, for messages.
struct NamedTarget {
  std::string_view operation;     // "UPDATE"
  std::string_view called;        // there
  const catalog::ViewDef* view;   // it is changed through; null: none
  std::string_view only_as = {};  // only what reads the table by this alias is refused
};
/// 1093, or 1443 where a view is in between: a subquery reads, in place, the table that the
/// statement changes.
void RefuseReadsOfTarget(const Binder& binder, const catalog::TableDef& table,
                         const NamedTarget& target);

/// sql_safe_updates: 1175 where a statement on one table has neither LIMIT nor a condition that a
/// key serves.
void RequireKeyInSafeMode(SessionContext& session, const QueryBlock& block);

/// A statement with LIMIT through a view that lacks the table's key: a note, or 1288 where
/// updatable_views_with_limit is off. `view`: its name in the statement; "": there is none.
void CheckLimitWithoutKey(SessionContext& session, std::string_view view,
                          std::string_view statement);

std::unique_ptr<txn::TableWriter> NewTargetWriter(const ChangeTarget& target, Execution& execution);

}  // namespace sixfold::exec

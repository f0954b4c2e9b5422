#include "core/engine/exec/ddl/table/timestamp_defaults.h"

#include <algorithm>

#include "core/engine/exec/ddl/table/default_value.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/expression.h"

namespace sixfold::exec {

bool HasImplicitAttributes(SessionContext& session, const catalog::ColumnDef& column) {
  return column.type.id == types::TypeId::kTimestamp &&
         session.UnsignedVariable("explicit_defaults_for_timestamp") == 0;
}

void AddImplicitDefault(SessionContext& session, const catalog::TableDef& table,
                        catalog::ColumnDef* column) {
  if (!HasImplicitAttributes(session, *column) || column->type.nullable || column->generated ||
      column->default_literal || column->default_expression)
    return;
  const auto first = std::ranges::find(table.columns, types::TypeId::kTimestamp,
                                       [](const catalog::ColumnDef& one) { return one.type.id; });
  if (&*first == column && !column->on_update) {
    column->default_expression = column->on_update = CurrentTimestampText(column->type.scale);
    return;
  }
  sql::Literal zero;
  zero.type = sql::LiteralType::kString;
  zero.text = "0000-00-00 00:00:00";
  column->default_literal = CanonicalDefault(session, zero, *column);
}

}  // namespace sixfold::exec

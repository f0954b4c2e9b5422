#include "core/engine/exec/ddl/alter/added_columns.h"

#include "core/engine/plan/session_context.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::exec {
namespace {

using types::TypeId;

bool IsNewWithoutValue(const catalog::ColumnDef& column) {
  return column.storage_id == 0 && !column.type.nullable && !column.default_literal &&
         !column.default_expression && !column.generated;
}

bool HasRows(SessionContext& session, const catalog::TablePtr& table) {
  constexpr uint32_t kAnyColumn[] = {0};
  txn::ScanRequest request;
  request.columns = kAnyColumn;
  request.lock = txn::LockMode::kShared;  // Reads the latest rows rather than a snapshot.
  const auto reader = session.transaction().NewReader(table);
  reader->Open(request);
  types::RowBatch batch(1, 1);
  return reader->Next(&batch);
}

}  // namespace

void RequireValuesForRows(SessionContext& session, const Alteration& change) {
  const bool refuses_zero = (session.sql_mode() & types::kSqlModeStrict) != 0 &&
                            (session.sql_mode() & types::kSqlModeNoZeroDate) != 0;
  for (const catalog::ColumnDef& column : change.next.columns) {
    const TypeId id = column.type.id;
    const bool is_date = id == TypeId::kDate || id == TypeId::kDatetime;
    const bool has_no_zero = id == TypeId::kGeometry || (is_date && refuses_zero);
    if (!has_no_zero || !IsNewWithoutValue(column) || !HasRows(session, change.table)) continue;
    if (!is_date) throw MakeError(ErrorCode::kInvalidUseOfNull);
    const bool day = id == TypeId::kDate;
    throw SqlError(ErrorCode::kTruncatedWrongValue, "22007",
                   FormatError(ErrorCode::kTruncatedWrongValueForField, day ? "date" : "datetime",
                               day ? "0000-00-00" : "0000-00-00 00:00:00", column.name, 1));
  }
}

}  // namespace sixfold::exec

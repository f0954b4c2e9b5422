// Converts a column's literal default to its canonical text, and that text back to a value.
#pragma once

#include <string>

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/sql/ast/expression.h"
#include "core/engine/types/store.h"
#include "core/engine/types/value.h"

namespace sixfold {
class Arena;
}

namespace sixfold::exec {

/// Returns the context for converting the constants in a definition, with the session's SQL mode
/// and time zone. Warnings go to `diagnostics`, and values are allocated in `arena`.
types::StoreContext StoreContextForDefinition(SessionContext& session,
                                              types::Diagnostics* diagnostics, Arena* arena);

/// Converts the DEFAULT literal to the column's type and returns its text as the catalog stores it.
/// Throws ER_INVALID_DEFAULT (1067) if the literal is not valid for the column.
std::string CanonicalDefault(SessionContext& session, const sql::Expression& literal,
                             const catalog::ColumnDef& column);

/// Returns the stored text of a current-time default with the given fractional seconds precision,
/// for example "CURRENT_TIMESTAMP" or "CURRENT_TIMESTAMP(3)".
std::string CurrentTimestampText(uint64_t digits);

/// Returns the value for a row that has none for `column`, as in ALTER TABLE ... ADD COLUMN. This
/// is the column's default if it has one, NULL if it is nullable, and otherwise the type's zero
/// value. Throws ER_NOT_SUPPORTED_YET (1235) for a DEFAULT expression other than CURRENT_TIMESTAMP;
/// RowCompletion evaluates those.
types::Value ValueForExistingRows(SessionContext& session, const catalog::ColumnDef& column,
                                  Arena* arena);

}  // namespace sixfold::exec

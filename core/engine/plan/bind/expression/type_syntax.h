// Converts the target type of CAST from its syntax to a DataType.
#pragma once

#include "core/engine/sql/ast/expression.h"
#include "core/engine/types/data_type.h"

namespace sixfold::plan {

class SessionContext;

/// Returns the result type of CAST(... AS syntax). Throws SqlError if the type is invalid or not
/// supported, which includes ARRAY.
types::DataType CastType(const sql::TypeSyntax& syntax, SessionContext& session);
/// Returns the element type of CAST(... AS type ARRAY), which is allowed only in a key part. Throws
/// ER_NOT_SUPPORTED_YET (1235) if a multi-valued index cannot hold that type.
types::DataType ElementType(const sql::TypeSyntax& syntax, SessionContext& session);

}  // namespace sixfold::plan

// Types as written in CAST.
#pragma once

#include "core/sql/ast/expression.h"
#include "core/types/data_type.h"

namespace sixfold::plan {

class SessionContext;

types::DataType CastType(const sql::TypeSyntax& syntax, SessionContext& session);
/// Of the elements of CAST(… AS type ARRAY), which only a key part may be.
types::DataType ElementType(const sql::TypeSyntax& syntax, SessionContext& session);

}  // namespace sixfold::plan

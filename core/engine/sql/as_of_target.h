// Defines the error for a statement that changes a table which it reads AS OF TIMESTAMP. The parser
// raises it for the single-table forms of UPDATE and DELETE, and the executor for the others.
#pragma once

#include <string_view>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {

/// Returns ER_NON_UPDATABLE_TABLE (1288) for the table with this name or alias.
inline SqlError AsOfTargetError(std::string_view table) {
  return {ErrorCode::kNonUpdatableTable, "HY000",
          fmt::format("The target table {} is not updatable because it is read AS OF TIMESTAMP",
                      table)};
}

}  // namespace sixfold::sql

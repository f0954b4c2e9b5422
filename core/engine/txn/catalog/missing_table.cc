#include "core/engine/txn/catalog/missing_table.h"

#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::txn {

void ThrowMissingTable(CatalogView& catalog, std::string_view schema, std::string_view table) {
  if (EqualNames(schema, "information_schema"))
    throw MakeError(ErrorCode::kUnknownTable, UpperName(table), "information_schema");
  const bool is_virtual = EqualNames(schema, "performance_schema") || EqualNames(schema, "sys");
  if (!is_virtual && catalog.FindSchema(schema) == nullptr)
    throw MakeError(ErrorCode::kBadDbError, schema);
  throw MakeError(ErrorCode::kNoSuchTable, schema, table);
}

}  // namespace sixfold::txn

// Recognizes the primary key that sql_generate_invisible_primary_key adds to a table. See
// "Generated Invisible Primary Keys" in MySQL's manual.
#pragma once

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/names.h"

namespace sixfold::catalog {

/// Returns true if the first column and the first index of `table` are such a key. As in MySQL,
/// this depends only on the definition, and not on how the table was created.
inline bool HasGeneratedPrimaryKey(const TableDef& table) {
  if (table.implicit_row_id || table.columns.empty() || table.indexes.empty()) return false;
  const ColumnDef& first = table.columns[0];
  return first.invisible && first.auto_increment && first.type.id == types::TypeId::kBigInt &&
         first.type.is_unsigned && EqualNames(first.name, "my_row_id") &&
         table.indexes[0].kind == IndexKind::kPrimary && table.indexes[0].parts[0].column == 0;
}

}  // namespace sixfold::catalog

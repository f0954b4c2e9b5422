// What MySQL asks of the columns of a table's own foreign keys. Most of it comes from this: an
// action writes a child's row without evaluating any expression of its definition.
#pragma once

#include "core/catalog/definitions.h"

namespace sixfold::exec {

/// Throws 1060, 1170, 1215, 1830, 3104, 3733, 3823.
void CheckForeignKeyColumns(const catalog::TableDef& table);

}  // namespace sixfold::exec

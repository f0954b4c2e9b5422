// Enforces MySQL's restrictions on the child columns of a foreign key. Most of them exist because a
// referential action updates a child row without evaluating the expressions in its table's
// definition.
#pragma once

#include "core/engine/catalog/definitions.h"

namespace sixfold::exec {

/// Validates the columns of the table's own foreign keys. Throws:
/// - ER_DUP_FIELDNAME (1060) if a key lists a column twice;
/// - ER_BLOB_KEY_WITHOUT_LENGTH (1170) for a BLOB or TEXT column;
/// - ER_FK_CANNOT_USE_VIRTUAL_COLUMN (3733) for a VIRTUAL column;
/// - ER_FK_COLUMN_NOT_NULL (1830) for SET NULL on a NOT NULL column;
/// - ER_WRONG_FK_OPTION_FOR_GENERATED_COLUMN (3104) if an action would write a generated column;
/// - ER_CHECK_CONSTRAINT_CLAUSE_USING_FK_REFER_ACTION_COLUMN (3823) if an action would write a
///   column that a CHECK constraint references;
/// - ER_CANNOT_ADD_FOREIGN (1215) for CASCADE or SET NULL on a base column of a STORED column.
void CheckForeignKeyColumns(const catalog::TableDef& table);

}  // namespace sixfold::exec

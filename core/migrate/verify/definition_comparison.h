// Compares two definitions of a table, which can come from servers that print them differently.
//
// A difference in the columns, their types, collations and constant defaults, in the indexes, the
// foreign keys or the list of partitions is an error. A difference in an expression is a warning,
// because servers rewrite expressions in their own ways. Comments, table options and the names of
// keys are not compared.
#pragma once

#include "core/migrate/definitions.h"

namespace sixfold::migrate {

struct DefinitionDifferences {
  std::string error, warning;  // Empty if there is none.
  bool has_comparable_rows = false;
};

DefinitionDifferences CompareDefinitions(const Table& source, const Table& target);

}  // namespace sixfold::migrate

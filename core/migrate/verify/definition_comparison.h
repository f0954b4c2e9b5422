// Compares two definitions of a table, which can come from servers that print them differently.
//
// A difference in the columns, their types, collations and constant defaults, in the indexes, the
// foreign keys or the list of partitions is an error. A difference in an expression is a warning,
// because servers rewrite expressions in their own ways. Comments, table options and the names of
// keys are not compared.
//
// A server drops the index that it created for a foreign key once another index can replace it. The
// source does not reveal which indexes those are, so a copy keeps them. That is a warning too.
#pragma once

#include "core/migrate/definitions.h"

namespace sixfold::migrate {

struct DefinitionDifferences {
  std::string error;  // Empty if there is none.
  std::vector<std::string> warnings;
  bool has_comparable_rows = false;
};

DefinitionDifferences CompareDefinitions(const Table& source, const Table& target);

}  // namespace sixfold::migrate

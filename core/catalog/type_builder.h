// From a type as written (TypeSyntax) to a DataType: default lengths, limits, character sets and
// collations as MySQL 8.0 fills them in. Used for columns and for CAST.
#pragma once

#include <string_view>

#include "core/sql/ast/expression.h"
#include "core/types/data_type.h"

namespace sixfold::types {
class Diagnostics;
}

namespace sixfold::catalog {

struct TypeContext {
  std::string_view column;                      // named in errors
  const types::Collation* collation = nullptr;  // of strings that name none
  /// Takes a note of labels named twice and of a VARCHAR that has to be a TEXT, which are errors
  /// otherwise (null).
  types::Diagnostics* notes = nullptr;
};

/// Throws 1074, 1097, 1115, 1253, 1273, 1291, 1367, 1425, 1426, 1427, 1439, 3013.
types::DataType BuildType(const sql::TypeSyntax& syntax, const TypeContext& context);

/// CONVERT TO CHARACTER SET: a TEXT type becomes the one that holds as many characters as before.
void ConvertTextType(const types::Collation* to, types::DataType* type);

/// The collation that CHARACTER SET and COLLATE (either may be "") ask for; `otherwise` without
/// both.
const types::Collation* ResolveCollation(std::string_view charset, std::string_view collation,
                                         const types::Collation* otherwise);

}  // namespace sixfold::catalog

// Builds a DataType from a parsed type (TypeSyntax), for column definitions and for CAST. It
// applies MySQL 8.0's limits and its default lengths, character sets and collations.
#pragma once

#include <string_view>

#include "core/engine/sql/ast/expression.h"
#include "core/engine/types/data_type.h"

namespace sixfold::types {
class Diagnostics;
}

namespace sixfold::catalog {

/// The information that BuildType() needs from the surrounding statement.
struct TypeContext {
  std::string_view column;                      // The column name for error messages.
  const types::Collation* collation = nullptr;  // The default collation for string types.
  /// If not null, receives a note for a duplicate ENUM or SET member and for an overlong VARCHAR,
  /// which is converted to TEXT. If null, both are errors.
  types::Diagnostics* notes = nullptr;
};

/// Returns the type that `syntax` describes. Throws:
/// - ER_WRONG_FIELD_SPEC (1063), ER_TOO_BIG_FIELDLENGTH (1074), ER_TOO_BIG_SCALE (1425),
///   ER_TOO_BIG_PRECISION (1426), ER_M_BIGGER_THAN_D (1427), ER_TOO_BIG_DISPLAYWIDTH (1439) or
///   ER_INVALID_FIELD_SIZE (3013) for an invalid length, precision or scale;
/// - ER_TOO_BIG_SET (1097), ER_DUPLICATED_VALUE_IN_TYPE (1291) or ER_ILLEGAL_VALUE_FOR_TYPE (1367)
///   for invalid ENUM or SET members;
/// - the errors of ResolveCollation().
types::DataType BuildType(const sql::TypeSyntax& syntax, const TypeContext& context);

/// Changes the collation of a string type for CONVERT TO CHARACTER SET. A TEXT type is widened if
/// necessary, so that it holds as many characters as before.
void ConvertTextType(const types::Collation* to, types::DataType* type);

/// Returns the collation selected by CHARACTER SET and COLLATE clauses. Either name may be empty;
/// if both are, returns `otherwise`. Throws ER_UNKNOWN_CHARACTER_SET (1115),
/// ER_COLLATION_CHARSET_MISMATCH (1253) or ER_UNKNOWN_COLLATION (1273).
const types::Collation* ResolveCollation(std::string_view charset, std::string_view collation,
                                         const types::Collation* otherwise);

}  // namespace sixfold::catalog

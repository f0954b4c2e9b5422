// Compares, hashes and converts values of known types for joins, grouping and sorting.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "core/engine/types/convert.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::types {

/// Compares two values of the same type and returns a negative number, zero or a positive number.
/// NULL sorts first, and strings use the type's collation.
int CompareValues(const Value& a, const Value& b, const DataType& type);

/// Returns true if values of the two types can be compared by converting both to HashType().
bool HashComparable(const DataType& a, const DataType& b);
/// Returns the common type in which values of the two types are hashed. Requires HashComparable().
DataType HashType(const DataType& a, const DataType& b);

/// Returns the type of a column of a set operation or of VALUES that has inputs of both types.
DataType UnionType(const DataType& a, const DataType& b);

/// Returns the value as a key for DISTINCT, GROUP BY and set operations. A decimal is rounded to
/// the scale of its type, because a division leaves digits beyond that scale, and two values that
/// print the same must belong to the same group.
Value AsKey(const Value& value, const DataType& type, Arena* arena);

/// Returns true if the value counts as true in a condition. NULL does not. Adds no warnings.
bool IsTrue(const Value& value);
/// Converts an argument of LIMIT, NTILE or a similar construct to a count. Returns 0 for NULL and
/// for negative numbers.
uint64_t ToCount(const Value& value);

/// Returns true if the value points to memory outside itself.
inline bool HasBytes(const Value& value) {
  return value.kind() == ValueKind::kString || value.kind() == ValueKind::kDecimal ||
         value.kind() == ValueKind::kJson;
}
/// Returns a value that stays valid as long as `arena`, copying its bytes there if it has any.
inline Value RetainValue(const Value& value, Arena* arena) {
  return HasBytes(value) ? CopyValue(value, arena) : value;
}

}  // namespace sixfold::types

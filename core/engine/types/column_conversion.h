// Converts the value of one column for storage in another column.
//
// MySQL has three sets of conversion rules. StoreValue() (store.h) implements those for the value
// of an expression. The two functions here implement those for ALTER TABLE and for the assignment
// of a column. For example, ENUM('0', '1') stores the expression 1 as its first member, '0', but
// ALTER TABLE converts the integer 1 to the member '1'.
//
// Source: the observed behavior of MySQL 8.0, which
// test/integration/differential/column_conversions.py compares for every pair of types.
#pragma once

#include <string_view>

#include "core/engine/types/store.h"

namespace sixfold::types {

/// Converts a value when ALTER TABLE changes the type of its column. The requirements and errors
/// are those of StoreValue().
///
/// The value is first read in the form that the new type prefers, and then stored:
/// - as a decimal for DECIMAL;
/// - as an integer if either type is BIT, or for an integer type if the value is not a string;
/// - as text for a string, ENUM, SET or JSON type, and for a temporal type if the value is a
///   number.
Value ConvertAlteredValue(const Value& value, const DataType& from, const DataType& to,
                          std::string_view column, const StoreContext& context);

/// Converts the value of a column that is assigned to another column, as in UPDATE ... SET a = b or
/// INSERT ... SELECT b. The requirements and errors are those of StoreValue().
Value StoreColumnValue(const Value& value, const DataType& from, const DataType& to,
                       std::string_view column, const StoreContext& context);

}  // namespace sixfold::types

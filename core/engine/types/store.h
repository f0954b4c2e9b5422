// Converts a value for storage in a column, as INSERT, UPDATE and LOAD DATA do, and raises the
// errors of strict mode.
//
// The result is within the range of the column's type, rounded to its scale, and in its character
// set. CHAR values have no trailing spaces, BINARY values are padded with zero bytes, and TIMESTAMP
// values are in UTC.
#pragma once

#include <string_view>

#include "core/engine/types/convert.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::types {

/// The statement state that StoreValue() depends on.
struct StoreContext {
  /// Its `diagnostics` and `arena` must not be null. Messages report `diagnostics->row()`.
  ConversionContext conversion;
  std::string_view table;  // The table name for error messages. It may be empty.
  /// True for INSERT IGNORE and similar statements, which downgrade errors to warnings.
  bool ignore = false;
  /// True if strict mode is on but invalid values are adjusted with a warning. STRICT_TRANS_TABLES
  /// does this after the first row inserted into a table that names a nontransactional engine.
  bool adjusts_invalid_values = false;

  /// Returns true if an invalid value causes an error rather than a warning.
  bool IsStrict() const;
};

/// Converts `value` from type `from` to the column type `to`. The value must not be NULL; the
/// caller checks nullability. If the value does not fit, throws SqlError in strict mode, and
/// otherwise adds a warning and returns the nearest valid value. Invalid JSON and geometry values
/// throw in every mode. The result may point to the bytes of `value`.
Value StoreValue(const Value& value, const DataType& from, const DataType& to,
                 std::string_view column, const StoreContext& context);

/// Returns MySQL's implicit default for a NOT NULL column without a default value, such as 0, the
/// empty string or the zero date.
Value ImplicitDefault(const DataType& type, Arena* arena);

/// Returns the first six bytes of an invalid string for an error message, with unprintable bytes
/// escaped, as in "\xFFab".
std::string HexEscaped(std::string_view bytes);

}  // namespace sixfold::types

// Computes the common result type of several expressions, as for CASE, COALESCE and UNION, and
// converts values to that type.
#pragma once

#include <span>

#include "core/engine/types/convert.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::types {

/// Returns the common type by MySQL's rules. The NULL type affects only nullability. A string
/// result takes the collation of the first string operand, or the binary collation if an operand
/// has it; a caller that aggregates collations overwrites it afterwards.
DataType CommonType(std::span<const DataType* const> types);
DataType CommonType(const DataType& a, const DataType& b);

/// Converts a value to the type `to`. A value that cannot be converted yields a warning and the
/// nearest valid value, or NULL if `to` is temporal. A string is converted to the character set of
/// `to` but is not truncated to its length.
Value ConvertToType(const Value& value, const DataType& from, const DataType& to,
                    const ConversionContext& context);
/// Returns false if every value of type `from` is already a valid value of type `to`.
bool NeedsConversion(const DataType& from, const DataType& to);

/// Returns the maximum number of digits before the decimal point in values of the type.
int IntegerDigitsOf(const DataType& type);
/// Returns the number of digits after the decimal point, or 31 if it is not fixed.
int ScaleOf(const DataType& type);
/// Returns the maximum number of characters in the text of a value of the type.
uint64_t TextLengthOf(const DataType& type);

}  // namespace sixfold::types

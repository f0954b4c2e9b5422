// Compares and hashes values, following MySQL's rules for operands of different types. The
// comparison functions return a negative number, zero or a positive number if the first value is
// less than, equal to or greater than the second.
#pragma once

#include <cstdint>

#include "core/engine/types/convert.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::types {

/// The type to which both operands are converted for a comparison.
enum class CompareKind : uint8_t { kInteger, kDecimal, kDouble, kString, kDatetime, kTime, kJson };

/// Returns how values of the two types are compared.
/// - JSON and any other type are compared as JSON.
/// - Two strings are compared as strings, two integers as integers, and other exact numbers as
///   decimals.
/// - A temporal value and a number are compared as doubles. A caller that knows one of them to be
///   constant may use kDatetime instead.
/// - A temporal value and any other type are compared as temporal values.
/// - All other combinations are compared as doubles.
CompareKind CompareKindOf(const DataType& a, const DataType& b);

/// Compares two non-NULL values as `kind`. For kString, both are converted to the character set of
/// `collation` and compared under it. If a string is not a valid date, throws ER_WRONG_VALUE (1525)
/// when `strict_dates` is true, and otherwise adds a warning.
int CompareAs(CompareKind kind, const Value& a, const DataType& a_type, const Value& b,
              const DataType& b_type, const Collation* collation, const ConversionContext& context,
              bool strict_dates = false);

/// Compares two values of the same type. NULL sorts first.
int CompareSameType(const Value& a, const Value& b, const DataType& type);
/// Returns a hash of the value. Values that are equal under CompareSameType() have the same hash.
uint64_t HashOf(const Value& value, const DataType& type);

/// Compares two integers, each of which may be signed or unsigned.
int CompareIntegers(Integer a, Integer b);

}  // namespace sixfold::types

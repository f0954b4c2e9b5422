// Formats values as text, in the form that the text protocol sends and that CONCAT() sees.
#pragma once

#include <string>

#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::types {

class TimeZone;

/// The scale that selects as many decimal places as the value needs.
inline constexpr int kNotFixedScale = 31;
/// The number of significant digits in the text of a FLOAT.
inline constexpr int kFloatDigits = 6;

/// Appends a double. If `scale` is below kNotFixedScale, rounds to that many decimal places.
/// Otherwise appends the shortest text that parses back to the same double, with an exponent if the
/// decimal point would be more than 15 positions from the first digit.
void AppendDouble(double value, int scale, std::string* out);
/// Appends a double rounded to `digits` significant digits. Uses an exponent if the plain form is
/// longer than `width` characters.
void AppendDoubleWithDigits(double value, int digits, size_t width, std::string* out);
/// Appends a FLOAT. It behaves like AppendDouble(), but prints at most six significant digits if
/// the scale is not fixed.
void AppendFloat(double value, int scale, std::string* out);

/// Appends the text of a non-NULL value. Strings stay in the character set of their type; numbers
/// and temporal values are ASCII. A TIMESTAMP is converted to `zone`, and a BIT value is appended
/// as raw bytes.
void AppendText(const Value& value, const DataType& type, const TimeZone& zone, std::string* out);

}  // namespace sixfold::types

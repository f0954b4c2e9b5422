// Converts values between types during expression evaluation. A value that cannot be converted
// causes a warning rather than an error, although Diagnostics may turn that warning into an error
// in strict mode. The conversions for storing a value into a column are in store.h.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/engine/types/data_type.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/value.h"

namespace sixfold::types {

struct Charset;
class Decimal;
class Diagnostics;
class TimeZone;

/// The session state that conversions depend on.
struct ConversionContext {
  uint64_t sql_mode = 0;
  const TimeZone* time_zone = nullptr;  // Must not be null if a TIMESTAMP is involved.
  /// In UTC. Supplies the date when a TIME is converted to a DATETIME.
  int64_t statement_time_us = 0;
  Diagnostics* diagnostics = nullptr;  // If null, warnings are discarded.
  Arena* arena = nullptr;              // Must not be null if the conversion allocates a result.
};

/// Returns the date validity rules that the SQL mode selects.
DateRules DateRulesOf(uint64_t sql_mode);

/// Adds the warning ER_WARN_DEPRECATED_DATETIME_DELIMITER (4095) or
/// ER_WARN_DEPRECATED_SUPERFLUOUS_DELIMITER (4096) if the text has a nonstandard delimiter and is
/// otherwise valid. `diagnostics` may be null.
void WarnDeprecatedDelimiter(const ParsedTemporal& parsed, std::string_view text,
                             Diagnostics* diagnostics);

/// A signed or unsigned 64-bit integer.
struct Integer {
  int64_t bits = 0;
  bool is_unsigned = false;  // If true, `bits` is interpreted as uint64_t.

  Value ToValue() const {
    return is_unsigned ? Value::Uint(static_cast<uint64_t>(bits)) : Value::Int(bits);
  }
  double ToDouble() const {
    return is_unsigned ? static_cast<double>(static_cast<uint64_t>(bits))
                       : static_cast<double>(bits);
  }
  bool IsNegative() const { return !is_unsigned && bits < 0; }
};

// The following conversions require a value that is not NULL.

/// Converts the value to an integer, clamped to 64 bits. Decimals are rounded half away from zero,
/// and doubles half to even. A string is read up to its first invalid character, with the warning
/// ER_TRUNCATED_WRONG_VALUE (1292).
Integer ToInteger(const Value& value, const DataType& type, const ConversionContext& context);
/// Converts the value to a double. A string is read up to its first invalid character.
double ToDouble(const Value& value, const DataType& type, const ConversionContext& context);
/// Converts the value to a decimal. A string is read up to its first invalid character.
Decimal ToDecimal(const Value& value, const DataType& type, const ConversionContext& context);
/// Returns the result of `value IS TRUE`.
bool ToBool(const Value& value, const DataType& type, const ConversionContext& context);

/// Returns the value as text. A string stays in the character set of its type; numbers and temporal
/// values are ASCII. The result points into the value or into the context's arena.
std::string_view ToText(const Value& value, const DataType& type, const ConversionContext& context);
/// Returns the value as text in `charset`. Characters that `charset` lacks become '?'.
std::string_view ToTextIn(const Value& value, const DataType& type, const Charset& charset,
                          const ConversionContext& context);

/// Converts the value to a date or datetime. A TIME is combined with the statement's date. If the
/// value is not a valid date, adds a warning, sets `*out` to zero and returns false.
bool ToDatetime(const Value& value, const DataType& type, const DateRules& rules,
                const ConversionContext& context, DateTime* out);
/// Converts the value to a TIME in microseconds. A datetime yields its time of day. If the value is
/// not a valid time, adds a warning and returns false.
bool ToTime(const Value& value, const DataType& type, const ConversionContext& context,
            int64_t* micros);
/// Returns a datetime value packed into an integer (see core/engine/types/temporal/temporal.h). A
/// TIMESTAMP is converted to the session time zone.
int64_t LocalDatetime(const Value& value, const DataType& type, const ConversionContext& context);
/// Returns the statement's start time in the session time zone.
DateTime LocalNow(const ConversionContext& context);

/// Parses a number at the start of `text`, skipping leading whitespace. Sets `*consumed` to the
/// offset after the number, or to 0 if there is no number.
double ParseDouble(std::string_view text, size_t* consumed);
/// Parses an integer at the start of `text`, skipping leading whitespace. It stops at a decimal
/// point, so "12.9" yields 12. Sets `*consumed` as ParseDouble() does, and sets `*overflow` if the
/// result was clamped.
Integer ParseInteger(std::string_view text, size_t* consumed, bool* overflow);
/// Returns true if `text` is empty or contains only whitespace.
bool OnlySpaces(std::string_view text);

/// Adds the warning ER_TRUNCATED_WRONG_VALUE (1292), "Truncated incorrect {kind} value: '{text}'".
void WarnTruncated(const ConversionContext& context, std::string_view kind, std::string_view text);
/// Adds the warning ER_TRUNCATED_WRONG_VALUE (1292) with the message "Incorrect {kind} value:
/// '{text}'".
void WarnIncorrect(const ConversionContext& context, std::string_view kind, std::string_view text);

}  // namespace sixfold::types

#include "core/engine/types/convert.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>

#include "core/base/arena.h"
#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/engine/types/enum_members.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/format.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/set_value.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/message_text.h"

namespace sixfold::types {
namespace {

constexpr size_t kWarningTextBytes = 128;
constexpr size_t kFloatTextWidth = 12;
constexpr double kInt64Limit = 9223372036854775808.0;
constexpr double kUint64Limit = 18446744073709551616.0;

bool IsSpaceByte(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }
bool IsDigitByte(char c) { return c >= '0' && c <= '9'; }

size_t SkipSpaceBytes(std::string_view text) {
  size_t at = 0;
  while (at < text.size() && IsSpaceByte(text[at])) ++at;
  return at;
}

// Returns a string value in UTF-8, unless it is binary, so that it can be parsed as a number or a
// date and quoted in a warning.
std::string_view AsciiBasedText(const Value& value, const DataType& type,
                                const ConversionContext& context) {
  if (type.collation == nullptr || type.collation->IsBinary()) return value.bytes();
  const Charset& charset = *type.collation->charset;
  if (charset.IsUtf8()) return value.bytes();
  if (charset.IsAsciiBased() && (context.arena == nullptr || IsAscii(value.bytes())))
    return value.bytes();
  std::string text;
  ConvertCharset(value.bytes(), *type.collation->charset, kUtf8mb4Charset, &text);
  CHECK(context.arena != nullptr);
  return context.arena->Copy(text);
}

/// Returns the start of `text` for use in a warning. Unless the text is printable UTF-8, every byte
/// that is not printable ASCII is escaped as \xHH.
std::string WarningText(std::string_view text) {
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20; };
  const bool readable = WellFormedBytes(kUtf8mb4Charset, text) == text.size() &&
                        std::none_of(text.begin(), text.end(), is_control);
  text = text.substr(0, kWarningTextBytes);
  if (readable) return std::string(text.substr(0, WellFormedBytes(kUtf8mb4Charset, text)));
  return EscapeUnprintableBytes(text);
}

// Returns the text from which a JSON value is converted to a number. Strings are unquoted, true is
// 1, and false and null are 0.
std::string JsonNumberText(JsonView json) {
  if (json.type() == Json::Type::kNull) return "0";
  if (json.type() == Json::Type::kBool) return json.integer() != 0 ? "1" : "0";
  return json.type() == Json::Type::kString ? std::string(json.text()) : PrintJson(json);
}

Integer IntegerOfDouble(double value) {
  const double rounded = std::rint(value);
  if (std::isnan(value)) return {0, false};
  if (rounded >= kUint64Limit) return {-1, true};
  if (rounded >= kInt64Limit) return {static_cast<int64_t>(static_cast<uint64_t>(rounded)), true};
  if (rounded < -kInt64Limit) return {INT64_MIN, false};
  return {static_cast<int64_t>(rounded), false};
}

Integer IntegerOfDecimal(const Decimal& value) {
  int64_t result;
  if (value.ToInt64(&result) == DecimalStatus::kOk || value.is_negative()) return {result, false};
  uint64_t large;
  value.ToUint64(&large);
  return {static_cast<int64_t>(large), true};
}

// Returns a temporal value as a number, rounded to whole seconds.
int64_t TemporalInteger(const Value& value, const DataType& type,
                        const ConversionContext& context) {
  if (value.kind() == ValueKind::kDate) return DateNumber(value.int_value());
  if (value.kind() == ValueKind::kTime)
    return TimeNumber(RoundTimeMicros(value.int_value(), 0, 0, false));
  DateTime t = UnpackDatetime(LocalDatetime(value, type, context));
  RoundDatetime(&t, 0, 0, false);
  return DatetimeNumber(PackDatetime(t));
}

// Returns a temporal value as the text of a number, such as 20240229123456.250000. Both decimals
// and doubles are parsed from this exact form.
std::string TemporalNumberText(const Value& value, const DataType& type,
                               const ConversionContext& context) {
  int64_t number;
  int microsecond = 0;
  bool negative = false;
  if (value.kind() == ValueKind::kDate) {
    number = DateNumber(value.int_value());
  } else if (value.kind() == ValueKind::kTime) {
    const DateTime t = UnpackTime(value.int_value());
    negative = t.negative;
    microsecond = t.microsecond;
    number = std::abs(TimeNumber(value.int_value()));
  } else {
    const int64_t local = LocalDatetime(value, type, context);
    microsecond = UnpackDatetime(local).microsecond;
    number = DatetimeNumber(local);
  }
  std::string text = fmt::format("{}{}", negative ? "-" : "", number);
  const int fsp = type.IsTemporal() ? type.scale : 6;
  if (fsp > 0 && value.kind() != ValueKind::kDate)
    text += fmt::format(".{:06}", microsecond).substr(0, fsp + 1);
  return text;
}

Decimal ParseDecimalText(std::string_view text, const ConversionContext& context) {
  Decimal result;
  size_t consumed;
  const size_t spaces = SkipSpaceBytes(text);
  const DecimalStatus status = Decimal::FromString(text.substr(spaces), &result, &consumed);
  const bool garbage = consumed == 0 || !OnlySpaces(text.substr(spaces + consumed));
  if (garbage || status == DecimalStatus::kOverflow) WarnTruncated(context, "DECIMAL", text);
  return result;
}

double ParseDoubleText(std::string_view text, const ConversionContext& context) {
  size_t consumed;
  const double result = ParseDouble(text, &consumed);
  if (!OnlySpaces(text.substr(consumed))) WarnTruncated(context, "DOUBLE", text);
  return result;
}

Integer ParseIntegerText(std::string_view text, const ConversionContext& context) {
  size_t consumed;
  bool overflow;
  const Integer result = ParseInteger(text, &consumed, &overflow);
  if (overflow || consumed == 0 || !OnlySpaces(text.substr(consumed)))
    WarnTruncated(context, "INTEGER", text);
  return result;
}

// Returns the numeric value of an ENUM (its index) or a SET (its bits).
uint64_t EnumOrSetNumber(const Value& value, const DataType& type) {
  return type.id == TypeId::kEnum ? value.enum_index() : BitsOfSet(type, value);
}

// Interprets the bytes of a hexadecimal literal as a big-endian number. Only the last eight bytes
// count.
Integer HexLiteralNumber(std::string_view bytes, const ConversionContext& context) {
  const size_t zeros = std::min(bytes.find_first_not_of('\0'), bytes.size());
  if (bytes.size() - zeros > sizeof(uint64_t))
    WarnTruncated(context, "BINARY", "x'" + ToUpperHex(bytes) + "'");
  uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return {static_cast<int64_t>(number), true};
}

bool HasMembers(const DataType& type) {
  return (type.id == TypeId::kEnum || type.id == TypeId::kSet) && type.members;
}

const char* KindName(TemporalKind kind) {
  return kind == TemporalKind::kTime ? "time" : "datetime";
}

bool TruncatesFractions(const ConversionContext& context) {
  return (context.sql_mode & kSqlModeTimeTruncateFractional) != 0;
}

// Converts `*t` to the session time zone if the text specified its own offset.
void ApplyOffset(const ParsedTemporal& parsed, const ConversionContext& context, DateTime* t) {
  if (!parsed.has_offset || t->HasZeroInDate()) return;
  const int64_t utc =
      UnixMicrosOfDatetime(PackDatetime(*t)) - parsed.offset_seconds * kMicrosPerSecond;
  const int64_t offset =
      context.time_zone != nullptr ? context.time_zone->OffsetAt(utc / kMicrosPerSecond) : 0;
  *t = UnpackDatetime(DatetimeFromUnixMicros(utc + offset * kMicrosPerSecond));
}

bool TextToDatetime(std::string_view text, const DateRules& rules, const ConversionContext& context,
                    DateTime* out) {
  ParsedTemporal parsed;
  const bool ok = ParseDatetime(text, rules, &parsed);
  *out = parsed.value;
  if (!ok) {
    WarnIncorrect(context, "datetime", text);
    return false;
  }
  if (parsed.warnings.any()) WarnTruncated(context, "datetime", text);
  WarnDeprecatedDelimiter(parsed, text, context.diagnostics);
  ApplyOffset(parsed, context, out);
  if (parsed.nanoseconds > 0)
    RoundDatetime(out, parsed.nanoseconds, 6, TruncatesFractions(context));
  return true;
}

// A number split into its integer part and its fraction. The sign is stored separately because the
// integer part may be zero.
struct SplitNumber {
  int64_t whole = 0;
  int microsecond = 0;
  int nanoseconds = 0;  // The remainder below one microsecond.
  bool negative = false;
  bool overflow = false;  // True if the integer part exceeds 64 bits.

  void SetFraction(int64_t nanos) {
    constexpr int64_t kNanos = 1000;
    microsecond = static_cast<int>(std::abs(nanos) / kNanos);
    nanoseconds = static_cast<int>(std::abs(nanos) % kNanos);
  }
};

constexpr int64_t kNanosPerSecond = 1000000000;

SplitNumber SplitDecimal(const Decimal& value) {
  Decimal whole;
  Decimal fraction;
  Decimal::Round(value, 0, DecimalRounding::kTruncate, &whole);
  Decimal::Subtract(value, whole, &fraction);
  Decimal::Multiply(fraction, Decimal::FromInt(kNanosPerSecond), &fraction);
  Decimal::Round(fraction, 0, DecimalRounding::kTruncate, &fraction);
  SplitNumber result;
  int64_t nanos;
  result.overflow = whole.ToInt64(&result.whole) == DecimalStatus::kOverflow;
  fraction.ToInt64(&nanos);
  result.SetFraction(nanos);
  result.negative = value.is_negative();
  return result;
}

// Splits a double without rounding it first, so the digits below a microsecond are preserved.
SplitNumber SplitDouble(double value) {
  SplitNumber result;
  const double whole = std::trunc(value);
  result.overflow = std::abs(whole) >= kInt64Limit;
  if (result.overflow) return result;
  result.whole = static_cast<int64_t>(whole);
  result.SetFraction(static_cast<int64_t>((value - whole) * kNanosPerSecond));
  result.negative = value < 0;
  return result;
}

SplitNumber NumberParts(const Value& value) {
  switch (value.kind()) {
    case ValueKind::kUint:
      return {.whole = value.uint_value() > INT64_MAX ? INT64_MAX : value.int_value()};
    case ValueKind::kDouble:
      return SplitDouble(value.double_value());
    case ValueKind::kDecimal:
      return SplitDecimal(value.decimal());
    default:
      return {.whole = value.int_value(), .negative = value.int_value() < 0};
  }
}

// Returns the type with which to print `value` in a warning. A floating-point value is printed with
// all its digits, regardless of the column's scale.
DataType FullPrecisionType(const Value& value, const DataType& type) {
  if (value.kind() != ValueKind::kDouble) return type;
  return {.id = TypeId::kDouble, .scale = kNotFixedDecimals};
}

bool NumberAsDatetime(const Value& value, const DataType& type, const DateRules& rules,
                      const ConversionContext& context, DateTime* out) {
  const SplitNumber number = NumberParts(value);
  TemporalWarnings warnings;
  const bool ok =
      !number.negative && !number.overflow && NumberToDatetime(number.whole, rules, out, &warnings);
  if (!ok) {
    WarnIncorrect(context, "datetime", ToText(value, FullPrecisionType(value, type), context));
    return false;
  }
  if (number.microsecond > 0 || number.nanoseconds > 0) {
    out->microsecond = number.microsecond;
    out->kind = TemporalKind::kDatetime;
    RoundDatetime(out, number.nanoseconds, 6, TruncatesFractions(context));
  }
  return true;
}

// Returns the bytes of a BIT value. Temporal conversions treat it as a string, not as a number.
std::string BitBytes(const Value& value, const DataType& type) {
  std::string bytes;
  AppendText(value, type, TimeZone::Utc(), &bytes);
  return bytes;
}

bool TimeOfDayOnly(const DateTime& t, int64_t* micros) {
  DateTime clock = t;
  clock.negative = false;
  *micros = TimeMicros(clock);
  return true;
}

}  // namespace

DateRules DateRulesOf(uint64_t sql_mode) {
  return {.allow_zero_in_date = (sql_mode & kSqlModeNoZeroInDate) == 0,
          .allow_zero_date = (sql_mode & kSqlModeNoZeroDate) == 0,
          .allow_invalid_dates = (sql_mode & kSqlModeAllowInvalidDates) != 0};
}

bool OnlySpaces(std::string_view text) { return SkipSpaceBytes(text) == text.size(); }

void WarnDeprecatedDelimiter(const ParsedTemporal& parsed, std::string_view text,
                             Diagnostics* diagnostics) {
  const auto [position, standard] = parsed.deprecated_delimiter;
  if (position < 0 || diagnostics == nullptr || parsed.warnings.any()) return;
  const std::string_view odd = text.substr(static_cast<size_t>(position), 1);
  if (standard == 0) {
    return diagnostics->Warn(ErrorCode::kWarnDeprecatedSuperfluousDelimiter, odd, position,
                             WarningText(text), diagnostics->row());
  }
  diagnostics->Warn(ErrorCode::kWarnDeprecatedDatetimeDelimiter, odd, position, WarningText(text),
                    diagnostics->row(), std::string(1, standard));
}

void WarnTruncated(const ConversionContext& context, std::string_view kind, std::string_view text) {
  if (context.diagnostics == nullptr) return;
  context.diagnostics->Warn(ErrorCode::kTruncatedWrongValue, kind, WarningText(text));
}

void WarnIncorrect(const ConversionContext& context, std::string_view kind, std::string_view text) {
  if (context.diagnostics == nullptr) return;
  context.diagnostics->Add(Severity::kWarning, ErrorCode::kTruncatedWrongValue,
                           FormatError(ErrorCode::kWrongValue, kind, WarningText(text)));
}

double ParseDouble(std::string_view text, size_t* consumed) {
  size_t at = SkipSpaceBytes(text);
  *consumed = 0;
  const size_t sign = at;
  if (at < text.size() && text[at] == '+') ++at;
  const size_t digits = at + (at < text.size() && text[at] == '-' ? 1 : 0);
  // Check the first character here, because from_chars would also accept "inf" and "nan".
  const bool starts_number =
      digits < text.size() &&
      (IsDigitByte(text[digits]) ||
       (text[digits] == '.' && digits + 1 < text.size() && IsDigitByte(text[digits + 1])));
  if (!starts_number || (at > sign && digits > at)) return 0;
  double value = 0;
  const auto [end, error] = std::from_chars(text.data() + at, text.data() + text.size(), value);
  *consumed = end - text.data();
  if (error == std::errc::result_out_of_range) {
    const std::string copy(text.substr(at, end - text.data() - at));
    value = std::strtod(copy.c_str(), nullptr);
    if (std::isinf(value)) value = value < 0 ? -1.7976931348623157e308 : 1.7976931348623157e308;
  }
  return value;
}

Integer ParseInteger(std::string_view text, size_t* consumed, bool* overflow) {
  size_t at = SkipSpaceBytes(text);
  *consumed = 0;
  *overflow = false;
  bool negative = false;
  if (at < text.size() && (text[at] == '-' || text[at] == '+')) negative = text[at++] == '-';
  const size_t start = at;
  uint64_t value = 0;
  for (; at < text.size() && IsDigitByte(text[at]); ++at) {
    const uint64_t digit = text[at] - '0';
    *overflow |= value > (UINT64_MAX - digit) / 10;
    value = value * 10 + digit;
  }
  if (at == start) return {};
  *consumed = at;
  if (negative) {
    *overflow |= value > uint64_t{1} << 63;
    return {*overflow ? INT64_MIN : static_cast<int64_t>(0 - value), false};
  }
  if (*overflow) return {-1, true};
  return {static_cast<int64_t>(value), value > INT64_MAX};
}

Integer ToInteger(const Value& value, const DataType& type, const ConversionContext& context) {
  switch (value.kind()) {
    case ValueKind::kInt:
      return {value.int_value(), false};
    case ValueKind::kUint:
      return {static_cast<int64_t>(value.uint_value()), true};
    case ValueKind::kDouble:
      return IntegerOfDouble(value.double_value());
    case ValueKind::kDecimal:
      return IntegerOfDecimal(value.decimal());
    case ValueKind::kString:
      if (HasMembers(type)) return {static_cast<int64_t>(EnumOrSetNumber(value, type)), false};
      if (type.IsHexLiteral()) return HexLiteralNumber(value.bytes(), context);
      return ParseIntegerText(AsciiBasedText(value, type, context), context);
    case ValueKind::kJson: {
      const JsonView json(value.bytes());
      if (!json.IsNumber()) return ParseIntegerText(JsonNumberText(json), context);
      if (json.type() == Json::Type::kDouble) return IntegerOfDouble(json.AsDouble());
      if (json.type() == Json::Type::kDecimal) return IntegerOfDecimal(json.AsDecimal());
      return {json.integer(), json.type() == Json::Type::kUint};
    }
    case ValueKind::kDate:
    case ValueKind::kTime:
    case ValueKind::kDatetime:
      return {TemporalInteger(value, type, context), false};
    case ValueKind::kNull:
      break;
  }
  return {};
}

double ToDouble(const Value& value, const DataType& type, const ConversionContext& context) {
  switch (value.kind()) {
    case ValueKind::kInt:
      return static_cast<double>(value.int_value());
    case ValueKind::kUint:
      return static_cast<double>(value.uint_value());
    case ValueKind::kDouble:
      return value.double_value();
    case ValueKind::kDecimal:
      return value.decimal().ToDouble();
    case ValueKind::kString:
      if (HasMembers(type)) return static_cast<double>(EnumOrSetNumber(value, type));
      if (type.IsHexLiteral()) return HexLiteralNumber(value.bytes(), context).ToDouble();
      if (IsStoredLargeObject(type)) {  // MySQL converts a TEXT column without a warning.
        ConversionContext quiet = context;
        quiet.diagnostics = nullptr;
        return ParseDoubleText(AsciiBasedText(value, type, context), quiet);
      }
      return ParseDoubleText(AsciiBasedText(value, type, context), context);
    case ValueKind::kJson: {
      const JsonView json(value.bytes());
      return json.IsNumber() ? json.AsDouble() : ParseDoubleText(JsonNumberText(json), context);
    }
    case ValueKind::kDate:
    case ValueKind::kTime:
    case ValueKind::kDatetime:
      return std::strtod(TemporalNumberText(value, type, context).c_str(), nullptr);
    case ValueKind::kNull:
      break;
  }
  return 0;
}

Decimal ToDecimal(const Value& value, const DataType& type, const ConversionContext& context) {
  Decimal result;
  switch (value.kind()) {
    case ValueKind::kInt:
      return Decimal::FromInt(value.int_value());
    case ValueKind::kUint:
      return Decimal::FromUint(value.uint_value());
    case ValueKind::kDouble:
      Decimal::FromDouble(value.double_value(), &result);
      return result;
    case ValueKind::kDecimal:
      return value.decimal();
    case ValueKind::kString:
      if (HasMembers(type)) return Decimal::FromUint(EnumOrSetNumber(value, type));
      if (type.IsHexLiteral()) {
        return Decimal::FromUint(
            static_cast<uint64_t>(HexLiteralNumber(value.bytes(), context).bits));
      }
      return ParseDecimalText(AsciiBasedText(value, type, context), context);
    case ValueKind::kJson: {
      const JsonView json(value.bytes());
      return json.IsNumber() ? json.AsDecimal() : ParseDecimalText(JsonNumberText(json), context);
    }
    case ValueKind::kDate:
    case ValueKind::kTime:
    case ValueKind::kDatetime: {
      size_t consumed;
      Decimal::FromString(TemporalNumberText(value, type, context), &result, &consumed);
      return result;
    }
    case ValueKind::kNull:
      break;
  }
  return result;
}

bool ToBool(const Value& value, const DataType& type, const ConversionContext& context) {
  switch (value.kind()) {
    case ValueKind::kInt:
    case ValueKind::kUint:
    case ValueKind::kDate:
    case ValueKind::kTime:
    case ValueKind::kDatetime:
      return value.int_value() != 0;
    case ValueKind::kDecimal:
      return !value.decimal().is_zero();
    case ValueKind::kNull:
      return false;
    case ValueKind::kJson: {  // Every JSON value except the number zero is true.
      const JsonView json(value.bytes());
      return !json.IsNumber() || json.AsDouble() != 0;
    }
    default:
      return ToDouble(value, type, context) != 0;
  }
}

std::string_view ToText(const Value& value, const DataType& type,
                        const ConversionContext& context) {
  if (value.is_string()) return value.bytes();
  std::string text;
  if (value.kind() == ValueKind::kDouble && type.id == TypeId::kFloat &&
      type.scale >= kNotFixedScale && !type.zerofill) {
    // Unlike in a result set, MySQL limits the text to the display width of a FLOAT.
    AppendDoubleWithDigits(value.double_value(), kFloatDigits, kFloatTextWidth, &text);
  } else {
    AppendText(value, type, context.time_zone != nullptr ? *context.time_zone : TimeZone::Utc(),
               &text);
  }
  CHECK(context.arena != nullptr);
  return context.arena->Copy(text);
}

std::string_view ToTextIn(const Value& value, const DataType& type, const Charset& charset,
                          const ConversionContext& context) {
  const std::string_view text = ToText(value, type, context);
  const Charset* from = &kUtf8mb4Charset;
  if (value.kind() == ValueKind::kString && type.collation != nullptr)
    from = type.collation->charset;
  if (type.id == TypeId::kBit) from = &kBinaryCharset;
  const size_t odd = from->kind == CharsetKind::kBinary ? text.size() % charset.mbminlen : 0;
  if (odd != 0) {  // Pad an incomplete first character with leading zero bytes.
    std::string padded(charset.mbminlen - odd, '\0');
    padded.append(text);
    return context.arena->Copy(padded);
  }
  const bool same = from == &charset || from->kind == CharsetKind::kBinary ||
                    charset.kind == CharsetKind::kBinary ||
                    (from->IsAsciiBased() && charset.IsAsciiBased() && IsAscii(text));
  if (same) return text;
  std::string converted;
  ConvertCharset(text, *from, charset, &converted);
  return context.arena->Copy(converted);
}

int64_t LocalDatetime(const Value& value, const DataType& type, const ConversionContext& context) {
  if (type.id != TypeId::kTimestamp) return value.int_value();
  CHECK(context.time_zone != nullptr);
  return context.time_zone->TimestampToLocal(value.int_value());
}

DateTime LocalNow(const ConversionContext& context) {
  const int64_t offset =
      context.time_zone != nullptr
          ? context.time_zone->OffsetAt(context.statement_time_us / kMicrosPerSecond)
          : 0;
  return UnpackDatetime(
      DatetimeFromUnixMicros(context.statement_time_us + offset * kMicrosPerSecond));
}

bool ToDatetime(const Value& value, const DataType& type, const DateRules& rules,
                const ConversionContext& context, DateTime* out) {
  *out = DateTime();
  TemporalWarnings warnings;
  switch (value.kind()) {
    case ValueKind::kDate:
    case ValueKind::kDatetime:
      *out = value.kind() == ValueKind::kDate ? UnpackDate(value.int_value())
                                              : UnpackDatetime(LocalDatetime(value, type, context));
      if (CheckDate(*out, rules, &warnings)) return true;
      WarnIncorrect(context, "datetime", ToText(value, type, context));
      *out = DateTime();
      return false;
    case ValueKind::kTime: {
      const DateTime now = LocalNow(context);
      const int64_t day = DayNumber(now.year, now.month, now.day) * 86400 * kMicrosPerSecond;
      return DatetimeFromMicros(day + value.int_value(), out);
    }
    case ValueKind::kString:
      return TextToDatetime(AsciiBasedText(value, type, context), rules, context, out);
    case ValueKind::kJson:
      return TextToDatetime(UnquotedJson(JsonView(value.bytes())), rules, context, out);
    case ValueKind::kNull:
      return false;
    default:
      if (type.id == TypeId::kBit)
        return TextToDatetime(BitBytes(value, type), rules, context, out);
      return NumberAsDatetime(value, type, rules, context, out);
  }
}

namespace {

bool TextToTime(std::string_view text, const ConversionContext& context, int64_t* micros) {
  ParsedTemporal parsed;
  const bool ok = ParseTime(text, &parsed);
  if (!ok || parsed.warnings.any()) WarnTruncated(context, KindName(TemporalKind::kTime), text);
  if (!ok) return false;
  if (parsed.value.kind != TemporalKind::kTime) {
    WarnDeprecatedDelimiter(parsed, text, context.diagnostics);
    ApplyOffset(parsed, context, &parsed.value);
    RoundDatetime(&parsed.value, parsed.nanoseconds, 6, TruncatesFractions(context));
    return TimeOfDayOnly(parsed.value, micros);
  }
  *micros = TimeMicros(parsed.value);
  if (parsed.nanoseconds > 0)
    *micros = RoundTimeMicros(*micros, parsed.nanoseconds, 6, TruncatesFractions(context));
  return true;
}

}  // namespace

bool ToTime(const Value& value, const DataType& type, const ConversionContext& context,
            int64_t* micros) {
  *micros = 0;
  switch (value.kind()) {
    case ValueKind::kTime:
      *micros = value.int_value();
      return true;
    case ValueKind::kDate:
      return true;
    case ValueKind::kDatetime:
      return TimeOfDayOnly(UnpackDatetime(LocalDatetime(value, type, context)), micros);
    case ValueKind::kNull:
      return false;
    case ValueKind::kString:
      return TextToTime(AsciiBasedText(value, type, context), context, micros);
    case ValueKind::kJson:
      return TextToTime(UnquotedJson(JsonView(value.bytes())), context, micros);
    default:
      if (type.id == TypeId::kBit) return TextToTime(BitBytes(value, type), context, micros);
      break;
  }
  const SplitNumber number = NumberParts(value);
  DateTime t;
  TemporalWarnings warnings;
  const bool ok = !number.overflow && NumberToTime(number.whole, &t, &warnings);
  if (!ok || warnings.any()) WarnTruncated(context, "time", ToText(value, type, context));
  if (!ok) return false;
  if (t.kind != TemporalKind::kTime) {
    t.microsecond = number.microsecond;
    return TimeOfDayOnly(t, micros);
  }
  t.negative = number.negative;
  *micros = TimeMicros(t);
  if (warnings.out_of_range) return true;
  t.microsecond = number.microsecond;
  *micros = RoundTimeMicros(TimeMicros(t), number.nanoseconds, 6, TruncatesFractions(context));
  return true;
}

}  // namespace sixfold::types

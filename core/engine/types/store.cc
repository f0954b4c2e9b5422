// Each family of column types has one conversion function. It reports a value that does not fit
// through the Report methods of StoreOperation.
#include "core/engine/types/store.h"

#include <cfloat>
#include <charconv>
#include <cmath>

#include "core/base/arena.h"
#include "core/base/check.h"
#include "core/engine/types/enum_members.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/format.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/geometry/wkb.h"
#include "core/engine/types/json/json_view.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/numeric/integer_range.h"
#include "core/engine/types/set_value.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/message_text.h"

namespace sixfold::types {

std::string HexEscaped(std::string_view bytes) {
  constexpr size_t kShown = 6;
  return EscapeUnprintableBytes(bytes.substr(0, kShown)) + (bytes.size() > kShown ? "..." : "");
}

namespace {

constexpr size_t kShownValueBytes = 128;
// The arguments of one StoreValue() call, with methods that report errors and warnings.
struct StoreOperation {
  const Value& value;
  const DataType& from;
  const DataType& to;
  std::string_view column;
  const StoreContext& context;

  const ConversionContext& conversion() const { return context.conversion; }
  Arena* arena() const { return context.conversion.arena; }
  Diagnostics& diagnostics() const { return *context.conversion.diagnostics; }
  /// Returns the context for reading the value as a number. RequireNumberInDocument() reports a
  /// JSON value that is not one.
  ConversionContext Numeric() const {
    return value.kind() == ValueKind::kJson ? Quiet() : conversion();
  }
  ConversionContext Quiet() const {
    ConversionContext quiet = context.conversion;
    quiet.diagnostics = nullptr;
    return quiet;
  }

  // Throws the error in strict mode, and otherwise adds it as a warning.
  void Report(ErrorCode code, std::string message) const {
    if (context.IsStrict()) throw SqlError(code, LookUpError(code).sqlstate, std::move(message));
    diagnostics().Add(Severity::kWarning, code, std::move(message));
  }
  void ReportOutOfRange() const {
    Report(ErrorCode::kWarnDataOutOfRange,
           FormatError(ErrorCode::kWarnDataOutOfRange, column, diagnostics().row()));
  }
  void ReportTruncated() const {
    Report(ErrorCode::kWarnDataTruncated,
           FormatError(ErrorCode::kWarnDataTruncated, column, diagnostics().row()));
  }
  void AddTruncationNote() const {
    diagnostics().Note(ErrorCode::kWarnDataTruncated, column, diagnostics().row());
  }
  /// Adds a note that the column stores only the date or only the time of the value.
  void AddPartialValueNote(std::string_view kind) const {
    if (!context.IsStrict()) return AddTruncationNote();
    diagnostics().Add(Severity::kNote, ErrorCode::kTruncatedWrongValue,
                      FormatError(ErrorCode::kTruncatedWrongValueForField, kind, ShownText(),
                                  column, diagnostics().row()));
  }
  void ReportTooLong() const {
    if (context.ignore || (!context.IsStrict() && !context.adjusts_invalid_values))
      return ReportTruncated();
    Report(ErrorCode::kDataTooLong,
           FormatError(ErrorCode::kDataTooLong, column, diagnostics().row()));
  }
  void ReportIncorrect(std::string_view kind, std::string_view shown) const {
    Report(ErrorCode::kTruncatedWrongValueForField,
           FormatError(ErrorCode::kTruncatedWrongValueForField, kind,
                       shown.substr(0, kShownValueBytes), column, diagnostics().row()));
  }
  std::string_view Text() const { return ToTextIn(value, from, kUtf8mb4Charset, Quiet()); }
  /// Returns the start of the value as a message quotes it.
  std::string ShownText() const {
    const Collation* collation = from.IsString() ? from.collation : nullptr;
    return ValueInMessage(ToText(value, from, Quiet()), collation).substr(0, kShownValueBytes);
  }
};

bool IsPlainText(const StoreOperation& s) {
  return s.value.is_string() && !s.from.IsHexLiteral() && s.from.id != TypeId::kEnum &&
         s.from.id != TypeId::kSet;
}

// Integers.

Value IntegerOfType(uint64_t bits, const DataType& type) {
  return type.is_unsigned ? Value::Uint(bits) : Value::Int(static_cast<int64_t>(bits));
}

bool IsOutsideRange(Integer number, const IntegerRange& range) {
  return number.IsNegative() ? number.bits < range.low
                             : static_cast<uint64_t>(number.bits) > range.high;
}

Value StoreRange(const StoreOperation& s, Integer number) {
  const IntegerRange range = RangeOf(s.to);
  if (IsOutsideRange(number, range)) {
    s.ReportOutOfRange();
    return IntegerOfType(number.IsNegative() ? static_cast<uint64_t>(range.low) : range.high, s.to);
  }
  return IntegerOfType(static_cast<uint64_t>(number.bits), s.to);
}

/// Returns true if the rounded decimal fits in int64_t (if negative) or in uint64_t.
bool FitsInteger(const Decimal& decimal) {
  int64_t low;
  uint64_t high;
  return (decimal.is_negative() ? decimal.ToInt64(&low) : decimal.ToUint64(&high)) !=
         DecimalStatus::kOverflow;
}

/// Returns true for a decimal that an unsigned column cannot store. The sign counts even if the
/// value rounds to zero.
bool IsNegativeDecimal(const Value& value) {
  return value.kind() == ValueKind::kDecimal && value.decimal().is_negative();
}

/// Returns the value as an integer for a BIT, YEAR, ENUM or SET column. These discard the fraction
/// of a floating-point number instead of rounding it.
int64_t TruncatedInteger(double number) {
  if (number >= 0x1p63) return INT64_MAX;
  return number > -0x1p63 ? static_cast<int64_t>(number) : INT64_MIN;
}

// Parses a string as an integer, rounding a number such as "12.5e1". Parsing stops at the first
// invalid character. Reports a string that is not entirely a number.
Integer IntegerOfText(const StoreOperation& s, std::string_view text) {
  size_t consumed;
  bool overflow;
  Integer result = ParseInteger(text, &consumed, &overflow);
  const bool has_fraction_or_exponent =
      consumed < text.size() &&
      (text[consumed] == '.' || text[consumed] == 'e' || text[consumed] == 'E');
  if (consumed == 0 || has_fraction_or_exponent) {
    size_t start = 0;
    while (start < text.size() && text[start] == ' ') ++start;
    Decimal decimal;
    Decimal::FromString(text.substr(start), &decimal, &consumed);
    if (consumed > 0) {
      consumed += start;
      result = ToInteger(Value::DecimalRef(&decimal), DataType{.id = TypeId::kDecimal}, s.Quiet());
      overflow = !FitsInteger(decimal);
    }
  }
  // An exponent without digits is part of the number, so '1e' and '1E-' are 1.
  if (consumed > 0 && consumed < text.size() && (text[consumed] | 0x20) == 'e') {
    ++consumed;
    if (consumed < text.size() && (text[consumed] == '-' || text[consumed] == '+')) ++consumed;
  }
  if (overflow) {
    const bool negative = text.find('-') < consumed;
    result = negative ? Integer{INT64_MIN, false} : Integer{-1, true};
    // The clamped value is valid for a BIGINT of that sign, so the later range check would not
    // report the overflow.
    if (s.to.id == TypeId::kBigInt && negative != s.to.is_unsigned) s.ReportOutOfRange();
  }
  if (consumed == 0) {
    s.ReportIncorrect("integer", s.ShownText());
  } else if (!OnlySpaces(text.substr(consumed))) {
    // A number that is out of range is reported only as that.
    if (!s.to.IsInteger() || !IsOutsideRange(result, RangeOf(s.to))) s.ReportTruncated();
  }
  return result;
}

Integer ReadInteger(const StoreOperation& s) {
  if (IsPlainText(s)) return IntegerOfText(s, s.Text());
  return ToInteger(s.value, s.from, s.Numeric());
}

Value StoreInteger(const StoreOperation& s) {
  if ((s.value.kind() == ValueKind::kDecimal && !FitsInteger(s.value.decimal())) ||
      (s.to.is_unsigned && IsNegativeDecimal(s.value))) {
    s.ReportOutOfRange();
    const IntegerRange limits = RangeOf(s.to);
    return IntegerOfType(
        s.value.decimal().is_negative() ? static_cast<uint64_t>(limits.low) : limits.high, s.to);
  }
  const bool is_real = s.value.kind() == ValueKind::kDouble;
  const double rounded = is_real ? std::rint(s.value.double_value()) : 0;
  const bool below = rounded < -9223372036854775808.0;
  const bool above = rounded >= 18446744073709551616.0;
  if (!below && !above) return StoreRange(s, ReadInteger(s));
  s.ReportOutOfRange();
  const IntegerRange range = RangeOf(s.to);
  return IntegerOfType(below ? static_cast<uint64_t>(range.low) : range.high, s.to);
}

/// Returns true for a hexadecimal literal of more than eight bytes. It is out of range for every
/// numeric type, even if its leading bytes are zero.
bool IsLongHexLiteral(const StoreOperation& s) {
  return s.from.IsHexLiteral() && s.value.is_string() && s.value.bytes().size() > sizeof(uint64_t);
}

Value StoreLongHexLiteral(const StoreOperation& s) {
  s.ReportOutOfRange();
  if (s.to.id == TypeId::kYear) return Value::Int(0);
  if (s.to.IsInteger()) return IntegerOfType(RangeOf(s.to).high, s.to);
  return StoreValue(Value::Int(INT64_MAX), {.id = TypeId::kBigInt}, s.to, s.column, s.context);
}

/// Returns true if a string that parses as 0 means the year 2000. This holds for '0', '00' and
/// '000', but not for '0000' or for a string that is not a number.
bool IsShortNumber(std::string_view text) {
  return !text.empty() && text.size() < 4 && text[0] >= '0' && text[0] <= '9';
}

Value StoreYear(const StoreOperation& s) {
  const Integer number = ReadInteger(s);
  int64_t year = number.bits;
  const bool from_text = IsPlainText(s);
  if (s.value.kind() == ValueKind::kTime) return Value::Int(LocalNow(s.conversion()).year);
  if (s.value.kind() == ValueKind::kDate || s.value.kind() == ValueKind::kDatetime)
    year = year > 99999999 ? year / 10000000000 : year / 10000;
  if (s.value.kind() == ValueKind::kDouble)
    year = s.value.double_value() < 0 ? -1 : TruncatedInteger(s.value.double_value());
  if (year < 0 || (year > 99 && year < 1901) || year > 2155 || IsNegativeDecimal(s.value)) {
    s.ReportOutOfRange();
    return Value::Int(0);
  }
  if (year != 0 || (from_text && IsShortNumber(s.Text()))) {
    if (year < 70) year += 2000;
    if (year < 100) year += 1900;
  }
  return Value::Int(year);
}

Value StoreBit(const StoreOperation& s) {
  const uint64_t limit = s.to.length >= 64 ? UINT64_MAX : (uint64_t{1} << s.to.length) - 1;
  uint64_t bits = 0;
  bool too_long = false;
  if (s.value.is_string() && s.from.id != TypeId::kEnum && s.from.id != TypeId::kSet) {
    std::string_view bytes = s.value.bytes();
    while (!bytes.empty() && bytes.front() == '\0') bytes.remove_prefix(1);
    too_long = bytes.size() > 8;
    for (const char byte : bytes.substr(0, 8)) bits = bits << 8 | static_cast<unsigned char>(byte);
  } else if (s.value.kind() == ValueKind::kDouble) {
    bits = static_cast<uint64_t>(TruncatedInteger(s.value.double_value()));
  } else if (s.value.kind() == ValueKind::kDecimal &&
             (IsNegativeDecimal(s.value) || !FitsInteger(s.value.decimal()))) {
    s.ReportOutOfRange();
    return Value::Uint(IsNegativeDecimal(s.value) ? 0 : limit);
  } else {
    bits = static_cast<uint64_t>(ToInteger(s.value, s.from, s.conversion()).bits);
  }
  if (!too_long && bits <= limit) return Value::Uint(bits);
  s.context.IsStrict() ? s.ReportTooLong() : s.ReportOutOfRange();
  return Value::Uint(limit);
}

// Floating-point numbers.

double RealOfText(const StoreOperation& s, std::string_view text) {
  size_t consumed;
  const double result = ParseDouble(text, &consumed);
  if (std::abs(result) == DBL_MAX && std::isinf(std::strtod(std::string(text).c_str(), nullptr))) {
    s.ReportOutOfRange();
  } else if (consumed == 0 || !OnlySpaces(text.substr(consumed))) {
    s.ReportTruncated();
  }
  return result;
}

Value StoreReal(const StoreOperation& s) {
  double number = IsPlainText(s) ? RealOfText(s, s.Text()) : ToDouble(s.value, s.from, s.Numeric());
  if (s.to.is_unsigned && number < 0) {  // The sign is checked before rounding.
    s.ReportOutOfRange();
    return Value::Double(0);
  }
  double limit = s.to.id == TypeId::kFloat ? FLT_MAX : DBL_MAX;
  if (s.to.scale < 31) {
    const double step = std::pow(10.0, s.to.scale);
    if (s.to.length > 0)
      limit = std::pow(10.0, static_cast<int>(s.to.length) - s.to.scale) - 1 / step;
    // Only the fraction is scaled, because the product of a large number would lose digits.
    const double whole = std::floor(number);
    const double scaled = whole + std::rint((number - whole) * step) / step;
    if (std::isfinite(scaled)) number = scaled == 0 ? 0 : scaled;  // Avoid -0.
  }
  if (std::isnan(number)) number = 0;
  if (std::abs(number) > limit) {
    s.ReportOutOfRange();
    number = std::copysign(limit, number);
  }
  return Value::Double(s.to.id == TypeId::kFloat ? static_cast<float>(number) : number);
}

// Decimals.

Decimal ReadDecimal(const StoreOperation& s) {
  if (!IsPlainText(s)) return ToDecimal(s.value, s.from, s.Numeric());
  const std::string_view text = s.Text();
  size_t start = 0;
  while (start < text.size() && text[start] == ' ') ++start;
  Decimal result;
  size_t consumed;
  Decimal::FromString(text.substr(start), &result, &consumed);
  if (consumed == 0) {
    s.ReportIncorrect("decimal", s.ShownText());
  } else if (!OnlySpaces(text.substr(start + consumed))) {
    s.context.IsStrict() ? s.ReportIncorrect("decimal", s.ShownText()) : s.AddTruncationNote();
  }
  return result;
}

Value StoreDecimal(const StoreOperation& s) {
  const Decimal exact = ReadDecimal(s);
  Decimal rounded = exact.Rounded(s.to.scale);
  if (s.to.is_unsigned && exact.is_negative()) {
    s.ReportOutOfRange();
    rounded = Decimal();
    rounded.set_scale(s.to.scale);
  } else if (rounded.IntegerDigits() > s.to.precision - s.to.scale) {
    s.ReportOutOfRange();
    rounded = Decimal::Max(s.to.precision, s.to.scale, rounded.is_negative());
  } else if (rounded != exact) {
    s.AddTruncationNote();
  }
  return Value::DecimalRef(s.arena()->New<Decimal>(rounded));
}

// Temporal values.

// Reports an invalid date or time. Strict mode throws an error that quotes the value. Other modes
// warn that the value was truncated or out of range.
void ReportTemporal(const StoreOperation& s, std::string_view kind, bool truncated) {
  if (s.context.IsStrict()) {
    throw SqlError(ErrorCode::kTruncatedWrongValue,
                   LookUpError(ErrorCode::kTruncatedWrongValue).sqlstate,
                   FormatError(ErrorCode::kTruncatedWrongValueForField, kind, s.ShownText(),
                               s.column, s.diagnostics().row()));
  }
  truncated ? s.ReportTruncated() : s.ReportOutOfRange();
}

// Converts the value to a rounded datetime. If it is not a valid date, reports that and returns
// false.
bool ReadDatetime(const StoreOperation& s, std::string_view kind, DateTime* out) {
  const DateRules rules = DateRulesOf(s.conversion().sql_mode);
  Diagnostics conditions;
  conditions.set_row(s.diagnostics().row());
  ConversionContext conversion = s.conversion();
  conversion.diagnostics = &conditions;
  const bool truncates = s.conversion().sql_mode & kSqlModeTimeTruncateFractional;
  const bool ok = ToDatetime(s.value, s.from, rules, conversion, out);
  if (ok && !conditions.HasValueCondition(Severity::kNote)) {
    s.diagnostics().Append(conditions, 0);
    const int fsp = s.to.id == TypeId::kDate ? 0 : s.to.scale;
    if (RoundDatetime(out, 0, fsp, truncates)) return true;
    ReportTemporal(s, kind, false);
    *out = DateTime();
    return false;
  }
  bool truncated = true;
  if (s.value.is_string() && !s.from.IsHexLiteral()) {
    ParsedTemporal parsed;
    ParseDatetime(s.Text(), rules, &parsed);
    truncated = parsed.warnings.truncated;
  } else if (s.from.IsNumeric()) {
    constexpr double kLargestDatetimeNumber = 99999999999999;
    const double number = ToDouble(s.value, s.from, s.Quiet());
    truncated = number > 0 && number <= kLargestDatetimeNumber;
  }
  ReportTemporal(s, kind, truncated);
  return ok;
}

Value StoreDate(const StoreOperation& s) {
  DateTime t;
  if (!ReadDatetime(s, "date", &t)) return Value::Date(0);
  if (t.hour != 0 || t.minute != 0 || t.second != 0 || t.microsecond != 0)
    s.AddPartialValueNote("date");
  return Value::Date(PackDate(t));
}

Value StoreDatetime(const StoreOperation& s) {
  DateTime t;
  if (!ReadDatetime(s, "datetime", &t)) return Value::Datetime(0);
  return Value::Datetime(PackDatetime(t));
}

/// Returns true if the value is a string with a time zone offset, as in '2021-11-07
/// 01:30:00-05:00'.
bool HasTimeZoneOffset(const StoreOperation& s) {
  constexpr size_t kOffsetChars = 6;
  if (!IsPlainText(s)) return false;
  const std::string_view text = s.Text();
  const char sign = text.size() > kOffsetChars ? text[text.size() - kOffsetChars] : ' ';
  ParsedTemporal parsed;
  return (sign == '+' || sign == '-') && ParseDatetime(text, {}, &parsed) && parsed.has_offset;
}

Value StoreTimestamp(const StoreOperation& s) {
  if (s.conversion().time_zone != &TimeZone::Utc() && HasTimeZoneOffset(s)) {
    // Convert directly to UTC. Local time in the session time zone is ambiguous for one hour when
    // daylight saving time ends.
    StoreContext in_utc = s.context;
    in_utc.conversion.time_zone = &TimeZone::Utc();
    return StoreValue(s.value, s.from, s.to, s.column, in_utc);
  }
  const bool fits_as_is =
      s.from.id == TypeId::kTimestamp && s.value.kind() == ValueKind::kDatetime &&
      s.from.scale <= s.to.scale &&
      (s.value.int_value() != 0 || DateRulesOf(s.conversion().sql_mode).allow_zero_date);
  if (fits_as_is) return s.value;
  DateTime t;
  if (!ReadDatetime(s, "datetime", &t)) return Value::Datetime(0);
  int64_t utc = 0;
  CHECK(s.conversion().time_zone != nullptr);
  const bool is_zero = PackDatetime(t) == 0;
  const bool is_date = is_zero || (!t.HasZeroInDate() && t.day <= DaysInMonth(t.year, t.month));
  if (!is_date || !s.conversion().time_zone->LocalToTimestamp(PackDatetime(t), &utc)) {
    ReportTemporal(s, "datetime", false);
    return Value::Datetime(0);
  }
  // A time that is skipped when daylight saving time starts becomes the end of the gap.
  if (!is_zero && s.conversion().time_zone->TimestampToLocal(utc) != PackDatetime(t)) {
    if (s.context.IsStrict()) ReportTemporal(s, "datetime", false);
    s.diagnostics().Warn(ErrorCode::kWarnInvalidTimestamp, s.column, s.diagnostics().row());
  }
  return Value::Datetime(utc);
}

/// Returns true if the value includes a date, which a TIME column cannot store.
bool HasDate(const StoreOperation& s) {
  constexpr int64_t kFirstDatetimeNumber = 10000000000;
  constexpr size_t kShortestDatetime = 12;
  if (IsPlainText(s)) {
    ParsedTemporal parsed;
    return s.Text().size() >= kShortestDatetime && ParseTime(s.Text(), &parsed) &&
           parsed.value.kind != TemporalKind::kTime && !parsed.value.IsZeroDate();
  }
  return s.from.IsNumeric() && ToInteger(s.value, s.from, s.Quiet()).bits >= kFirstDatetimeNumber;
}

/// Reports a value that is not a valid time, and returns the time to store instead.
int64_t ReplaceInvalidTime(const StoreOperation& s) {
  if (s.value.is_string()) {
    if (s.value.bytes().empty()) return 0;
    ParsedTemporal parsed;
    ParseTime(s.Text(), &parsed);
    ReportTemporal(s, "time", !parsed.warnings.out_of_range);
    return 0;
  }
  ReportTemporal(s, "time", false);
  const double number = s.from.IsNumeric() ? ToDouble(s.value, s.from, s.Quiet()) : 0;
  return std::abs(number) < 0x1p63 ? 0 : number < 0 ? -kMaxTimeMicros : kMaxTimeMicros;
}

Value StoreTime(const StoreOperation& s) {
  Diagnostics conditions;
  conditions.set_row(s.diagnostics().row());
  ConversionContext conversion = s.conversion();
  conversion.diagnostics = &conditions;
  int64_t micros;
  const bool ok = ToTime(s.value, s.from, conversion, &micros);
  if (!ok) return Value::Time(ReplaceInvalidTime(s));
  if (conditions.HasValueCondition(Severity::kNote)) {
    ReportTemporal(s, "time", std::abs(micros) != kMaxTimeMicros);
  } else {
    s.diagnostics().Append(conditions, 0);
  }
  if (HasDate(s)) s.AddPartialValueNote("time");
  const bool truncates = s.conversion().sql_mode & kSqlModeTimeTruncateFractional;
  return Value::Time(RoundTimeMicros(micros, 0, s.to.scale, truncates));
}

// Strings.

// Returns the text of a floating-point value, with fewer digits or with an exponent if that makes
// it fit into a short column.
std::string_view ShortenRealToFit(const StoreOperation& s, std::string_view text) {
  if (IsLargeObject(s.to.id) || text.size() <= s.to.length) return text;
  std::string shorter;
  for (int digits = 17; digits >= 1; --digits) {
    shorter.clear();
    AppendDoubleWithDigits(s.value.double_value(), digits, s.to.length, &shorter);
    if (shorter.size() > s.to.length) continue;
    // Rounding to a single digit and an exponent counts as truncation.
    const double number = s.value.double_value();
    if (shorter.size() == s.to.length && shorter.find('.') == shorter.npos &&
        shorter.find('e') != shorter.npos && std::strtod(shorter.c_str(), nullptr) != number)
      s.ReportTooLong();
    return s.arena()->Copy(shorter);
  }
  if (std::abs(s.value.double_value()) < 0.5) return "0";
  return text.find('e') == text.npos ? text : s.arena()->Copy(shorter);
}

/// Returns a numeric type that prints the value with all its digits and without padding.
DataType UnformattedType(const StoreOperation& s) {
  if (s.from.id == TypeId::kDecimal) return {.id = TypeId::kDecimal, .scale = s.from.scale};
  if (s.value.kind() == ValueKind::kDouble) return {.id = TypeId::kDouble, .scale = kNotFixedScale};
  return {.id = TypeId::kBigInt};
}

// Returns the value as text in the column's character set, and reports invalid characters. A
// character that cannot be converted becomes '?'. A malformed string that needs no conversion is
// truncated at the first invalid byte.
std::string_view TextForColumn(const StoreOperation& s, const Charset& target) {
  // A number loses the display format of its type, except in a TEXT or BLOB column.
  const bool plain_number = s.from.IsNumeric() && !IsLargeObject(s.to.id);
  std::string_view text = plain_number ? ToText(s.value, UnformattedType(s), s.Quiet())
                                       : ToText(s.value, s.from, s.Quiet());
  if (s.value.kind() == ValueKind::kDouble) text = ShortenRealToFit(s, text);
  if (target.kind == CharsetKind::kBinary) return text;
  const Charset* source = &kUtf8mb4Charset;
  if (s.value.is_string() && s.from.collation != nullptr) source = s.from.collation->charset;
  if (s.from.id == TypeId::kBit) source = &kBinaryCharset;
  if (target.IsAsciiBased() && source->IsAsciiBased() && IsAscii(text)) return text;
  const size_t odd = source->kind == CharsetKind::kBinary ? text.size() % target.mbminlen : 0;
  if (odd != 0) {  // Pad an incomplete first character with leading zero bytes.
    std::string padded(target.mbminlen - odd, '\0');
    padded.append(text);
    text = s.arena()->Copy(padded);
  }
  if (source == &target || source->kind == CharsetKind::kBinary) {
    const size_t well_formed = WellFormedBytes(target, text);
    if (well_formed == text.size()) return text;
    // An invalid byte beyond the column's length is cut off with the rest of the string.
    if (!IsLargeObject(s.to.id) && CharLength(target, text.substr(0, well_formed)) >= s.to.length)
      return text;
    s.ReportIncorrect("string", HexEscaped(text.substr(well_formed)));
    return text.substr(0, well_formed);
  }
  std::string converted;
  if (ConvertCharset(text, *source, target, &converted) > 0) {
    const char* at = text.data();
    const char* end = at + text.size();
    std::string scratch;
    const char* bad = at;
    while (at < end) {
      bad = at;
      const uint32_t code_point = DecodeChar(*source, &at, end);
      if (code_point >= kInvalidBase || !EncodeChar(target, code_point, &scratch)) break;
    }
    s.ReportIncorrect("string", HexEscaped({bad, static_cast<size_t>(end - bad)}));
  }
  return s.arena()->Copy(converted);
}

/// Returns true if `text` consists of characters that may be cut off the end of a value without an
/// error: spaces and, in ASCII-based character sets, tabs and line breaks.
bool IsInsignificantSuffix(const Charset& charset, std::string_view text) {
  if (charset.kind == CharsetKind::kBinary) return false;
  return charset.IsAsciiBased() ? OnlySpaces(text) : TrimTrailingSpaces(charset, text).empty();
}

std::string_view TruncateToLength(const StoreOperation& s, const Charset& charset,
                                  std::string_view text) {
  size_t fits;
  if (IsLargeObject(s.to.id)) {
    fits = std::min<uint64_t>(text.size(), LargeObjectBytes(s.to.id));
    if (fits < text.size()) fits = WellFormedBytes(charset, text.substr(0, fits));
  } else {
    fits = text.size() <= s.to.length ? text.size() : PrefixBytes(charset, text, s.to.length);
  }
  if (fits == text.size()) return text;
  if (!IsInsignificantSuffix(charset, text.substr(fits))) {
    s.ReportTooLong();
  } else if (s.to.id != TypeId::kChar) {
    s.AddTruncationNote();
  }
  return text.substr(0, fits);
}

Value StoreString(const StoreOperation& s) {
  const Charset& charset = s.to.collation != nullptr ? *s.to.collation->charset : kBinaryCharset;
  std::string_view text = TruncateToLength(s, charset, TextForColumn(s, charset));
  if (s.to.id == TypeId::kChar) text = TrimTrailingSpaces(charset, text);
  if (s.to.id == TypeId::kBinary && text.size() < s.to.length) {
    std::string padded(text);
    padded.resize(s.to.length, '\0');
    text = s.arena()->Copy(padded);
  }
  return Value::String(text);
}

// Returns the value as text in the character set of the column's ENUM or SET members.
std::string_view MemberText(const StoreOperation& s) {
  return s.to.collation == nullptr ? s.Text()
                                   : ToTextIn(s.value, s.from, *s.to.collation->charset, s.Quiet());
}

/// Returns the value as the number of an ENUM member or the bits of a SET.
Integer MemberNumber(const StoreOperation& s) {
  if (s.value.kind() != ValueKind::kDouble && s.value.kind() != ValueKind::kDecimal)
    return ToInteger(s.value, s.from, s.conversion());
  return {TruncatedInteger(ToDouble(s.value, s.from, s.conversion())), false};
}

/// Returns the text in which a string that names no member may spell a number.
std::string_view MemberNumberText(const StoreOperation& s) {
  const std::string_view text = s.Text();
  return text.substr(std::min(text.find_first_not_of(' '), text.size()));
}

Value StoreEnum(const StoreOperation& s) {
  const size_t count = s.to.members->size();
  // The error value of another ENUM column stays the error value, even if '' is a member.
  if (s.from.id == TypeId::kEnum && s.value.is_string() && s.value.bytes().empty() &&
      s.value.enum_index() == 0)
    return EnumValue(s.to, 0);
  if (!s.value.is_string() && !s.from.IsTemporal()) {
    const Integer number = MemberNumber(s);
    const auto index = static_cast<uint64_t>(number.bits);
    if (!number.IsNegative() && index >= 1 && index <= count)
      return EnumValue(s.to, static_cast<uint16_t>(index));
    s.ReportTruncated();
    return EnumValue(s.to, 0);
  }
  if (const uint16_t index = FindMemberIndex(s.to, MemberText(s)); index > 0)
    return EnumValue(s.to, index);
  const std::string_view text = MemberNumberText(s);
  unsigned index = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), index);
  const bool is_number =
      error == std::errc() && end == text.data() + text.size() && text.size() < 6;
  if (is_number && index <= count)  // The string '0' selects the empty value without an error.
    return EnumValue(s.to, static_cast<uint16_t>(index));
  s.ReportTruncated();
  return EnumValue(s.to, 0);
}

Value StoreSet(const StoreOperation& s) {
  const size_t count = s.to.members->size();
  const uint64_t all = count >= 64 ? UINT64_MAX : (uint64_t{1} << count) - 1;
  uint64_t bits;
  bool unknown = false;
  if (s.value.is_string() || s.from.IsTemporal()) {
    bits = SetBits(s.to, MemberText(s), &unknown);
    const std::string_view text = MemberNumberText(s);
    uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (unknown && bits == 0 && error == std::errc() && end == text.data() + text.size() &&
        number <= all) {
      bits = number;
      unknown = false;
    }
  } else {
    bits = static_cast<uint64_t>(MemberNumber(s).bits);
    unknown = (bits & ~all) != 0;
    bits &= all;
  }
  if (unknown) s.ReportTruncated();
  return SetValue(s.to, bits, s.arena());
}

Value StoreJson(const StoreOperation& s) {
  if (s.value.kind() == ValueKind::kJson) return s.value;
  if (s.from.collation != nullptr && s.from.collation->IsBinary())
    throw MakeError(ErrorCode::kInvalidJsonCharset, "binary");
  Json json;
  std::string error = "not a JSON text, may need CAST";
  size_t error_at = 0;
  if (s.value.is_string() && ParseJson(s.Text(), &json, &error, &error_at))
    return JsonValue(json, s.arena());
  const std::string_view table = s.context.table;
  throw MakeError(ErrorCode::kInvalidJsonText, error, error_at,
                  fmt::format("{}{}{}", table, table.empty() ? "" : ".", s.column));
}

/// Reports ER_INVALID_JSON_VALUE_FOR_CAST (3156) if a JSON value that is stored into a numeric
/// column cannot be converted to a number.
void RequireNumberInDocument(const StoreOperation& s) {
  if (JsonView(s.value.bytes()).CountsAsNumber()) return;
  const bool is_decimal = s.to.id == TypeId::kDecimal;
  const char* wanted = s.to.IsInteger() ? "INTEGER" : is_decimal ? "DECIMAL" : "DOUBLE";
  s.Report(
      ErrorCode::kInvalidJsonValueForCast,
      FormatError(ErrorCode::kInvalidJsonValueForCast, wanted, s.column, s.diagnostics().row()));
}

Value StoreGeometry(const StoreOperation& s) {
  uint32_t srid;
  geometry::Geometry geometry;
  if (!s.value.is_string() || !geometry::ParseValue(s.value.bytes(), &srid, &geometry) ||
      !geometry::AcceptsKind(geometry::KindOf(s.to), geometry.kind))
    throw MakeError(ErrorCode::kCantCreateGeometryObject);
  const std::optional<uint32_t> wanted = geometry::SridOf(s.to);
  if (wanted && *wanted != srid)
    throw MakeError(ErrorCode::kWrongSridForColumn, s.column, srid, *wanted);
  return s.value;
}

bool StoresUnchanged(const Value& value, const DataType& from, const DataType& to) {
  if (value.kind() != ValueKind::kInt || to.is_unsigned || !to.IsInteger()) return false;
  const IntegerRange range = RangeOf(to);
  return value.int_value() >= range.low && value.int_value() <= static_cast<int64_t>(range.high);
}

}  // namespace

bool StoreContext::IsStrict() const {
  return (conversion.sql_mode & kSqlModeStrict) != 0 && !ignore && !adjusts_invalid_values;
}

Value StoreValue(const Value& value, const DataType& from, const DataType& to,
                 std::string_view column, const StoreContext& context) {
  if (StoresUnchanged(value, from, to)) return value;
  CHECK(!value.is_null());
  CHECK(context.conversion.diagnostics != nullptr && context.conversion.arena != nullptr);
  const StoreOperation s{value, from, to, column, context};
  if ((to.IsNumeric() || to.id == TypeId::kYear) && IsLongHexLiteral(s))
    return StoreLongHexLiteral(s);
  // A BIT value is a number, except that TEXT and BLOB columns store its bytes.
  if (from.id == TypeId::kBit && !value.is_string() && !IsLargeObject(to.id))
    return StoreValue(value, {.id = TypeId::kBigInt, .is_unsigned = true}, to, column, context);
  if (value.kind() == ValueKind::kJson) {
    if (to.IsNumeric()) RequireNumberInDocument(s);
    if (to.id == TypeId::kEnum || to.id == TypeId::kSet || to.id == TypeId::kBit) {
      const DataType text{.id = TypeId::kLongText, .collation = &kUtf8mb4Bin};
      return StoreValue(Value::String(s.Text()), text, to, column, context);
    }
  }
  switch (to.id) {
    case TypeId::kTinyInt:
    case TypeId::kSmallInt:
    case TypeId::kMediumInt:
    case TypeId::kInt:
    case TypeId::kBigInt:
      return StoreInteger(s);
    case TypeId::kYear:
      return StoreYear(s);
    case TypeId::kBit:
      return StoreBit(s);
    case TypeId::kFloat:
    case TypeId::kDouble:
      return StoreReal(s);
    case TypeId::kDecimal:
      return StoreDecimal(s);
    case TypeId::kDate:
      return StoreDate(s);
    case TypeId::kTime:
      return StoreTime(s);
    case TypeId::kDatetime:
      return StoreDatetime(s);
    case TypeId::kTimestamp:
      return StoreTimestamp(s);
    case TypeId::kEnum:
      return StoreEnum(s);
    case TypeId::kSet:
      return StoreSet(s);
    case TypeId::kJson:
      return StoreJson(s);
    case TypeId::kGeometry:
      return StoreGeometry(s);
    case TypeId::kNull:
      return Value::Null();
    default:
      return StoreString(s);
  }
}

Value ImplicitDefault(const DataType& type, Arena* arena) {
  switch (type.id) {
    case TypeId::kFloat:
    case TypeId::kDouble:
      return Value::Double(0);
    case TypeId::kDecimal: {
      Decimal zero;
      zero.set_scale(type.scale);
      return Value::DecimalRef(arena->New<Decimal>(zero));
    }
    case TypeId::kDate:
      return Value::Date(0);
    case TypeId::kTime:
      return Value::Time(0);
    case TypeId::kDatetime:
    case TypeId::kTimestamp:
      return Value::Datetime(0);
    case TypeId::kEnum:
      return EnumValue(type, 1);
    case TypeId::kJson:
      return JsonValue(Json(), arena);
    case TypeId::kBit:
      return Value::Uint(0);
    case TypeId::kBinary: {
      const std::string zeros(type.length, '\0');
      return Value::String(arena->Copy(zeros));
    }
    case TypeId::kNull:
      return Value::Null();
    default:
      break;
  }
  if (type.id == TypeId::kYear) return Value::Int(0);
  if (type.IsInteger()) return IntegerOfType(0, type);
  return Value::String("");
}

}  // namespace sixfold::types

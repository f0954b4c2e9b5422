#include "core/engine/types/column_conversion.h"

#include <cmath>

#include "core/base/arena.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/json/json_view.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::types {
namespace {

/// Returns true for the types whose values are integers.
bool HoldsIntegers(const DataType& type) {
  return type.IsInteger() || type.id == TypeId::kYear || type.id == TypeId::kBit;
}

/// The conversion of one value from one column to another.
class ColumnConversion {
 public:
  ColumnConversion(const Value& value, const DataType& from, const DataType& to,
                   std::string_view column, const StoreContext& context)
      : value_(value), from_(from), to_(to), column_(column), context_(context) {}

  Value Alter() const {
    if (IsLargeObject(to_) || to_.id == TypeId::kJson || to_.id == TypeId::kGeometry)
      return from_.id == to_.id ? Store() : StoreAsText();
    if (from_.id == TypeId::kBit) return Store();
    if (from_.id == TypeId::kSet && to_.id == TypeId::kSet && *from_.members == *to_.members)
      return StoreNumber(ToInteger(value_, from_, Quiet()));
    if (to_.id == TypeId::kBit) return StoreAsInteger();
    if (to_.id == TypeId::kDecimal) return StoreAsDecimal();
    if (from_.id == TypeId::kJson) return StoreAsText();
    if (value_.is_string()) return IsShortenedInPlace() ? StoreShortened() : Store();
    if (HoldsIntegers(to_)) return StoreAsInteger();
    return to_.IsNumeric() || (from_.IsTemporal() && to_.IsTemporal()) ? Store() : StoreAsText();
  }

  Value Assign() const {
    if (from_.IsTemporal() && HoldsIntegers(to_)) {
      constexpr int64_t kMidnight = 1'000'000;  // A date counts as a datetime: YYYYMMDD000000.
      const int64_t number = ToInteger(value_, from_, Quiet()).bits;
      return StoreNumber({from_.id == TypeId::kDate ? number * kMidnight : number, false});
    }
    if (from_.id == TypeId::kJson && to_.IsTemporal() && !IsTemporalDocument()) {
      Report(ErrorCode::kInvalidJsonValueForCast, "DATE/TIME/DATETIME/TIMESTAMP", column_, row());
      return ImplicitDefault(to_, context_.conversion.arena);
    }
    return to_.id == TypeId::kVarchar && IsShortenedInPlace() ? StoreShortened() : Store();
  }

 private:
  uint64_t row() const { return context_.conversion.diagnostics->row(); }
  ConversionContext Quiet() const {
    ConversionContext quiet = context_.conversion;
    quiet.diagnostics = nullptr;
    return quiet;
  }
  std::string_view Text() const { return ToTextIn(value_, from_, kUtf8mb4Charset, Quiet()); }

  /// Throws the error in strict mode, and otherwise adds it as a warning.
  template <typename... Arguments>
  void Report(ErrorCode code, const Arguments&... arguments) const {
    if (context_.IsStrict()) throw MakeError(code, arguments...);
    context_.conversion.diagnostics->Warn(code, arguments...);
  }
  void ReportTruncatedNumber(std::string_view kind) const {
    constexpr size_t kShownCharacters = 128;
    const std::string_view text = Text();
    Report(ErrorCode::kTruncatedWrongValue, kind,
           text.substr(0, PrefixBytes(kUtf8mb4Charset, text, kShownCharacters)));
  }

  Value Store() const { return StoreValue(value_, from_, to_, column_, context_); }

  Value StoreNumber(Integer number) const {
    const DataType type{.id = TypeId::kBigInt, .is_unsigned = number.is_unsigned};
    return StoreValue(number.ToValue(), type, to_, column_, context_);
  }

  Value StoreAsText() const {
    if (value_.is_string()) return Store();
    const DataType type{.id = TypeId::kVarchar,
                        .collation = from_.id == TypeId::kBit ? &kBinaryCollation : &kUtf8mb4Bin};
    return StoreValue(Value::String(ToText(value_, from_, Quiet())), type, to_, column_, context_);
  }

  /// Reads the value as an integer, and reports a value that is not a number or needs more than 64
  /// bits. Only an UNSIGNED decimal or integer may exceed the range of a signed BIGINT.
  Value StoreAsInteger() const {
    Integer number = ToInteger(value_, from_, Quiet());
    if (from_.id == TypeId::kJson && !JsonView(value_.bytes()).CountsAsNumber())
      Report(ErrorCode::kInvalidJsonValueForCast, "INTEGER", column_, row());
    const bool may_be_unsigned = (from_.is_unsigned && value_.kind() != ValueKind::kDouble) ||
                                 from_.id == TypeId::kSet || from_.id == TypeId::kJson;
    const bool clamped = number.is_unsigned && number.bits < 0 && !may_be_unsigned;
    if (clamped) number = {INT64_MAX, false};
    if (clamped || Exceeds64Bits() || IsMalformedNumber()) ReportTruncatedNumber("INTEGER");
    return StoreNumber(number);
  }

  bool Exceeds64Bits() const {
    if (value_.kind() == ValueKind::kDouble) return value_.double_value() < -0x1p63;
    if (value_.kind() != ValueKind::kDecimal) return false;
    const Decimal& decimal = value_.decimal();
    int64_t low;
    uint64_t high;
    return (decimal.is_negative() ? decimal.ToInt64(&low) : decimal.ToUint64(&high)) ==
           DecimalStatus::kOverflow;
  }

  /// Returns true for a CHAR, VARCHAR or binary string that is not entirely a number. MySQL does
  /// not check the values of TEXT and BLOB columns.
  bool IsMalformedNumber() const {
    if (!from_.IsString() || IsLargeObject(from_)) return false;
    const std::string_view text = Text();
    size_t consumed;
    ParseDouble(text, &consumed);
    return consumed == 0 || !OnlySpaces(text.substr(consumed));
  }

  Value StoreAsDecimal() const {
    if (!from_.IsString()) return Store();
    size_t consumed;
    ParseDouble(Text(), &consumed);
    if (consumed == 0) {
      const Value zero = Store();  // Reports the incorrect value.
      if (IsMalformedNumber()) ReportTruncatedNumber("DECIMAL");
      return zero;
    }
    if (IsMalformedNumber()) ReportTruncatedNumber("DECIMAL");
    const Decimal number = ToDecimal(value_, from_, Quiet());
    return StoreValue(Value::DecimalRef(&number), {.id = TypeId::kDecimal}, to_, column_, context_);
  }

  /// Returns true if the types differ only in their length, and MySQL's rows store that length in
  /// the same number of bytes.
  bool IsShortenedInPlace() const {
    if (from_.id != to_.id || from_.collation != to_.collation || !to_.IsString() ||
        to_.length >= from_.length)
      return false;
    const uint32_t width = to_.collation != nullptr ? to_.collation->charset->mbmaxlen : 1;
    const bool fixed = to_.id == TypeId::kChar || to_.id == TypeId::kBinary;
    return fixed || (from_.length * width > UINT8_MAX) == (to_.length * width > UINT8_MAX);
  }

  /// Stores a string for which IsShortenedInPlace() is true. Losing any character, even a space, is
  /// WARN_DATA_TRUNCATED (1265) rather than ER_DATA_TOO_LONG (1406).
  Value StoreShortened() const {
    const Charset& charset = to_.collation != nullptr ? *to_.collation->charset : kBinaryCharset;
    const std::string_view text = value_.bytes();
    const size_t fits = PrefixBytes(charset, text, to_.length);
    if (fits < text.size()) Report(ErrorCode::kWarnDataTruncated, column_, row());
    return StoreValue(Value::String(text.substr(0, fits)), from_, to_, column_, context_);
  }

  /// Returns true if the JSON value is a time (for a TIME column), or else a date.
  bool IsTemporalDocument() const {
    const JsonView json(value_.bytes());
    if (to_.id == TypeId::kTime) return json.type() == Json::Type::kTime;
    DateTime date;
    return !json.IsNumber() && json.type() != Json::Type::kTime &&
           ToDatetime(value_, from_, DateRulesOf(0), Quiet(), &date);
  }

  const Value& value_;
  const DataType &from_, &to_;
  const std::string_view column_;
  const StoreContext& context_;
};

}  // namespace

Value ConvertAlteredValue(const Value& value, const DataType& from, const DataType& to,
                          std::string_view column, const StoreContext& context) {
  return ColumnConversion(value, from, to, column, context).Alter();
}

Value StoreColumnValue(const Value& value, const DataType& from, const DataType& to,
                       std::string_view column, const StoreContext& context) {
  return ColumnConversion(value, from, to, column, context).Assign();
}

}  // namespace sixfold::types

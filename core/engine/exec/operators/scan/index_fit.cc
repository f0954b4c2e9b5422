// Implements ConvertForIndex(), which converts a search value to a column's type without changing
// the result of the comparison.
#include <algorithm>
#include <cmath>
#include <limits>

#include "core/engine/exec/operators/scan/key_ranges.h"
#include "core/engine/types/compare.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/enum_members.h"
#include "core/engine/types/format.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/numeric/integer_range.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

namespace {

using types::DataType;
using types::Decimal;
using types::TypeId;
using types::Value;
using types::ValueKind;

IndexFit ToIntegerColumn(__int128 wanted, IndexFit fit, const DataType& column, Value* out) {
  const types::IntegerRange range = types::RangeOf(column);
  if (wanted < range.low) {
    wanted = range.low;
    fit = IndexFit::kAbove;
  } else if (wanted > range.high) {
    wanted = range.high;
    fit = IndexFit::kBelow;
  }
  *out = column.is_unsigned ? Value::Uint(static_cast<uint64_t>(wanted))
                            : Value::Int(static_cast<int64_t>(wanted));
  return fit;
}

IndexFit DoubleToInteger(double wanted, const DataType& column, Value* out) {
  if (std::isnan(wanted)) return IndexFit::kUnusable;
  if (std::fabs(wanted) > 9e15 && std::fabs(wanted) < 4e19)
    return IndexFit::kUnusable;  // Doubles cannot represent every integer in this range.
  if (wanted <= -4e19)
    return ToIntegerColumn(-(static_cast<__int128>(1) << 100), IndexFit::kExact, column, out);
  if (wanted >= 4e19)
    return ToIntegerColumn(static_cast<__int128>(1) << 100, IndexFit::kExact, column, out);
  const double floor = std::floor(wanted);
  return ToIntegerColumn(static_cast<__int128>(floor),
                         floor == wanted ? IndexFit::kExact : IndexFit::kBelow, column, out);
}

/// Converts a string for an integer column. It is compared exactly if it is a whole number, and as
/// a double otherwise.
IndexFit TextToInteger(const Value& text, const DataType& from, const DataType& column,
                       const types::ConversionContext& context, Value* out) {
  size_t consumed = 0;
  bool overflow = false;
  const types::Integer number = types::ParseInteger(text.bytes(), &consumed, &overflow);
  types::ConversionContext quiet = context;
  quiet.diagnostics = nullptr;  // The comparison warns if it finds a row.
  if (from.IsHexLiteral() || consumed == 0 || consumed != text.bytes().size() || overflow)
    return DoubleToInteger(types::ToDouble(text, from, quiet), column, out);
  const __int128 wanted =
      number.IsNegative() ? __int128{number.bits} : __int128{static_cast<uint64_t>(number.bits)};
  return ToIntegerColumn(wanted, IndexFit::kExact, column, out);
}

IndexFit IntegerFit(const Value& value, const DataType& from, const DataType& column,
                    const types::ConversionContext& context, Value* out) {
  switch (value.kind()) {
    case ValueKind::kInt:
      return ToIntegerColumn(value.int_value(), IndexFit::kExact, column, out);
    case ValueKind::kUint:
      return ToIntegerColumn(value.uint_value(), IndexFit::kExact, column, out);
    case ValueKind::kDecimal: {
      Decimal floor;
      Decimal::Round(value.decimal(), 0, types::DecimalRounding::kFloor, &floor);
      int64_t integer = 0;
      if (floor.ToInt64(&integer) == types::DecimalStatus::kOk) {
        return ToIntegerColumn(
            integer, floor == value.decimal() ? IndexFit::kExact : IndexFit::kBelow, column, out);
      }
      uint64_t large = 0;
      if (!floor.is_negative() && floor.ToUint64(&large) == types::DecimalStatus::kOk) {
        return ToIntegerColumn(
            large, floor == value.decimal() ? IndexFit::kExact : IndexFit::kBelow, column, out);
      }
      const __int128 far = static_cast<__int128>(1) << 100;
      return ToIntegerColumn(floor.is_negative() ? -far : far, IndexFit::kExact, column, out);
    }
    case ValueKind::kDouble:
      return DoubleToInteger(value.double_value(), column, out);
    case ValueKind::kString:
      if (from.id == TypeId::kEnum || from.id == TypeId::kSet) return IndexFit::kUnusable;
      return TextToInteger(value, from, column, context, out);
    default:
      return IndexFit::kUnusable;
  }
}

IndexFit BitFit(const Value& value, const DataType& from, const DataType& column,
                const types::ConversionContext& context, Value* out) {
  const IndexFit fit =
      IntegerFit(value, from, {.id = TypeId::kBigInt, .is_unsigned = true}, context, out);
  const uint64_t greatest = UINT64_MAX >> (64 - std::clamp<uint32_t>(column.length, 1, 64));
  if (fit == IndexFit::kUnusable || out->uint_value() <= greatest) return fit;
  *out = Value::Uint(greatest);
  return IndexFit::kBelow;
}

/// Converts a double or a string to a decimal that compares with the column's values in the same
/// way. Returns false if column values of that magnitude have more digits than a double can
/// distinguish.
bool AsShortDecimal(const Value& value, const DataType& from, const DataType& column,
                    const types::ConversionContext& context, Decimal* out) {
  constexpr int kDigitsOfDouble = 15;
  types::ConversionContext quiet = context;
  quiet.diagnostics = nullptr;
  const double number = types::ToDouble(value, from, quiet);
  if (!(std::fabs(number) < std::pow(10.0, kDigitsOfDouble - column.scale)) ||
      Decimal::FromDouble(number, out) != types::DecimalStatus::kOk)
    return false;
  return !value.is_string() || types::ToDecimal(value, from, quiet) == *out;
}

IndexFit DecimalFit(const Value& value, const DataType& from, const DataType& column,
                    const types::ConversionContext& context, Value* out) {
  Decimal wanted;
  if (value.kind() == ValueKind::kInt) {
    wanted = Decimal::FromInt(value.int_value());
  } else if (value.kind() == ValueKind::kUint) {
    wanted = Decimal::FromUint(value.uint_value());
  } else if (value.kind() == ValueKind::kDecimal) {
    wanted = value.decimal();
  } else if ((value.kind() != ValueKind::kDouble && !from.IsString()) ||
             !AsShortDecimal(value, from, column, context, &wanted)) {
    return IndexFit::kUnusable;
  }
  Decimal floor;
  Decimal::Round(wanted, column.scale, types::DecimalRounding::kFloor, &floor);
  IndexFit fit = floor == wanted ? IndexFit::kExact : IndexFit::kBelow;
  const Decimal highest = Decimal::Max(column.precision, column.scale, false);
  const Decimal lowest = Decimal::Max(column.precision, column.scale, true);
  if (floor > highest) {
    floor = highest;
    fit = IndexFit::kBelow;
  } else if (floor < lowest) {
    floor = lowest;
    fit = IndexFit::kAbove;
  }
  floor.set_scale(column.scale);
  *out = Value::DecimalRef(context.arena->New<Decimal>(floor));
  return fit;
}

IndexFit FloatFit(double wanted, const DataType& column, Value* out) {
  // FLOAT(M,D) values are compared only to D decimals.
  const bool is_rounded = column.length > 0 && column.scale < types::kNotFixedScale;
  if (is_rounded || !(std::fabs(wanted) <= std::numeric_limits<float>::max()))
    return IndexFit::kUnusable;
  const double nearest = static_cast<float>(wanted);
  *out = Value::Double(nearest);
  if (nearest == wanted) return IndexFit::kExact;
  return nearest < wanted ? IndexFit::kBelow : IndexFit::kAbove;
}

IndexFit TemporalFit(const Value& value, const DataType& from, const DataType& column,
                     const types::ConversionContext& context, Value* out) {
  if (from.id == column.id && from.scale <= column.scale) {
    *out = value;
    return IndexFit::kExact;
  }
  types::ConversionContext quiet = context;
  quiet.diagnostics = nullptr;
  if (column.id == TypeId::kTime) {
    if (from.id != TypeId::kTime && !from.IsString()) return IndexFit::kUnusable;
    int64_t micros = 0;
    if (!types::ToTime(value, from, quiet, &micros)) return IndexFit::kUnusable;
    int64_t unit = 1;
    for (int i = column.scale; i < 6; i++) unit *= 10;
    int64_t floor = micros / unit * unit;
    if (floor > micros) floor -= unit;
    *out = Value::Time(floor);
    return floor == micros ? IndexFit::kExact : IndexFit::kBelow;
  }
  types::DateTime t;
  if (from.id == TypeId::kTime) return IndexFit::kUnusable;
  // A date that sql_mode rejects is left to the comparison itself, which may have to raise an
  // error.
  const types::DateRules rules =
      value.is_string() ? types::DateRulesOf(context.sql_mode) : types::DateRules();
  if (!types::ToDatetime(value, from, rules, quiet, &t)) return IndexFit::kUnusable;
  if (column.id == TypeId::kDate) {
    *out = Value::Date(types::PackDate(t));
    const bool midnight = t.hour == 0 && t.minute == 0 && t.second == 0 && t.microsecond == 0;
    return midnight ? IndexFit::kExact : IndexFit::kBelow;
  }
  int unit = 1;
  for (int i = column.scale; i < 6; i++) unit *= 10;
  const bool exact = t.microsecond % unit == 0;
  t.microsecond -= t.microsecond % unit;
  int64_t packed = types::PackDatetime(t);
  if (column.id == TypeId::kTimestamp) {
    int64_t utc = 0;
    if (t.HasZeroInDate() || !context.time_zone->LocalToTimestamp(packed, &utc))
      return IndexFit::kUnusable;
    packed = utc;
  }
  *out = Value::Datetime(packed);
  return exact ? IndexFit::kExact : IndexFit::kBelow;
}

IndexFit StringFit(const Value& value, const DataType& from, const DataType& column,
                   const types::ConversionContext& context, Value* out) {
  if (!value.is_string()) return IndexFit::kUnusable;
  const bool same = from.collation == nullptr || column.collation == nullptr ||
                    from.collation->charset == column.collation->charset ||
                    column.collation->IsBinary();
  *out = same ? value
              : Value::String(types::ToTextIn(value, from, *column.collation->charset, context));
  return IndexFit::kExact;
}

/// Converts a string to the ENUM member that equals it. This works only for equality, because the
/// index is ordered by member number.
IndexFit EnumFit(const Value& value, const DataType& from, const DataType& column,
                 const types::ConversionContext& context, Value* out) {
  if (from.IsInteger()) {
    if (value.uint_value() > column.members->size()) return IndexFit::kNone;
    *out = types::EnumValue(column, static_cast<uint16_t>(value.uint_value()));
    return IndexFit::kExact;
  }
  Value text;
  if (column.collation == nullptr ||
      StringFit(value, from, column, context, &text) != IndexFit::kExact)
    return IndexFit::kUnusable;
  IndexFit fit = IndexFit::kNone;
  for (size_t number = 0; number <= column.members->size(); ++number) {
    const Value member = types::EnumValue(column, static_cast<uint16_t>(number));
    if (!column.collation->Equal(member.bytes(), text.bytes())) continue;
    if (fit == IndexFit::kExact) return IndexFit::kUnusable;
    fit = IndexFit::kExact;
    *out = member;
  }
  return fit;
}

}  // namespace

IndexFit ConvertForIndex(const Value& value, const DataType& from, const DataType& column,
                         const types::ConversionContext& context, Value* converted) {
  if (value.is_null()) return IndexFit::kNone;
  if (column.IsInteger()) return IntegerFit(value, from, column, context, converted);
  if (column.IsString()) return StringFit(value, from, column, context, converted);
  if (column.IsTemporal()) return TemporalFit(value, from, column, context, converted);
  switch (column.id) {
    case TypeId::kDecimal:
      return DecimalFit(value, from, column, context, converted);
    case TypeId::kEnum:
      return EnumFit(value, from, column, context, converted);
    case TypeId::kDouble:
      if (!from.IsNumeric() && !from.IsString()) return IndexFit::kUnusable;
      *converted = Value::Double(types::ToDouble(value, from, context));
      return IndexFit::kExact;
    case TypeId::kFloat:
      if (!from.IsNumeric() && !from.IsString()) return IndexFit::kUnusable;
      return FloatFit(types::ToDouble(value, from, context), column, converted);
    case TypeId::kBit:
      return BitFit(value, from, column, context, converted);
    case TypeId::kYear:
      if (value.kind() != ValueKind::kInt && value.kind() != ValueKind::kUint)
        return IndexFit::kUnusable;
      if (value.int_value() < 1901 || value.int_value() > 2155) return IndexFit::kUnusable;
      *converted = Value::Int(value.int_value());
      return IndexFit::kExact;
    default:
      return IndexFit::kUnusable;
  }
}

}  // namespace sixfold::exec

#include "core/engine/binlog/decode/column_value.h"

#include <cmath>

#include "core/engine/binlog/decode/json_column.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::binlog {
namespace {

using types::Value;

/// The microseconds in one unit of a stored fraction, by its size in bytes.
constexpr int64_t kFractionUnitsUs[] = {0, 10'000, 100, 1};
constexpr int64_t kPackedSecond = int64_t{1} << types::kDatetimeMicrosecondBits;

void RequireValueInRange(bool in_range) {
  if (!in_range) ThrowCorruptEvent("a value is out of range for its column");
}

size_t StoredFractionBytes(const SourceColumn& column) { return (column.scale + 1u) / 2; }

int64_t ReadFractionUs(const SourceColumn& column, EventReader& in) {
  const size_t bytes = StoredFractionBytes(column);
  const int64_t micros = static_cast<int64_t>(in.BigEndian(bytes)) * kFractionUnitsUs[bytes];
  RequireValueInRange(micros < types::kMicrosPerSecond);
  return micros;
}

Value ReadTimestampValue(int64_t seconds, int64_t fraction_us) {
  if (seconds == 0 && fraction_us == 0) return Value::Datetime(0);
  return Value::Datetime(
      types::DatetimeFromUnixMicros(seconds * types::kMicrosPerSecond + fraction_us));
}

Value ReadDatetimeValue(const SourceColumn& column, EventReader& in) {
  const int64_t seconds = static_cast<int64_t>(in.BigEndian(5)) - 0x80'0000'0000;
  return Value::Datetime(CheckedDatetime(seconds * kPackedSecond + ReadFractionUs(column, in)));
}

/// Reads a TIME, whose seconds and fraction form one big-endian number with a bias.
Value ReadTimeValue(const SourceColumn& column, EventReader& in) {
  const size_t bytes = StoredFractionBytes(column), bits = 8 * bytes;
  const int64_t number =
      static_cast<int64_t>(in.BigEndian(3 + bytes)) - (int64_t{1} << (23 + bits));
  const int64_t magnitude = std::abs(number);
  const int64_t fraction_us = (magnitude & ((int64_t{1} << bits) - 1)) * kFractionUnitsUs[bytes];
  const int64_t packed = (magnitude >> bits) * kPackedSecond + fraction_us;
  return Value::Time(MicrosOfPackedTime(number < 0 ? -packed : packed));
}

Value ReadDateValue(EventReader& in) {
  const auto bits = static_cast<int>(in.LittleEndian(3));
  const int year = bits >> 9, month = bits >> 5 & 15;
  RequireValueInRange(year <= 9999 && month <= 12);
  return Value::Date(types::PackDate(year, month, bits & 31));
}

/// Reads a DATETIME that is stored as the number YYYYMMDDhhmmss.
Value ReadOldDatetimeValue(EventReader& in) {
  uint64_t digits = in.Fixed<uint64_t>();
  types::DateTime time;
  for (int32_t* field : {&time.second, &time.minute, &time.hour, &time.day, &time.month}) {
    *field = static_cast<int32_t>(digits % 100);
    digits /= 100;
  }
  RequireValueInRange(digits <= 9999 && time.month <= 12 && time.day <= 31 && time.hour < 24 &&
                      time.minute < 60 && time.second < 60);
  time.year = static_cast<int32_t>(digits);
  return Value::Datetime(types::PackDatetime(time));
}

/// Reads a TIME that is stored as the signed number hhmmss.
Value ReadOldTimeValue(EventReader& in) {
  const int64_t number = static_cast<int64_t>(in.LittleEndian(3) << 40) >> 40;
  const int64_t digits = std::abs(number), minutes = digits / 100 % 100, seconds = digits % 100;
  RequireValueInRange(minutes < 60 && seconds < 60);
  const int64_t micros =
      ((digits / 10'000 * 60 + minutes) * 60 + seconds) * types::kMicrosPerSecond;
  return Value::Time(number < 0 ? -micros : micros);
}

Value ReadRealValue(double real) {
  RequireValueInRange(std::isfinite(real));
  return Value::Double(real);
}

Value ReadDecimalValue(const SourceColumn& column, EventReader& in, Arena* arena) {
  const int precision = static_cast<int>(column.size);
  const std::string_view bytes = in.Bytes(types::Decimal::EncodedBytes(precision, column.scale));
  return Value::DecimalRef(
      arena->New<types::Decimal>(CheckedDecimal(bytes, precision, column.scale)));
}

Value ReadBitValue(const SourceColumn& column, EventReader& in) {
  const uint64_t bits = in.BigEndian((column.size + 7) / 8);
  RequireValueInRange(column.size == 64 || bits >> column.size == 0);
  return Value::Uint(bits);
}

Value ReadCharValue(const SourceColumn& column, EventReader& in) {
  const uint64_t length = in.LittleEndian(column.size > 255 ? 2 : 1);
  RequireValueInRange(length <= column.size);
  return Value::String(in.Bytes(length));
}

}  // namespace

int64_t CheckedDatetime(int64_t packed) {
  RequireValueInRange(packed >= 0);
  const types::DateTime time = types::UnpackDatetime(packed);
  RequireValueInRange(time.year <= 9999 && time.hour < 24 && time.minute < 60 && time.second < 60 &&
                      time.microsecond < types::kMicrosPerSecond);
  return packed;
}

int64_t MicrosOfPackedTime(int64_t packed) {
  RequireValueInRange(packed != INT64_MIN);
  const int64_t clock = std::abs(packed) / kPackedSecond,
                fraction_us = std::abs(packed) % kPackedSecond;
  const int64_t hours = clock >> 12, minutes = clock >> 6 & 63, seconds = clock & 63;
  RequireValueInRange(hours <= 838 && minutes < 60 && seconds < 60 &&
                      fraction_us < types::kMicrosPerSecond);
  const int64_t micros =
      ((hours * 60 + minutes) * 60 + seconds) * types::kMicrosPerSecond + fraction_us;
  return packed < 0 ? -micros : micros;
}

types::Decimal CheckedDecimal(std::string_view bytes, int precision, int scale) {
  constexpr int kGroupDigits = 9;
  constexpr size_t kBytesOfDigits[] = {0, 1, 1, 2, 2, 3, 3, 4, 4, 4};
  RequireValueInRange(precision >= 1 && precision <= types::Decimal::kMaxPrecision &&
                      scale <= std::min(precision, types::Decimal::kMaxScale) &&
                      std::ssize(bytes) == types::Decimal::EncodedBytes(precision, scale));
  const uint64_t inversion = (bytes[0] & 0x80) != 0 ? 0 : UINT64_MAX;
  EventReader in(bytes);
  const auto check_group = [&](int digits) {
    const size_t width = kBytesOfDigits[digits];
    if (width == 0) return;
    const uint64_t sign = in.rest().size() == bytes.size() ? uint64_t{1} << (8 * width - 1) : 0;
    uint64_t group = (in.BigEndian(width) ^ sign ^ inversion) & (UINT64_MAX >> (64 - 8 * width));
    for (; digits > 0; --digits) group /= 10;
    RequireValueInRange(group == 0);
  };
  const int whole = precision - scale;
  check_group(whole % kGroupDigits);
  for (int i = 0; i < whole / kGroupDigits + scale / kGroupDigits; ++i) check_group(kGroupDigits);
  check_group(scale % kGroupDigits);
  return types::Decimal::Decode(bytes.data(), precision, scale);
}

Value ReadColumnValue(const SourceColumn& column, EventReader& in, Arena* arena) {
  switch (column.type) {
    case SourceType::kTiny:
    case SourceType::kShort:
    case SourceType::kInt24:
    case SourceType::kLong:
    case SourceType::kLongLong:
    case SourceType::kEnum:
    case SourceType::kSet:
      return Value::Uint(in.LittleEndian(column.size));
    case SourceType::kFloat:
      return ReadRealValue(in.Fixed<float>());
    case SourceType::kDouble:
      return ReadRealValue(in.Fixed<double>());
    case SourceType::kDecimal:
      return ReadDecimalValue(column, in, arena);
    case SourceType::kBit:
      return ReadBitValue(column, in);
    case SourceType::kYear: {
      const int year = in.Byte();
      return Value::Int(year == 0 ? 0 : 1900 + year);
    }
    case SourceType::kDate:
      return ReadDateValue(in);
    case SourceType::kTime:
      return ReadTimeValue(column, in);
    case SourceType::kDatetime:
      return ReadDatetimeValue(column, in);
    case SourceType::kTimestamp: {
      const auto seconds = static_cast<int64_t>(in.BigEndian(4));
      return ReadTimestampValue(seconds, ReadFractionUs(column, in));
    }
    case SourceType::kOldTime:
      return ReadOldTimeValue(in);
    case SourceType::kOldDatetime:
      return ReadOldDatetimeValue(in);
    case SourceType::kOldTimestamp:
      return ReadTimestampValue(in.Fixed<uint32_t>(), 0);
    case SourceType::kChar:
    case SourceType::kVarchar:
      return ReadCharValue(column, in);
    case SourceType::kBlob:
    case SourceType::kGeometry:
      return Value::String(in.Bytes(in.LittleEndian(column.size)));
    case SourceType::kJson:
      return types::JsonValue(DecodeSourceJson(in.Bytes(in.LittleEndian(column.size))), arena);
  }
  ThrowCorruptEvent("a column has an unknown type");
}

}  // namespace sixfold::binlog

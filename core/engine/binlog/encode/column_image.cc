#include "core/engine/binlog/encode/column_image.h"

#include "core/base/bytes.h"
#include "core/engine/binlog/encode/packed_integer.h"
#include "core/engine/types/json/json_view.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/set_value.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::binlog {
namespace {

using types::DataType;
using types::TypeId;

/// The type codes that MySQL 8.0 writes to its binary log.
enum LoggedTypeCode : uint8_t {
  kLoggedTiny = 1,
  kLoggedShort = 2,
  kLoggedLong = 3,
  kLoggedFloat = 4,
  kLoggedDouble = 5,
  kLoggedLongLong = 8,
  kLoggedInt24 = 9,
  kLoggedDate = 10,
  kLoggedYear = 13,
  kLoggedVarchar = 15,
  kLoggedBit = 16,
  kLoggedTimestamp = 17,
  kLoggedDatetime = 18,
  kLoggedTime = 19,
  kLoggedJson = 245,
  kLoggedDecimal = 246,
  kLoggedEnum = 247,
  kLoggedSet = 248,
  kLoggedBlob = 252,
  kLoggedString = 254,
  kLoggedGeometry = 255,
};

/// Returns the maximum length in bytes of a CHAR, VARCHAR, BINARY or VARBINARY value.
uint32_t MaxStringBytes(const DataType& type) {
  return type.length * (type.collation == nullptr ? 1 : type.collation->charset->mbmaxlen);
}

/// Returns the size of an integer, ENUM or SET value, or of the length that precedes other values.
size_t PackLength(const DataType& type) {
  switch (type.id) {
    case TypeId::kTinyInt:
    case TypeId::kTinyText:
    case TypeId::kTinyBlob:
      return 1;
    case TypeId::kSmallInt:
    case TypeId::kText:
    case TypeId::kBlob:
      return 2;
    case TypeId::kMediumInt:
    case TypeId::kMediumText:
    case TypeId::kMediumBlob:
      return 3;
    case TypeId::kBigInt:
      return 8;
    case TypeId::kChar:
    case TypeId::kVarchar:
    case TypeId::kBinary:
    case TypeId::kVarbinary:
      return MaxStringBytes(type) < 256 ? 1 : 2;
    case TypeId::kEnum:
      return type.members->size() < 256 ? 1 : 2;
    case TypeId::kSet:
      return type.members->size() > 32 ? 8 : (type.members->size() + 7) / 8;
    default:
      return 4;
  }
}

size_t FractionBytes(const DataType& type) { return (type.scale + 1) / 2; }

/// Returns the microseconds in the unit that FractionBytes() bytes can hold.
uint64_t ScaledFraction(const DataType& type, int32_t microsecond) {
  constexpr uint32_t kDivisors[] = {1'000'000, 10'000, 100, 1};
  return microsecond / kDivisors[FractionBytes(type)];
}

uint64_t PackedClock(const types::DateTime& time) {
  return static_cast<uint64_t>(time.hour) << 12 | time.minute << 6 | time.second;
}

/// Appends the time and its fraction as one signed number, which is offset to sort bytewise.
void AppendTimeImage(const DataType& type, int64_t micros, std::string* out) {
  const types::DateTime time = types::UnpackTime(micros);
  const size_t fraction_bits = 8 * FractionBytes(type);
  const uint64_t magnitude =
      PackedClock(time) << fraction_bits | ScaledFraction(type, time.microsecond);
  const uint64_t zero = uint64_t{0x800000} << fraction_bits;
  PutBigEndian(out, micros < 0 ? zero - magnitude : zero + magnitude, 3 + FractionBytes(type));
}

void AppendDatetimeImage(const DataType& type, int64_t packed, std::string* out) {
  const types::DateTime time = types::UnpackDatetime(packed);
  if (type.id == TypeId::kDatetime) {
    PutBigEndian(out, (packed >> types::kDatetimeMicrosecondBits) + 0x80'0000'0000, 5);
  } else if (time.IsZeroDate()) {
    PutBigEndian(out, 0, 4);
  } else {
    const int64_t seconds = types::DatetimeMicros(time) / types::kMicrosPerSecond;
    PutBigEndian(out, seconds - types::kUnixEpochDay * 86'400, 4);
  }
  PutBigEndian(out, ScaledFraction(type, time.microsecond), FractionBytes(type));
}

void AppendDateImage(int64_t packed, std::string* out) {
  const types::DateTime date = types::UnpackDate(packed);
  PutLittleEndian(out, date.year << 9 | date.month << 5 | date.day, 3);
}

/// Returns a DATE or TIME inside a JSON document in the packed form that MySQL uses there.
int64_t MysqlJsonTemporal(const types::JsonView& value) {
  if (value.type() == types::Json::Type::kDate) return types::DatetimeFromDate(value.integer());
  const types::DateTime time = types::UnpackTime(value.integer());
  const auto magnitude = static_cast<int64_t>(PackedClock(time) << 24 | time.microsecond);
  return value.integer() < 0 ? -magnitude : magnitude;
}

/// Converts the dates and times below `value`, which is a part of `document`, in the copy of that
/// document at `copy`. Everything else already has MySQL's layout.
void ConvertJsonTemporals(const types::JsonView& value, std::string_view document, char* copy) {
  if (!value.IsScalar()) {
    for (size_t i = 0; i < value.size(); ++i) ConvertJsonTemporals(value.at(i), document, copy);
  } else if (value.type() == types::Json::Type::kDate || value.type() == types::Json::Type::kTime) {
    const size_t end = value.bytes().data() + value.bytes().size() - document.data();
    StoreFixed(copy + end - sizeof(int64_t), MysqlJsonTemporal(value));
  }
}

void AppendBytesImage(const DataType& type, std::string_view bytes, std::string* out) {
  PutLittleEndian(out, bytes.size(), PackLength(type));
  out->append(bytes);
  if (type.id == TypeId::kJson && !bytes.empty())
    ConvertJsonTemporals(types::JsonView(bytes), bytes, out->data() + out->size() - bytes.size());
}

}  // namespace

uint8_t AppendTypeMetadata(const DataType& type, std::string* metadata) {
  const auto described = [metadata](LoggedTypeCode code, std::initializer_list<size_t> bytes) {
    for (const size_t byte : bytes) metadata->push_back(static_cast<char>(byte));
    return code;
  };
  const size_t bytes = MaxStringBytes(type);
  switch (type.id) {
    case TypeId::kTinyInt:
      return kLoggedTiny;
    case TypeId::kSmallInt:
      return kLoggedShort;
    case TypeId::kMediumInt:
      return kLoggedInt24;
    case TypeId::kInt:
      return kLoggedLong;
    case TypeId::kBigInt:
      return kLoggedLongLong;
    case TypeId::kYear:
      return kLoggedYear;
    case TypeId::kDate:
      return kLoggedDate;
    case TypeId::kFloat:
      return described(kLoggedFloat, {sizeof(float)});
    case TypeId::kDouble:
      return described(kLoggedDouble, {sizeof(double)});
    case TypeId::kDecimal:
      return described(kLoggedDecimal, {type.precision, type.scale});
    case TypeId::kTime:
      return described(kLoggedTime, {type.scale});
    case TypeId::kDatetime:
      return described(kLoggedDatetime, {type.scale});
    case TypeId::kTimestamp:
      return described(kLoggedTimestamp, {type.scale});
    case TypeId::kNull:
    case TypeId::kChar:
    case TypeId::kBinary:  // Two inverted bits of the first byte extend the length to ten bits.
      return described(kLoggedString, {kLoggedString ^ ((bytes & 0x300) >> 4), bytes});
    case TypeId::kVarchar:
    case TypeId::kVarbinary:
      return described(kLoggedVarchar, {bytes, bytes >> 8});
    case TypeId::kBit:
      return described(kLoggedBit, {type.length % 8, type.length / 8});
    case TypeId::kEnum:
      return described(kLoggedString, {kLoggedEnum, PackLength(type)});
    case TypeId::kSet:
      return described(kLoggedString, {kLoggedSet, PackLength(type)});
    case TypeId::kJson:
      return described(kLoggedJson, {PackLength(type)});
    case TypeId::kGeometry:
      return described(kLoggedGeometry, {PackLength(type)});
    default:
      return described(kLoggedBlob, {PackLength(type)});
  }
}

void AppendColumnImage(const DataType& type, const types::Value& value, std::string* out) {
  if (type.IsInteger()) return PutLittleEndian(out, value.uint_value(), PackLength(type));
  switch (type.id) {
    case TypeId::kFloat:
      return PutFixed(out, static_cast<float>(value.double_value()));
    case TypeId::kDouble:
      return PutFixed(out, value.double_value());
    case TypeId::kDecimal:
      return value.decimal().AppendEncoded(type.precision, type.scale, out);
    case TypeId::kYear:
      return PutLittleEndian(out, value.int_value() == 0 ? 0 : value.int_value() - 1900, 1);
    case TypeId::kDate:
      return AppendDateImage(value.int_value(), out);
    case TypeId::kTime:
      return AppendTimeImage(type, value.int_value(), out);
    case TypeId::kDatetime:
    case TypeId::kTimestamp:
      return AppendDatetimeImage(type, value.int_value(), out);
    case TypeId::kBit:
      return PutBigEndian(out, value.uint_value(), (type.length + 7) / 8);
    case TypeId::kEnum:
      return PutLittleEndian(out, value.enum_index(), PackLength(type));
    case TypeId::kSet:
      return PutLittleEndian(out, types::BitsOfSet(type, value), PackLength(type));
    default:
      return AppendBytesImage(type, value.bytes(), out);
  }
}

}  // namespace sixfold::binlog

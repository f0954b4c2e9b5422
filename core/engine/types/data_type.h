// Defines DataType, the declared type of a column or the result type of an expression.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace sixfold::types {

struct Collation;  // Defined in core/engine/types/text/collation.h.

/// The SQL data types. The values are persisted in the catalog, and range checks depend on their
/// order.
enum class TypeId : uint8_t {
  kNull,
  kTinyInt,
  kSmallInt,
  kMediumInt,
  kInt,
  kBigInt,
  kFloat,
  kDouble,
  kDecimal,
  kYear,
  kDate,
  kTime,
  kDatetime,
  kTimestamp,
  kChar,
  kVarchar,
  kTinyText,
  kText,
  kMediumText,
  kLongText,  // kChar to kLongText hold text unless the collation is binary.
  kBinary,
  kVarbinary,
  kTinyBlob,
  kBlob,
  kMediumBlob,
  kLongBlob,  // kBinary to kLongBlob always hold bytes.
  kBit,
  kEnum,
  kSet,
  kJson,
  kGeometry,
};

/// A SQL type with its length, precision, collation and other attributes.
struct DataType {
  TypeId id = TypeId::kNull;
  bool is_unsigned = false;
  bool zerofill = false;
  bool nullable = true;
  /// True for TRUE, FALSE and conditions. These are integers that convert to JSON booleans.
  bool is_boolean = false;
  uint8_t precision = 0;  // The total number of digits of a DECIMAL.
  /// The number of digits after the decimal point for DECIMAL, FLOAT(m,d) and temporal types (0 to
  /// 6). For a floating-point type, 31 means that the number is not fixed.
  uint8_t scale = 0;
  /// The length in characters (text), bytes (binary) or bits (BIT), or an integer's display width.
  uint32_t length = 0;
  /// The collation of a string, ENUM or SET type. Usually null for other types.
  const Collation* collation = nullptr;
  /// The members of an ENUM or SET type, in the character set of `collation`.
  std::shared_ptr<const std::vector<std::string>> members;

  bool IsInteger() const { return id >= TypeId::kTinyInt && id <= TypeId::kBigInt; }
  bool IsNumeric() const { return id >= TypeId::kTinyInt && id <= TypeId::kYear; }
  bool IsTemporal() const { return id >= TypeId::kDate && id <= TypeId::kTimestamp; }
  /// Returns true for the type of a literal such as X'41', 0x41 or b'01'. It is a binary string
  /// that acts as a number in a numeric context.
  bool IsHexLiteral() const { return id == TypeId::kVarbinary && is_unsigned; }
  bool IsString() const { return id >= TypeId::kChar && id <= TypeId::kLongBlob; }
};

}  // namespace sixfold::types

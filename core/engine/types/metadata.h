// Describes a DataType to clients and to information_schema: the protocol's type code, flags,
// length and character set, and the SQL text of the type.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/engine/types/data_type.h"

namespace sixfold::types {

/// The DataType::scale of a FLOAT or DOUBLE whose number of decimal places is not fixed.
inline constexpr uint8_t kNotFixedDecimals = 31;

/// The column flags of the MySQL protocol.
namespace column_flag {
inline constexpr uint16_t kNotNull = 1;
inline constexpr uint16_t kPrimaryKey = 2;
inline constexpr uint16_t kUniqueKey = 4;
inline constexpr uint16_t kMultipleKey = 8;
inline constexpr uint16_t kBlob = 16;
inline constexpr uint16_t kUnsigned = 32;
inline constexpr uint16_t kZerofill = 64;
inline constexpr uint16_t kBinary = 128;
inline constexpr uint16_t kEnum = 256;
inline constexpr uint16_t kAutoIncrement = 512;
inline constexpr uint16_t kTimestamp = 1024;
inline constexpr uint16_t kSet = 2048;
inline constexpr uint16_t kNoDefault = 4096;
}  // namespace column_flag

/// The type-related fields of a column definition packet.
struct WireMetadata {
  uint8_t type = 6;  // A value of MySQL's enum_field_types.
  /// Only the flags of the type. Key and AUTO_INCREMENT flags come from the table.
  uint16_t flags = 0;
  uint32_t length = 0;  // The maximum length in bytes, in the result character set.
  uint8_t decimals = 0;
  uint16_t collation = 63;  // The collation ID.
};

/// Returns the protocol metadata for a result column. `results` is the collation of
/// character_set_results, or null if strings are sent unconverted. `from_column` is true for a
/// table column and false for an expression. A temporal expression that has a collation is
/// described with a character set, like a string.
WireMetadata WireMetadataOf(const DataType& type, const Collation* results, bool from_column);

/// Returns the maximum size in bytes of a type for which IsLargeObject() is true.
uint64_t LargeObjectBytes(TypeId id);
/// Returns true for the TEXT and BLOB types, JSON and GEOMETRY.
bool IsLargeObject(TypeId id);
/// Returns true if the type is a large object that comes from a column, as opposed to one computed
/// by a function.
bool IsStoredLargeObject(const DataType& type);
inline bool IsLargeObject(const DataType& type) { return IsLargeObject(type.id); }
/// Returns CHARACTER_MAXIMUM_LENGTH for information_schema, in characters, or 0 if the type is not
/// a string, ENUM or SET.
uint64_t CharacterMaximumLength(const DataType& type);
/// Returns CHARACTER_OCTET_LENGTH for information_schema, in bytes.
uint64_t CharacterOctetLength(const DataType& type);
/// Returns the display width, which is the maximum number of characters in a value's text.
uint32_t DisplayLength(const DataType& type);

/// Returns the full type as COLUMN_TYPE and SHOW CREATE TABLE print it, such as "int unsigned",
/// "varchar(20)" or "enum('a','b')".
std::string ColumnTypeText(const DataType& type);
/// Returns `text` as a string literal, quoted and escaped as in SHOW CREATE TABLE.
std::string QuotedText(std::string_view text);
/// Returns the type's name for the DATA_TYPE column, such as "int", "varchar" or "enum".
std::string DataTypeName(const DataType& type);

}  // namespace sixfold::types

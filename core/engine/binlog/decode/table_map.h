// Decodes Table_map events, which describe the table and columns of the rows events after them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::binlog {

/// The type codes of columns in a Table_map event. An event can contain others.
enum class SourceType : uint8_t {
  kTiny = 1,
  kShort = 2,
  kLong = 3,
  kFloat = 4,
  kDouble = 5,
  kOldTimestamp = 7,  // The "old" types are those of tables created before MySQL 5.6.
  kLongLong = 8,
  kInt24 = 9,
  kDate = 10,
  kOldTime = 11,
  kOldDatetime = 12,
  kYear = 13,
  kVarchar = 15,
  kBit = 16,
  kTimestamp = 17,
  kDatetime = 18,
  kTime = 19,
  kJson = 245,
  kDecimal = 246,
  kEnum = 247,
  kSet = 248,
  kBlob = 252,  // All BLOB and TEXT types.
  kChar = 254,
  kGeometry = 255,
};

struct SourceColumn {
  SourceType type = SourceType::kLong;
  /// The size in bytes of an integer, ENUM or SET value, or of the length of a BLOB, JSON or
  /// geometry value. For CHAR and VARCHAR, the maximum bytes. For BIT and DECIMAL, the precision.
  uint32_t size = 0;
  uint8_t scale = 0;  // The fractional digits of a DECIMAL or temporal type.

  bool operator==(const SourceColumn&) const = default;
};

struct SourceTable {
  uint64_t id = 0;  // The number by which rows events refer to the table.
  std::string schema, name;
  std::vector<SourceColumn> columns;
  /// True if the first column is the key of sql_generate_invisible_primary_key.
  bool has_generated_primary_key = false;
  std::string_view optional_metadata;  // See DecodeColumnDetails(). It points into the event.
  /// If not empty, the reason why the rows cannot be decoded. This is an error only if the
  /// replication filters let the table pass.
  std::string unsupported;
};

/// Decodes the body of a Table_map event. Throws ER_REPLICA_CORRUPT_EVENT (1610).
SourceTable DecodeTableMap(std::string_view body);

/// The attributes of a column that a source may send, depending on binlog_row_metadata.
struct ColumnDetails {
  std::string_view name;  // Empty if it was not sent, like `members`.
  std::vector<std::string_view> members;
  std::optional<bool> is_unsigned;
  uint64_t collation = 0;  // 0 if it was not sent.
};

/// Returns an entry for each column. Throws ER_REPLICA_CORRUPT_EVENT (1610).
std::vector<ColumnDetails> DecodeColumnDetails(const SourceTable& table);

/// Returns the type as error messages show it, such as "varchar(40(bytes))".
std::string SourceTypeText(const SourceColumn& column);

}  // namespace sixfold::binlog

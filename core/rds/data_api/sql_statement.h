// Converts the SQL text and the named parameters of a request to a prepared statement.
//
// The values never become part of the SQL text. They are sent separately, so no value can change
// the meaning of a statement, even if the server reads the text differently than this file does.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

/// Holds a value that is sent as bytes.
struct SqlBytes {
  enum class Type { kText, kBlob, kDecimal, kJson };
  Type type = Type::kText;
  std::string bytes;

  bool operator==(const SqlBytes&) const = default;
};

/// Holds a date, a time of day, or both.
struct SqlTemporal {
  enum class Type { kDate, kTime, kTimestamp };
  Type type = Type::kDate;
  unsigned year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0, microsecond = 0;

  bool operator==(const SqlTemporal&) const = default;
};

/// std::monostate stands for NULL.
using SqlValue = std::variant<std::monostate, int64_t, double, SqlBytes, SqlTemporal>;
using NamedValues = std::map<std::string, SqlValue, std::less<>>;

/// Converts a list of the shape SqlParameter. Throws BadRequestException if a name occurs twice or
/// a value does not match its `typeHint`.
NamedValues ParseSqlParameters(const std::vector<Parameters>& parameters);

struct SqlStatement {
  std::string text;              // It has a "?" for each value.
  std::vector<SqlValue> values;  // If there are none, the statement is not prepared.
};

/// Replaces each ":name" outside of strings, quoted identifiers and comments with a placeholder.
/// `backslash_escapes` is false in the SQL mode NO_BACKSLASH_ESCAPES. Throws BadRequestException if
/// a name has no value. If `values` is empty, the text is left as it is.
SqlStatement BindNamedValues(std::string_view sql, const NamedValues& values,
                             bool backslash_escapes);

}  // namespace sixfold::rds

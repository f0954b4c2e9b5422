// Defines SqlError, the exception with which an SQL statement fails. It may be thrown anywhere
// during parsing or execution, and is then reported to the client. Code that catches it for any
// other purpose follows the rules in error_classes.h.
//
// The table in sql_error.cc holds the symbol, number, SQLSTATE and message text of each error, as
// MySQL 8.0 defines them. Placeholders in the texts use fmt's {} syntax.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <exception>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sixfold {

enum class ErrorCode : uint16_t;  // Defined in core/engine/types/error/error_codes.h.

/// An entry of the error table.
struct ErrorInfo {
  ErrorCode code;
  const char* symbol;  // "ER_DUP_ENTRY"
  char sqlstate[6];    // "23000"
  const char* text;    // "Duplicate entry '{}' for key '{}'"
};

/// Returns the table entry for `code`, or the entry for ER_UNKNOWN_ERROR if it is not listed.
const ErrorInfo& LookUpError(ErrorCode code);

/// The condition information items that SIGNAL sets in addition to the number, SQLSTATE and
/// message. Each pair is an upper-case item name, such as TABLE_NAME, and its value.
using ConditionItems = std::vector<std::pair<std::string, std::string>>;

/// An error with a MySQL error number, an SQLSTATE and a message.
class SqlError : public std::exception {
 public:
  SqlError(ErrorCode code, std::string sqlstate, std::string message,
           std::shared_ptr<const ConditionItems> items = nullptr)
      : code_(code),
        sqlstate_(std::move(sqlstate)),
        message_(std::move(message)),
        items_(std::move(items)) {}

  ErrorCode code() const { return code_; }
  uint16_t number() const { return static_cast<uint16_t>(code_); }
  const std::string& sqlstate() const { return sqlstate_; }
  const std::string& message() const { return message_; }
  /// Returns the condition information items, or null if there are none.
  const std::shared_ptr<const ConditionItems>& items() const { return items_; }
  const char* what() const noexcept override { return message_.c_str(); }

 private:
  ErrorCode code_;
  std::string sqlstate_;
  std::string message_;
  std::shared_ptr<const ConditionItems> items_;
};

/// Returns the message text of `code` formatted with `args`, for use in an error or a warning.
template <typename... Args>
std::string FormatError(ErrorCode code, const Args&... args) {
  return fmt::format(fmt::runtime(LookUpError(code).text), args...);
}

/// Returns an error with the standard SQLSTATE and message of `code`. For example:
///
///   throw MakeError(ErrorCode::kDupEntry, value, key);
template <typename... Args>
SqlError MakeError(ErrorCode code, const Args&... args) {
  return SqlError(code, LookUpError(code).sqlstate, FormatError(code, args...));
}

}  // namespace sixfold

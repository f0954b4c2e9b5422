// Decodes COM_STMT_EXECUTE, and COM_QUERY with query attributes, into parameters that are
// independent of SQL types. All views point into the packet. Malformed input returns
// InvalidArgument.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/protocol/constants.h"
#include "core/protocol/row_writer.h"

namespace sixfold::protocol {

enum class CursorFlags : uint8_t { kNone = 0, kReadOnly = 1, kForUpdate = 2, kScrollable = 4 };
inline constexpr uint8_t kExecuteParameterCountAvailable = 0x08;

struct ParameterType {
  FieldType type = FieldType::kNull;
  bool is_unsigned = false;
};

/// Holds the value of one parameter of a prepared statement. `kind` selects the valid field.
struct Parameter {
  enum class Kind : uint8_t {
    kNull,
    kInt,
    kUint,
    kFloat,
    kDouble,
    kBytes,
    kDecimalText,
    kDate,
    kDatetime,
    kTime,
    kLongData,  // Sent earlier with COM_STMT_SEND_LONG_DATA; the session has the bytes.
  };
  Kind kind = Kind::kNull;
  FieldType type = FieldType::kNull;
  int64_t integer = 0;      // For kInt, and for kUint as a bit pattern.
  double number = 0;        // For kFloat and kDouble.
  std::string_view bytes;   // For kBytes and kDecimalText.
  BinaryTemporal temporal;  // For kDate, kDatetime and kTime.
  std::string_view name;    // Only for query attributes.
};

/// Holds a decoded COM_STMT_EXECUTE.
struct ExecuteRequest {
  uint32_t statement_id = 0;
  uint8_t flags = 0;
  std::vector<Parameter> parameters;
};

/// Returns the statement ID in the body of COM_STMT_EXECUTE, COM_STMT_FETCH, COM_STMT_CLOSE,
/// COM_STMT_RESET or COM_STMT_SEND_LONG_DATA, or 0 if the body is too short. `body` excludes the
/// command byte.
uint32_t StatementIdOf(std::string_view body);

/// Decodes the body of COM_STMT_EXECUTE, without the command byte, into `*request`, reusing its
/// memory. `*types` holds the types bound by an earlier execution and is replaced if the client
/// sends new ones. `has_long_data[i]` is true if parameter i was sent with COM_STMT_SEND_LONG_DATA.
Status ParseExecute(std::string_view body, size_t parameter_count, Capabilities capabilities,
                    const std::vector<bool>& has_long_data, std::vector<ParameterType>* types,
                    ExecuteRequest* request);

/// Skips the query attributes in the body of COM_QUERY and sets `*text` to the statement text.
Status ParseQueryBody(std::string_view body, Capabilities capabilities, std::string_view* text);

}  // namespace sixfold::protocol

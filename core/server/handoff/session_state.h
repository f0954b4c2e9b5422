// Defines SessionState, the state of a session between two statements as plain data, and its
// encoding (docs/internals/formats/handoff.md). A process that shuts down uses it to pass its
// sessions to other processes. session_move.h converts between a Session and a SessionState.
//
// Encoded bytes are untrusted input, so every decoding error is reported as a Status.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/status.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"
#include "core/protocol/execute_request.h"

namespace sixfold::server {

inline constexpr uint16_t kSessionStateVersion = 1;
/// The maximum size of an encoded state. A larger session is not migrated.
inline constexpr size_t kMaxSessionStateBytes = 16 << 20;

struct SessionState {
  using Name = std::pair<std::string, std::string>;  // user, host

  /// Holds a system variable whose value differs from its default.
  struct Variable {
    std::string name, text;
    bool null = false;
    bool operator==(const Variable&) const = default;
  };
  /// Holds a user variable. An integer, floating-point or temporal value is in `bits`. Other values
  /// are in `bytes`: a string in the character set of `type`, a decimal as digits, and JSON as
  /// text.
  struct UserVariable {
    std::string name;
    types::DataType type;  // ENUM and SET members are not saved.
    types::ValueKind kind = types::ValueKind::kNull;
    uint64_t bits = 0;
    std::string bytes;
  };
  /// Holds a prepared statement.
  struct Statement {
    uint32_t id = 0;   // The ID in the binary protocol, or 0 for a statement created by PREPARE.
    std::string name;  // The name given to PREPARE.
    std::string text;
    std::string schema;  // The current database when it was prepared.
    uint64_t sql_mode = 0;
    uint32_t parameter_count = 0;
    /// The types last bound, followed by those of query attributes.
    std::vector<protocol::ParameterType> parameter_types;
  };

  uint64_t connection_id = 0;
  /// The new instance must reach this LSN, so that the client never reads older data.
  uint64_t seen_lsn = 0;
  std::string challenge;  // The scramble of the greeting, which COM_CHANGE_USER uses again.
  std::string user;       // The user name that the client sent.
  Name account;           // The account that the user name matched.
  std::vector<Name> roles;
  bool must_change_password = false;
  uint32_t capabilities = 0;
  /// The connection attributes that the client sent in its handshake.
  std::vector<std::pair<std::string, std::string>> attributes;

  std::string schema;
  uint16_t client_collation = 0, connection_collation = 0;
  uint16_t results_collation = 0;  // 0 means that results are not converted.
  std::vector<Variable> variables;
  int64_t fixed_time_us = 0;  // The time given by SET timestamp, or 0.
  /// These three hold TransactionState::NextTransaction: the settings for the next transaction
  /// only. -1 means that the session's variable decides.
  int8_t next_isolation = -1, next_read_only = -1;
  bool next_starts_read_only = false;

  uint64_t last_insert_id = 0, found_rows = 0;
  int64_t row_count = -1;
  /// True if, under sql_auto_is_null, `column IS NULL` finds the row that was last inserted.
  bool null_is_last_id = false;
  std::vector<UserVariable> user_variables;
  uint32_t next_statement_id = 1;
  std::vector<Statement> statements;
};

/// Returns the encoding of `state`. The caller must check it against kMaxSessionStateBytes.
std::string EncodeSessionState(const SessionState& state);
/// Decodes the result of EncodeSessionState(). Returns InvalidArgument if the bytes are malformed
/// or have another version.
StatusOr<SessionState> DecodeSessionState(std::string_view bytes);

}  // namespace sixfold::server

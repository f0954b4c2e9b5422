// SessionState: what a session is between two statements, as plain data, and its bytes: so it goes
// from a process that ends to another one that serves its client on (docs/formats/handoff.md). What
// it is made from and into is session_move.cc's. Bytes read are input: any fault gives a Status.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/status.h"
#include "core/protocol/execute_request.h"
#include "core/types/data_type.h"
#include "core/types/value.h"

namespace sixfold::server {

inline constexpr uint16_t kSessionStateVersion = 1;
/// A session that needs more stays where it is.
inline constexpr size_t kMaxSessionStateBytes = 16 << 20;

struct SessionState {
  using Name = std::pair<std::string, std::string>;  // user, host

  /// A system variable that has not its default.
  struct Variable {
    std::string name, text;
    bool null = false;
    bool operator==(const Variable&) const = default;
  };
  /// @name. A number or a time is in `bits`, everything else in `bytes`: text in the type's
  /// character set, digits, JSON.
  struct UserVariable {
    std::string name;
    types::DataType type;  // without labels
    types::ValueKind kind = types::ValueKind::kNull;
    uint64_t bits = 0;
    std::string bytes;
  };
  struct Statement {
    uint32_t id = 0;   // of the binary protocol; 0: of PREPARE, by name
    std::string name;  // of those
    std::string text;
    std::string schema;  // current database when it was prepared
    uint64_t sql_mode = 0;
    uint32_t parameter_count = 0;
    std::vector<protocol::ParameterType> parameter_types;  // as bound last, then attributes
  };

  uint64_t connection_id = 0;
  uint64_t seen_lsn = 0;  // what its client has seen is never unseen
  std::string challenge;  // of the greeting: COM_CHANGE_USER answers it again
  std::string user;       // as it logged in
  Name account;           // which that was
  std::vector<Name> roles;
  bool must_change_password = false;
  uint32_t capabilities = 0;
  std::vector<std::pair<std::string, std::string>> attributes;

  std::string schema;
  uint16_t client_collation = 0, connection_collation = 0;
  uint16_t results_collation = 0;  // 0: results are not converted
  std::vector<Variable> variables;
  int64_t fixed_time_us = 0;  // SET timestamp
  int8_t next_isolation = -1, next_read_only = -1;
  bool next_starts_read_only = false;

  uint64_t last_insert_id = 0, found_rows = 0;
  int64_t row_count = -1;
  bool null_is_last_id = false;
  std::vector<UserVariable> user_variables;
  uint32_t next_statement_id = 1;
  std::vector<Statement> statements;
};

std::string EncodeSessionState(const SessionState& state);
StatusOr<SessionState> DecodeSessionState(std::string_view bytes);

}  // namespace sixfold::server

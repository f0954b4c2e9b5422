// Decodes Query events, which hold a statement and the settings of its session, and the events that
// supply the other inputs of a statement. All functions throw ER_REPLICA_CORRUPT_EVENT (1610) for a
// malformed event. Their results point into the event and into `arena`.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/binlog/event.h"
#include "core/engine/types/value.h"

namespace sixfold::binlog {

struct SourceUserVariable {
  std::string_view name;
  types::Value value;
  uint32_t collation = 0;
};

/// The contents of the Intvar, Rand and User_var events that precede a statement.
struct StatementInputs {
  std::optional<uint64_t> last_insert_id;
  uint64_t insert_id = 0;
  std::array<uint64_t, 2> rand_seeds{};
  std::vector<SourceUserVariable> user_variables;
};

/// A statement of the source. Collations are MySQL's IDs, or 0 if the event does not have them.
struct QueryEvent {
  std::string_view text;    // In the character set of `client_collation`.
  std::string_view schema;  // The default database.
  uint32_t thread_id = 0;
  uint16_t error_code = 0;  // Not 0 if the statement failed after it had changed data.
  int64_t time_us = 0;      // The value of NOW().

  uint64_t sql_mode = 0;  // Translated to the flags of core/engine/types/sql_mode.h.
  /// True under ORACLE, EMPTY_STRING_IS_NULL or SIMULTANEOUS_ASSIGNMENT, which have no translation.
  bool has_mariadb_sql_mode = false;
  bool foreign_key_checks = true;
  bool sql_auto_is_null = false;
  bool explicit_defaults_for_timestamp = true;
  uint16_t auto_increment_increment = 1, auto_increment_offset = 1;
  uint16_t client_collation = 0, connection_collation = 0, server_collation = 0;
  uint16_t database_collation = 0;
  uint16_t utf8mb4_collation = 0;               // The value of default_collation_for_utf8mb4.
  uint16_t locale = 0;                          // The number of lc_time_names.
  std::string_view time_zone;                   // Empty if the statement does not depend on it.
  std::string_view invoker_user, invoker_host;  // The value of CURRENT_USER(), if it matters.
  /// The databases that the statement, its triggers and its functions use. Empty if not known.
  std::vector<std::string_view> used_schemas;
  StatementInputs inputs;
};

/// Decodes a Query event, or MariaDB's compressed variant of at most `max_bytes`.
QueryEvent DecodeQueryEvent(const EventHeader& header, std::string_view body, bool from_mariadb,
                            size_t max_bytes, Arena* arena);

/// Adds the contents of an Intvar, Rand or User_var event to `inputs`.
void DecodeStatementInput(EventType type, std::string_view body, Arena* arena,
                          StatementInputs* inputs);

}  // namespace sixfold::binlog

// Encodes the Query event, which carries an SQL statement and the session settings that a replica
// needs to run it with the same result.
#pragma once

#include <cstdint>
#include <string>

#include "core/engine/binlog/origin.h"

namespace sixfold::binlog {

/// The settings of the session that ran a statement. Collations are given by their IDs.
struct QuerySettings {
  uint64_t sql_mode = 0;
  bool foreign_key_checks = true;
  bool explicit_defaults_for_timestamp = true;
  uint16_t auto_increment_increment = 1;
  uint16_t auto_increment_offset = 1;
  uint16_t client_collation = 0;
  uint16_t connection_collation = 0;
  uint16_t server_collation = 0;
  uint16_t default_utf8mb4_collation = 0;
  std::string time_zone;
  uint16_t locale = 0;     // The number of lc_time_names.
  std::string user, host;  // The value of CURRENT_USER().
};

struct LoggedQuery {
  std::string text;
  std::string schema;  // The default database, or empty.
  /// False if `schema` is only the subject of the statement, as in CREATE DATABASE.
  bool uses_schema = true;
  uint32_t connection_id = 0;
  int64_t time_us = 0;  // The value of NOW(6), in microseconds since 1970.
  QuerySettings settings;
};

/// Appends the body of the Query event for `query`.
void AppendQueryBody(const LoggedQuery& query, std::string* out);
/// Appends the body of a Query event, such as "BEGIN", that gives `settings` to the rows after it.
void AppendRowSettingsBody(uint32_t connection_id, std::string_view text,
                           const RowSettings& settings, std::string* out);

}  // namespace sixfold::binlog

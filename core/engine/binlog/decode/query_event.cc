#include "core/engine/binlog/decode/query_event.h"

#include <cmath>

#include "core/engine/binlog/decode/column_value.h"
#include "core/engine/binlog/decode/compressed_events.h"
#include "core/engine/binlog/decode/event_reader.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/temporal.h"

namespace sixfold::binlog {
namespace {

using types::Value;

/// The codes of the status variables in a Query event.
enum class QueryStatus : uint8_t {
  kOptions = 0,
  kSqlMode = 1,
  kAutoIncrement = 3,
  kCollations = 4,
  kTimeZone = 5,
  kCatalog = 6,
  kLocale = 7,
  kDatabaseCollation = 8,
  kUpdatedTables = 9,
  kSourceDataWritten = 10,
  kInvoker = 11,
  kUpdatedDatabases = 12,
  kMicroseconds = 13,
  kExplicitDefaults = 16,
  kDdlXid = 17,
  kUtf8mb4Collation = 18,
  kRequirePrimaryKey = 19,
  kDefaultEncryption = 20,
  kMariaMicroseconds = 128,
  kMariaXid = 129,
  kMariaTwoPhaseAlter = 130,
};

void DecodeQueryOptions(uint32_t options, bool from_mariadb, QueryEvent* query) {
  constexpr uint32_t kAutoIsNull = 1 << 14, kMariaExplicitDefaults = 1 << 24;
  constexpr uint32_t kNoForeignKeyChecks = 1 << 26;
  query->sql_auto_is_null = (options & kAutoIsNull) != 0;
  query->foreign_key_checks = (options & kNoForeignKeyChecks) == 0;
  if (from_mariadb)
    query->explicit_defaults_for_timestamp = (options & kMariaExplicitDefaults) != 0;
}

/// Drops the modes that MySQL 8.0 has removed, and those that only MariaDB has.
void TranslateSqlMode(uint64_t mode, bool from_mariadb, QueryEvent* query) {
  constexpr uint64_t kMariaOnlyModes = uint64_t{3} << 32 | 1 << 9;
  query->has_mariadb_sql_mode = from_mariadb && (mode & kMariaOnlyModes) != 0;
  constexpr uint64_t kRemovedModes = 0x1003'ff10, kMariaRoundsFractions = uint64_t{1} << 34;
  const bool truncates = from_mariadb ? (mode & kMariaRoundsFractions) == 0
                                      : (mode & types::kSqlModeTimeTruncateFractional) != 0;
  query->sql_mode = (mode & UINT32_MAX & ~kRemovedModes) |
                    (truncates ? types::kSqlModeTimeTruncateFractional : 0);
}

void ReadUsedSchemas(EventReader& in, QueryEvent* query) {
  constexpr uint8_t kTooManyToList = 254;
  const uint8_t count = in.Byte();
  for (int i = 0; i < count && count != kTooManyToList; ++i) {
    query->used_schemas.push_back(in.Bytes(in.rest().find('\0')));
    in.Byte();
  }
}

/// Skips a status variable that the replica does not need. Returns false if its size is unknown.
bool SkipQueryStatus(QueryStatus code, EventReader& in) {
  constexpr std::pair<QueryStatus, size_t> kSizes[] = {{QueryStatus::kUpdatedTables, 8},
                                                       {QueryStatus::kSourceDataWritten, 4},
                                                       {QueryStatus::kDdlXid, 8},
                                                       {QueryStatus::kMariaXid, 8},
                                                       {QueryStatus::kRequirePrimaryKey, 1},
                                                       {QueryStatus::kDefaultEncryption, 1}};
  for (const auto& [known, bytes] : kSizes) {
    if (known == code) return !in.Bytes(bytes).empty();
  }
  return false;
}

/// Reads one status variable. Returns false if it is unknown. Sources write new variables last, so
/// that older replicas can ignore the rest.
bool ReadQueryStatus(EventReader& in, bool from_mariadb, QueryEvent* query) {
  switch (const auto code = static_cast<QueryStatus>(in.Byte())) {
    case QueryStatus::kOptions:
      DecodeQueryOptions(in.Fixed<uint32_t>(), from_mariadb, query);
      return true;
    case QueryStatus::kSqlMode:
      TranslateSqlMode(in.Fixed<uint64_t>(), from_mariadb, query);
      return true;
    case QueryStatus::kAutoIncrement:
      query->auto_increment_increment = std::max<uint16_t>(in.Fixed<uint16_t>(), 1);
      query->auto_increment_offset = std::max<uint16_t>(in.Fixed<uint16_t>(), 1);
      return true;
    case QueryStatus::kCollations:
      query->client_collation = in.Fixed<uint16_t>();
      query->connection_collation = in.Fixed<uint16_t>();
      query->server_collation = in.Fixed<uint16_t>();
      return true;
    case QueryStatus::kTimeZone:
      query->time_zone = in.ShortString();
      return true;
    case QueryStatus::kCatalog:
      in.ShortString();
      return true;
    case QueryStatus::kLocale:
      query->locale = in.Fixed<uint16_t>();
      return true;
    case QueryStatus::kDatabaseCollation:
      query->database_collation = in.Fixed<uint16_t>();
      return true;
    case QueryStatus::kInvoker:
      query->invoker_user = in.ShortString();
      query->invoker_host = in.ShortString();
      return true;
    case QueryStatus::kUpdatedDatabases:
      ReadUsedSchemas(in, query);
      return true;
    case QueryStatus::kMicroseconds:
    case QueryStatus::kMariaMicroseconds:
      query->time_us += static_cast<int64_t>(in.LittleEndian(3));
      return true;
    case QueryStatus::kExplicitDefaults:
      query->explicit_defaults_for_timestamp = in.Byte() != 0;
      return true;
    case QueryStatus::kUtf8mb4Collation:
      query->utf8mb4_collation = in.Fixed<uint16_t>();
      return true;
    case QueryStatus::kMariaTwoPhaseAlter:
      ThrowUnsupportedEvent("the source logs ALTER in two phases; turn binlog_alter_two_phase off");
    default:
      return SkipQueryStatus(code, in);
  }
}

/// Reads the value of a user variable. `is_unsigned` applies to an integer.
Value DecodeUserValue(uint8_t type, std::string_view bytes, bool is_unsigned, Arena* arena) {
  enum : uint8_t { kString = 0, kReal = 1, kInteger = 2, kDecimal = 4 };
  EventReader in(bytes);
  if (type == kString) return Value::String(bytes);
  if (type == kReal) return ReadColumnValue({SourceType::kDouble}, in, arena);
  if (type == kInteger)
    return is_unsigned ? Value::Uint(in.Fixed<uint64_t>()) : Value::Int(in.Fixed<int64_t>());
  if (type != kDecimal) ThrowCorruptEvent("a user variable has an unknown type");
  const int precision = in.Byte(), scale = in.Byte();
  return Value::DecimalRef(arena->New<types::Decimal>(CheckedDecimal(in.rest(), precision, scale)));
}

SourceUserVariable DecodeUserVariable(EventReader& in, Arena* arena) {
  SourceUserVariable variable{.name = in.Bytes(in.Fixed<uint32_t>())};
  if (const bool is_null = in.Byte() != 0; is_null) return variable;
  const uint8_t type = in.Byte();
  variable.collation = in.Fixed<uint32_t>();
  const std::string_view bytes = in.Bytes(in.Fixed<uint32_t>());
  variable.value = DecodeUserValue(type, bytes, !in.empty() && (in.Byte() & 1) != 0, arena);
  return variable;
}

}  // namespace

QueryEvent DecodeQueryEvent(const EventHeader& header, std::string_view body, bool from_mariadb,
                            size_t max_bytes, Arena* arena) {
  EventReader in(body);
  QueryEvent query;
  query.time_us = int64_t{header.timestamp} * types::kMicrosPerSecond;
  query.thread_id = in.Fixed<uint32_t>();
  in.Bytes(4);  // The execution time.
  const uint8_t schema_bytes = in.Byte();
  query.error_code = in.Fixed<uint16_t>();
  EventReader status(in.Bytes(in.Fixed<uint16_t>()));
  while (!status.empty() && ReadQueryStatus(status, from_mariadb, &query)) {
  }
  query.schema = in.Bytes(schema_bytes);
  if (in.Byte() != 0 || query.schema.contains('\0'))
    ThrowCorruptEvent("the name of a database is not valid");
  query.text = header.type == EventType::kMariaQueryCompressed
                   ? UncompressMariaData(in.rest(), max_bytes, arena)
                   : in.rest();
  return query;
}

void DecodeStatementInput(EventType type, std::string_view body, Arena* arena,
                          StatementInputs* inputs) {
  constexpr uint8_t kLastInsertId = 1, kInsertId = 2;
  EventReader in(body);
  if (type == EventType::kUserVar) {
    inputs->user_variables.push_back(DecodeUserVariable(in, arena));
  } else if (type == EventType::kRand) {
    for (uint64_t& seed : inputs->rand_seeds) seed = in.Fixed<uint64_t>();
  } else if (const uint8_t variable = in.Byte(); variable == kLastInsertId) {
    inputs->last_insert_id = in.Fixed<uint64_t>();
  } else if (variable == kInsertId) {
    inputs->insert_id = in.Fixed<uint64_t>();
  } else {
    ThrowCorruptEvent("an Intvar event names an unknown variable");
  }
}

}  // namespace sixfold::binlog

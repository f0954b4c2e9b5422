#include "core/engine/binlog/encode/query_event.h"

#include "core/base/bytes.h"
#include "core/engine/binlog/encode/packed_integer.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::binlog {
namespace {

/// The codes of the status variables of a Query event.
enum class QueryVariable : uint8_t {
  kOptions = 0,
  kSqlMode = 1,
  kAutoIncrement = 3,
  kCollations = 4,
  kTimeZone = 5,
  kLocale = 7,
  kInvoker = 11,
  kMicroseconds = 13,
  kExplicitDefaultsForTimestamp = 16,
  kDefaultUtf8mb4Collation = 18,
};

constexpr uint32_t kOptionWithoutForeignKeyChecks = 1 << 26;

void AppendShortString(std::string_view text, std::string* out) {
  text = text.substr(0, UINT8_MAX);
  out->push_back(static_cast<char>(text.size()));
  out->append(text);
}

std::string EncodeQueryVariables(const QuerySettings& settings, int64_t time_us) {
  std::string out;
  const auto put = [&out](QueryVariable code, auto... values) {
    PutFixed(&out, code);
    (PutFixed(&out, values), ...);
  };
  put(QueryVariable::kOptions, settings.foreign_key_checks ? 0u : kOptionWithoutForeignKeyChecks);
  put(QueryVariable::kSqlMode, settings.sql_mode);
  put(QueryVariable::kAutoIncrement, settings.auto_increment_increment,
      settings.auto_increment_offset);
  put(QueryVariable::kCollations, settings.client_collation, settings.connection_collation,
      settings.server_collation);
  put(QueryVariable::kTimeZone);
  AppendShortString(settings.time_zone, &out);
  if (settings.locale != 0) put(QueryVariable::kLocale, settings.locale);
  put(QueryVariable::kInvoker);
  AppendShortString(settings.user, &out);
  AppendShortString(settings.host, &out);
  put(QueryVariable::kMicroseconds);
  PutLittleEndian(&out, time_us % 1'000'000, 3);
  put(QueryVariable::kExplicitDefaultsForTimestamp, settings.explicit_defaults_for_timestamp);
  put(QueryVariable::kDefaultUtf8mb4Collation, settings.default_utf8mb4_collation);
  return out;
}

void AppendQueryFields(uint32_t connection_id, std::string_view variables, std::string_view schema,
                       std::string_view text, std::string* out) {
  PutFixed(out, connection_id);
  PutFixed<uint32_t>(out, 0);  // The execution time in seconds.
  PutFixed(out, static_cast<uint8_t>(schema.size()));
  PutFixed<uint16_t>(out, 0);  // The error code.
  PutFixed(out, static_cast<uint16_t>(variables.size()));
  out->append(variables).append(schema).append(1, '\0').append(text);
}

}  // namespace

void AppendQueryBody(const LoggedQuery& query, std::string* out) {
  AppendQueryFields(query.connection_id, EncodeQueryVariables(query.settings, query.time_us),
                    query.schema, query.text, out);
}

void AppendRowSettingsBody(uint32_t connection_id, std::string_view text,
                           const RowSettings& settings, std::string* out) {
  std::string variables;
  PutFixed(&variables, QueryVariable::kSqlMode);
  PutFixed(&variables, settings.sql_mode);
  if (!settings.time_zone.empty()) {
    PutFixed(&variables, QueryVariable::kTimeZone);
    AppendShortString(settings.time_zone, &variables);
    PutFixed(&variables, QueryVariable::kLocale);
    PutFixed(&variables, settings.locale);
  }
  // Without this variable, a replica evaluates generated columns with the collation of MySQL 5.7.
  PutFixed(&variables, QueryVariable::kDefaultUtf8mb4Collation);
  PutFixed(&variables, types::kUtf8mb4Collation.id);
  AppendQueryFields(connection_id, variables, "", text, out);
}

}  // namespace sixfold::binlog

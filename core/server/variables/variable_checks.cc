#include "core/server/variables/variable_checks.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <iterator>
#include <map>
#include <optional>
#include <string>

#include "core/engine/catalog/storage_engines.h"
#include "core/engine/exec/ddl/version_rules.h"
#include "core/engine/plan/advice/pinned_hints.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/temporal/locale.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/protocol/password.h"
#include "core/server/auth/accounts.h"
#include "core/server/replication/source/binlog_source.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

using Check = void (*)(const VariableDef& def, VariableValue* value);

void RequireText(const VariableDef& def, const VariableValue& value) {
  if (value.null) throw MakeError(ErrorCode::kWrongValueForVar, def.name, "NULL");
}

/// Parses the numeric ID of a locale or collation.
std::optional<uint16_t> ParseNumericId(std::string_view text) {
  uint16_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (text.empty() || error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

/// A character set can also be given as the ID of its default collation.
void CheckCharset(const VariableDef& def, VariableValue* value) {
  if (value->null && def.name == "character_set_results") return;
  RequireText(def, *value);
  const types::Charset* charset = types::FindCharset(value->text);
  if (const auto number = ParseNumericId(value->text)) {
    const types::Collation* collation = types::FindCollation(*number);
    const bool primary =
        collation != nullptr && collation == &types::DefaultCollation(*collation->charset);
    charset = primary ? collation->charset : nullptr;
  }
  if (charset == nullptr) throw MakeError(ErrorCode::kUnknownCharacterSet, value->text);
  value->text = charset->name;
}

void CheckCollation(const VariableDef& def, VariableValue* value) {
  RequireText(def, *value);
  const auto number = ParseNumericId(value->text);
  const types::Collation* collation =
      number ? types::FindCollation(*number) : types::FindCollation(value->text);
  if (collation == nullptr) throw MakeError(ErrorCode::kUnknownCollation, value->text);
  value->text = collation->name;
}

void CheckUtf8mb4Default(const VariableDef& def, VariableValue* value) {
  CheckCollation(def, value);
  if (value->text != "utf8mb4_0900_ai_ci" && value->text != "utf8mb4_general_ci")
    throw MakeError(ErrorCode::kWrongValueForVar, def.name, value->text);
}

void CheckEngine(const VariableDef& def, VariableValue* value) {
  RequireText(def, *value);
  const catalog::StorageEngine* known = catalog::FindStorageEngine(value->text);
  if (known == nullptr || known->comment.empty())
    throw MakeError(ErrorCode::kUnknownStorageEngine, value->text);
  value->text = known->name;
}

/// Only the first factor is examined, because Sixfold has no multifactor authentication.
void CheckAuthenticationPolicy(const VariableDef& def, VariableValue* value) {
  RequireText(def, *value);
  const std::string_view plugin = exec::PluginOfPolicy(value->text);
  if (value->text.empty() || (!plugin.empty() && !protocol::KnownAuthPlugin(plugin)))
    throw MakeError(ErrorCode::kWrongValueForVar, def.name, value->text);
}

void CheckAuditedUsers(const VariableDef& def, VariableValue* value) {
  constexpr size_t kMaxBytes = 1024;
  RequireText(def, *value);
  if (value->text.size() > kMaxBytes)
    throw MakeError(ErrorCode::kWrongValueForVar, def.name, value->text);
}

void CheckPinnedHints(const VariableDef& def, VariableValue* value) {
  RequireText(def, *value);
  plan::ParsePinnedHints(value->text);
}

void CheckReadConsistency(const VariableDef& def, VariableValue* value) {
  RequireText(def, *value);
  const std::string level = absl::AsciiStrToUpper(value->text);
  if (!level.empty() && level != "EVENTUAL" && level != "SESSION" && level != "GLOBAL")
    throw MakeError(ErrorCode::kWrongValueForVar, def.name, value->text);
  value->text = level;
}

/// A session cannot choose the GTID of its transaction, and must not believe that it has.
void CheckGtidNext(const VariableDef& def, VariableValue* value) {
  RequireText(def, *value);
  if (!value->text.contains(':')) return;
  throw MakeError(ErrorCode::kNotSupportedYet,
                  "a GTID in gtid_next; to skip one, call mysql.rds_skip_transaction_with_gtid");
}

void CheckLocale(const VariableDef& def, VariableValue* value) {
  RequireText(def, *value);
  const auto locales = types::Locales();
  const types::Locale* locale = types::FindLocale(value->text);
  if (const auto number = ParseNumericId(value->text); number && *number < locales.size())
    locale = &locales[*number];
  if (locale == nullptr) throw MakeError(ErrorCode::kUnknownLocale, value->text);
  value->text = locale->name;
}

/// Returns a time zone offset in canonical form, such as "+02:00" for "+2:0". Returns an empty
/// string if `text` is not an offset.
std::string CanonicalOffset(std::string_view text) {
  if (text.size() < 4 || (text[0] != '+' && text[0] != '-')) return {};
  int parts[2] = {0, 0};
  int part = 0, digits = 0;
  for (const char c : text.substr(1)) {
    if (c == ':' && part == 0 && digits > 0) {
      part = 1;
      digits = 0;
    } else if (c >= '0' && c <= '9' && digits < 2) {
      parts[part] = parts[part] * 10 + (c - '0');
      ++digits;
    } else {
      return {};
    }
  }
  if (part != 1 || digits == 0) return {};
  const bool minus = text[0] == '-' && (parts[0] != 0 || parts[1] != 0);
  return fmt::format("{}{:02}:{:02}", minus ? '-' : '+', parts[0], parts[1]);
}

void CheckTimeZone(const VariableDef& def, VariableValue* value) {
  RequireText(def, *value);
  const std::string offset = CanonicalOffset(value->text);
  const std::string& name = offset.empty() ? value->text : offset;
  if (types::TimeZone::Find(name) == nullptr) {
    throw MakeError(ErrorCode::kUnknownTimeZone, value->text);
  }
  if (!offset.empty()) value->text = offset;
  if (EqualNames(value->text, "SYSTEM")) value->text = "SYSTEM";
}

/// ft_boolean_syntax must be 14 non-alphanumeric ASCII characters, with a space as the first or
/// second. All must be different, except for the two quotation marks.
void CheckBooleanSyntax(const VariableDef& def, VariableValue* value) {
  RequireText(def, *value);
  constexpr size_t kOperatorCount = 14, kLeftQuote = 10, kRightQuote = 11;
  const std::string& operators = value->text;
  bool good = operators.size() == kOperatorCount && (operators[0] == ' ' || operators[1] == ' ');
  for (size_t i = 0; good && i < kOperatorCount; ++i) {
    const auto c = static_cast<unsigned char>(operators[i]);
    good = c < 128 && std::isalnum(c) == 0;
    for (size_t j = 0; good && j < i; ++j) {
      good = operators[i] != operators[j] || (i == kRightQuote && j == kLeftQuote);
    }
  }
  if (!good) throw MakeError(ErrorCode::kWrongValueForVar, def.name, operators);
}

const std::map<std::string_view, Check>& Checks() {
  static const std::map<std::string_view, Check> kChecks = {
      {"server_audit_excl_users", CheckAuditedUsers},
      {"sixfold_pinned_hints", CheckPinnedHints},
      {"server_audit_incl_users", CheckAuditedUsers},
      {"aurora_replica_read_consistency", CheckReadConsistency},
      {"authentication_policy", CheckAuthenticationPolicy},
      {"character_set_client", CheckCharset},
      {"character_set_connection", CheckCharset},
      {"character_set_database", CheckCharset},
      {"character_set_filesystem", CheckCharset},
      {"character_set_results", CheckCharset},
      {"character_set_server", CheckCharset},
      {"collation_connection", CheckCollation},
      {"collation_database", CheckCollation},
      {"collation_server", CheckCollation},
      {"default_collation_for_utf8mb4", CheckUtf8mb4Default},
      {"default_storage_engine", CheckEngine},
      {"default_tmp_storage_engine", CheckEngine},
      {"ft_boolean_syntax", CheckBooleanSyntax},
      {"lc_messages", CheckLocale},
      {"gtid_next", CheckGtidNext},
      {"lc_time_names", CheckLocale},
      {"storage_engine", CheckEngine},
      {"time_zone", CheckTimeZone}};
  return kChecks;
}

constexpr std::string_view kSessionReadOnly[] = {"max_allowed_packet", "max_user_connections",
                                                 "net_buffer_length"};

/// Setting the session value of these variables requires a privilege, because their effect extends
/// beyond the session.
constexpr std::string_view kRestricted[] = {"binlog_format",
                                            "binlog_row_image",
                                            "gtid_next",
                                            "original_commit_timestamp",
                                            "pseudo_replica_mode",
                                            "pseudo_slave_mode",
                                            "pseudo_thread_id",
                                            "rbr_exec_mode",
                                            "sql_log_bin",
                                            "sql_log_off",
                                            "sql_require_primary_key"};

template <size_t N>
bool ContainsName(const std::string_view (&names)[N], std::string_view name) {
  return std::ranges::contains(names, name);
}

}  // namespace

void CheckVariable(VariableIndex index, VariableValue* value) {
  const VariableDef& def = AllVariables()[index];
  const auto check = Checks().find(def.name);
  if (check != Checks().end()) check->second(def, value);
}

void RequireSessionSettable(Session& session, const VariableDef& def) {
  if (ContainsName(kSessionReadOnly, def.name)) {
    throw MakeError(ErrorCode::kVariableIsReadonly, "SESSION", def.name, "GLOBAL");
  }
  // Otherwise the binary log would contain only a part of the transaction.
  const txn::Transaction* const transaction = session.transaction_state().current();
  if (def.name == "sql_log_bin" && transaction != nullptr &&
      (session.transaction_state().in_transaction() || transaction->has_permanent_changes()) &&
      session.server().binlog().log().captures()) {
    throw MakeError(ErrorCode::kInsideTransactionPreventsSwitchSqlLogBin);
  }
  // The mode applies to the triggers of other definers, so it could make them report changes that
  // are rolled back. An account with the role can make such calls anyway.
  const bool is_lambda_mode = def.name == "sixfold_lambda_async_mode";
  if (!is_lambda_mode && !ContainsName(kRestricted, def.name)) return;
  Accounts& accounts = session.server().accounts();
  if (accounts.HasDynamic(session, "SYSTEM_VARIABLES_ADMIN") ||
      accounts.HasDynamic(session, "SESSION_VARIABLES_ADMIN")) {
    return;
  }
  if (is_lambda_mode) return accounts.RequireBuiltinRole(session, "AWS_LAMBDA_ACCESS");
  throw MakeError(ErrorCode::kSpecificAccessDeniedError,
                  "SUPER, SYSTEM_VARIABLES_ADMIN or SESSION_VARIABLES_ADMIN");
}

bool HasDefault(const VariableDef& def) {
  return def.name != "rand_seed1" && def.name != "rand_seed2";
}

}  // namespace sixfold::server

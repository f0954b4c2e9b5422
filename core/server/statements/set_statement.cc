// Executes SET for system variables in all scopes, user variables, NAMES and CHARACTER SET.
#include <algorithm>

#include "core/base/blocking.h"
#include "core/engine/exec/ddl/table/stopword_tables.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/collation.h"
#include "core/server/admin/connection_limit.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/deprecation_warnings.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/logs/query_log.h"
#include "core/server/monitoring.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/replication/replica/replica.h"
#include "core/server/replication/source/binlog_source.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/session/xa_branch.h"
#include "core/server/variables/persisted_variables.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_checks.h"
#include "core/server/variables/variable_effects.h"
#include "core/server/variables/variable_ids.h"
#include "core/server/variables/versioned_variables.h"

namespace sixfold::server {
namespace {

using types::ValueKind;

bool IsGlobalScope(sql::VariableScope scope) {
  return scope == sql::VariableScope::kGlobal || scope == sql::VariableScope::kPersist ||
         scope == sql::VariableScope::kPersistOnly;
}

[[noreturn]] void ThrowWrongValue(const VariableDef& def, const ConstantValue& given) {
  throw MakeError(ErrorCode::kWrongValueForVar, def.name,
                  given.is_null() ? std::string("NULL") : given.AsText());
}

VariableValue FromText(Session& session, const VariableDef& def, VariableIndex index,
                       const ConstantValue& given, bool global) {
  VariableValue value;
  const std::string text = given.AsText();
  if (index == vars::SqlMode()) {
    std::string bad;
    const auto mode = types::ParseSqlMode(text, &bad);
    if (!mode) throw MakeError(ErrorCode::kWrongValueForVar, "sql_mode", bad.empty() ? text : bad);
    if (types::ContainsObsoleteSqlMode(text)) {
      session.diagnostics().Warn(ErrorCode::kWarnDeprecatedSqlmode, "NO_AUTO_CREATE_USER");
    }
    value.integer = static_cast<int64_t>(*mode);
    return value;
  }
  const bool numeric = def.type == VariableType::kInt || def.type == VariableType::kUint ||
                       def.type == VariableType::kDouble;
  if (numeric) throw MakeError(ErrorCode::kWrongTypeForVar, def.name);
  if (def.type == VariableType::kFlags) {
    // Flags that are not named are unchanged.
    value = session.settings().CurrentValue(index, global);
    if (!ChangeFlags(def, text, &value)) ThrowWrongValue(def, given);
    return value;
  }
  if (!ParseVariable(def, text, &value)) ThrowWrongValue(def, given);
  return value;
}

/// Returns `value`. If it was `changed` to fit the variable's limits, raises an error under
/// STRICT_ALL_TABLES and a warning otherwise.
VariableValue ReportIfClamped(Session& session, const VariableDef& def, const ConstantValue& given,
                              bool changed, VariableValue value) {
  if (changed) {
    if (session.sql_mode() & types::kSqlModeStrictAllTables) ThrowWrongValue(def, given);
    session.diagnostics().Warn(ErrorCode::kTruncatedWrongValue, def.name, given.AsText());
  }
  return value;
}

/// Returns true if a string variable also accepts a numeric ID, as locales, character sets and
/// collations do.
bool TakesNumber(const VariableDef& def) {
  return def.name == "lc_time_names" || def.name == "lc_messages" ||
         def.name.starts_with("character_set_") || def.name.starts_with("collation_");
}

VariableValue RealFromNumber(Session& session, const VariableDef& def, const ConstantValue& given) {
  VariableValue value;
  ParseVariable(def, given.AsText(), &value);
  const double wanted = value.real;
  value.real =
      std::clamp(wanted, static_cast<double>(def.min_value), static_cast<double>(def.max_value));
  ConstantValue real;
  real.value = types::Value::Double(wanted);
  if (def.name == "timestamp" && wanted > 0 && (wanted < 1 || wanted > INT32_MAX))
    ThrowWrongValue(def, real);  // The value is outside the TIMESTAMP range.
  return ReportIfClamped(session, def, real, value.real != wanted, value);
}

VariableValue FromNumber(Session& session, const VariableDef& def, const ConstantValue& given) {
  if (def.type == VariableType::kDouble) return RealFromNumber(session, def, given);
  const bool whole =
      given.value.kind() == ValueKind::kInt || given.value.kind() == ValueKind::kUint;
  VariableValue value;
  if (!whole || (def.type == VariableType::kString && !TakesNumber(def))) {
    throw MakeError(ErrorCode::kWrongTypeForVar, def.name);
  }
  if (def.type == VariableType::kString) {
    value.text = given.AsText();
    return value;
  }
  bool clamped = false;
  if (!VariableFromInteger(def, given.value.kind() == ValueKind::kUint, given.value.int_value(),
                           &value, &clamped)) {
    ThrowWrongValue(def, given);
  }
  return ReportIfClamped(session, def, given, clamped, value);
}

/// Returns true if `name` is a valid stopword table. Uses the latest definitions, because SET runs
/// outside a transaction.
bool IsStopwordTable(Session& session, std::string_view name) {
  const auto find = [&session](std::string_view schema, std::string_view table) {
    return session.server().instance().transactions()->catalog().Table(schema, table).definition;
  };
  return exec::FindStopwordTable(name, find) != nullptr;
}

}  // namespace

VariableValue ConvertVariable(Session& session, VariableIndex index, const ConstantValue& given,
                              bool global) {
  const VariableDef& def = AllVariables()[index];
  const bool names_stopwords = def.name.ends_with("_stopword_table");
  if (given.is_null()) {
    const bool numeric = def.type == VariableType::kInt || def.type == VariableType::kUint ||
                         def.type == VariableType::kDouble;
    if (numeric) throw MakeError(ErrorCode::kWrongTypeForVar, def.name);
    if (index != vars::CharacterSetResults() && !names_stopwords) ThrowWrongValue(def, given);
    VariableValue value;
    value.null = true;
    return value;
  }
  VariableValue value = given.value.is_string() ? FromText(session, def, index, given, global)
                                                : FromNumber(session, def, given);
  if (index == vars::MaxConnections()) {
    const auto ceiling = static_cast<int64_t>(session.server().connections().limit().ceiling());
    const bool lowered = value.integer > ceiling;
    value.integer = std::min(value.integer, ceiling);
    value = ReportIfClamped(session, def, given, lowered, std::move(value));
  }
  // DISABLED can be set only at startup.
  if (index == vars::EventScheduler() && VariableText(def, value) == "DISABLED")
    ThrowWrongValue(def, given);
  // The former name of the Serbian locale.
  if (def.name == "lc_time_names" && value.text == "sr_YU") {
    session.diagnostics().Warn(ErrorCode::kWarnDeprecatedSyntax, value.text, "sr_RS");
    value.text = "sr_RS";
  }
  if (names_stopwords && !IsStopwordTable(session, value.text)) ThrowWrongValue(def, given);
  if (index == vars::SqlLogBin() && value.integer == 0 &&
      session.server().blue_green().role() == BlueGreenRole::kProduction) {
    session.diagnostics().Add(types::Severity::kWarning, ErrorCode::kOptionPreventsStatement,
                              "The session is read-only while sql_log_bin is 0, because a "
                              "blue/green switchover would lose its changes");
  }
  CheckVariable(index, &value);
  WarnAboutDeprecatedValue(session, def, given, value);
  return value;
}

namespace {

void RequireSettable(const VariableDef& def, sql::VariableScope scope) {
  const bool global = IsGlobalScope(scope);
  if (scope == sql::VariableScope::kPersistOnly) {
    if (!IsPersistable(def)) {
      throw MakeError(ErrorCode::kIncorrectGlobalLocalVar, def.name, "non persistent read only");
    }
  } else if (def.read_only) {
    throw MakeError(ErrorCode::kIncorrectGlobalLocalVar, def.name, "read only");
  }
  if (global && !def.has_global()) throw MakeError(ErrorCode::kLocalVariable, def.name);
  if (!global && !def.has_session()) throw MakeError(ErrorCode::kGlobalVariable, def.name);
}

bool IsTransactionCharacteristic(VariableIndex index) {
  return index == vars::TransactionIsolation() || index == vars::TxIsolation() ||
         index == vars::TransactionReadOnly() || index == vars::TxReadOnly();
}

/// Warns if max_allowed_packet would be less than net_buffer_length, the initial size of the packet
/// buffer.
void WarnIfPacketLimitTooSmall(Session& session, VariableIndex index, const VariableValue& value) {
  const GlobalVariables& globals = session.server().globals();
  const bool small = (index == vars::MaxAllowedPacket() &&
                      value.integer < globals.Get(vars::NetBufferLength()).integer) ||
                     (index == vars::NetBufferLength() &&
                      value.integer > globals.Get(vars::MaxAllowedPacket()).integer);
  if (!small) return;
  session.diagnostics().Warn(ErrorCode::kWarnOptionBelowLimit, "max_allowed_packet",
                             "net_buffer_length");
}

/// Warns if the setting has no effect in Sixfold. This is not called for session scope: drivers and
/// dump files set such variables routinely, and some clients treat a warning as an error.
void WarnIfNoEffect(Session& session, VariableIndex index, const VariableValue& value) {
  if (index == vars::BinlogFormat()) {
    return session.diagnostics().Add(
        types::Severity::kWarning, ErrorCode::kWarnOptionIgnored,
        "SET GLOBAL binlog_format has no effect in Sixfold: the cluster parameter binlog_format "
        "turns the binary log on or off");
  }
  if (const auto warning = NoEffectWarning(AllVariables()[CanonicalVariable(index)], value))
    session.diagnostics().Add(types::Severity::kWarning, ErrorCode::kWarnOptionIgnored, *warning);
}

/// Refuses a setting that would not have its effect on the binary log. Without a log, a session may
/// set anything.
void RequireEffectOnBinlog(Session& session, VariableIndex index, const VariableValue& value,
                           bool global) {
  constexpr std::string_view kFixedWhileLogging[] = {"gtid_mode", "gtid_next", "server_id"};
  const VariableDef& def = AllVariables()[index];
  std::optional<std::string> refusal = UnsupportedBinlogSetting(def, value);
  if (!refusal && !std::ranges::contains(kFixedWhileLogging, def.name)) return;
  const bool logs = session.server().binlog().log().enabled();
  const std::string current = VariableText(def, session.settings().CurrentValue(index, global));
  if (!refusal && logs && !EqualNames(VariableText(def, value), current))
    refusal = fmt::format("{} cannot be changed while the binary log is on", def.name);
  if (refusal && (logs || global)) throw SqlError(ErrorCode::kNotSupportedYet, "42000", *refusal);
}

void SetGlobal(Session& session, sql::VariableScope scope, VariableIndex index,
               const VariableValue& value) {
  Server& server = session.server();
  server.accounts().RequireDynamic(session, "SYSTEM_VARIABLES_ADMIN");
  if (AllVariables()[index].name == "gtid_purged") {
    const BlockingScope blocking;
    return server.replica().SetGtidPurged(value.text);  // It is stored on the volume in any scope.
  }
  if (AllVariables()[index].name == kLowerCaseTableNames)
    return server.variables().table_name_case().Set(value.integer != 0);
  // Enabling read-only mode would wait for this session's own locks.
  if ((index == vars::ReadOnly() || index == vars::SuperReadOnly()) &&
      (session.resources().HasLockedTables() || session.transaction_state().in_transaction())) {
    throw MakeError(ErrorCode::kLockOrActiveTransaction);
  }
  WarnIfPacketLimitTooSmall(session, index, value);
  index = CanonicalVariable(index);
  // The applier reads the counter when it starts, so it would later skip the wrong transaction.
  if (AllVariables()[index].name == "sql_replica_skip_counter" &&
      server.replica().status().applier.running)
    throw MakeError(ErrorCode::kReplicaChannelSqlThreadMustStop, "");
  // A reader cannot persist the value, so it does not change the runtime value either.
  const bool persists = scope != sql::VariableScope::kGlobal;
  if (persists && !server.instance().accepts_writes()) {
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  }
  if (index == vars::GeneralLogFile() || index == vars::SlowQueryLogFile()) {
    server.monitoring().query_log().CheckFile(AllVariables()[index].name, value.text);
  }
  if (scope != sql::VariableScope::kPersistOnly) {
    server.globals().Assign(index, value);
    server.GlobalsChanged();
  }
  if (persists) server.variables().persisted().Persist(session, index, value);
}

/// Returns the variable that a SET item names, or throws ER_UNKNOWN_SYSTEM_VARIABLE (1193). A
/// prefix before a dot names a component or a MyISAM key cache. All key caches share one set of
/// variables.
VariableIndex VariableOf(Session& session, const sql::SetItem& item) {
  const bool plain = item.base.empty() || LowerName(item.name).starts_with("key_");
  const std::string name =
      plain ? std::string(item.name) : fmt::format("{}.{}", item.base, item.name);
  const VariableIndex index = FindVariableIn(session.settings().engine_version(), name);
  if (index == kNoVariable) throw MakeError(ErrorCode::kUnknownSystemVariable, name);
  return index;
}

void SetSystemVariable(StatementContext& context, const sql::SetItem& item) {
  Session& session = context.session;
  const VariableIndex index = VariableOf(session, item);
  const VariableDef& def = AllVariables()[index];
  const bool global = IsGlobalScope(item.scope);
  RequireSettable(def, item.scope);
  if (!global) RequireSessionSettable(session, def);
  VariableValue value;
  if (item.value != nullptr) {
    value = ConvertVariable(session, index,
                            EvaluateConstant(context.runner, *item.value, context.text), global);
  } else if (!HasDefault(def)) {
    throw MakeError(ErrorCode::kNoDefault, def.name);
  } else if (global) {
    value = VariableDefaultIn(session.settings().engine_version(), def);
  } else {
    value = def.has_global() ? context.server.globals().Get(index) : VariableDefault(def);
  }
  RequireEffectOnBinlog(session, index, value, global);
  if (index == vars::CharacterSetDatabase() || index == vars::CollationDatabase()) {
    session.diagnostics().Add(
        types::Severity::kWarning, ErrorCode::kWarnDeprecatedSyntaxNoReplacement,
        "Updating '" + std::string(def.name) +
            "' is deprecated. It will be made read-only in a future release.");
  }
  if (global) {
    SetGlobal(session, item.scope, index, value);
    if (item.value != nullptr) WarnIfNoEffect(session, index, value);
    return;
  }
  if (IsTransactionCharacteristic(index) && item.is_atat &&
      item.scope == sql::VariableScope::kDefault) {
    // SET @@transaction_isolation without a scope is for the next transaction only.
    if (session.transaction_state().in_transaction())
      throw MakeError(ErrorCode::kCantChangeTxCharacteristics);
    if (index == vars::TransactionIsolation() || index == vars::TxIsolation()) {
      session.transaction_state().next_transaction().isolation = static_cast<int>(value.integer);
    } else {
      session.transaction_state().next_transaction().read_only = static_cast<int>(value.integer);
    }
    return;
  }
  // Turning autocommit on ends the open transaction.
  if (index == vars::Autocommit() && value.integer != 0 && !session.settings().autocommit()) {
    if (session.transaction_state().xa() != nullptr)
      session.transaction_state().xa()->ThrowWrongState();
    context.runner.committer().CommitAndWait();
  }
  session.settings().ApplyVariable(index, std::move(value));
}

}  // namespace

exec::StatementResult SetVariables(StatementContext& context,
                                   const sql::SetVariablesStatement& statement) {
  Session& session = context.session;
  for (const sql::SetItem& item : statement.items) {
    switch (item.target) {
      case sql::SetTarget::kSystemVariable:
        SetSystemVariable(context, item);
        break;
      case sql::SetTarget::kUserVariable: {
        const ConstantValue value = EvaluateExpression(context.runner, *item.value, context.text);
        session.SetUserVariable(item.name, value.value, value.type);
        break;
      }
      case sql::SetTarget::kNames:
        session.settings().SetNames(item.charset, item.collation);
        break;
      case sql::SetTarget::kCharset: {
        // SET CHARACTER SET: the connection's collation is the database's.
        session.settings().SetNames(item.charset, {});
        VariableValue collation = session.settings().Variable(vars::CollationDatabase());
        session.settings().ApplyVariable(vars::CollationConnection(), std::move(collation));
        break;
      }
      case sql::SetTarget::kLocalVariable:
        break;  // Compiled into the stored program (programs/compile_program.cc).
    }
  }
  return {};
}

}  // namespace sixfold::server

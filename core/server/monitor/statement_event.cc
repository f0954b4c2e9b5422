#include "core/server/monitor/statement_event.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/engine/sql/ast/ast.h"

namespace sixfold::server {
namespace {

using sql::Statement;

/// A StatementEvent has its family in the high byte and its kind within that family in the low
/// byte.
enum class EventFamily : uint8_t { kCommand, kStatement, kShow, kInsert };

/// Indexed by a bit mask: 1 for REPLACE, 2 for a SELECT as the source of the rows.
constexpr std::string_view kInsertNames[] = {"insert", "replace", "insert_select",
                                             "replace_select"};

/// The statements that are not reported through CountedOtherStatement(). They have a dedicated
/// status counter or none.
constexpr StatementName kMainStatements[] = {
    {"select", Statement::Kind::kSelect},
    {"select", Statement::Kind::kExplain},
    {"update", Statement::Kind::kUpdate},
    {"delete", Statement::Kind::kDelete},
    {"load", Statement::Kind::kLoadData},
    {"begin", Statement::Kind::kStartTransaction},
    {"commit", Statement::Kind::kCommit},
    {"rollback", Statement::Kind::kRollback},
    {"set_option", Statement::Kind::kSetVariables},
    {"set_option", Statement::Kind::kSetTransaction},
    {"show_fields", Statement::Kind::kDescribe},
    {"create_trigger", Statement::Kind::kCreateTrigger},
};

constexpr StatementName kOtherStatements[] = {
    {"call_procedure", Statement::Kind::kCall},
    {"do", Statement::Kind::kDo},
    {"ha_read", Statement::Kind::kHandler},
    {"savepoint", Statement::Kind::kSavepoint},
    {"rollback_to_savepoint", Statement::Kind::kRollbackToSavepoint},
    {"release_savepoint", Statement::Kind::kReleaseSavepoint},
    {"lock_tables", Statement::Kind::kLockTables},
    {"unlock_tables", Statement::Kind::kUnlockTables},
    {"lock_instance", Statement::Kind::kLockInstance},
    {"prepare_sql", Statement::Kind::kPrepare},
    {"execute_sql", Statement::Kind::kExecute},
    {"dealloc_sql", Statement::Kind::kDeallocate},
    {"create_db", Statement::Kind::kCreateDatabase},
    {"alter_db", Statement::Kind::kAlterDatabase},
    {"drop_db", Statement::Kind::kDropDatabase},
    {"create_table", Statement::Kind::kCreateTable},
    {"alter_table", Statement::Kind::kAlterTable},
    {"drop_table", Statement::Kind::kDropTable},
    {"truncate", Statement::Kind::kTruncateTable},
    {"rename_table", Statement::Kind::kRenameTable},
    {"create_index", Statement::Kind::kCreateIndex},
    {"drop_index", Statement::Kind::kDropIndex},
    {"create_view", Statement::Kind::kCreateView},
    {"drop_view", Statement::Kind::kDropView},
    {"create_procedure", Statement::Kind::kCreateRoutine},
    {"drop_procedure", Statement::Kind::kDropRoutine},
    {"alter_procedure", Statement::Kind::kAlterRoutine},
    {"set_password", Statement::Kind::kSetPassword},
    {"set_role", Statement::Kind::kSetRole},
    {"change_db", Statement::Kind::kUse},
    {"kill", Statement::Kind::kKill},
    {"flush", Statement::Kind::kFlush},
    {"check", Statement::Kind::kMaintainTable},
    {"create_user", Statement::Kind::kCreateUser},
    {"alter_user", Statement::Kind::kAlterUser},
    {"drop_user", Statement::Kind::kDropUser},
    {"rename_user", Statement::Kind::kRenameUser},
    {"create_role", Statement::Kind::kCreateRole},
    {"drop_role", Statement::Kind::kDropRole},
    {"grant", Statement::Kind::kGrant},
    {"revoke", Statement::Kind::kRevoke},
    {"signal", Statement::Kind::kSignal},
    {"get_diagnostics", Statement::Kind::kGetDiagnostics},
    {"help", Statement::Kind::kHelp},
    {"purge", Statement::Kind::kPurgeBinaryLogs},
    {"shutdown", Statement::Kind::kShutdown},
    {"restart", Statement::Kind::kRestart},
};

constexpr StatementName kShowStatements[] = {
    {"show_binlogs", sql::ShowKind::kBinaryLogs},
    {"show_binlog_events", sql::ShowKind::kBinlogEvents},
    {"show_charsets", sql::ShowKind::kCharset},
    {"show_collations", sql::ShowKind::kCollation},
    {"show_fields", sql::ShowKind::kColumns},
    {"show_create_db", sql::ShowKind::kCreateDatabase},
    {"show_create_event", sql::ShowKind::kCreateEvent},
    {"show_create_func", sql::ShowKind::kCreateFunction},
    {"show_create_proc", sql::ShowKind::kCreateProcedure},
    {"show_create_table", sql::ShowKind::kCreateTable},
    {"show_create_trigger", sql::ShowKind::kCreateTrigger},
    {"show_create_user", sql::ShowKind::kCreateUser},
    {"show_databases", sql::ShowKind::kDatabases},
    {"show_engine_status", sql::ShowKind::kEngine},
    {"show_storage_engines", sql::ShowKind::kEngines},
    {"show_errors", sql::ShowKind::kErrors},
    {"show_events", sql::ShowKind::kEvents},
    {"show_function_code", sql::ShowKind::kFunctionCode},
    {"show_function_status", sql::ShowKind::kFunctionStatus},
    {"show_grants", sql::ShowKind::kGrants},
    {"show_keys", sql::ShowKind::kIndex},
    {"show_master_status", sql::ShowKind::kMasterStatus},
    {"show_open_tables", sql::ShowKind::kOpenTables},
    {"show_plugins", sql::ShowKind::kPlugins},
    {"show_privileges", sql::ShowKind::kPrivileges},
    {"show_procedure_code", sql::ShowKind::kProcedureCode},
    {"show_procedure_status", sql::ShowKind::kProcedureStatus},
    {"show_processlist", sql::ShowKind::kProcesslist},
    {"show_profile", sql::ShowKind::kProfile},
    {"show_profiles", sql::ShowKind::kProfiles},
    {"show_relaylog_events", sql::ShowKind::kRelaylogEvents},
    {"show_replicas", sql::ShowKind::kReplicas},
    {"show_replica_status", sql::ShowKind::kReplicaStatus},
    {"show_status", sql::ShowKind::kStatus},
    {"show_table_status", sql::ShowKind::kTableStatus},
    {"show_tables", sql::ShowKind::kTables},
    {"show_triggers", sql::ShowKind::kTriggers},
    {"show_variables", sql::ShowKind::kVariables},
    {"show_warnings", sql::ShowKind::kWarnings},
};

StatementEvent MakeEvent(EventFamily family, int kind) {
  return static_cast<StatementEvent>(static_cast<int>(family) << 8 | kind);
}

/// Returns the name of `kind`, or an empty string if `names` has none.
std::string_view FindName(std::span<const StatementName> names, uint8_t kind) {
  const auto found = std::ranges::find(names, kind, &StatementName::kind);
  return found == names.end() ? std::string_view() : found->name;
}

std::string_view SqlNameOf(StatementEvent event) {
  const auto kind = static_cast<uint8_t>(event);
  switch (static_cast<EventFamily>(static_cast<int>(event) >> 8)) {
    case EventFamily::kStatement: {
      const std::string_view main = FindName(kMainStatements, kind);
      return main.empty() ? FindName(kOtherStatements, kind) : main;
    }
    case EventFamily::kShow:
      return FindName(kShowStatements, kind);
    case EventFamily::kInsert:
      return kInsertNames[kind];
    case EventFamily::kCommand:
      break;
  }
  return {};
}

}  // namespace

StatementEvent EventOf(const Statement& tree) {
  if (const auto* show = sql::TryAs<sql::ShowStatement>(&tree))
    return MakeEvent(EventFamily::kShow, static_cast<int>(show->show));
  if (const auto* insert = sql::TryAs<sql::InsertStatement>(&tree))
    return MakeEvent(EventFamily::kInsert,
                     (insert->replace ? 1 : 0) | (insert->query != nullptr ? 2 : 0));
  return MakeEvent(EventFamily::kStatement, static_cast<int>(tree.kind));
}

std::string EventName(StatementEvent event) {
  if (event == StatementEvent::kExecute) return "statement/com/Execute";
  const std::string_view name = SqlNameOf(event);
  return name.empty() ? "statement/com/Query" : fmt::format("statement/sql/{}", name);
}

std::set<std::string> AllEventNames() {
  std::set<std::string> names = {EventName(StatementEvent::kExecute)};
  for (int kind = 0; kind <= UINT8_MAX; ++kind) {
    for (const EventFamily family : {EventFamily::kStatement, EventFamily::kShow})
      names.insert(EventName(MakeEvent(family, kind)));
  }
  for (int kind = 0; kind < std::ssize(kInsertNames); ++kind)
    names.insert(EventName(MakeEvent(EventFamily::kInsert, kind)));
  return names;
}

std::span<const StatementName> OtherStatementNames() { return kOtherStatements; }
std::span<const StatementName> ShowNames() { return kShowStatements; }

}  // namespace sixfold::server

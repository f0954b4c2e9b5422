// Executes FLUSH. Sixfold has no caches that FLUSH would have to write out or reload, so the
// statement only resets counters, reopens or rotates logs and takes the locks that backup programs
// request.
#include "core/base/clock.h"
#include "core/base/versions/version_differences.h"
#include "core/engine/exec/handler.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/catalog/missing_table.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/instance.h"
#include "core/server/logs/audit_log.h"
#include "core/server/logs/query_log.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/replication/multi_writer/coordinator_session.h"
#include "core/server/replication/source/binlog_source.h"
#include "core/server/replication/source/binlog_statements.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/statements/table_lock_statements.h"

namespace sixfold::server {
namespace {

using txn::TableLocks;

void LockEverything(Session& session) {
  auto locks =
      std::make_shared<TableLocks>(*session.server().instance().transactions(),
                                   TableLocks::Scope::kEverything, session.connection_id());
  locks->LockEverything(session.MetadataLockWaitOptions());
  session.resources().set_table_locks(std::move(locks));
}

/// Adds a table of FLUSH TABLES t ... to the locks to take. The name refers to the permanent table
/// even if a temporary table hides it. A view is accepted only with FOR EXPORT.
void AddFlushLockRequest(Session& session, const FullName& name, bool for_export,
                         std::vector<TableLocks::LockSpec>* wanted) {
  session.RequirePrivilege("LOCK TABLES", name.first, "", "");
  session.RequirePrivilege("SELECT", name.first, name.second, "");
  txn::CatalogView& catalog = session.transaction().catalog();
  if (catalog.FindPermanentTable(name.first, name.second) == nullptr) {
    if (catalog.FindView(name.first, name.second) == nullptr)
      txn::ThrowMissingTable(catalog, name.first, name.second);
    if (for_export) return AddViewToLock(session, name, "", /*write=*/false, wanted);
    throw MakeError(ErrorCode::kWrongObject, name.first, name.second, "BASE TABLE");
  }
  wanted->push_back({name.first, name.second, name.second, false});
}

/// Executes FLUSH STATUS. The counters from which metrics are computed are not reset.
void FlushStatus(Session& session) {
  Server& server = session.server();
  session.counters().Clear();
  server.monitoring().counters().max_used_connections = server.connections().connection_count();
  server.monitoring().counters().flushed_status_ms = server.clock().MonotonicMillis();
}

void RotateBinaryLog(StatementContext& context, bool required) {
  CoordinatorSession* const coordinator = context.runner.coordinator();
  if (coordinator != nullptr && context.server.binlog().log().enabled() &&
      coordinator->TryRun("FLUSH BINARY LOGS"))
    return;
  FlushBinaryLog(context.server, required);
}

/// Returns the dynamic privilege that permits this kind of FLUSH without RELOAD, or an empty string
/// if there is none.
std::string_view DynamicFlushPrivilege(sql::FlushKind kind) {
  switch (kind) {
    case sql::FlushKind::kTables:
      return "FLUSH_TABLES";
    case sql::FlushKind::kStatus:
      return "FLUSH_STATUS";
    case sql::FlushKind::kUserResources:
      return "FLUSH_USER_RESOURCES";
    case sql::FlushKind::kOptimizerCosts:
      return "FLUSH_OPTIMIZER_COSTS";
    case sql::FlushKind::kPrivileges:
      return "FLUSH_PRIVILEGES";
    default:
      return "";
  }
}

/// Throws ER_SPECIFIC_ACCESS_DENIED_ERROR (1227) if the session may not run this kind of FLUSH.
void RequireFlushPrivilege(Session& session, sql::FlushKind kind) {
  Accounts& accounts = session.server().accounts();
  const std::string_view dynamic_privilege = DynamicFlushPrivilege(kind);
  if (dynamic_privilege.empty() ||
      !ExistsIn(session.settings().engine_version(), DifferenceKind::kPrivilege, dynamic_privilege))
    return accounts.RequireGlobal(session, catalog::Privilege::kReload);
  if (!accounts.HasGlobal(session, catalog::Privilege::kReload) &&
      !accounts.HasDynamic(session, dynamic_privilege))
    throw MakeError(ErrorCode::kSpecificAccessDeniedError,
                    fmt::format("RELOAD or {}", dynamic_privilege));
}

}  // namespace

exec::StatementResult Flush(StatementContext& context, const sql::FlushStatement& statement) {
  Session& session = context.session;
  for (const sql::FlushKind kind : statement.kinds) RequireFlushPrivilege(session, kind);
  for (const sql::FlushKind kind : statement.kinds) {
    if (kind == sql::FlushKind::kUserResources)
      context.server.accounts().usage().ResetHourlyCounters();
    if (kind == sql::FlushKind::kStatus) FlushStatus(session);
    if (kind == sql::FlushKind::kTables)
      StatusCounters::Add(context.server.monitoring().counters().flushes);
    if (kind == sql::FlushKind::kLogs || kind == sql::FlushKind::kOtherLogs) {
      context.server.monitoring().query_log().Reopen();
      context.server.monitoring().audit_log().Reopen();
    }
    if (kind == sql::FlushKind::kTables && session.resources().handlers() != nullptr) {
      if (statement.tables.empty()) session.resources().handlers()->ResetPositions("", "");
      for (const sql::TableName& table : statement.tables) {
        const FullName name = ResolvedName(session, table);
        session.resources().handlers()->ResetPositions(name.first, name.second);
      }
    }
    if (kind == sql::FlushKind::kLogs || kind == sql::FlushKind::kBinaryLogs)
      RotateBinaryLog(context, /*required=*/kind == sql::FlushKind::kBinaryLogs);
    if (kind == sql::FlushKind::kPrivileges) context.server.accounts().usage().ResetFailedLogins();
  }
  const bool locks = statement.with_read_lock || statement.for_export;
  if (locks && session.resources().HasLockedTables())
    throw MakeError(ErrorCode::kLockOrActiveTransaction);
  if (session.resources().HasLockedTables()) {
    for (const sql::TableName& table : statement.tables) {
      const FullName name = ResolvedName(session, table);
      session.resources().table_locks()->CheckChanged(name.first, name.second);
    }
  }
  context.runner.committer().CommitAndWait();
  if (!locks) return {};
  if (statement.tables.empty()) {
    if (session.resources().table_locks() == nullptr) LockEverything(session);
    return {};
  }
  std::vector<TableLocks::LockSpec> wanted = WithCatalog(session, [&](txn::CatalogView&) {
    std::vector<TableLocks::LockSpec> named;
    for (const sql::TableName& table : statement.tables) {
      AddFlushLockRequest(session, ResolvedName(session, table), statement.for_export, &named);
    }
    return named;
  });
  if (session.resources().table_locks() == nullptr) LockNamedTables(session, std::move(wanted));
  return {};
}

}  // namespace sixfold::server

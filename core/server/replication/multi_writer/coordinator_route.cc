#include "core/server/replication/multi_writer/coordinator_route.h"

#include <algorithm>

#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/sql/token_editor.h"
#include "core/engine/txn/state/temporary_tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/programs/program_run.h"
#include "core/server/programs/session_programs.h"
#include "core/server/replication/replica/replica_statements.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

using StatementKind = sql::Statement::Kind;

[[noreturn]] void RequireCoordinator(std::string_view operation) {
  throw MakeError(ErrorCode::kNotSupportedYet,
                  fmt::format("{} on a writer other than the coordinator; use the cluster endpoint",
                              operation));
}

/// Returns true if one of `tokens` is `name`, with or without quotes.
bool HasName(const sql::TokenEditor& tokens, std::string_view name) {
  for (size_t i = 0; i < tokens.size(); ++i) {
    const bool is_name = tokens.type(i) == sql::TokenType::kIdentifier ||
                         tokens.type(i) == sql::TokenType::kQuotedIdentifier;
    if (is_name && EqualNames(tokens.Unquoted(i), name)) return true;
  }
  return false;
}

/// Returns true if a token of the statement is the name of one of the session's temporary tables.
/// On the coordinator, such a name would refer to the permanent table that it hides.
bool NamesTemporaryTable(Session& session, const StatementRequest& request) {
  if (session.resources().empty()) return false;
  const sql::TokenEditor tokens(request.text, request.tree->span, session.sql_mode());
  return std::ranges::any_of(session.resources().temporary_tables().All(),
                             [&](const auto& table) { return HasName(tokens, table->name); });
}

bool NamesProgramVariable(StatementRunner& runner, const StatementRequest& request) {
  const ProgramRun* const run = runner.programs().running();
  if (run == nullptr || request.slot.owner != PlanSlot::Owner::kStoredProgram) return false;
  const sql::TokenEditor tokens(request.text, request.tree->span, runner.session().sql_mode());
  return std::ranges::any_of(run->code().program->variables,
                             [&](const auto& variable) { return HasName(tokens, variable.name); });
}

CoordinatorRoute RouteTableChange(StatementRunner& runner, const StatementRequest& request) {
  Session& session = runner.session();
  // The coordinator would wait for the session's own locks, and does not know the peer's read_only.
  const bool depends_on_peer =
      session.resources().table_locks() != nullptr ||
      session.resources().backup_lock() != nullptr || session.statement().changes_refused() ||
      NamesTemporaryTable(session, request) || NamesProgramVariable(runner, request);
  return depends_on_peer ? CoordinatorRoute::kPeer : CoordinatorRoute::kCoordinatorAfterCommit;
}

CoordinatorRoute RouteXa(StatementRunner& runner, const sql::XaStatement& statement) {
  Session& session = runner.session();
  const bool in_transaction = session.transaction_state().in_transaction();
  if (statement.command == sql::XaCommand::kRecover) return CoordinatorRoute::kCoordinator;
  if (statement.command != sql::XaCommand::kStart) {
    if (in_transaction) throw MakeError(ErrorCode::kXaerRmfail, "NON-EXISTING");
    return CoordinatorRoute::kCoordinator;
  }
  if (in_transaction || session.resources().HasLockedTables())
    throw MakeError(ErrorCode::kXaerOutside);
  if (runner.programs().running() != nullptr) RequireCoordinator("XA START in a stored procedure");
  return CoordinatorRoute::kCoordinator;
}

/// Returns true for a SET statement that assigns a variable of the coordinator's replication.
bool SetsReplicationState(const sql::SetVariablesStatement& set) {
  return std::ranges::any_of(set.items, [](const sql::SetItem& item) {
    return item.target == sql::SetTarget::kSystemVariable &&
           (EqualNames(item.name, "gtid_purged") ||
            EqualNames(item.name, "sql_replica_skip_counter") ||
            EqualNames(item.name, "sql_slave_skip_counter"));
  });
}

bool SetsGlobalVariable(const sql::SetVariablesStatement& set) {
  return std::ranges::any_of(set.items, [](const sql::SetItem& item) {
    return item.target == sql::SetTarget::kSystemVariable &&
           item.scope != sql::VariableScope::kDefault && item.scope != sql::VariableScope::kSession;
  });
}

/// Returns true if the statement controls or shows work that only the coordinator does.
bool ConcernsCoordinator(const sql::Statement& tree) {
  if (const auto* show = sql::TryAs<sql::ShowStatement>(&tree))
    return show->show == sql::ShowKind::kReplicaStatus;
  if (const auto* set = sql::TryAs<sql::SetVariablesStatement>(&tree))
    return SetsReplicationState(*set);
  if (const auto* fault = sql::TryAs<sql::AlterSystemStatement>(&tree))
    return fault->fault != sql::SystemFault::kCrash;
  if (const auto* call = sql::TryAs<sql::CallStatement>(&tree))
    return std::ranges::any_of(RdsReplicationProcedures(), [&](const RoutineSource& procedure) {
      return EqualNames(call->procedure.table, procedure.name);
    });
  return tree.kind == StatementKind::kReplica || tree.kind == StatementKind::kPurgeBinaryLogs;
}

/// Returns true if the statement concerns the peer, or session state that only the peer has.
bool ConcernsPeer(const sql::Statement& tree) {
  if (const auto* set = sql::TryAs<sql::SetVariablesStatement>(&tree))
    return SetsGlobalVariable(*set);
  if (const auto* show = sql::TryAs<sql::ShowStatement>(&tree))
    return sql::HasTrait(tree, sql::Trait::kKeepsDiagnostics) ||
           show->show == sql::ShowKind::kProcesslist;
  if (const auto* call = sql::TryAs<sql::CallStatement>(&tree))
    return EqualNames(call->procedure.table, "rds_kill") ||
           EqualNames(call->procedure.table, "rds_kill_query");
  constexpr StatementKind kKinds[] = {StatementKind::kGetDiagnostics, StatementKind::kKill,
                                      StatementKind::kPrepare,        StatementKind::kDeallocate,
                                      StatementKind::kSetRole,        StatementKind::kShutdown,
                                      StatementKind::kAlterSystem};
  return std::ranges::contains(kKinds, tree.kind);
}

}  // namespace

CoordinatorRoute ChooseCoordinatorRoute(StatementRunner& runner, const StatementRequest& request) {
  const sql::Statement& tree = *request.tree;
  if (sql::HasTrait(tree, sql::Trait::kMayCopyRows)) return RouteTableChange(runner, request);
  if (const auto* xa = sql::TryAs<sql::XaStatement>(&tree)) return RouteXa(runner, *xa);
  if (!ConcernsCoordinator(tree)) return CoordinatorRoute::kPeer;
  if (NamesProgramVariable(runner, request))
    RequireCoordinator("this statement with the variables of a stored program");
  const bool commits = tree.kind == StatementKind::kReplica || tree.kind == StatementKind::kCall;
  return commits ? CoordinatorRoute::kCoordinatorAfterCommit : CoordinatorRoute::kCoordinator;
}

CoordinatorRoute ChooseHostedRoute(StatementRunner& runner, const StatementRequest& request) {
  // A program runs here only on behalf of a statement that concerns the peer.
  if (runner.programs().running() != nullptr) return CoordinatorRoute::kPeer;
  if (!ConcernsCoordinator(*request.tree) && ConcernsPeer(*request.tree))
    return CoordinatorRoute::kPeer;
  if (request.tree->kind != StatementKind::kXa && NamesTemporaryTable(runner.session(), request))
    throw MakeError(ErrorCode::kXaTempTable);
  return CoordinatorRoute::kCoordinator;
}

}  // namespace sixfold::server

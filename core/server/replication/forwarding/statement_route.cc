#include "core/server/replication/forwarding/statement_route.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/exec/statement.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/server/dispatch/statements.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server::forwarding {
namespace {

using Kind = sql::Statement::Kind;

/// Summarizes the tables that a query or change uses.
struct TableUsage {
  bool uses_permanent = false;  // A stored function counts as a permanent table.
  bool changes_permanent = false;
  bool uses_temporary = false;
  bool changes_local = false;  // It changes a temporary table or a table of this instance.
};

[[noreturn]] void RefuseWithForwarding(std::string_view operation) {
  throw MakeError(ErrorCode::kNotSupportedYet, fmt::format("{} with write forwarding", operation));
}

/// Returns true for the databases whose tables describe one instance.
bool DescribesInstance(std::string_view schema) {
  const std::string name = LowerName(schema);
  return name == "information_schema" || name == "performance_schema" || name == "sys";
}

TableUsage UsageOfPlan(Session& session, const exec::PreparedStatement& plan) {
  TableUsage usage;
  for (const auto& [schema, name] : plan.StoredFunctions())
    usage.uses_permanent |= !DescribesInstance(schema);
  for (const txn::Transaction::NamedTable& table : plan.tables()) {
    const bool is_temporary = session.resources().HasTemporaryTable(table.schema, table.table);
    const bool is_permanent = !is_temporary && !DescribesInstance(table.schema);
    usage.uses_temporary |= is_temporary;
    usage.uses_permanent |= is_permanent;
    (is_permanent ? usage.changes_permanent : usage.changes_local) |= table.writes;
  }
  return usage;
}

/// Returns the usage from the statement's cached plan, and plans the statement if there is none.
TableUsage FindTableUsage(Session& session, const StatementRequest& request) {
  std::unique_ptr<exec::PreparedStatement> uncached;
  auto& plan = request.slot.plan != nullptr ? *request.slot.plan : uncached;
  try {
    const WorkMonitorScope monitor(&session.limits());
    if (plan != nullptr && !plan->reads_past()) return UsageOfPlan(session, *plan);
    return WithCatalog(session, [&](txn::CatalogView&) {
      session.transaction().MarkPlanOnly();
      if (plan == nullptr) plan = exec::Prepare(session, *request.tree, request.text);
      plan->ResolveAsOf(session, request.parameters);
      return UsageOfPlan(session, *plan);
    });
  } catch (const SqlError&) {
    // On the writer, the name of a temporary table would refer to the table that it hides.
    if (!session.resources().empty()) throw;
    // The reader may not know a new definition yet. If the statement is wrong, it fails again.
    return {.uses_permanent = true, .changes_permanent = true};
  }
}

/// Returns true if the session's next statement belongs to a read-only transaction.
bool IsNextStatementReadOnly(Session& session) {
  TransactionState& state = session.transaction_state();
  if (state.in_transaction()) return state.read_only();
  const int next = state.next_transaction().read_only;
  return next >= 0 ? next != 0
                   : session.settings().Variable(vars::TransactionReadOnly()).integer != 0;
}

/// Chooses the route of one statement.
class StatementRouter {
 public:
  StatementRouter(Session& session, const StatementRequest& request, bool reads_must_wait)
      : session_(session),
        request_(request),
        tree_(*request.tree),
        read_only_(IsNextStatementReadOnly(session)),
        in_write_transaction_(!read_only_ && (session.transaction_state().in_transaction() ||
                                              !session.settings().autocommit())),
        local_read_(reads_must_wait ? Route::kConsistentRead : Route::kReader) {}

  Route Choose() const {
    RequireSupported();
    switch (tree_.kind) {
      case Kind::kInsert:
      case Kind::kUpdate:
      case Kind::kDelete:
        return RouteChange();
      case Kind::kSelect:
      case Kind::kDo:
        return RouteQuery();
      case Kind::kCall:
        return RouteCall(sql::As<sql::CallStatement>(tree_));
      case Kind::kSetVariables:
        return RouteSet(sql::As<sql::SetVariablesStatement>(tree_));
      case Kind::kStartTransaction:
        return RouteStart(sql::As<sql::StartTransactionStatement>(tree_));
      case Kind::kSavepoint:
      case Kind::kRollbackToSavepoint:
      case Kind::kReleaseSavepoint:
        return in_write_transaction_ ? Route::kBoth : Route::kReader;
      case Kind::kCreateTable:
      case Kind::kHandler:
        return local_read_;
      default:
        return Route::kReader;
    }
  }

 private:
  void RequireSupported() const {
    if (tree_.kind == Kind::kXa) RefuseWithForwarding("XA transactions");
    if (tree_.kind == Kind::kLockTables) RefuseWithForwarding("LOCK TABLES");
    if (sql::HasTrait(tree_, sql::Trait::kAccountManagement))
      RefuseWithForwarding("account management");
    if (sql::HasTrait(tree_, sql::Trait::kDdl) &&
        !sql::HasTrait(tree_, sql::Trait::kTemporaryDdl) &&
        !ChangesTemporaryTablesOnly(session_, tree_))
      RefuseWithForwarding("DDL");
    const auto* flush = sql::TryAs<sql::FlushStatement>(&tree_);
    if (flush != nullptr && (flush->with_read_lock || flush->for_export))
      RefuseWithForwarding("FLUSH TABLES WITH READ LOCK");
    const auto* load = sql::TryAs<sql::LoadDataStatement>(&tree_);
    if (load != nullptr &&
        !session_.resources().HasTemporaryTable(SchemaOf(load->table), load->table.table))
      RefuseWithForwarding("LOAD DATA");
    const auto* create = sql::TryAs<sql::CreateTableStatement>(&tree_);
    if (create != nullptr && create->query != nullptr && in_write_transaction_)
      RefuseWithForwarding("CREATE TEMPORARY TABLE ... SELECT in a read-write transaction");
  }

  Route RouteChange() const {
    if (!read_only_ && session_.resources().empty() && tree_.kind == Kind::kInsert)
      return Route::kWriter;
    const TableUsage usage = FindTableUsage(session_, request_);
    // The reader's own error would be ER_OPTION_PREVENTS_STATEMENT, which drivers treat as a
    // failover.
    if (read_only_ && usage.changes_permanent)
      throw MakeError(ErrorCode::kCantExecuteInReadOnlyTransaction);
    return RouteTables(usage, usage.changes_permanent || in_write_transaction_);
  }

  Route RouteQuery() const {
    const bool needs_writer = in_write_transaction_ || (tree_.has_locking_clause && !read_only_);
    if (!needs_writer && local_read_ == Route::kReader) return Route::kReader;
    return RouteTables(FindTableUsage(session_, request_), needs_writer);
  }

  Route RouteTables(const TableUsage& usage, bool needs_writer) const {
    if (!usage.uses_permanent) return Route::kReader;
    if (!needs_writer) return local_read_;
    if (usage.uses_temporary || usage.changes_local)
      RefuseWithForwarding("temporary and permanent tables in one statement");
    return Route::kWriter;
  }

  Route RouteCall(const sql::CallStatement& call) const {
    // The built-in procedures, such as mysql.rds_kill, act on the instance that runs them.
    const std::string_view schema = SchemaOf(call.procedure);
    if (schema == "mysql" || schema.empty() || DescribesInstance(schema)) return Route::kReader;
    if (read_only_) return local_read_;
    if (in_write_transaction_) return Route::kWriter;
    const catalog::RoutinePtr routine = WithCatalog(session_, [&](txn::CatalogView& catalog) {
      return catalog.FindRoutine(schema, catalog::RoutineType::kProcedure, call.procedure.table);
    });
    const bool only_reads = routine != nullptr && (routine->data_access == "READS SQL DATA" ||
                                                   routine->data_access == "NO SQL");
    return only_reads ? local_read_ : Route::kWriter;
  }

  /// Treats the assignment of a computed value to user variables as a query.
  Route RouteSet(const sql::SetVariablesStatement& set) const {
    const auto is_user_variable = [](const sql::SetItem& item) {
      return item.target == sql::SetTarget::kUserVariable;
    };
    const auto may_read = [&](const sql::SetItem& item) {
      return is_user_variable(item) && item.value->kind != sql::Expression::Kind::kLiteral &&
             item.value->kind != sql::Expression::Kind::kSystemVariable;
    };
    if (std::ranges::none_of(set.items, may_read)) return Route::kReader;
    const bool needs_writer = in_write_transaction_ || (tree_.has_locking_clause && !read_only_);
    return needs_writer && std::ranges::all_of(set.items, is_user_variable) ? Route::kWriter
                                                                            : local_read_;
  }

  Route RouteStart(const sql::StartTransactionStatement& start) const {
    if (!start.consistent_snapshot) return Route::kReader;
    const bool read_only = start.access == sql::AccessMode::kNotWritten
                               ? read_only_
                               : start.access == sql::AccessMode::kReadOnly;
    return read_only ? local_read_ : Route::kBoth;
  }

  std::string_view SchemaOf(const sql::TableName& name) const {
    return name.schema.empty() ? std::string_view(session_.current_schema()) : name.schema;
  }

  Session& session_;
  const StatementRequest& request_;
  const sql::Statement& tree_;
  const bool read_only_;
  const bool in_write_transaction_;
  const Route local_read_;
};

}  // namespace

Route ChooseRoute(Session& session, const StatementRequest& request, bool reads_must_wait) {
  // Planning opens a transaction, which would use up the settings of SET TRANSACTION.
  TransactionState::NextTransaction& next = session.transaction_state().next_transaction();
  const TransactionState::NextTransaction saved = next;
  const Route route = StatementRouter(session, request, reads_must_wait).Choose();
  next = saved;
  return route;
}

}  // namespace sixfold::server::forwarding

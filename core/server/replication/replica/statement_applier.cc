#include "core/server/replication/replica/statement_applier.h"

#include <absl/cleanup/cleanup.h>

#include "core/engine/catalog/storage_engines.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/sql/parser.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/temporal/locale.h"
#include "core/engine/types/text/collation.h"
#include "core/server/instance.h"
#include "core/server/limits/statement_crash_context.h"
#include "core/server/mysql/client_text.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/replication/replica/applier_session.h"
#include "core/server/replication/replica/divergent_statements.h"
#include "core/server/replication/replica/source_statement.h"
#include "core/server/server.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using replication::FilterResult;

using binlog::QueryEvent;

/// The ways in which a statement of the source relates to the applier's transaction.
enum class SourceStatementClass {
  kSavepoint,
  kChange,       // It runs inside the transaction.
  kDefinition,   // It begins a new transaction, which it leaves open.
  kMaintenance,  // It commits by itself.
  kRefused,
};

SourceStatementClass ClassOfSourceStatement(const sql::Statement& tree) {
  using Kind = sql::Statement::Kind;
  switch (tree.kind) {
    case Kind::kSavepoint:
    case Kind::kRollbackToSavepoint:
      return SourceStatementClass::kSavepoint;
    case Kind::kSelect:  // A source logs the call of a stored function as a SELECT.
      if (sql::As<sql::SelectStatement>(tree).query->into.kind != sql::IntoKind::kNone) break;
      return SourceStatementClass::kChange;
    case Kind::kInsert:
    case Kind::kUpdate:
    case Kind::kDelete:
    case Kind::kDo:
      return SourceStatementClass::kChange;
    case Kind::kMaintainTable:
    case Kind::kFlush:
      return SourceStatementClass::kMaintenance;
    default:
      if (sql::HasTrait(tree, sql::Trait::kTemporaryDdl)) return SourceStatementClass::kChange;
      if (sql::HasTrait(tree, sql::Trait::kDdl | sql::Trait::kAccountManagement))
        return SourceStatementClass::kDefinition;
  }
  return SourceStatementClass::kRefused;
}

const types::Collation& SourceCollation(uint32_t id, const types::Collation& absent) {
  if (id == 0) return absent;
  const types::Collation* collation =
      id > UINT16_MAX ? nullptr : types::FindCollation(static_cast<uint16_t>(id));
  if (collation == nullptr) throw MakeError(ErrorCode::kUnknownCollation, id);
  return *collation;
}

void UseSourceCollations(ApplierSession& applier, const QueryEvent& query,
                         std::string_view schema) {
  Session& session = applier.session();
  const types::Collation& client =
      SourceCollation(query.client_collation, types::kUtf8mb4Collation);
  const types::Collation& server =
      SourceCollation(query.server_collation, types::kUtf8mb4Collation);
  applier.SetVariable("character_set_client", {.text = client.charset->name});
  applier.SetVariable("collation_connection",
                      {.text = SourceCollation(query.connection_collation, client).name});
  applier.SetVariable("collation_server", {.text = server.name});
  // MySQL 5.7 and MariaDB do not log this variable, and have the older default.
  const types::Collation& older_default = *types::FindCollation("utf8mb4_general_ci");
  applier.SetVariable("default_collation_for_utf8mb4",
                      {.text = SourceCollation(query.utf8mb4_collation, older_default).name});
  const catalog::SchemaPtr database =
      session.server().instance().transactions()->catalog().Schema(schema).definition;
  const bool has_own = database != nullptr && database->collation != nullptr;
  session.SetSchema(std::string(schema), &SourceCollation(query.database_collation,
                                                          has_own ? *database->collation : server));
}

void UseSourceSettings(ApplierSession& applier, const QueryEvent& query, uint64_t sql_mode) {
  applier.SetVariable("sql_mode", {.integer = static_cast<int64_t>(sql_mode)});
  applier.SetVariable("foreign_key_checks", {.integer = query.foreign_key_checks});
  applier.SetVariable("sql_auto_is_null", {.integer = query.sql_auto_is_null});
  applier.SetVariable("explicit_defaults_for_timestamp",
                      {.integer = query.explicit_defaults_for_timestamp});
  applier.SetVariable("auto_increment_increment", {.integer = query.auto_increment_increment});
  applier.SetVariable("auto_increment_offset", {.integer = query.auto_increment_offset});
  if (!query.time_zone.empty())
    applier.SetVariable("time_zone", {.text = std::string(query.time_zone)});
  if (query.locale >= types::Locales().size())
    throw MakeError(ErrorCode::kUnknownLocale, query.locale);
  applier.SetVariable("lc_time_names", {.text = std::string(types::Locales()[query.locale].name)});
  applier.SetVariable("pseudo_thread_id", {.integer = query.thread_id});
  applier.SetInvoker(query.invoker_user, query.invoker_host);
}

types::DataType TypeOfSourceVariable(const binlog::SourceUserVariable& variable) {
  types::DataType type;
  const types::Value& value = variable.value;
  if (value.is_string()) {
    type.collation = &SourceCollation(variable.collation, types::kBinaryCollation);
    type.id = type.collation->IsBinary() ? types::TypeId::kLongBlob : types::TypeId::kLongText;
    type.length = static_cast<uint32_t>(value.bytes().size());
  } else if (value.kind() == types::ValueKind::kDecimal) {
    type = {.id = types::TypeId::kDecimal,
            .precision = types::Decimal::kMaxPrecision,
            .scale = static_cast<uint8_t>(value.decimal().scale())};
  } else if (value.kind() == types::ValueKind::kDouble) {
    type = {.id = types::TypeId::kDouble, .scale = 31, .length = 23};
  } else if (!value.is_null()) {
    type = {.id = types::TypeId::kBigInt,
            .is_unsigned = value.kind() == types::ValueKind::kUint,
            .length = 21};
  }
  return type;
}

void UseStatementInputs(ApplierSession& applier, const binlog::StatementInputs& inputs) {
  Session& session = applier.session();
  if (inputs.last_insert_id) session.statement().set_last_insert_id(*inputs.last_insert_id);
  applier.SetVariable("insert_id", {.integer = static_cast<int64_t>(inputs.insert_id)});
  for (const size_t which : {0, 1})
    session.statement().SetRandSeed(which, inputs.rand_seeds[which]);
  for (const binlog::SourceUserVariable& variable : inputs.user_variables)
    session.SetUserVariable(variable.name, variable.value, TypeOfSourceVariable(variable));
}

/// The log has no session value of this variable, so the source's global value stands in for it.
void UseSourceEngine(ApplierSession& applier, const binlog::SourceDialect& dialect) {
  const catalog::StorageEngine* engine = catalog::FindStorageEngine(dialect.default_storage_engine);
  applier.SetVariable("default_storage_engine",
                      {.text = std::string(engine == nullptr ? "InnoDB" : engine->in_table)});
}

/// Removes the ALGORITHM and LOCK clauses, which the source has accepted. ALGORITHM = COPY stays,
/// because it affects the conversion of values.
template <typename Statement>
void RemoveExecutionHints(sql::Statement* tree) {
  auto* statement = sql::TryAs<Statement>(tree);
  if (statement == nullptr) return;
  if (statement->algorithm != sql::DdlAlgorithm::kCopy)
    statement->algorithm = sql::DdlAlgorithm::kNotWritten;
  statement->lock = sql::DdlLock::kNotWritten;
}

/// Returns the text in utf8mb4. MySQL logs CREATE TABLE ... SELECT with a clause that keeps the
/// transaction open for the rows. The applier does that for every statement.
std::string TextOfSourceStatement(const QueryEvent& query) {
  constexpr std::string_view kKeepsTransactionOpen = " START TRANSACTION";
  std::string text;
  CopyStatementText(query.text, SourceCollation(query.client_collation, types::kUtf8mb4Collation),
                    &text);
  if (text.starts_with("CREATE TABLE ") && text.ends_with(kKeepsTransactionOpen))
    text.resize(text.size() - kKeepsTransactionOpen.size());
  return text;
}

/// Throws if ORACLE, EMPTY_STRING_IS_NULL or another mode of MariaDB can change the statement's
/// values or column types.
void RequireIndependenceFromSqlMode(const sql::Statement& tree) {
  using enum sql::Statement::Kind;
  const bool is_change = ClassOfSourceStatement(tree) == SourceStatementClass::kChange;
  if (!is_change && tree.kind != kCreateTable && tree.kind != kAlterTable) return;
  throw MakeError(ErrorCode::kReplicaFatalError,
                  fmt::format("the statement depends on an SQL mode that only MariaDB has; {}",
                              is_change ? "set binlog_format to ROW on the source"
                                        : "run an equivalent statement, and skip the transaction"));
}

/// Keeps an event from running here, because the source logs what it does.
void DisableReplicatedEvent(sql::Statement* tree) {
  auto* event = sql::TryAs<sql::EventStatement>(tree);
  if (event == nullptr || event->status == sql::EventStatus::kDisabled) return;
  if (!event->alter || event->status == sql::EventStatus::kEnabled)
    event->status = sql::EventStatus::kDisabledOnReplica;
}

void DispatchSourceStatement(ApplierSession& applier, const sql::Statement& tree,
                             std::string_view text) {
  Session& session = applier.session();
  const StatementCrashContext crash_context(session, text);
  session.activity().SetCommand("Query", text, true);
  const absl::Cleanup end = [&] { session.activity().SetCommand("Connect", "", false); };
  exec::DiscardingSink rows;
  applier.runner().dispatcher().Dispatch({.tree = &tree, .text = text, .statement_text = text},
                                         rows);
}

void ExecuteSourceStatement(ApplierSession& applier, const sql::Statement& tree,
                            std::string_view text) {
  const SourceStatementClass kind = ClassOfSourceStatement(tree);
  if (kind == SourceStatementClass::kRefused)
    throw MakeError(ErrorCode::kReplicaFatalError, "a replica cannot execute this statement");
  if (kind == SourceStatementClass::kChange || kind == SourceStatementClass::kSavepoint) {
    applier.TransactionForChanges();
    return DispatchSourceStatement(applier, tree, text);
  }
  const auto has_changes = [&] {
    const txn::Transaction* transaction = applier.session().transaction_state().current();
    return transaction != nullptr && transaction->has_permanent_changes();
  };
  if (has_changes()) {
    throw MakeError(ErrorCode::kReplicaFatalError,
                    "the statement would commit the earlier changes of its transaction");
  }
  // Maintenance is not logged, because its commit would take the GTID without the position.
  applier.SetVariable("sql_log_bin", {.integer = kind == SourceStatementClass::kDefinition});
  const absl::Cleanup log_again = [&] { applier.SetVariable("sql_log_bin", {.integer = 1}); };
  DispatchSourceStatement(applier, tree, text);
  if (kind == SourceStatementClass::kDefinition && has_changes()) applier.ConsumeGtid();
}

}  // namespace

FilterResult ApplySourceStatement(ApplierSession& session,
                                  const replication::ReplicationFilter& filter,
                                  const binlog::SourceDialect& dialect, const QueryEvent& query) {
  SourceStatement statement(
      TextOfSourceStatement(query), query, dialect, filter,
      [&](const sql::TableName& name) { return session.FindTable(name); },
      session.session().HasLowerCaseNames());
  // The effects of a statement that is refused, such as ROLLBACK, are not confined to a database.
  const SourceStatementClass kind = ClassOfSourceStatement(statement.tree());
  const bool has_targets =
      kind != SourceStatementClass::kSavepoint && kind != SourceStatementClass::kRefused;
  const FilterResult result = has_targets ? statement.Filter() : FilterResult::kApply;
  if (result != FilterResult::kApply || !statement.has_effect()) return result;
  if (!statement.is_complete()) {
    throw MakeError(ErrorCode::kReplicaFatalError,
                    fmt::format("the statement did not complete on the source (error {}), so its "
                                "effect there is unknown",
                                query.error_code));
  }
  sql::Statement& tree = statement.tree();
  if (query.has_mariadb_sql_mode) RequireIndependenceFromSqlMode(tree);
  // The standby of a blue/green deployment runs no events until it becomes production.
  if (!session.session().server().blue_green().is_member()) DisableReplicatedEvent(&tree);
  RemoveExecutionHints<sql::AlterTableStatement>(&tree);
  RemoveExecutionHints<sql::CreateIndexStatement>(&tree);
  RemoveExecutionHints<sql::DropIndexStatement>(&tree);
  UseSourceCollations(session, query, statement.schema());
  UseSourceSettings(session, query, statement.sql_mode());
  UseSourceEngine(session, dialect);
  MatchEffectOnSource(session, dialect, statement.text(), &tree);
  session.BeginStatement(statement.text(), query.time_us);
  UseStatementInputs(session, query.inputs);
  ExecuteSourceStatement(session, tree, statement.text());
  return result;
}

}  // namespace sixfold::server

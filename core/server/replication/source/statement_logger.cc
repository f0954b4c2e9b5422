#include "core/server/replication/source/statement_logger.h"

#include <algorithm>

#include "core/engine/exec/ddl.h"
#include "core/engine/replication/alter_effects.h"
#include "core/engine/replication/row_placement.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/sql/printer.h"
#include "core/engine/sql/token_editor.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/collation.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/replication/source/account_text.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/statements/table_lock_statements.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using sql::TryAs;

binlog::QuerySettings LoggedSettings(Session& session) {
  const SessionSettings& settings = session.settings();
  const auto variable = [&](std::string_view name) {
    return settings.Variable(vars::Resolve(name));
  };
  const auto collation = [&](std::string_view name) {
    const types::Collation* found = types::FindCollation(variable(name).text);
    return (found == nullptr ? *settings.connection_collation() : *found).id;
  };
  return {
      .sql_mode = settings.sql_mode(),
      .foreign_key_checks = settings.foreign_key_checks(),
      .explicit_defaults_for_timestamp = variable("explicit_defaults_for_timestamp").integer != 0,
      .auto_increment_increment =
          static_cast<uint16_t>(variable("auto_increment_increment").integer),
      .auto_increment_offset = static_cast<uint16_t>(variable("auto_increment_offset").integer),
      .client_collation = settings.client_collation()->id,
      .connection_collation = settings.connection_collation()->id,
      .server_collation = collation("collation_server"),
      .default_utf8mb4_collation = collation("default_collation_for_utf8mb4"),
      .time_zone = settings.time_zone(),
      .locale = session.binlog().settings.locale};
}

/// Returns true for a statement that makes the current user the definer of an object.
bool OmitsDefiner(const sql::Statement& tree) {
  if (const auto* view = TryAs<sql::CreateViewStatement>(&tree)) return !view->has_definer;
  if (const auto* trigger = TryAs<sql::CreateTriggerStatement>(&tree)) return !trigger->has_definer;
  if (const auto* routine = TryAs<sql::CreateRoutineStatement>(&tree)) return !routine->has_definer;
  const auto* event = TryAs<sql::EventStatement>(&tree);
  return event != nullptr && !event->has_definer;
}

/// Returns the database that a CREATE, ALTER or DROP DATABASE statement names, or an empty string.
std::string_view SubjectDatabase(const sql::Statement& tree) {
  if (const auto* create = TryAs<sql::CreateDatabaseStatement>(&tree)) return create->name;
  if (const auto* alter = TryAs<sql::AlterDatabaseStatement>(&tree)) return alter->name;
  const auto* drop = TryAs<sql::DropDatabaseStatement>(&tree);
  return drop == nullptr ? "" : drop->name;
}

/// Makes a statement that defines a view or a stored program name its definer.
void NameDefiner(const sql::Statement& tree, const sql::AccountName& user,
                 sql::TokenEditor* tokens) {
  const size_t object =
      tokens->FindAnyOf({"SQL", "VIEW", "TRIGGER", "PROCEDURE", "FUNCTION", "EVENT"}, 0);
  if (OmitsDefiner(tree))
    return tokens->Surround(object, object, "DEFINER=" + LoggedAccountName(user) + " ", "");
  const size_t definer = tokens->Find("DEFINER", 0);
  if (definer < object && object < tokens->size() && tokens->Is(definer + 1, "="))
    ResolveCurrentUser(definer + 2, user, tokens);
}

/// Returns the ON SCHEDULE clause of `event`, with constants.
std::string ScheduleClause(catalog::EventDef event) {
  event.name = "e";
  event.definer = "u@h";
  const std::string text = exec::ShowCreateEvent(event);
  const size_t begin = text.find("ON SCHEDULE");
  return text.substr(begin, text.find(" ON COMPLETION") - begin);
}

/// Replaces the schedule with its value, because its expressions may refer to variables.
void EvaluateSchedule(Session& session, const sql::EventStatement& statement,
                      sql::TokenEditor* tokens) {
  const sql::EventSchedule& schedule = statement.schedule;
  if (!schedule.written) return;
  uint32_t last_end = 0;
  for (const sql::Expression* part : {schedule.at, schedule.every, schedule.starts, schedule.ends})
    if (part != nullptr) last_end = std::max(last_end, part->span.end);
  const size_t end = tokens->FindAnyOf({"ON", "RENAME", "ENABLE", "DISABLE", "COMMENT", "DO"},
                                       tokens->FindAtOffset(last_end));
  const FullName name =
      ResolvedName(session, statement.rename ? statement.new_name : statement.name);
  for (const catalog::EventPtr& event : session.transaction().catalog().ListEvents(name.first)) {
    if (EqualNames(event->name, name.second))
      tokens->Replace(tokens->Find("ON", 0), end, ScheduleClause(*event));
  }
}

/// Resets the ALGORITHM and LOCK clauses, because MySQL rejects some that Sixfold accepts.
/// ALGORITHM = COPY stays, because it affects the conversion of values.
void ResetExecutionHints(sql::TokenEditor* tokens) {
  for (size_t i = 0; (i = tokens->FindAnyOf({"ALGORITHM", "LOCK"}, i)) < tokens->size(); ++i) {
    const size_t value = i + (tokens->Is(i + 1, "=") ? 2 : 1);
    // These words can also be names, as in CHANGE algorithm instant INT.
    const bool ends_clause =
        value + 1 == tokens->size() ||
        tokens->IsAnyOf(value + 1, {",", "ALGORITHM", "LOCK", "PARTITION", "REMOVE"});
    const std::string name = UpperName(tokens->Unquoted(value));
    const bool is_hint = tokens->Is(i, "LOCK") || name == "INPLACE" || name == "INSTANT";
    if (is_hint && ends_clause) tokens->Replace(value, "DEFAULT");
  }
}

/// Returns the committed definition of the table that `alter` changes, or null.
catalog::TablePtr TableBeforeAlter(Session& session, const sql::AlterTableStatement& alter) {
  const FullName name = ResolvedName(session, alter.name);
  txn::TransactionManager& transactions = *session.server().instance().transactions();
  return transactions.catalog().Table(name.first, name.second).definition;
}

/// Refuses a new column whose default would give the existing rows other values on a replica.
void RequireRepeatableDefault(const sql::ColumnDefinition& column, std::string_view text,
                              uint64_t sql_mode) {
  const std::string_view function =
      replication::UnrepeatableDefaultFunction(column, text, sql_mode);
  if (function.empty()) return;
  throw SqlError(ErrorCode::kBinlogUnsafeSystemFunction, "HY000",
                 fmt::format("Statement is unsafe because {}() may return a different value on the "
                             "replica. Add the column '{}' first, and then set its default",
                             function, column.name));
}

void RequireRepeatableDefaults(const sql::AlterTableStatement& alter, std::string_view text,
                               uint64_t sql_mode) {
  for (const sql::AlterItem* item : alter.items) {
    if (item->action == sql::AlterAction::kAddColumn)
      RequireRepeatableDefault(*item->column, text, sql_mode);
    for (const sql::ColumnDefinition* column : item->columns)
      RequireRepeatableDefault(*column, text, sql_mode);
  }
}

/// Refuses a statement that would leave other rows on a MySQL replica.
void RequireRepeatableEffects(Session& session, const sql::AlterTableStatement& alter) {
  const catalog::TablePtr table = TableBeforeAlter(session, alter);
  if (table == nullptr) return;
  const auto refuse = [&](std::string_view difference, std::string_view remedy) {
    throw SqlError(
        ErrorCode::kBinlogUnsafeStatement, "HY000",
        fmt::format("Statement is unsafe for table '{}' because a MySQL replica may {}. {}",
                    table->name, difference, remedy));
  };
  const auto effects = replication::AlterEffects::Of(alter, *table);
  if (effects.changes_different_rows)
    refuse("assign different rows to its partitions",
           "Remove the rows with DELETE ... PARTITION instead");
  if (effects.numbers_rows && (effects.sorts_rows || replication::OrdersRowsDifferently(*table)))
    refuse("number its rows in another order",
           "Add the column to a copy of the table, and fill that with INSERT ... SELECT");
  if (effects.can_detach_children)
    refuse("lose the foreign keys that refer to it", "Rename the table in a separate statement");
}

/// Returns the clauses that make a MySQL replica number the rows as Sixfold does, if it needs any.
/// Warns if no clause can give them Sixfold's order.
std::string NumberingClauses(Session& session, const sql::AlterTableStatement& alter) {
  const catalog::TablePtr table = TableBeforeAlter(session, alter);
  if (table == nullptr) return "";
  const auto effects = replication::AlterEffects::Of(alter, *table);
  if (!effects.numbers_rows) return "";
  const bool prevents_clauses = std::ranges::any_of(alter.items, [](const sql::AlterItem* item) {
    return item->action == sql::AlterAction::kOrderBy ||
           item->action == sql::AlterAction::kPartitionBy ||
           item->action == sql::AlterAction::kRemovePartitioning;
  });
  const auto changes_engine = [](const sql::AlterItem* item) {
    return item->action == sql::AlterAction::kOption &&
           item->option.kind == sql::TableOptionKind::kEngine;
  };
  std::string counter = effects.continues_counter ? ", AUTO_INCREMENT = 1" : "";
  const bool has_order = replication::HasKnownRowOrder(*table);
  if (has_order && (counter.empty() || !prevents_clauses)) return counter;
  if (prevents_clauses || table->implicit_row_id || table->partitioning.active() ||
      std::ranges::any_of(alter.items, changes_engine)) {
    session.diagnostics().Add(types::Severity::kWarning, ErrorCode::kBinlogUnsafeStatement,
                              "The statement is unsafe for replication: a MySQL replica may number "
                              "the rows differently. Compare the table with the replica, and "
                              "copy it again if it differs");
    return prevents_clauses ? "" : counter;
  }
  std::string clause;
  for (const catalog::KeyPart& part : table->indexes[0].parts)
    clause += (clause.empty() ? ", ORDER BY " : ", ") +
              sql::PrintIdentifier(table->columns[part.column].name) +
              (part.descending ? " DESC" : "");
  return counter + clause;
}

bool IsExcludedFromBinlog(Session& session, const sql::Statement& tree) {
  const auto* maintain = TryAs<sql::MaintainTableStatement>(&tree);
  return session.statement().alters_standby() || sql::HasTrait(tree, sql::Trait::kTemporaryDdl) ||
         ChangesTemporaryTablesOnly(session, tree) || (maintain != nullptr && maintain->no_binlog);
}

}  // namespace

StatementLogger::StatementLogger(Session& session, const sql::Statement& tree,
                                 std::string_view text)
    : session_(session),
      tree_(tree),
      text_(text),
      omitted_rows_before_(session.binlog().omits_rows) {
  const auto* create = TryAs<sql::CreateTableStatement>(&tree);
  is_logged_ = session.transaction().WritesBinlog() && !IsExcludedFromBinlog(session, tree);
  const auto* alter = TryAs<sql::AlterTableStatement>(&tree);
  if (is_logged_ && alter != nullptr && !session.binlog().origin) {
    RequireRepeatableDefaults(*alter, text, session.sql_mode());
    RequireRepeatableEffects(session, *alter);
  }
  if (is_logged_) {
    account_ = session.account();  // RENAME USER can change it.
    const size_t at = std::min(account_.rfind('@'), account_.size());
    current_user_ = {std::string_view(account_).substr(0, at),
                     std::string_view(account_).substr(std::min(at + 1, account_.size()))};
    drop_text_ = DropOfPermanentTables();
    logs_definition_ =
        create != nullptr &&
        (create->query != nullptr || (create->is_like && IsTemporary(create->like)) ||
         session.UnsignedVariable("sql_generate_invisible_primary_key") != 0 ||
         session.settings().Variable(vars::Resolve("default_storage_engine")).text != "InnoDB");
  }
  session.binlog().omits_rows = create == nullptr;
}

StatementLogger::~StatementLogger() { session_.binlog().omits_rows = omitted_rows_before_; }

bool StatementLogger::IsTemporary(const sql::TableName& name) const {
  const FullName full = ResolvedName(session_, name);
  return session_.resources().HasTemporaryTable(full.first, full.second);
}

std::string StatementLogger::DropOfPermanentTables() const {
  const auto* drop = TryAs<sql::DropTableStatement>(&tree_);
  if (drop == nullptr) return "";
  Arena arena;
  sql::DropTableStatement permanent;
  permanent.if_exists = drop->if_exists;
  for (const sql::TableName& name : drop->tables) {
    if (!IsTemporary(name)) permanent.tables.Add(&arena, name);
  }
  return permanent.tables.size() == drop->tables.size() ? "" : sql::PrintStatement(permanent);
}

std::string StatementLogger::DefinitionOfCreatedTable(binlog::LoggedQuery* query) {
  const auto& create = sql::As<sql::CreateTableStatement>(tree_);
  const FullName name = ResolvedName(session_, create.name);
  const catalog::TablePtr table =
      session_.transaction().catalog().FindPermanentTable(name.first, name.second);
  if (table == nullptr) return "";  // IF NOT EXISTS has found a view.
  query->schema = name.first;
  query->settings.sql_mode &= ~types::kSqlModeNoBackslashEscapes;
  query->settings.explicit_defaults_for_timestamp = true;
  query->settings.time_zone = "+00:00";
  std::string text = exec::ShowCreateTable(*table, table->initial_auto_increment,
                                           {.time_zone = &types::TimeZone::Utc()});
  if (create.if_not_exists) text.insert(std::string_view("CREATE TABLE ").size(), "IF NOT EXISTS ");
  return text;
}

std::vector<std::string> StatementLogger::Rewrite(binlog::LoggedQuery* query) {
  if (!drop_text_.empty()) return {drop_text_};
  if (logs_definition_) return {DefinitionOfCreatedTable(query)};
  sql::TokenEditor tokens(text_, tree_.span, session_.sql_mode());
  if (sql::HasTrait(tree_, sql::Trait::kAccountManagement)) {
    const catalog::AccountSetPtr accounts = session_.transaction().catalog().Accounts();
    return LoggedAccountStatements(tree_, std::move(tokens),
                                   {*accounts, current_user_, session_.sql_mode()});
  }
  NameDefiner(tree_, current_user_, &tokens);
  if (const auto* event = TryAs<sql::EventStatement>(&tree_))
    EvaluateSchedule(session_, *event, &tokens);
  if (const std::string_view database = SubjectDatabase(tree_); !database.empty()) {
    query->schema = database;
    query->uses_schema = false;
  }
  using enum sql::Statement::Kind;
  if (tree_.kind == kAlterTable || tree_.kind == kCreateIndex || tree_.kind == kDropIndex)
    ResetExecutionHints(&tokens);
  const auto* alter = TryAs<sql::AlterTableStatement>(&tree_);
  return {tokens.Result() + (alter == nullptr ? "" : NumberingClauses(session_, *alter))};
}

void StatementLogger::Log() {
  if (!is_logged_) return;
  // If such a statement has no effect, a MySQL replica fails or does not record its GTID.
  const bool needs_effect = tree_.kind == sql::Statement::Kind::kReferenceSystem ||
                            tree_.kind == sql::Statement::Kind::kEvent;
  if (needs_effect && !session_.binlog().origin && !session_.transaction().has_permanent_changes())
    return;
  binlog::LoggedQuery query{
      .schema = session_.current_schema(),
      .connection_id = static_cast<uint32_t>(session_.connection_id().value()),
      .time_us = session_.statement_time_us(),
      .settings = LoggedSettings(session_)};
  query.settings.user = current_user_.user;
  query.settings.host = current_user_.host;
  for (std::string& text : Rewrite(&query)) {
    if (text.empty()) continue;
    // An introducer applies to the bytes that the client sent, so the client's text is converted
    // back.
    query.text.clear();
    const types::Collation* client = session_.client_collation();
    if (client->charset->IsUtf8() || types::IsAscii(text)) {
      query.text = std::move(text);
    } else if (logs_definition_ || types::ConvertCharset(text, types::kUtf8mb4Charset,
                                                         *client->charset, &query.text) != 0) {
      query.text = std::move(text);
      client = &types::kUtf8mb4Collation;
    }
    query.settings.client_collation = client->id;
    session_.transaction().LogStatement(query);
  }
}

void LogServerStatement(txn::Transaction& transaction, std::string text, int64_t time_us) {
  if (!transaction.WritesBinlog()) return;
  const uint16_t utf8mb4 = types::kUtf8mb4Collation.id;
  transaction.LogStatement({.text = std::move(text),
                            .time_us = time_us,
                            .settings = {.client_collation = utf8mb4,
                                         .connection_collation = utf8mb4,
                                         .server_collation = utf8mb4,
                                         .default_utf8mb4_collation = utf8mb4,
                                         .time_zone = "+00:00"}});
}

}  // namespace sixfold::server

// Implements DELETE on the grant tables mysql.user, db, tables_priv, columns_priv and procs_priv.
//
// These tables are virtual, so each matching row is deleted by running the equivalent DROP USER or
// REVOKE statement. The change takes effect immediately, without FLUSH PRIVILEGES.
#include "core/base/text.h"
#include "core/engine/sql/parser.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

/// Describes how to turn a row of a grant table into a REVOKE statement. All members except `name`
/// are SQL expressions over the row.
struct GrantTable {
  std::string_view name;
  std::string_view object;      // The object of the privileges, or '' if the row is an account.
  std::string_view privileges;  // The privileges to revoke.
  std::string_view may_grant;   // True if GRANT OPTION must also be revoked.
};

constexpr GrantTable kChangeableGrantTables[] = {
    {"user", "''", "''", "0"},
    {"db", "CONCAT('`', REPLACE(Db, '`', '``'), '`.*')", "'ALL PRIVILEGES'", "Grant_priv = 'Y'"},
    {"tables_priv",
     "CONCAT('`', REPLACE(Db, '`', '``'), '`.`', REPLACE(Table_name, '`', '``'), '`')",
     "'ALL PRIVILEGES'", "FIND_IN_SET('Grant', Table_priv)"},
    {"columns_priv",
     "CONCAT('`', REPLACE(Db, '`', '``'), '`.`', REPLACE(Table_name, '`', '``'), '`')",
     "CONCAT(REPLACE(Column_priv, ',', CONCAT(' (`', Column_name, '`),')), ' (`', Column_name, "
     "'`)')",
     "0"},
    {"procs_priv",
     "CONCAT(Routine_type, ' `', REPLACE(Db, '`', '``'), '`.`', REPLACE(Routine_name, '`', '``'), "
     "'`')",
     "'ALL PRIVILEGES'", "FIND_IN_SET('Grant', Proc_priv)"},
};

const GrantTable* TargetOf(const Session& session, const sql::DeleteStatement& statement) {
  const auto* target = sql::TryAs<sql::BaseTable>(statement.tables);
  if (target == nullptr || !statement.targets.empty() || statement.limit != nullptr) return nullptr;
  const std::string_view schema = target->name.schema.empty()
                                      ? std::string_view(session.current_schema())
                                      : target->name.schema;
  if (schema != "mysql") return nullptr;
  for (const GrantTable& table : kChangeableGrantTables) {
    if (table.name == target->name.table) return &table;
  }
  return nullptr;
}

void RunText(StatementRunner& runner, const std::string& text) {
  Arena arena;
  const sql::ParseResult parsed = sql::Parse(text, {}, &arena);
  runner.RunInProgram({.tree = parsed.statement, .text = text, .statement_text = text});
}

}  // namespace

bool DeleteGrants(StatementRunner& runner, const StatementRequest& request,
                  exec::StatementResult* result) {
  const auto& statement = sql::As<sql::DeleteStatement>(*request.tree);
  const GrantTable* table = TargetOf(runner.session(), statement);
  if (table == nullptr) return false;
  // A cached syntax tree has parameters in place of the literals, so parse the text again.
  if (request.slot.owner == PlanSlot::Owner::kPlanCache) {
    Arena arena;
    const std::string_view text = request.statement_text;
    Session& session = runner.session();
    const sql::ParseResult parsed = sql::Parse(
        text, {.sql_mode = session.sql_mode(), .lower_case_names = session.HasLowerCaseNames()},
        &arena);
    return DeleteGrants(runner, {.tree = parsed.statement, .text = text, .statement_text = text},
                        result);
  }
  if (!request.parameters.empty()) return false;
  runner.session().RequirePrivilege("DELETE", "mysql", table->name, "");
  std::string query =
      fmt::format("SELECT CONCAT(QUOTE(User), '@', QUOTE(Host)), {}, {}, {} FROM mysql.{}",
                  table->object, table->privileges, table->may_grant, table->name);
  if (statement.where != nullptr) {
    const sql::SourceSpan span = statement.where->span;
    query.append(" WHERE ").append(request.text.substr(span.begin, span.end - span.begin));
  }
  CollectingSink rows;
  runner.RunInternal(query, rows);
  for (const std::vector<types::Value>& row : rows.rows()) {
    const std::string_view account = row[0].bytes(), object = row[1].bytes();
    if (object.empty()) {
      RunText(runner, fmt::format("DROP USER {}", account));
      continue;
    }
    if (row[3].int_value() != 0)
      RunText(runner, fmt::format("REVOKE GRANT OPTION ON {} FROM {}", object, account));
    RunText(runner, fmt::format("REVOKE {} ON {} FROM {}", row[2].bytes(), object, account));
  }
  *result = {.affected_rows = rows.rows().size()};
  return true;
}

}  // namespace sixfold::server

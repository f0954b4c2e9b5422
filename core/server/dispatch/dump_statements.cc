#include "core/server/dispatch/dump_statements.h"

#include <optional>

#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/trigger.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

bool IsLoadingDump(Session& session) {
  return !session.settings().foreign_key_checks() && !session.settings().unique_checks() &&
         session.user_variables().Find("OLD_UNIQUE_CHECKS") != nullptr &&
         session.user_variables().Find("OLD_FOREIGN_KEY_CHECKS") != nullptr;
}

/// Returns the schema as written, which is empty for the current one, if the statement has a form
/// that mysqldump writes. Such a statement names one object.
std::optional<std::string_view> SchemaOfDumpedObject(const sql::Statement& tree) {
  using Kind = sql::Statement::Kind;
  switch (tree.kind) {
    case Kind::kInsert:
      return sql::As<sql::InsertStatement>(tree).table.schema;
    case Kind::kCreateTable:
      if (sql::As<sql::CreateTableStatement>(tree).temporary) break;
      return sql::As<sql::CreateTableStatement>(tree).name.schema;
    case Kind::kAlterTable:
      return sql::As<sql::AlterTableStatement>(tree).name.schema;
    case Kind::kDropTable:
      if (sql::As<sql::DropTableStatement>(tree).tables.size() != 1) break;
      return sql::As<sql::DropTableStatement>(tree).tables[0].schema;
    case Kind::kLockTables:
      if (sql::As<sql::LockTablesStatement>(tree).items.size() != 1) break;
      return sql::As<sql::LockTablesStatement>(tree).items[0].table.schema;
    case Kind::kCreateView:
      return sql::As<sql::CreateViewStatement>(tree).name.schema;
    case Kind::kDropView:
      if (sql::As<sql::DropViewStatement>(tree).views.size() != 1) break;
      return sql::As<sql::DropViewStatement>(tree).views[0].schema;
    case Kind::kCreateRoutine:
      return sql::As<sql::CreateRoutineStatement>(tree).name.schema;
    case Kind::kDropRoutine:
      return sql::As<sql::DropRoutineStatement>(tree).name.schema;
    case Kind::kCreateTrigger:
      return sql::As<sql::CreateTriggerStatement>(tree).name.schema;
    case Kind::kEvent:
      return sql::As<sql::EventStatement>(tree).name.schema;
    case Kind::kAlterDatabase:
      return sql::As<sql::AlterDatabaseStatement>(tree).name;
    case Kind::kDropDatabase:
      return sql::As<sql::DropDatabaseStatement>(tree).name;
    default:
      break;
  }
  return std::nullopt;
}

}  // namespace

bool SkipDumpedSystemStatement(Session& session, const sql::Statement& tree) {
  if (!IsLoadingDump(session)) return false;
  const std::optional<std::string_view> written = SchemaOfDumpedObject(tree);
  if (!written) return false;
  const std::string_view schema =
      written->empty() ? std::string_view(session.current_schema()) : *written;
  if (schema != "mysql" && schema != "sys") return false;
  session.diagnostics().Add(
      types::Severity::kWarning, ErrorCode::kWarnOptionIgnored,
      fmt::format("Statement skipped: a dump cannot change the {} schema. Copy accounts with "
                  "CREATE USER and GRANT, or with `sixfoldctl migration start`",
                  schema));
  return true;
}

}  // namespace sixfold::server

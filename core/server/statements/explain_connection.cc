// Executes EXPLAIN FOR CONNECTION. The statement that the other session is running is planned again
// from its text, with that session's current database.
#include "core/engine/catalog/accounts.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/mysql/connection.h"
#include "core/server/server.h"
#include "core/server/session/schema_scope.h"
#include "core/server/session/session.h"

namespace sixfold::server {

namespace {

bool IsExplainable(std::string_view text) {
  Arena arena;
  const sql::ParseResult parsed = sql::Parse(text, {}, &arena);
  return sql::HasTrait(*parsed.statement, sql::Trait::kExplainable);
}

std::string_view FormatClause(sql::ExplainFormat format) {
  switch (format) {
    case sql::ExplainFormat::kJson:
      return "FORMAT=JSON ";
    case sql::ExplainFormat::kTree:
      return "FORMAT=TREE ";
    default:
      return "";
  }
}

}  // namespace

exec::StatementResult ExplainConnection(StatementContext& context,
                                        const sql::ExplainStatement& statement) {
  const ConnectionId id{
      EvaluateConstant(context.runner, *statement.connection, context.text).AsUint()};
  std::optional<ProcessInfo> found;
  context.server.connections().ForEachConnection([&](Connection& connection) {
    if (connection.id() == id) found = connection.session().activity().Describe();
  });
  if (!found) throw MakeError(ErrorCode::kNoSuchThread, id.value());
  if (found->user != context.session.user())
    context.session.RequirePrivilege("PROCESS", "", "", "");
  if (!found->has_info || !IsExplainable(found->info))
    throw MakeError(ErrorCode::kExplainNotSupported);
  const SchemaScope schema(context.session.settings(), found->schema);
  return context.runner.RunInternal(
      fmt::format("EXPLAIN {}{}", FormatClause(statement.format), found->info), context.sink);
}

}  // namespace sixfold::server

#include "core/server/statements/show/show_query.h"

#include "core/base/bytes.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {

exec::StatementResult ShowQuery::Run(const std::string& body, std::string_view like_column,
                                     std::string_view order) {
  std::string sql = fmt::format("SELECT * FROM ({}) AS `SHOW`", body);
  if (show_.like != nullptr) {
    const ConstantValue pattern = EvaluateConstant(context_.runner, *show_.like, context_.text);
    sql += fmt::format(" WHERE {} LIKE {}", sql::PrintIdentifier(like_column),
                       HexLiteral(pattern.AsText()));
  }
  if (!order.empty()) sql += fmt::format(" ORDER BY {}", order);
  return context_.runner.RunInternal(sql, context_.sink, show_.where);
}

std::string HexLiteral(std::string_view text) { return "_utf8mb4 x'" + ToHex(text) + "'"; }

std::string ResolveShowSchema(StatementContext& context, std::string_view schema_name) {
  std::string schema(schema_name.empty() ? std::string_view(context.session.current_schema())
                                         : schema_name);
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  return IsVirtualSchema(schema) ? LowerName(schema) : schema;
}

void RequireVisibleSchema(StatementContext& context, std::string_view schema) {
  if (IsVirtualSchema(schema)) return;
  Session& session = context.session;
  const bool exists = WithCatalog(
      session, [&](txn::CatalogView& catalog) { return catalog.FindSchema(schema) != nullptr; });
  if (!exists) throw MakeError(ErrorCode::kBadDbError, schema);
  context.server.accounts().RequireSchemaVisible(session, schema);
}

exec::ShowStyle ShowStyleOf(Session& session) {
  return {session.sql_mode(), session.UnsignedVariable("sql_quote_show_create") != 0,
          types::TimeZone::Find(session.time_zone()), ShowsGeneratedKeys(session)};
}

}  // namespace sixfold::server

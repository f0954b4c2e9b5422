// Code shared by the SHOW statements. Many of them report data that is also in a table of
// information_schema or performance_schema. Such a statement runs as a SELECT from that table, so
// that SHOW and SELECT apply LIKE, WHERE and privileges in the same way.
#pragma once

#include <string>
#include <string_view>

#include "core/engine/exec/ddl.h"
#include "core/server/dispatch/statements.h"

namespace sixfold::server {

/// Runs a SHOW statement as a SELECT.
class ShowQuery {
 public:
  ShowQuery(StatementContext& context, const sql::ShowStatement& show)
      : context_(context), show_(show) {}

  /// Runs the SELECT statement in `body`, filtered by the LIKE or WHERE clause of the SHOW
  /// statement. The rows go to `context.sink`, which receives the statement's result set. LIKE is
  /// matched against `like_column`; WHERE may refer to any column. `order` is an optional ORDER BY
  /// list.
  exec::StatementResult Run(const std::string& body, std::string_view like_column,
                            std::string_view order = {});

 private:
  StatementContext& context_;
  const sql::ShowStatement& show_;
};

/// Returns `text` as a hexadecimal utf8mb4 literal. This form is used because names may contain
/// characters that the client's character set lacks.
std::string HexLiteral(std::string_view text);

/// Returns the schema that a SHOW statement refers to: `schema_name` as given in the statement, or
/// the current schema if that is empty. Throws ER_NO_DB_ERROR (1046) if there is no current schema
/// either.
std::string ResolveShowSchema(StatementContext& context, std::string_view schema_name);

/// Throws ER_BAD_DB_ERROR (1049) if the schema does not exist, or ER_DBACCESS_DENIED_ERROR (1044)
/// if it is not visible to the session.
void RequireVisibleSchema(StatementContext& context, std::string_view schema);

/// Returns the session's formatting options for SHOW CREATE output.
exec::ShowStyle ShowStyleOf(Session& session);

}  // namespace sixfold::server

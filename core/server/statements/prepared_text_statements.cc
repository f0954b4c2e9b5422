// Executes PREPARE ... FROM and DEALLOCATE PREPARE. EXECUTE ... USING is handled by CommandRunner
// or, in a stored program, by Dispatcher. Both run the prepared statement in its place.
#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/server.h"
#include "core/server/session/prepared_statements.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {

exec::StatementResult PrepareFromText(StatementContext& context,
                                      const sql::PrepareStatement& statement) {
  std::string text(statement.text);
  if (statement.from_variable) {
    types::DataType type;
    const types::Value value = context.session.UserVariable(statement.variable, &type);
    Arena arena;
    types::ConversionContext conversion;
    conversion.arena = &arena;
    text = value.is_null() ? "NULL" : std::string(types::ToText(value, type, conversion));
    if (value.is_string() && type.collation != nullptr && !type.collation->IsBinary())
      types::ConvertCharset(std::exchange(text, {}), *type.collation->charset,
                            types::kUtf8mb4Charset, &text);
  }
  PreparedStatements& prepared = context.runner.prepared_statements();
  prepared.CloseNamed(statement.name);
  prepared.RequireRoom(
      static_cast<uint64_t>(context.server.globals().Get(vars::MaxPreparedStmtCount()).integer));
  prepared.PutNamed(statement.name, PrepareText(context.session, text));
  exec::StatementResult result;
  result.info = "Statement prepared";
  return result;
}

exec::StatementResult Deallocate(StatementContext& context,
                                 const sql::DeallocateStatement& statement) {
  if (!context.runner.prepared_statements().CloseNamed(statement.name)) {
    throw MakeError(ErrorCode::kUnknownStmtHandler, statement.name, "DEALLOCATE PREPARE");
  }
  return {};
}

}  // namespace sixfold::server

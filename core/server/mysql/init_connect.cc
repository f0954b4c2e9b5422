#include "core/server/mysql/init_connect.h"

#include <absl/cleanup/cleanup.h>

#include <utility>

#include "core/base/arena.h"
#include "core/engine/exec/result_sink.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

/// Runs the first statement of `text` and removes it from there.
Status RunInitStatement(StatementRunner& runner, exec::ResultSink& rows, std::string_view* text) {
  Session& session = runner.session();
  Arena arena;
  sql::ParseResult parsed;
  try {
    parsed = sql::Parse(
        *text, {.sql_mode = session.sql_mode(), .lower_case_names = session.HasLowerCaseNames()},
        &arena);
  } catch (const SqlError& error) {
    // Any error is returned to the caller as a Status.
    return InvalidArgument("{} ({})", error.message(), error.number());
  }
  StatementRequest request;
  request.tree = parsed.statement;
  request.text = *text;
  request.statement_text = text->substr(0, parsed.consumed);
  request.last = false;  // Wait for the commit instead of parking the connection.
  request.sink = &rows;
  *text = parsed.is_last ? std::string_view() : text->substr(parsed.consumed);
  if (runner.Run(request) == StatementRunner::Outcome::kReplied) return OkStatus();
  const auto& conditions = session.diagnostics().conditions();
  if (conditions.empty()) return Unavailable("the session was closed");
  const SqlError error = conditions.back().AsError();
  return FailedPrecondition("{} ({})", error.message(), error.number());
}

}  // namespace

Status RunInitConnect(StatementRunner& runner) {
  Session& session = runner.session();
  const std::string statements = runner.server().globals().Get(vars::InitConnect()).text;
  if (statements.empty() || session.security().must_change_password()) return OkStatus();
  try {
    if (runner.server().accounts().IsAdministrator(session)) return OkStatus();
  } catch (const SqlError& error) {
    // Any error in reading the privileges is returned to the caller as a Status.
    return Unavailable("{} ({})", error.message(), error.number());
  }

  // The client must see none of this: no rows, no replies and no request for a local file.
  DiscardingReplyWriter discarded;
  ReplyWriter& client = runner.reply();
  runner.set_reply(discarded);
  auto local_infile = session.SetLocalInfileReader(nullptr);
  const absl::Cleanup restore = [&] {
    runner.set_reply(client);
    session.settings()
        .TakeChanges();  // Session state tracking does not report these statements either.
    session.SetLocalInfileReader(std::move(local_infile));
    session.activity().SetCommand("Sleep", "", false);
  };
  session.activity().SetCommand("Query", statements, true);
  for (std::string_view rest = statements; !rest.empty();)
    RETURN_IF_ERROR(RunInitStatement(runner, discarded, &rest));
  return OkStatus();
}

}  // namespace sixfold::server

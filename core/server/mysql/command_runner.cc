#include "core/server/mysql/command_runner.h"

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/base/versions/version_differences.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/printer.h"
#include "core/engine/sql/version_comments.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"
#include "core/protocol/execute_request.h"
#include "core/protocol/reply.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/limits/statement_crash_context.h"
#include "core/server/logs/query_log.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/channel.h"
#include "core/server/mysql/client_text.h"
#include "core/server/mysql/wire_sink.h"
#include "core/server/replication/source/binlog_dump.h"
#include "core/server/server.h"
#include "core/server/session/plan_cache.h"
#include "core/server/session/prepared_statements.h"
#include "core/server/session/session.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using protocol::Command;
namespace capability = protocol::capability;

constexpr size_t kMaxRetainedTextBytes = 256 << 10;

constexpr std::string_view kSyntaxPrefix =
    "You have an error in your SQL syntax; check the manual that corresponds to your MySQL server "
    "version for the right syntax to use";

std::string_view CommandName(Command command) {
  switch (command) {
    case Command::kQuit:
      return "Quit";
    case Command::kInitDb:
      return "Init DB";
    case Command::kQuery:
      return "Query";
    case Command::kFieldList:
      return "Field List";
    case Command::kStatistics:
      return "Statistics";
    case Command::kProcessKill:
      return "Kill";
    case Command::kPing:
      return "Ping";
    case Command::kStmtPrepare:
      return "Prepare";
    case Command::kStmtExecute:
      return "Execute";
    case Command::kStmtSendLongData:
      return "Long Data";
    case Command::kStmtClose:
      return "Close stmt";
    case Command::kStmtReset:
      return "Reset stmt";
    case Command::kSetOption:
      return "Set option";
    case Command::kStmtFetch:
      return "Fetch";
    case Command::kResetConnection:
      return "Reset Connection";
    default:
      return "Sleep";
  }
}

// Returns true if the command is accepted while the password is expired. For COM_QUERY, each
// statement is checked later.
bool IsAllowedWithExpiredPassword(Command command) {
  switch (command) {
    case Command::kQuery:
    case Command::kQuit:
    case Command::kPing:
    case Command::kStmtClose:
    case Command::kStmtSendLongData:
      return true;
    default:
      return false;
  }
}

SqlError MalformedPacket() { return MakeError(ErrorCode::kMalformedPacket); }

CommandRunner::Outcome OutcomeOf(StatementRunner::Outcome outcome) {
  switch (outcome) {
    case StatementRunner::Outcome::kParked:
      return CommandRunner::Outcome::kParked;
    case StatementRunner::Outcome::kClose:
      return CommandRunner::Outcome::kClose;
    default:
      return CommandRunner::Outcome::kReplied;
  }
}

}  // namespace

CommandRunner::CommandRunner(Server& server, Session& session, Channel& channel,
                             CommitListener& listener)
    : server_(server),
      session_(session),
      channel_(channel),
      reply_(session, channel),
      statements_(server, session, reply_, &listener),
      prepared_(statements_, channel, reply_),
      plans_(
          std::make_unique<PlanCache>(server.shared_plans(), server.memory_limits().cache_bytes)) {
  session_.SetLocalInfileReader(
      [this](std::string_view name, bool first) { return ReadLocalFile(name, first); });
}

CommandRunner::~CommandRunner() = default;

void CommandRunner::UseSchema(std::string_view name) {
  server::UseSchema(session_, server_.variables().table_name_case().StoredName(name));
}

void CommandRunner::ReplyLoggedIn() {
  session_.activity().SetCommand("Sleep", "", false);
  statements_.ReplyOk();
}

void CommandRunner::ReplyOk() { statements_.ReplyOk(); }

void CommandRunner::ReplyEof() {
  protocol::OkPacket ok;
  ok.status = session_.StatusFlags();
  protocol::WriteResultEnd(&channel_.out(), session_.settings().capabilities(), ok);
}

void CommandRunner::Reset() {
  statements_.EndForwarding();
  prepared().Clear();
  plans_->Clear();
  session_.Reset();
}

CommandRunner::Outcome CommandRunner::Run(std::string_view payload) {
  if (payload.empty()) {
    statements_.ReplyError(MakeError(ErrorCode::kUnknownComError));
    return Outcome::kReplied;
  }
  const auto command = static_cast<uint8_t>(payload[0]);
  Outcome outcome = Outcome::kReplied;
  statements_.BeginCommand();
  reply_.set_protocol(WireSink::Protocol::kText);
  if (!session_.limits().HasRoom()) plans_->Clear();
  session_.BeginClientStatement();
  try {
    outcome = Dispatch(command, payload.substr(1));
  } catch (const SqlError& error) {
    // Any error is sent to the client.
    statements_.ReplyError(error);
  } catch (const std::bad_alloc&) {
    statements_.ReplyError(session_.limits().OutOfMemoryError());
  } catch (const std::exception& error) {
    log::Error("command {} failed: {}", command, error.what());
    statements_.ReplyError(MakeError(ErrorCode::kUnknownError));
  }
  if (outcome != Outcome::kParked && binlog_dump_ == nullptr) EndCommand();
  return outcome;
}

void CommandRunner::EndCommand() {
  session_.activity().SetCommand("Sleep", "", false);
  rest_ = {};
  if (text_.capacity() > kMaxRetainedTextBytes) std::string().swap(text_);
}

CommandRunner::Outcome CommandRunner::Dispatch(uint8_t code, std::string_view body) {
  const auto command = static_cast<Command>(code);
  if (session_.security().must_change_password() && !IsAllowedWithExpiredPassword(command)) {
    server_.accounts().RequireChangedPassword(session_);
  }
  if (server_.monitoring().query_log().wants_commands()) LogCommand(command, body);
  switch (command) {
    case Command::kQuit:
      return Outcome::kClose;
    case Command::kQuery:
      return Query(body);
    case Command::kStmtExecute:
      return OutcomeOf(prepared_.Execute(body));
    case Command::kStmtPrepare:
      prepared_.Prepare(body);
      return Outcome::kReplied;
    case Command::kStmtFetch:
      prepared_.Fetch(body);
      return Outcome::kReplied;
    case Command::kStmtClose:
      prepared_.Close(body);
      return Outcome::kReplied;
    case Command::kStmtReset:
      prepared_.Reset(body);
      return Outcome::kReplied;
    case Command::kStmtSendLongData:
      prepared_.AddLongData(body);
      return Outcome::kReplied;
    case Command::kInitDb:
      return InitDb(body);
    case Command::kPing:
    case Command::kDebug:
      if (command == Command::kDebug) {
        server_.accounts().RequireGlobal(session_, catalog::Privilege::kSuper);
        ReplyEof();
      } else {
        ReplyOk();
      }
      return Outcome::kReplied;
    case Command::kResetConnection:
      Reset();
      ReplyOk();
      return Outcome::kReplied;
    case Command::kFieldList:
      return FieldList(body);
    case Command::kSetOption:
      return SetOption(body);
    case Command::kStatistics:
      return Statistics();
    case Command::kProcessKill:
      return KillProcess(body);
    case Command::kRegisterSlave:
    case Command::kBinlogDump:
    case Command::kBinlogDumpGtid:
      return RunReplicationCommand(command, body);
    case Command::kProcessInfo: {
      return QueryText("SHOW PROCESSLIST");
    }
    case Command::kShutdown:
      server_.accounts().RequireGlobal(session_, catalog::Privilege::kShutdown);
      server_.RequestStop();
      ReplyOk();
      return Outcome::kReplied;
    case Command::kRefresh:
      server_.accounts().RequireGlobal(session_, catalog::Privilege::kReload);
      ReplyOk();
      return Outcome::kReplied;
    default:
      throw MakeError(ErrorCode::kUnknownComError);
  }
}

void CommandRunner::LogCommand(Command command, std::string_view body) {
  switch (command) {
    case Command::kInitDb:
    case Command::kFieldList:
      return server_.monitoring().query_log().RecordCommand(session_, CommandName(command),
                                                            body.substr(0, body.find('\0')));
    case Command::kQuit:
    case Command::kStatistics:
    case Command::kStmtClose:
    case Command::kStmtReset:
    case Command::kResetConnection:
      return server_.monitoring().query_log().RecordCommand(session_, CommandName(command), "");
    default:  // Statements are logged after they have been parsed.
      return;
  }
}

// ---- COM_QUERY ----

CommandRunner::Outcome CommandRunner::Query(std::string_view body) {
  std::string_view text;
  if (!protocol::ParseQueryBody(body, session_.settings().capabilities(), &text).ok()) {
    throw MalformedPacket();
  }
  return QueryText(TrimStatement(text));
}

CommandRunner::Outcome CommandRunner::QueryText(std::string_view text) {
  StatusCounters::Add(server_.monitoring().counters().queries);
  // Copy the text, because LOAD DATA LOCAL reads further packets while syntax trees point into it.
  CopyStatementText(text, *session_.client_collation(), &text_);
  sql::EnableVersionComments(MysqlVersionNumber(session_.settings().engine_version()),
                             /*is_mariadb=*/false, session_.sql_mode(), &text_);
  rest_ = text_;
  may_have_hints_.reset();
  session_.activity().SetCommand(CommandName(Command::kQuery), text_, true);
  const StatementCrashContext crash_context(session_, text_);
  const auto cached = RunCached();
  return cached ? OutcomeOf(*cached) : RunStatements();
}

std::optional<StatementRunner::Outcome> CommandRunner::RunCached() {
  CachedPlan* cached = nullptr;
  try {
    cached = plans_->Find(session_, text_, &parameters_);
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    return std::nullopt;  // Parsing the text will report the error.
  }
  if (cached == nullptr) return std::nullopt;
  StatementRequest request;
  request.tree = cached->source->tree;
  request.text = cached->source->text;
  request.statement_text = text_;
  request.slot = {PlanSlot::Owner::kPlanCache, &cached->plan};
  request.digest = &cached->digest;
  request.parameters = parameters_;
  const StatementRunner::Outcome outcome = statements_.Run(request);
  plans_->RecordExecution(cached);
  return outcome;
}

sql::ParseResult CommandRunner::Parse(std::string_view text, Arena* arena) {
  sql::ParseOptions options;
  options.sql_mode = session_.sql_mode();
  options.dialect = session_.settings().dialect();
  options.may_have_hints = may_have_hints_;
  options.lower_case_names = session_.HasLowerCaseNames();
  const WorkMonitorScope monitor(&session_.limits());
  return sql::Parse(text, options, arena);
}

CommandRunner::Outcome CommandRunner::RunStatements() {
  if (!may_have_hints_) may_have_hints_ = sql::MayHaveHints(text_);
  for (bool more = true; more;) {
    Arena arena;
    sql::ParseResult parsed;
    const std::string_view source = rest_;
    try {
      parsed = Parse(source, &arena);
      if (!parsed.is_last && !(session_.settings().capabilities() & capability::kMultiStatements)) {
        std::string_view next = source.substr(parsed.consumed);
        next.remove_prefix(std::min(next.find_first_not_of(" \t\r\n"), next.size()));
        throw MakeError(ErrorCode::kParseError, kSyntaxPrefix, next, 1);
      }
    } catch (const SqlError& error) {
      // Any error is sent to the client.
      statements_.ReplyStatementError(error);
      return Outcome::kReplied;
    } catch (const std::bad_alloc&) {
      statements_.ReplyStatementError(session_.limits().OutOfMemoryError());
      return Outcome::kReplied;
    }
    more = !parsed.is_last;
    rest_ = source.substr(parsed.consumed);
    StatementRequest request;
    request.tree = parsed.statement;
    request.text = source;
    request.statement_text = source.substr(0, parsed.consumed);
    request.last = !more;
    const StatementRunner::Outcome outcome =
        parsed.statement->kind == sql::Statement::Kind::kExecute
            ? ExecuteNamed(sql::As<sql::ExecuteStatement>(*parsed.statement), request)
            : statements_.Run(request);
    switch (outcome) {
      case StatementRunner::Outcome::kReplied:
        if (more) session_.BeginClientStatement();
        break;
      case StatementRunner::Outcome::kParked:
        return Outcome::kParked;
      case StatementRunner::Outcome::kFailed:
        return Outcome::kReplied;
      case StatementRunner::Outcome::kClose:
        return Outcome::kClose;
    }
  }
  return Outcome::kReplied;
}

CommandRunner::Outcome CommandRunner::FinishCommit() {
  const StatementRunner::Outcome outcome = statements_.FinishCommit();
  EndCommand();
  return outcome == StatementRunner::Outcome::kClose ? Outcome::kClose : Outcome::kReplied;
}

StatementRunner::Outcome CommandRunner::ExecuteNamed(const sql::ExecuteStatement& statement,
                                                     StatementRequest request) {
  Prepared* named = nullptr;
  std::vector<plan::Parameter> parameters;
  try {
    prepared_.Complete(prepared().FindNamed(statement.name));
    named = &prepared().Resolve(session_, statement, &parameters);
  } catch (const SqlError& error) {
    // Any error is sent to the client.
    statements_.ReplyStatementError(error);
    return StatementRunner::Outcome::kFailed;
  }
  request.tree = named->tree;
  request.text = named->text;
  request.statement_text = named->text;
  request.slot = named->slot();
  request.digest = &named->digest;
  request.instance = named->instance;
  request.prepared_sql_mode = named->sql_mode;
  request.parameters = parameters;
  request.execute = &statement;
  const RunningStatement running(session_, *named);
  return statements_.Run(request);
}

// ---- Other commands ----

CommandRunner::Outcome CommandRunner::InitDb(std::string_view name) {
  session_.activity().SetCommand("Init DB", name, true);
  UseSchema(name);
  ReplyOk();
  return Outcome::kReplied;
}

CommandRunner::Outcome CommandRunner::FieldList(std::string_view body) {
  const std::string_view table = body.substr(0, body.find('\0'));
  CollectingSink rows;
  statements_.RunInternal(fmt::format("SELECT * FROM {} LIMIT 0", sql::PrintIdentifier(table)),
                          rows);
  auto& out = channel_.out();
  for (const plan::ResultColumn& column : rows.columns()) {
    WriteColumnMetadata(&out, column, session_.results_collation(), /*with_default=*/true);
  }
  ReplyEof();
  return Outcome::kReplied;
}

CommandRunner::Outcome CommandRunner::SetOption(std::string_view body) {
  if (body.size() < 2) throw MalformedPacket();
  const uint32_t bit = capability::kMultiStatements;
  switch (body[0]) {
    case 0:
      session_.settings().set_capabilities(session_.settings().capabilities() | bit);
      break;
    case 1:
      session_.settings().set_capabilities(session_.settings().capabilities() & ~bit);
      break;
    default:
      throw MakeError(ErrorCode::kUnknownComError);
  }
  ReplyEof();
  return Outcome::kReplied;
}

CommandRunner::Outcome CommandRunner::Statistics() {
  const StatusCounters& c = server_.monitoring().counters();
  const uint64_t uptime_s = (server_.clock().MonotonicMillis() - server_.started_ms()) / 1000;
  const uint64_t questions = c.Get(Counted::kQuestions);
  auto& out = channel_.out();
  out.BeginPacket();
  out.PutBytes(fmt::format(
      "Uptime: {}  Threads: {}  Questions: {}  Slow queries: {}  Opens: 0  Flush tables: 0  "
      "Open tables: 0  Queries per second avg: {:.3f}",
      uptime_s, server_.connections().connection_count(), questions, c.Get(Counted::kSlowQueries),
      uptime_s == 0 ? 0.0 : static_cast<double>(questions) / static_cast<double>(uptime_s)));
  out.EndPacket();
  return Outcome::kReplied;
}

CommandRunner::Outcome CommandRunner::RunReplicationCommand(Command command,
                                                            std::string_view body) {
  server_.accounts().RequireGlobal(session_, catalog::Privilege::kReplicationSlave);
  if (command == Command::kRegisterSlave) {
    replica_ = ParseReplicaRegistration(body);
    ReplyOk();
    return Outcome::kReplied;
  }
  DumpRequest request =
      command == Command::kBinlogDump ? ParsePositionDump(body) : ParseGtidDump(body);
  session_.transaction_state().Rollback();  // It could never end, and would keep its snapshot.
  binlog_dump_ = std::make_unique<BinlogDump>(session_, std::move(request), replica_);
  return Outcome::kReplied;
}

CommandRunner::Outcome CommandRunner::KillProcess(std::string_view body) {
  if (body.size() < 4) throw MalformedPacket();
  return QueryText(fmt::format("KILL {}", protocol::StatementIdOf(body)));
}

std::string CommandRunner::ReadLocalFile(std::string_view name, bool first) {
  const UninterruptibleScope keeps_stream_intact;
  const uint64_t timeout_ms =
      static_cast<uint64_t>(session_.settings().Variable(vars::NetReadTimeout()).integer) * 1000;
  if (first) {
    protocol::WriteLocalInfileRequest(&channel_.out(), name);
    if (!channel_.FlushBlocking(timeout_ms)) throw MakeError(ErrorCode::kNetErrorOnWrite);
  }
  if (auto* transaction = session_.transaction_state().current()) transaction->ReleaseViews();
  std::string_view piece;
  if (!channel_.ReadPacketBlocking(&piece, timeout_ms)) throw MakeError(ErrorCode::kNetReadError);
  channel_.out().set_sequence(static_cast<uint8_t>(channel_.in().sequence() + 1));
  reply_.BeginReply();
  return std::string(piece);
}

}  // namespace sixfold::server

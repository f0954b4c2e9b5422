#include "core/server/mysql/prepared_commands.h"

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"
#include "core/protocol/constants.h"
#include "core/protocol/reply.h"
#include "core/server/logs/logged_text.h"
#include "core/server/logs/query_log.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/channel.h"
#include "core/server/mysql/client_text.h"
#include "core/server/mysql/packet_reply_writer.h"
#include "core/server/mysql/wire_sink.h"
#include "core/server/server.h"
#include "core/server/session/prepared_statements.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

SqlError LongDataTooLongError() {
  return SqlError(ErrorCode::kUnknownError, "HY000",
                  "Parameter of prepared statement which is set through mysql_send_long_data() is "
                  "longer than 'max_allowed_packet' bytes");
}

/// Discards the statement's long data and saves `error` for its next execution, because
/// COM_STMT_SEND_LONG_DATA has no reply.
void RejectLongData(Prepared* prepared, SqlError error) {
  prepared->ClearLongData();
  prepared->long_data_error = std::move(error);
}

}  // namespace

PreparedCommands::PreparedCommands(StatementRunner& runner, Channel& channel,
                                   PacketReplyWriter& reply)
    : server_(runner.server()),
      session_(runner.session()),
      runner_(runner),
      channel_(channel),
      reply_(reply),
      statements_(runner.prepared_statements()) {}

Prepared& PreparedCommands::Find(std::string_view body, std::string_view command) {
  const uint32_t id = protocol::StatementIdOf(body);
  Prepared* const prepared = statements_.Find(id);
  if (prepared == nullptr) {
    const std::string name = fmt::format("{}", id);
    throw MakeError(ErrorCode::kUnknownStmtHandler, name, command);
  }
  return *prepared;
}

void PreparedCommands::Complete(Prepared* prepared) {
  if (prepared == nullptr || prepared->tree != nullptr) return;
  session_.BeginStatement(prepared->text, /*keep_diagnostics=*/false);
  CompletePrepared(session_, prepared);
}

// ---- COM_STMT_PREPARE ----

void PreparedCommands::Prepare(std::string_view sent) {
  std::string text;
  CopyStatementText(sent, *session_.client_collation(), &text);
  session_.counters().Add(Counted::kPrepares);
  session_.activity().SetCommand("Prepare", text, true);
  session_.BeginStatement(text, /*keep_diagnostics=*/false);
  statements_.RequireRoom(
      static_cast<uint64_t>(server_.globals().Get(vars::MaxPreparedStmtCount()).integer));
  Prepared& prepared = statements_.Add(PrepareText(session_, text));
  if (server_.monitoring().query_log().wants_commands())
    server_.monitoring().query_log().RecordCommand(session_, "Prepare",
                                                   LoggedText(text, {}, session_.sql_mode()));
  std::span<const plan::ResultColumn> columns;
  if (prepared.plan != nullptr) columns = prepared.plan->columns();
  auto& out = channel_.out();
  protocol::WritePrepareOk(&out, prepared.id, static_cast<uint16_t>(columns.size()),
                           static_cast<uint16_t>(prepared.parameter_count), 0);
  if (prepared.parameter_count > 0) WriteParameters(prepared.parameter_count);
  if (columns.empty()) return;
  for (const plan::ResultColumn& column : columns) {
    WriteColumnMetadata(&out, column, session_.results_collation(), /*with_default=*/false);
  }
  protocol::WriteEofUnlessDeprecated(&out, session_.settings().capabilities(),
                                     session_.StatusFlags(), 0);
}

void PreparedCommands::WriteParameters(uint32_t count) {
  plan::ResultColumn marker;
  marker.name = "?";
  marker.type.id = types::TypeId::kVarbinary;
  marker.type.collation = &types::kBinaryCollation;
  auto& out = channel_.out();
  for (uint32_t i = 0; i < count; ++i) {
    WriteColumnMetadata(&out, marker, nullptr, /*with_default=*/false);
  }
  protocol::WriteEofUnlessDeprecated(&out, session_.settings().capabilities(),
                                     session_.StatusFlags(), 0);
}

// ---- COM_STMT_EXECUTE and cursors ----

StatementRunner::Outcome PreparedCommands::Execute(std::string_view body) {
  session_.counters().Add(Counted::kExecutes);
  Prepared& prepared = Find(body, "mysqld_stmt_execute");
  Complete(&prepared);
  prepared.cursor.reset();
  if (prepared.long_data_error) {
    SqlError error = std::move(*prepared.long_data_error);
    prepared.ClearLongData();
    throw SqlError(std::move(error));
  }
  const Status status =
      protocol::ParseExecute(body, prepared.parameter_count, session_.settings().capabilities(),
                             prepared.has_long_data, &prepared.parameter_types, &execute_);
  if (!status.ok()) throw MakeError(ErrorCode::kMalformedPacket);
  session_.activity().SetCommand("Execute", prepared.text, true);
  parameter_arena_.Reset();
  BindParameters(session_, prepared, execute_, &parameter_arena_, &parameters_);
  StatementRequest request;
  request.tree = prepared.tree;
  request.text = prepared.text;
  request.statement_text = prepared.text;
  request.is_execute_command = true;
  request.slot = prepared.slot();
  request.digest = &prepared.digest;
  request.instance = prepared.instance;
  request.prepared_sql_mode = prepared.sql_mode;
  request.parameters = parameters_;
  const bool wants_cursor =
      (execute_.flags & static_cast<uint8_t>(protocol::CursorFlags::kReadOnly)) != 0 &&
      prepared.plan != nullptr && !prepared.plan->columns().empty();
  reply_.set_protocol(WireSink::Protocol::kBinary);
  const RunningStatement running(session_, prepared);
  const StatementRunner::Outcome outcome =
      wants_cursor ? OpenCursor(prepared, request) : runner_.Run(request);
  if (!execute_.parameters.empty()) prepared.ClearLongData();
  return outcome;
}

// Runs the statement and stores its rows. The reply contains only the column definitions.
StatementRunner::Outcome PreparedCommands::OpenCursor(Prepared& prepared,
                                                      StatementRequest request) {
  auto cursor = std::make_unique<CursorSink>(session_);
  request.sink = cursor.get();
  request.last = true;
  reply_.set_omits_ok(true);
  const StatementRunner::Outcome outcome = runner_.Run(request);
  reply_.set_omits_ok(false);
  if (outcome != StatementRunner::Outcome::kReplied) return outcome;
  auto& out = channel_.out();
  protocol::WriteColumnCount(&out, cursor->columns().size());
  for (const plan::ResultColumn& column : cursor->columns()) {
    WriteColumnMetadata(&out, column, session_.results_collation(), /*with_default=*/false);
  }
  protocol::OkPacket ok;
  ok.status =
      static_cast<uint16_t>(session_.StatusFlags() | protocol::server_status::kCursorExists);
  protocol::WriteResultEnd(&out, session_.settings().capabilities(), ok);
  prepared.cursor = std::move(cursor);
  prepared.cursor_row = 0;
  return outcome;
}

void PreparedCommands::Fetch(std::string_view body) {
  session_.counters().Add(Counted::kFetches);
  if (body.size() < 8) throw MakeError(ErrorCode::kMalformedPacket);
  const uint32_t wanted = protocol::StatementIdOf(body.substr(4));
  Prepared& prepared = Find(body, "mysqld_stmt_fetch");
  if (prepared.cursor == nullptr) throw MakeError(ErrorCode::kStmtHasNoOpenCursor, prepared.id);
  auto& out = channel_.out();
  CursorSink& cursor = *prepared.cursor;
  for (uint32_t i = 0; i < wanted && prepared.cursor_row < cursor.row_count(); ++i) {
    out.BeginPacket();
    out.PutBytes(cursor.row(prepared.cursor_row++));
    out.EndPacket();
  }
  const bool done = prepared.cursor_row >= cursor.row_count();
  protocol::OkPacket ok;
  ok.status = static_cast<uint16_t>(
      session_.StatusFlags() |
      (done ? protocol::server_status::kLastRowSent : protocol::server_status::kCursorExists));
  protocol::WriteResultEnd(&out, session_.settings().capabilities(), ok);
  if (done) prepared.cursor.reset();
}

// ---- Other commands ----

void PreparedCommands::Reset(std::string_view body) {
  session_.counters().Add(Counted::kResets);
  Prepared& prepared = Find(body, "mysqld_stmt_reset");
  prepared.cursor.reset();
  prepared.ClearLongData();
  runner_.ReplyOk();
}

void PreparedCommands::Close(std::string_view body) {
  session_.counters().Add(Counted::kCloses);
  statements_.Close(protocol::StatementIdOf(body));
}

void PreparedCommands::AddLongData(std::string_view body) {
  session_.counters().Add(Counted::kLongData);
  if (body.size() < 6) return;
  Prepared* const prepared = statements_.Find(protocol::StatementIdOf(body));
  if (prepared == nullptr || prepared->long_data_error) return;
  const size_t parameter = static_cast<uint8_t>(body[4]) | static_cast<uint8_t>(body[5]) << 8;
  if (parameter >= prepared->parameter_count) {
    return RejectLongData(prepared,
                          MakeError(ErrorCode::kWrongArguments, "mysqld_stmt_send_long_data"));
  }
  std::string& data = prepared->long_data[parameter];
  if (data.size() + body.size() - 6 > session_.settings().max_allowed_packet()) {
    return RejectLongData(prepared, LongDataTooLongError());
  }
  prepared->has_long_data[parameter] = true;
  data.append(body.substr(6));
  if (!session_.limits().HasRoom()) RejectLongData(prepared, session_.limits().OutOfMemoryError());
}

}  // namespace sixfold::server

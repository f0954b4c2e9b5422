#include "core/server/replication/source/binlog_statements.h"

#include "core/engine/binlog/event_info.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/binlog/event_cursor.h"
#include "core/engine/txn/lock/table_locks.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/instance.h"
#include "core/server/replication/replica/gtid_state.h"
#include "core/server/replication/source/binlog_source.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

/// The number of events that SHOW BINLOG EVENTS reads in one view.
constexpr size_t kListedEventsPerView = 256;

[[noreturn]] void FailBinlogListing(std::string_view reason) {
  throw MakeError(ErrorCode::kErrorWhenExecutingCommand, "SHOW BINLOG EVENTS", reason);
}

/// Returns the file called `name`, or nullopt if there is none.
std::optional<txn::BinlogFile> FindBinlogFile(storage::ReadView& view, std::string_view name) {
  const std::optional<uint64_t> number = txn::ParseBinlogFileName(name);
  const auto file = number ? txn::BinlogStore(view).FileFrom(*number) : std::nullopt;
  return file && file->number == number ? file : std::nullopt;
}

/// Returns the rows of SHOW BINLOG EVENTS for the next events, or none at the end of the file.
std::vector<std::vector<ResultCell>> ReadEventRows(storage::ReadView& view,
                                                   txn::EventCursor& cursor) {
  const std::string name = txn::BinlogFileName(cursor.file().number);
  if (!FindBinlogFile(view, name)) FailBinlogListing("Could not find target log");
  std::vector<std::vector<ResultCell>> rows;
  std::string event;
  while (rows.size() < kListedEventsPerView &&
         cursor.Next(view, {}, &event) == txn::EventCursor::Step::kEvent) {
    const binlog::EventHeader header = *binlog::EventHeader::Parse(event);
    rows.push_back({name, cursor.position() - event.size(), binlog::EventTypeName(header.type),
                    uint64_t{header.server_id}, cursor.position(), binlog::EventInfo(event)});
  }
  return rows;
}

/// Sets `*cursor` to the first event that `show` asks for. Leaves it empty if there is no log.
void SeekListedEvents(txn::BinaryLog& log, const sql::ShowStatement& show,
                      std::optional<txn::EventCursor>* cursor) {
  const auto view = log.OpenLatest();
  std::optional<txn::BinlogFile> file = txn::BinlogStore(*view).FileFrom(0);
  if (!file || show.show != sql::ShowKind::kBinlogEvents) return;
  if (!show.argument.empty()) file = FindBinlogFile(*view, show.argument);
  if (!file) FailBinlogListing("Could not find target log");
  if (!cursor->emplace(*file).Seek(*view, std::max(show.position, binlog::kFirstEventPosition)))
    FailBinlogListing("Wrong offset or I/O error");
}

uint64_t ListingLimit(StatementContext& context, const sql::Expression* limit, uint64_t absent) {
  return limit == nullptr ? absent
                          : EvaluateConstant(context.runner, *limit, context.text).AsUint();
}

/// Returns the argument of PURGE BINARY LOGS BEFORE in microseconds since 1970.
int64_t PurgeTimeUs(StatementContext& context, const sql::Expression& before) {
  const ConstantValue given = EvaluateExpression(context.runner, before, context.text);
  const types::TimeZone* found = types::TimeZone::Find(context.session.time_zone());
  const types::TimeZone& zone = found == nullptr ? types::TimeZone::System() : *found;
  Arena arena;
  types::DateTime local;
  if (given.is_null() || !types::ToDatetime(given.value, given.type, {},
                                            {.time_zone = &zone, .arena = &arena}, &local))
    throw MakeError(ErrorCode::kWrongArguments, "PURGE LOGS BEFORE");
  const int64_t local_s =
      types::DatetimeMicros(local) / types::kMicrosPerSecond - types::kUnixEpochDay * 86'400;
  return zone.ToUtc(local_s) * types::kMicrosPerSecond + local.microsecond;
}

/// A backup program takes the global read lock so that the position matches its snapshot. On a
/// reader, that lock does not stop the writer.
void RequireStablePosition(StatementContext& context) {
  const auto& locks = context.session.resources().table_locks();
  if (context.server.instance().accepts_writes() || locks == nullptr ||
      context.session.resources().HasLockedTables())
    return;
  throw MakeError(ErrorCode::kNotSupportedYet,
                  "a binary log position under FLUSH TABLES WITH READ LOCK on a reader; connect to "
                  "the writer");
}

}  // namespace

exec::StatementResult ListBinaryLogs(StatementContext& context) {
  const std::vector<BinlogSource::File> files = context.server.binlog().ListFiles();
  if (files.empty()) throw MakeError(ErrorCode::kNoBinaryLogging);
  ResultRows rows(context.sink,
                  {{"Log_name", 255}, {"File_size", 21, ResultType::kBigInt}, {"Encrypted", 3}});
  for (const BinlogSource::File& file : files) rows.Add({file.name, file.bytes, "No"});
  return rows.Finish();
}

exec::StatementResult ListBinlogPosition(StatementContext& context) {
  const auto head = txn::BinlogStore(*context.server.binlog().log().OpenLatest()).Head();
  if (head) RequireStablePosition(context);
  ResultRows rows(context.sink, {{"File", 512},
                                 {"Position", 21, ResultType::kBigInt},
                                 {"Binlog_Do_DB", 255},
                                 {"Binlog_Ignore_DB", 255},
                                 {"Executed_Gtid_Set"}});
  if (!head) return rows.Finish();
  // The purged set also has the GTIDs that were applied or skipped without being logged.
  binlog::GtidSet executed = GtidState::Read(*context.server.instance().transactions()).purged;
  executed.Add(head->gtids);
  rows.Add({txn::BinlogFileName(head->file.number), head->end.end_position, "", "",
            executed.ToString()});
  return rows.Finish();
}

exec::StatementResult ListConnectedReplicas(StatementContext& context) {
  const auto identity = context.server.binlog().log().identity();
  ResultRows rows(context.sink, {{"Server_Id", 11, ResultType::kInt},
                                 {"Host", 255},
                                 {"Port", 8, ResultType::kInt},
                                 {"Source_Id", 11, ResultType::kInt},
                                 {"Replica_UUID", 36}});
  for (const auto& [replica, uuid] : context.server.binlog().clients()) {
    if (replica.server_id == 0 || !identity) continue;
    rows.Add({uint64_t{replica.server_id}, replica.host, uint64_t{replica.port},
              uint64_t{identity->server_id}, uuid});
  }
  return rows.Finish();
}

exec::StatementResult ListBinlogEvents(StatementContext& context, const sql::ShowStatement& show) {
  txn::BinaryLog& log = context.server.binlog().log();
  uint64_t skipped = ListingLimit(context, show.limit.offset, 0);
  uint64_t remaining = ListingLimit(context, show.limit.count, UINT64_MAX);
  std::optional<txn::EventCursor> cursor;
  SeekListedEvents(log, show, &cursor);
  ResultRows rows(context.sink, {{"Log_name", 20},
                                 {"Pos", 12, ResultType::kBigInt},
                                 {"Event_type", 20},
                                 {"Server_id", 11, ResultType::kInt},
                                 {"End_log_pos", 12, ResultType::kBigInt},
                                 {"Info", 20}});
  for (bool more = cursor.has_value(); more && remaining > 0;) {
    context.session.CheckKilledOrTimedOut();
    auto read = ReadEventRows(*log.OpenApplied(), *cursor);  // Sending may wait for the client.
    more = read.size() == kListedEventsPerView;
    for (std::vector<ResultCell>& row : read) {
      if (skipped > 0) {
        --skipped;
      } else if (remaining > 0) {
        --remaining;
        rows.Add(std::move(row));
      }
    }
  }
  return rows.Finish();
}

exec::StatementResult PurgeBinaryLogs(StatementContext& context,
                                      const sql::PurgeBinaryLogsStatement& statement) {
  context.server.accounts().RequireDynamic(context.session, "BINLOG_ADMIN");
  txn::BinaryLog& log = context.server.binlog().log();
  if (!log.enabled()) return {};
  if (statement.before != nullptr) {
    log.PurgeBefore(log.FileAt(PurgeTimeUs(context, *statement.before)));
    return {};
  }
  const std::optional<txn::BinlogFile> file = FindBinlogFile(*log.OpenLatest(), statement.to);
  if (!file) throw MakeError(ErrorCode::kUnknownTargetBinlog);
  log.PurgeBefore(file->number);
  return {};
}

void FlushBinaryLog(Server& server, bool required) {
  txn::BinaryLog& log = server.binlog().log();
  if ((required || server.instance().is_writer()) && log.enabled()) log.Rotate();
}

}  // namespace sixfold::server

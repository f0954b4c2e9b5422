#include "core/server/logs/query_log.h"

#include <absl/time/time.h>
#include <fmt/format.h>

#include <utility>

#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/base/text.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/logs/journal_log.h"
#include "core/server/logs/log_file.h"
#include "core/server/session/session.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr size_t kMaxRows = 10'000;
constexpr size_t kMaxTextBytes = 4096;  // The limit for the text in a table row.
constexpr size_t kMaxJournalBytes = 64 << 10;
constexpr std::string_view kHeader = "Time                 Id Command    Argument\n";
// The bits of log_output: NONE (which overrides the others), FILE, TABLE and JOURNAL.
constexpr int64_t kOutputNone = 1, kToFiles = 2, kToTables = 4, kToJournal = 8;
constexpr int64_t kUtc = 0;  // The values of log_timestamps are UTC and SYSTEM.

std::string Timestamp(int64_t time_us, bool in_utc) {
  const absl::Time time = absl::FromUnixMicros(time_us);
  return in_utc ? absl::FormatTime("%Y-%m-%dT%H:%M:%E6SZ", time, absl::UTCTimeZone())
                : absl::FormatTime("%Y-%m-%dT%H:%M:%E6S%Ez", time, absl::LocalTimeZone());
}

double Seconds(uint64_t micros) { return static_cast<double>(micros) / 1e6; }

std::string AccountOf(const Session& session) {
  return fmt::format("{0}[{0}] @ {1} [{2}]", session.user(), session.security().client().host,
                     session.security().client().ip);
}

template <typename Row>
void AppendBounded(std::deque<Row>* rows, Row row) {
  if (rows->size() >= kMaxRows) rows->pop_front();
  rows->push_back(std::move(row));
}

}  // namespace

QueryLog::QueryLog(const Clock& clock, std::string instance, std::string directory,
                   std::string banner)
    : clock_(clock),
      instance_(std::move(instance)),
      directory_(std::move(directory)),
      banner_(std::move(banner)) {}

QueryLog::~QueryLog() = default;

// An account that may set variables must not be able to write to arbitrary files, nor to forge
// entries in the audit log or in a program's log.
bool QueryLog::IsAllowedFile(std::string_view name) const {
  const size_t slash = name.rfind('/');
  if (slash != name.npos && name.substr(0, slash) != directory_) return false;
  const std::string_view file = name.substr(slash + 1);
  if (file.empty() || file.starts_with('.') || file.find('\0') != file.npos) return false;
  if (file == instance_ + "-general.log" || file == instance_ + "-slow.log") return true;
  for (const std::string_view program : {"compute-", "storage-", "proxy.log", "sixfoldd.log"})
    if (file.starts_with(program)) return false;
  return file.find("-audit.log") == file.npos;
}

void QueryLog::CheckFile(std::string_view variable, std::string_view name) const {
  if (!IsAllowedFile(name)) throw MakeError(ErrorCode::kWrongValueForVar, variable, name);
}

void QueryLog::Configure(const GlobalVariables& globals) {
  int64_t output = globals.Get(vars::LogOutput()).integer;
  if ((output & kOutputNone) != 0) output = 0;
  const bool commands = output != 0 && globals.Get(vars::GeneralLog()).integer != 0;
  const bool slow = output != 0 && globals.Get(vars::SlowQueryLog()).integer != 0;
  // The destructors wait for pending writes, so they must run after the mutex is released.
  std::unique_ptr<LogFile> old_command_file, old_slow_file;
  std::unique_ptr<JournalLog> old_journal;
  {
    MutexLock lock(mutex_);
    to_files_ = (output & kToFiles) != 0;
    to_tables_ = (output & kToTables) != 0;
    in_utc_ = globals.Get(vars::LogTimestamps()).integer == kUtc;
    old_command_file = SwitchFile(
        &command_file_, commands && to_files_ ? globals.Get(vars::GeneralLogFile()).text : "");
    old_slow_file = SwitchFile(&slow_file_,
                               slow && to_files_ ? globals.Get(vars::SlowQueryLogFile()).text : "");
    const bool to_journal = (output & kToJournal) != 0 && (commands || slow);
    if (!to_journal) old_journal = std::move(journal_);
    if (to_journal && journal_ == nullptr) journal_ = std::make_unique<JournalLog>(instance_);
  }
  commands_.store(commands, std::memory_order_relaxed);
  slow_.store(slow, std::memory_order_relaxed);
}

/// Points `*file` to the log file `name`, or sets it to null if `name` is empty or not allowed.
/// Returns the file that was replaced, or null if there is none.
std::unique_ptr<LogFile> QueryLog::SwitchFile(std::unique_ptr<LogFile>* file,
                                              std::string_view name) {
  if (!name.empty() && !IsAllowedFile(name)) {  // An earlier version may have persisted it.
    log::Warning(
        "query log file {} will not be written: its name is reserved or it is outside the log "
        "directory {}",
        name, directory_);
    name = "";
  }
  const std::string path = name.empty() || name.starts_with('/')
                               ? std::string(name)
                               : fmt::format("{}/{}", directory_, name);
  if (*file != nullptr && (*file)->path() == path) return nullptr;
  std::unique_ptr<LogFile> next;
  if (!path.empty())
    next = std::make_unique<LogFile>(path, fmt::format("{}\n{}", banner_, kHeader));
  return std::exchange(*file, std::move(next));
}

void QueryLog::RecordCommand(const Session& session, std::string_view command,
                             std::string_view argument) {
  if (session.settings().Variable(vars::SqlLogOff()).integer != 0) return;
  LoggedCommand row;
  row.time_us = clock_.WallMicros();
  row.connection = session.connection_id().value();
  MutexLock lock(mutex_);
  if (command_file_ != nullptr)
    command_file_->Append(fmt::format("{}\t{:5} {}\t{}\n", Timestamp(row.time_us, in_utc_),
                                      row.connection, command, argument));
  if (journal_ != nullptr)
    journal_->Append(
        "general",
        {{"SIXFOLD_USER", session.user()}, {"SIXFOLD_CONNECTION", std::to_string(row.connection)}},
        argument.empty() ? std::string(command)
                         : fmt::format("{} {}", command, TruncateUtf8(argument, kMaxJournalBytes)));
  if (!to_tables_) return;
  row.account = AccountOf(session);
  row.command = command;
  row.argument = TruncateUtf8(argument, kMaxTextBytes);
  AppendBounded(&command_rows_, std::move(row));
}

void QueryLog::RecordSlowStatement(const Session& session, const StatementRun& run,
                                   std::string text) {
  LoggedStatement row;
  row.run = run;
  row.account = AccountOf(session);
  row.connection = session.connection_id().value();
  row.schema = session.current_schema();
  row.insert_id = session.statement().insert_id();
  row.last_insert_id = session.last_insert_id();
  row.text = std::move(text);
  MutexLock lock(mutex_);
  if (slow_file_ != nullptr) {
    std::string entry = fmt::format(
        "# Time: {}\n# User@Host: {}  Id: {:5}\n"
        "# Query_time: {:.6f}  Lock_time: {:.6f} Rows_sent: {}  Rows_examined: {}\n",
        Timestamp(run.began_us + static_cast<int64_t>(run.elapsed_us), in_utc_), row.account,
        row.connection, Seconds(run.elapsed_us), Seconds(run.work.lock_wait_us), run.rows_sent,
        run.work.rows_examined);
    if (!row.schema.empty() && row.schema != last_schema_)
      entry += fmt::format("use {};\n", last_schema_ = row.schema);
    entry += fmt::format("SET timestamp={};\n{};\n", run.began_us / 1'000'000, row.text);
    slow_file_->Append(entry);
  }
  if (journal_ != nullptr) SendToJournal(session.user(), row);
  if (!to_tables_) return;
  row.text.resize(TruncateUtf8(row.text, kMaxTextBytes).size());
  AppendBounded(&slow_rows_, std::move(row));
}

void QueryLog::SendToJournal(std::string_view user, const LoggedStatement& statement) const {
  const StatementRun& run = statement.run;
  journal_->Append("slow",
                   {{"SIXFOLD_USER", user},
                    {"SIXFOLD_CONNECTION", std::to_string(statement.connection)},
                    {"SIXFOLD_SCHEMA", statement.schema},
                    {"SIXFOLD_QUERY_TIME", fmt::format("{:.6f}", Seconds(run.elapsed_us))},
                    {"SIXFOLD_LOCK_TIME", fmt::format("{:.6f}", Seconds(run.work.lock_wait_us))},
                    {"SIXFOLD_ROWS_SENT", std::to_string(run.rows_sent)},
                    {"SIXFOLD_ROWS_EXAMINED", std::to_string(run.work.rows_examined)}},
                   statement.text);
}

void QueryLog::Reopen() {
  MutexLock lock(mutex_);
  last_schema_.clear();
  for (const auto& file : {command_file_.get(), slow_file_.get()})
    if (file != nullptr) file->Reopen();
}

std::vector<LoggedCommand> QueryLog::commands() const {
  MutexLock lock(mutex_);
  return {command_rows_.begin(), command_rows_.end()};
}

std::vector<LoggedStatement> QueryLog::slow_statements() const {
  MutexLock lock(mutex_);
  return {slow_rows_.begin(), slow_rows_.end()};
}

void QueryLog::TruncateGeneralLogTable() {
  MutexLock lock(mutex_);
  command_rows_.clear();
}

void QueryLog::TruncateSlowLogTable() {
  MutexLock lock(mutex_);
  slow_rows_.clear();
}

}  // namespace sixfold::server

// QueryLog writes the general query log and the slow query log of an instance. log_output selects
// the destinations:
//
// - FILE: log files in MySQL's formats.
// - TABLE: mysql.general_log and mysql.slow_log. They hold the newest 10,000 entries of this
//   instance in memory and are empty after a restart.
// - JOURNAL: the systemd journal. The statistics of a slow statement are separate journal fields.
//
// The global variables are read only when they change, so a statement that is not logged costs one
// atomic load. QueryLog is thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/server/monitor/statement_run.h"

namespace sixfold {
class Clock;
}

namespace sixfold::server {

class GlobalVariables;
class JournalLog;
class LogFile;
class Session;

/// A row of mysql.general_log.
struct LoggedCommand {
  int64_t time_us = 0;  // Microseconds since the Unix epoch.
  std::string account;  // For example, "root[root] @ localhost []".
  uint64_t connection = 0;
  std::string command;
  std::string argument;
};

/// A row of mysql.slow_log.
struct LoggedStatement {
  StatementRun run;
  std::string account;
  uint64_t connection = 0;
  std::string schema;
  uint64_t last_insert_id = 0, insert_id = 0;
  std::string text;
};

class QueryLog {
 public:
  /// Creates a log that writes nothing until Configure() is called. Its files are in `directory`,
  /// and each begins with `banner`.
  QueryLog(const Clock& clock, std::string instance, std::string directory, std::string banner);
  ~QueryLog();

  /// Validates `name` as the value of the log file variable `variable`. Throws
  /// ER_WRONG_VALUE_FOR_VAR (1231) unless it names a file in the log directory that is neither an
  /// audit log nor the log of a Sixfold program.
  void CheckFile(std::string_view variable, std::string_view name) const;
  /// Applies the logging variables. Call it at startup and whenever one of them may have changed.
  void Configure(const GlobalVariables& globals);
  bool wants_commands() const { return commands_.load(std::memory_order_relaxed); }
  bool wants_slow_statements() const { return slow_.load(std::memory_order_relaxed); }

  /// Writes a command to the general query log, unless the session has set sql_log_off.
  void RecordCommand(const Session& session, std::string_view command, std::string_view argument);
  /// Writes a statement to the slow query log. The caller must have removed the passwords from
  /// `text`.
  void RecordSlowStatement(const Session& session, const StatementRun& run, std::string text);
  /// Reopens the log files, for FLUSH LOGS after the files have been renamed.
  void Reopen();

  /// Returns the rows of mysql.general_log, oldest first.
  std::vector<LoggedCommand> commands() const;
  /// Returns the rows of mysql.slow_log, oldest first.
  std::vector<LoggedStatement> slow_statements() const;
  /// Empties mysql.general_log. The log file is not affected.
  void TruncateGeneralLogTable();
  /// Empties mysql.slow_log. The log file is not affected.
  void TruncateSlowLogTable();

 private:
  /// Points `*file` to the log file `name`, or to null if `name` is empty or not allowed. Returns
  /// the file that was replaced, or null.
  std::unique_ptr<LogFile> SwitchFile(std::unique_ptr<LogFile>* file, std::string_view name)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void SendToJournal(std::string_view user, const LoggedStatement& statement) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  bool IsAllowedFile(std::string_view name) const;

  const Clock& clock_;
  const std::string instance_, directory_, banner_;
  std::atomic<bool> commands_{false}, slow_{false};
  mutable Mutex mutex_;
  bool to_files_ ABSL_GUARDED_BY(mutex_) = false;
  bool to_tables_ ABSL_GUARDED_BY(mutex_) = false;
  bool in_utc_ ABSL_GUARDED_BY(mutex_) = true;
  std::unique_ptr<LogFile> command_file_ ABSL_GUARDED_BY(mutex_);
  std::unique_ptr<LogFile> slow_file_ ABSL_GUARDED_BY(mutex_);
  std::unique_ptr<JournalLog> journal_ ABSL_GUARDED_BY(mutex_);
  /// The database of the last USE line written to the slow query log file.
  std::string last_schema_ ABSL_GUARDED_BY(mutex_);
  std::deque<LoggedCommand> command_rows_ ABSL_GUARDED_BY(mutex_);
  std::deque<LoggedStatement> slow_rows_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

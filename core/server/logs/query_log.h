// The general and the slow query log of an instance, as MySQL writes them: to files
// (log_output=FILE) in MySQL's formats, to mysql.general_log and mysql.slow_log (TABLE), which show
// the newest entries of this instance and are empty after its start, and to systemd's journal
// (JOURNAL), where the figures of a slow statement are fields.
//
// What is wanted is read off the global variables when they change; a statement that is not logged
// costs one atomic load. Thread-safe.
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

struct LoggedCommand {
  int64_t time_us = 0;  // UTC
  std::string account;  // "root[root] @ localhost []"
  uint64_t connection = 0;
  std::string command;
  std::string argument;
};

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
  /// The log files are in `directory`; `banner` begins each.
  QueryLog(const Clock& clock, std::string instance, std::string directory, std::string banner);
  ~QueryLog();

  /// Throws ER_WRONG_VALUE_FOR_VAR unless `name` is a file in the log directory that is neither an
  /// audit log nor the log of one of the programs.
  void CheckFile(std::string_view variable, std::string_view name) const;
  /// At the start, and whenever one of the variables may have changed.
  void Configure(const GlobalVariables& globals);
  bool wants_commands() const { return commands_.load(std::memory_order_relaxed); }
  bool wants_slow_statements() const { return slow_.load(std::memory_order_relaxed); }

  /// Not that of a session with sql_log_off.
  void NoteCommand(const Session& session, std::string_view command, std::string_view argument);
  void NoteSlow(const Session& session, const StatementRun& run, std::string text);
  /// FLUSH LOGS: after the files were renamed.
  void Reopen();

  std::vector<LoggedCommand> commands() const;
  std::vector<LoggedStatement> slow_statements() const;
  /// Empty the tables; the files stay.
  void ForgetCommands();
  void ForgetSlowStatements();

 private:
  std::unique_ptr<LogFile> Place(std::unique_ptr<LogFile>* file, std::string_view name)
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
  std::string last_schema_ ABSL_GUARDED_BY(mutex_);  // in the slow log's file
  std::deque<LoggedCommand> command_rows_ ABSL_GUARDED_BY(mutex_);
  std::deque<LoggedStatement> slow_rows_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

// The audit log records connections, statements and table accesses. It follows Aurora MySQL's
// Advanced Auditing and is configured by the server_audit_* variables. Each event is one CSV line:
//
//   time (µs since 1970),host,user,client host,connection,query,operation,database,object,error
//
// The object of a QUERY event is the statement text in single quotes, with its passwords removed.
// Quotes and backslashes in the text are escaped with a backslash. Control characters in any field
// are replaced with spaces.
//
// The log rotates through four files of 25 MiB. With server_audit_output_type=SYSLOG, the lines go
// to the systemd journal instead. While auditing is off, an event costs one atomic load.
//
// AuditLog is thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"

namespace sixfold {
class Clock;
}

namespace sixfold::server {

class GlobalVariables;
class JournalLog;
class LogFile;
class Session;

class AuditLog {
 public:
  /// The event classes, as bits of server_audit_events.
  enum Events : uint32_t {
    kConnect = 1,
    kQuery = 2,
    kQueryDcl = 4,
    kQueryDdl = 8,
    kQueryDml = 16,
    kTable = 32,
  };

  AuditLog(const Clock& clock, std::string instance, std::string path);
  ~AuditLog();

  /// Applies the server_audit_* variables. Call it at startup and whenever one of them may have
  /// changed.
  void Configure(const GlobalVariables& globals);
  /// Returns true if at least one of `events`, a mask of Events, is being audited.
  bool wants(uint32_t events) const {
    return (events_.load(std::memory_order_relaxed) & events) != 0;
  }
  /// Returns a new query id. All audit lines of one statement carry the same id.
  uint64_t NextQueryId() { return queries_.fetch_add(1, std::memory_order_relaxed) + 1; }

  /// Records a CONNECT, FAILED_CONNECT or DISCONNECT event. Connection events are recorded for
  /// every user, regardless of server_audit_incl_users and server_audit_excl_users.
  void RecordConnection(const Session& session, std::string_view operation, uint16_t error);
  /// Records a QUERY event if server_audit_incl_users and server_audit_excl_users select the
  /// session's user. The caller must have removed the passwords from `text`. It is truncated to 64
  /// KiB.
  void RecordQuery(const Session& session, uint64_t query, std::string_view text, uint16_t error);
  /// Records a table event if server_audit_incl_users and server_audit_excl_users select the
  /// session's user. `operation` is READ, WRITE, CREATE, ALTER, RENAME or DROP.
  void RecordTableEvent(const Session& session, uint64_t query, std::string_view operation,
                        std::string_view schema, std::string_view object);
  /// Reopens the log file, for FLUSH LOGS after the file has been renamed.
  void Reopen();

 private:
  bool IsAudited(std::string_view user) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Write(const Session& session, uint64_t query, std::string_view operation,
             std::string_view schema, std::string_view object, uint16_t error)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const Clock& clock_;
  const std::string instance_, path_;
  std::atomic<uint32_t> events_{0};
  std::atomic<uint64_t> queries_{0};
  mutable Mutex mutex_;
  std::string host_ ABSL_GUARDED_BY(mutex_);
  std::vector<std::string> included_ ABSL_GUARDED_BY(mutex_);
  std::vector<std::string> excluded_ ABSL_GUARDED_BY(mutex_);
  /// At most one of `file_` and `journal_` is set.
  std::unique_ptr<LogFile> file_ ABSL_GUARDED_BY(mutex_);
  std::unique_ptr<JournalLog> journal_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

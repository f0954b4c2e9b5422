// The audit log, as Aurora MySQL's advanced auditing has it (server_audit_* variables): who
// connected, what was asked and which tables that touched. One CSV line an event:
//
//   time (µs since 1970),host,user,client host,connection,query,operation,database,object,error
//
// The object of QUERY is the statement in quotes, without its passwords; a quote or backslash in it
// has a backslash before it; control characters of any field are blanks. Four files of 25 MiB are
// written in turns; or, with server_audit_output_type=SYSLOG, the lines go to systemd's journal.
// While nothing is wanted an event costs one atomic load. Thread-safe.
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
  /// As server_audit_events has them.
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

  /// At the start, and whenever one of the variables may have changed.
  void Configure(const GlobalVariables& globals);
  /// Any of `events`.
  bool wants(uint32_t events) const {
    return (events_.load(std::memory_order_relaxed) & events) != 0;
  }
  /// The number by which the lines of a statement belong together.
  uint64_t NextQuery() { return queries_.fetch_add(1, std::memory_order_relaxed) + 1; }

  /// CONNECT, FAILED_CONNECT or DISCONNECT: of every user.
  void NoteConnection(const Session& session, std::string_view operation, uint16_t error);
  /// The others: of the users that server_audit_incl_users and _excl_users leave.
  void NoteQuery(const Session& session, uint64_t query, std::string_view text, uint16_t error);
  /// READ, WRITE, CREATE, ALTER, RENAME or DROP.
  void NoteTable(const Session& session, uint64_t query, std::string_view operation,
                 std::string_view schema, std::string_view object);
  /// FLUSH LOGS: after the file was renamed.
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
  std::unique_ptr<LogFile> file_ ABSL_GUARDED_BY(mutex_);  // one of the two, or none
  std::unique_ptr<JournalLog> journal_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

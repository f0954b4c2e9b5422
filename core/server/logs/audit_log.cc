#include "core/server/logs/audit_log.h"

#include <absl/strings/str_replace.h>
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/clock.h"
#include "core/base/text.h"
#include "core/server/logs/journal_log.h"
#include "core/server/logs/log_file.h"
#include "core/server/session/session.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr LogFile::Rotation kRotation{.max_bytes = 25 << 20, .files = 4};
constexpr size_t kMaxAuditedBytes = 64 << 10;
constexpr int64_t kToSyslog = 0;  // The values of server_audit_output_type are SYSLOG and FILE.

std::vector<std::string> SplitUserList(std::string_view list) {
  std::vector<std::string> names;
  while (!list.empty()) {
    const size_t comma = std::min(list.find(','), list.size());
    std::string_view name = list.substr(0, comma);
    while (name.starts_with(' ')) name.remove_prefix(1);
    while (name.ends_with(' ')) name.remove_suffix(1);
    if (!name.empty()) names.emplace_back(name);
    list.remove_prefix(std::min(comma + 1, list.size()));
  }
  return names;
}

std::string Quoted(std::string_view text) {
  std::string quoted = "'";
  for (const char c : TruncateUtf8(text, kMaxAuditedBytes)) {
    if (c == '\'' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + "'";
}

// Returns a name as one field of a line. Clients choose names, and must not be able to shift the
// following fields with a comma.
std::string NameField(std::string_view name) {
  return absl::StrReplaceAll(std::string(name), {{",", "\\x2C"}});
}

}  // namespace

AuditLog::AuditLog(const Clock& clock, std::string instance, std::string path)
    : clock_(clock), instance_(std::move(instance)), path_(std::move(path)) {}

AuditLog::~AuditLog() = default;

void AuditLog::Configure(const GlobalVariables& globals) {
  const bool on = globals.Get(vars::ServerAuditLogging()).integer != 0;
  const int64_t events = globals.Get(vars::ServerAuditEvents()).integer;
  const bool writes = on && events != 0;
  const bool to_syslog = globals.Get(vars::ServerAuditOutputType()).integer == kToSyslog;
  // The destructors wait for pending writes, so they must run after the mutex is released.
  std::unique_ptr<LogFile> old_file;
  std::unique_ptr<JournalLog> old_journal;
  {
    MutexLock lock(mutex_);
    host_ = globals.Get(vars::Hostname()).text;
    included_ = SplitUserList(globals.Get(vars::ServerAuditInclUsers()).text);
    excluded_ = SplitUserList(globals.Get(vars::ServerAuditExclUsers()).text);
    if (!writes || to_syslog) old_file = std::move(file_);
    if (!writes || !to_syslog) old_journal = std::move(journal_);
    if (writes && to_syslog && journal_ == nullptr)
      journal_ = std::make_unique<JournalLog>(instance_);
    if (writes && !to_syslog && file_ == nullptr)
      file_ = std::make_unique<LogFile>(path_, "", kRotation);
  }
  events_.store(writes ? static_cast<uint32_t>(events) : 0, std::memory_order_relaxed);
}

bool AuditLog::IsAudited(std::string_view user) const {
  const auto has = [user](const std::vector<std::string>& names) {
    return std::ranges::contains(names, user);
  };
  return included_.empty() ? !has(excluded_) : has(included_);
}

void AuditLog::RecordConnection(const Session& session, std::string_view operation,
                                uint16_t error) {
  MutexLock lock(mutex_);
  Write(session, 0, operation, session.current_schema(), "", error);
}

void AuditLog::RecordQuery(const Session& session, uint64_t query, std::string_view text,
                           uint16_t error) {
  const std::string quoted = Quoted(text);
  MutexLock lock(mutex_);
  if (IsAudited(session.user()))
    Write(session, query, "QUERY", session.current_schema(), quoted, error);
}

void AuditLog::RecordTableEvent(const Session& session, uint64_t query, std::string_view operation,
                                std::string_view schema, std::string_view object) {
  MutexLock lock(mutex_);
  if (IsAudited(session.user())) Write(session, query, operation, schema, NameField(object), 0);
}

void AuditLog::Write(const Session& session, uint64_t query, std::string_view operation,
                     std::string_view schema, std::string_view object, uint16_t error) {
  if (file_ == nullptr && journal_ == nullptr) return;
  std::string line =
      fmt::format("{},{},{},{},{},{},{},{},{},{}", clock_.WallMicros(), host_,
                  NameField(session.user()), session.host(), session.connection_id().value(), query,
                  operation, NameField(schema), object, error);
  // An unauthenticated client chooses the user name and must not be able to forge log lines with
  // it.
  std::replace_if(
      line.begin(), line.end(), [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  if (journal_ != nullptr)
    return journal_->Append("audit", {{"SIXFOLD_USER", session.user()}}, line);
  file_->Append(line + '\n');
}

void AuditLog::Reopen() {
  MutexLock lock(mutex_);
  if (file_ != nullptr) file_->Reopen();
}

}  // namespace sixfold::server

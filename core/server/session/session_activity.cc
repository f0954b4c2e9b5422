#include "core/server/session/session_activity.h"

#include <absl/strings/ascii.h>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/text.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/protocol/tls_session.h"
#include "core/server/logs/logged_text.h"
#include "core/server/session/security_context.h"

namespace sixfold::server {
namespace {

constexpr size_t kMaxInfoBytes = 65'535;  // MySQL's limit for a statement in the process list.
constexpr size_t kMaxErrorBytes = 128;  // MySQL's limit for a message in events_statements_history.

/// Returns MySQL's name for the thread state of a wait, or null if the wait has no state of its
/// own.
const char* StateOf(txn::WaitFor what) {
  switch (what) {
    case txn::WaitFor::kTableMetadata:
      return "Waiting for table metadata lock";
    case txn::WaitFor::kSchemaMetadata:
      return "Waiting for schema metadata lock";
    case txn::WaitFor::kFunctionMetadata:
      return "Waiting for stored function metadata lock";
    case txn::WaitFor::kProcedureMetadata:
      return "Waiting for stored procedure metadata lock";
    case txn::WaitFor::kBackupLock:
      return "Waiting for backup lock";
    case txn::WaitFor::kGlobalReadLock:
      return "Waiting for global read lock";
    case txn::WaitFor::kCommitLock:
      return "Waiting for commit lock";
    case txn::WaitFor::kUserLock:
      return "User lock";
    case txn::WaitFor::kSleep:
      return "User sleep";
    case txn::WaitFor::kCommit:
      return "waiting for handler commit";
    default:
      return nullptr;
  }
}

/// Returns MySQL's name for the thread state of a statement that is running or waiting for a row.
const char* StageOf(std::string_view statement) {
  const std::string word = LowerName(statement.substr(0, statement.find_first_of(" \t\r\n")));
  if (word == "update" || word == "delete") return "updating";
  if (word == "insert" || word == "replace") return "update";
  return "executing";
}

/// Copies the error of a failed statement into its record. The error is the last condition, unless
/// max_error_count prevented it from being stored.
void RecordStatementError(const std::vector<types::Condition>& conditions,
                          FinishedStatement* statement) {
  const bool stored = !conditions.empty() && conditions.back().severity == types::Severity::kError;
  const SqlError error = stored ? conditions.back().AsError() : MakeError(ErrorCode::kUnknownError);
  statement->error = error.number();
  statement->sqlstate = error.sqlstate();
  statement->message = TruncateUtf8(error.message(), kMaxErrorBytes);
}

/// Removes the password from a statement that configures an external source.
ProcessInfo WithoutSourcePassword(ProcessInfo process) {
  constexpr size_t kSearchedBytes = 4096;
  const std::string start = absl::AsciiStrToLower(process.info.substr(0, kSearchedBytes));
  for (const char* word : {"source_password", "master_password", "rds_set_external_"}) {
    if (!start.contains(word)) continue;
    process.info = LoggedTextInUnknownMode(process.info);
    break;
  }
  return process;
}

}  // namespace

std::string_view IsolationName(txn::Isolation isolation) {
  constexpr std::string_view kNames[] = {"READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ",
                                         "SERIALIZABLE"};
  return kNames[static_cast<size_t>(isolation)];
}

SessionActivity::SessionActivity(ConnectionId id, Clock& clock) : clock_(clock), waits_(clock) {
  process_.id = id.value();
  process_.since_ms = clock.MonotonicMillis();
}

void SessionActivity::Interrupt(KillKind kind) {
  const int wanted = static_cast<int>(kind);
  int seen = killed_.load();
  while (seen < wanted && !killed_.compare_exchange_weak(seen, wanted)) {
  }
}

void SessionActivity::ClearQueryKill() {
  int expected = static_cast<int>(KillKind::kQuery);
  killed_.compare_exchange_strong(expected, static_cast<int>(KillKind::kNone));
}

ProcessInfo SessionActivity::Describe() const {
  const char* const waits = StateOf(waits_for());
  MutexLock lock(mutex_);
  ProcessInfo info = WithoutSourcePassword(process_);
  if (waits != nullptr) {
    info.state = waits;
  } else if (info.has_info && info.state.empty()) {
    info.state = StageOf(info.info);
  }
  return info;
}

ProcessInfo SessionActivity::DescribeActive() const {
  MutexLock lock(mutex_);
  return process_.has_info ? WithoutSourcePassword(process_) : ProcessInfo();
}

FinishedStatement SessionActivity::DescribeLast() const {
  MutexLock lock(mutex_);
  return history_.last();
}

void SessionActivity::WithHistory(const std::function<void(StatementHistory&)>& visit) {
  MutexLock lock(mutex_);
  visit(history_);
}

SessionActivity::ConnectAttributes SessionActivity::connect_attributes() const {
  MutexLock lock(mutex_);
  return connect_attributes_;
}

void SessionActivity::set_connect_attributes(ConnectAttributes attributes) {
  MutexLock lock(mutex_);
  connect_attributes_ = std::move(attributes);
}

void SessionActivity::SetClient(const SecurityContext& security) {
  MutexLock lock(mutex_);
  process_.user = security.user();
  process_.host = security.client().HostAndPort();
  if (security.tls() == nullptr) return;
  process_.tls_version = security.tls()->version();
  process_.tls_cipher = security.tls()->cipher();
}

std::string SessionActivity::user() const {
  MutexLock lock(mutex_);
  return process_.user;
}

void SessionActivity::SetSchema(const std::string& schema) {
  MutexLock lock(mutex_);
  process_.schema = schema;
}

void SessionActivity::SetCommand(std::string_view command, std::string_view info, bool has_info) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  MutexLock lock(mutex_);
  PublishFinished();
  set_running_event(StatementEvent::kQuery);
  process_.command = command;
  process_.info.assign(info.substr(0, kMaxInfoBytes));
  process_.has_info = has_info;
  process_.state = "";
  process_.since_ms = now_ms;
}

std::string SessionActivity::ExchangeState(std::string state) {
  MutexLock lock(mutex_);
  return std::exchange(process_.state, std::move(state));
}

void SessionActivity::BeginStatement() {
  if (finished_.event_id != 0) {
    MutexLock lock(mutex_);
    PublishFinished();
  }
  waits_.BeginStatement();
}

const FinishedStatement& SessionActivity::RecordFinished(std::string_view text,
                                                         const std::string& schema,
                                                         uint64_t prepared, const StatementRun& run,
                                                         const types::Diagnostics& diagnostics) {
  DCHECK(finished_.event_id == 0);
  finished_.event_id = ++finished_count_;
  finished_.event = running_event();
  finished_.prepared = prepared;
  finished_.text.assign(TruncateUtf8(text, StatementHistory::kMaxTextBytes));
  finished_.schema.assign(schema);
  finished_.run = run;
  finished_.error = 0;
  if (run.failed) RecordStatementError(diagnostics.conditions(), &finished_);
  return finished_;
}

void SessionActivity::PublishFinished() {
  if (finished_.event_id != 0) history_.Add(&finished_);
}

StatsByEvent SessionActivity::TakeStatementStats() {
  StatsByEvent stats;
  MutexLock lock(mutex_);
  PublishFinished();
  stats.swap(history_.stats());
  return stats;
}

void SessionActivity::BeginTransaction(int64_t start_us, TransactionTraits traits) {
  transaction_since_us_.store(start_us, std::memory_order_relaxed);
  transaction_rows_.store(0, std::memory_order_relaxed);
  transaction_traits_.store(traits, std::memory_order_relaxed);
}

}  // namespace sixfold::server

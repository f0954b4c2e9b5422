#include "core/server/session/session.h"

#include <absl/cleanup/cleanup.h>

#include "core/base/arena.h"
#include "core/base/blocking.h"
#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/random.h"
#include "core/base/text.h"
#include "core/exec/ddl/alter/complete_row.h"
#include "core/exec/functions/tables.h"
#include "core/exec/handler.h"
#include "core/protocol/constants.h"
#include "core/protocol/tls_session.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/monitor/monitoring.h"
#include "core/server/monitor/optimizer_traces.h"
#include "core/server/monitor/past_statements.h"
#include "core/server/monitor/past_waits.h"
#include "core/server/monitor/statement_profiles.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/server.h"
#include "core/server/server_state.h"
#include "core/server/session/xa_branch.h"
#include "core/server/variables/variable_ids.h"
#include "core/txn/lock/instance_lock.h"
#include "core/txn/lock/table_locks.h"
#include "core/txn/stats/table_uses.h"
#include "core/txn/table/temporary_tables.h"
#include "core/txn/transaction.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"
#include "core/types/names.h"
#include "core/types/text/collation.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kModeNoBackslashEscapes = 1ull << 20;
constexpr uint64_t kWaitStepMs = 20;
// As MySQL's process list shows of a statement.
constexpr size_t kMaxInfoBytes = 65'535;
constexpr size_t kMaxErrorBytes = 128;  // as events_statements_history shows of an error

}  // namespace

std::string_view IsolationName(txn::Isolation isolation) {
  constexpr std::string_view kNames[] = {"READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ",
                                         "SERIALIZABLE"};
  return kNames[static_cast<size_t>(isolation)];
}

Session::Session(Server& server, ConnectionId id, ClientAddress client)
    : server_(server),
      id_(id),
      limits_(*this, server.memory_limits()),
      client_(std::move(client)),
      variables_(server.globals().Snapshot()),
      diagnostics_(std::make_unique<types::Diagnostics>()),
      counters_(std::make_unique<SessionCounters>(server.monitoring().counters())),
      profiles_(std::make_unique<StatementProfiles>(server.clock())),
      traces_(std::make_unique<OptimizerTraces>()),
      waits_(server.clock()) {
  LoadCachedVariables();
  described_.id = id.value();
  described_.since_ms = server.clock().MonotonicMillis();
}

Session::~Session() {
  exec::ReleaseNamedLocks(id_.value());
  LeaveAccount();
}

Clock& Session::clock() { return server_.clock(); }
Random& Session::random() { return server_.random(); }
plan::VirtualTables& Session::virtual_tables() { return server_.virtual_tables(); }

// ---- identity ----

std::vector<catalog::AccountName> Session::active_roles() const {
  if (bound_account == nullptr) return {};
  return bound_account->active_roles;
}

/// What it has run and waited for so far stays with the account it had.
void Session::LeaveAccount() {
  SumsByEvent sums;
  WithHistory([&](StatementHistory& history) {
    PublishFinished();
    sums.swap(history.sums());
  });
  if (!described_.user.empty()) {
    server_.monitoring().past_waits().Add({described_.user, client_.host}, waits_.sums());
    server_.monitoring().past_statements().AddSession({described_.user, client_.host}, sums);
  }
  waits_.Forget();
}

void Session::set_account(std::string account) {
  LeaveAccount();
  account_ = std::move(account);
  std::lock_guard lock(described_mutex_);
  described_.user = user_;
  described_.host = client_.HostAndPort();
  if (tls == nullptr) return;
  described_.tls_version = tls->version();
  described_.tls_cipher = tls->cipher();
}

void Session::RenameAccount(std::string_view user, std::string_view host) {
  bound_account->account.user = user;
  bound_account->account.host = host;
  set_account(fmt::format("{}@{}", user, host));
}

void Session::set_connect_attributes(std::vector<std::pair<std::string, std::string>> attributes) {
  std::lock_guard lock(described_mutex_);
  connect_attributes_ = std::move(attributes);
}

std::vector<std::pair<std::string, std::string>> Session::connect_attributes() const {
  std::lock_guard lock(described_mutex_);
  return connect_attributes_;
}

bool Session::IsConnected(ConnectionId connection) const {
  return server_.connections().HasConnection(connection);
}

void Session::RequirePrivilege(std::string_view privilege, std::string_view schema,
                               std::string_view table, std::string_view column) {
  server_.accounts().Require(*this, privilege, schema, table, column);
}

void Session::RunAs(std::string_view account, const std::function<void()>& work) {
  if (account == account_) return work();
  std::unique_ptr<BoundAccount> other = server_.accounts().Definer(account);
  std::string name(account);
  SwapAccount(&other, &name);
  const absl::Cleanup back = [&] { SwapAccount(&other, &name); };
  work();
}

void Session::RequireSight(std::string_view command, std::string_view schema,
                           std::string_view table) {
  server_.accounts().RequireSight(*this, command, schema, table);
}

void Session::RequireToLockRows(std::string_view schema, std::string_view table) {
  server_.accounts().RequireToLockRows(*this, schema, table);
}

void Session::RequireOnSchemas(std::string_view privilege, std::string_view pattern) {
  server_.accounts().RequireOnSchemas(*this, catalog::FindPrivilege(privilege).value(), pattern);
}

void Session::RequireColumns(std::string_view privilege, std::string_view schema,
                             std::string_view table,
                             const std::set<std::string, std::less<>>& columns, bool wildcard) {
  server_.accounts().RequireColumns(*this, privilege, schema, table, columns, wildcard);
}

// ---- transactions ----

txn::Transaction& Session::transaction() {
  CHECK(transaction_ != nullptr, "no transaction is open");
  return *transaction_;
}

txn::Transaction& Session::OpenTransaction(bool explicitly) {
  if (transaction_ == nullptr) {
    transaction_since_us_.store(statement_time_us_, std::memory_order_relaxed);
    transaction_rows_.store(0, std::memory_order_relaxed);
    txn::TransactionOptions options;
    options.connection = id_;
    const int isolation = next_transaction_.isolation >= 0
                              ? next_transaction_.isolation
                              : static_cast<int>(Variable(vars::TransactionIsolation()).integer);
    options.isolation = static_cast<txn::Isolation>(isolation);
    options.read_only =
        next_transaction_.start_read_only ||
        (next_transaction_.read_only >= 0 ? next_transaction_.read_only != 0
                                          : Variable(vars::TransactionReadOnly()).integer != 0);
    options.complete_row = [this](const catalog::TablePtr& table, std::span<types::Value> row,
                                  Arena* arena) {
      exec::RowCompletion completion(*this, table);
      completion.Complete(row, std::vector<bool>(row.size()));
      for (types::Value& value : row) value = types::CopyValue(value, arena);
    };
    options.table_locks = table_locks;
    options.killed = &killed_;
    options.waiting = waits_.note();
    options.autocommit = !explicitly;
    options.progress = server_.state().worker_progress();
    options.work = &statement_work_;
    options.uses = &table_uses_;
    options.changes_refused = &changes_refused_;
    if (temporary_tables_ == nullptr) {
      temporary_tables_ = std::make_unique<txn::TemporaryTables>();
    }
    options.temporary = temporary_tables_.get();
    transaction_read_only_ = options.read_only;
    transaction_traits_.store({options.isolation, options.read_only, options.autocommit,
                               unique_checks_, foreign_key_checks_},
                              std::memory_order_relaxed);
    transaction_ = server_.instance().BeginTransaction(options);
    next_transaction_ = {};
  }
  transaction_->SetWaitTimeouts(
      static_cast<uint64_t>(Variable(vars::InnodbLockWaitTimeout()).integer) * 1000,
      static_cast<uint64_t>(Variable(vars::LockWaitTimeout()).integer) * 1000);
  if (explicitly) in_transaction_ = true;
  return *transaction_;
}

std::unique_ptr<txn::Transaction> Session::TakeTransaction() {
  transaction_since_us_.store(0, std::memory_order_relaxed);
  in_transaction_ = false;
  transaction_read_only_ = false;
  temporary_changes_ = {};
  return std::move(transaction_);
}

void Session::DropTransaction() {
  if (transaction_ != nullptr) transaction_->Rollback();
  TakeTransaction().reset();
}

void Session::ReleaseTableLocks() {
  if (table_locks != nullptr) table_locks->Release();
  table_locks.reset();
}

bool Session::HasLockedTables() const {
  return table_locks != nullptr && table_locks->scope() == txn::TableLocks::Scope::kNamed;
}

txn::LockPatience Session::MetadataPatience() {
  return {txn::LockWait::kWait, UnsignedVariable("lock_wait_timeout") * 1000, &killed_,
          waits_.note()};
}

bool Session::HasTemporaryTable(std::string_view schema, std::string_view table) const {
  return temporary_tables_ != nullptr && temporary_tables_->Find(schema, table) != nullptr;
}

// ---- statements ----

void Session::CompactTemporaryTables() {
  if (temporary_tables_ != nullptr && transaction_ == nullptr) temporary_tables_->Compact();
}

void Session::BeginClientStatement() {
  int expected = 1;  // KILL QUERY
  killed_.compare_exchange_strong(expected, 0);
  statement_deadline_ms_ = 0;
  CompactTemporaryTables();
  limits_.BeginStatement();
}

void Session::BeginStatement(std::string_view text, bool keep_diagnostics) {
  if (finished_.event_id != 0) {  // of the same command
    std::lock_guard lock(described_mutex_);
    PublishFinished();
  }
  warnings_before_ = diagnostics_->total();
  errors_before_ = diagnostics_->errors();
  if (!keep_diagnostics) diagnostics_->Clear();
  statement_began_us_ = server_.clock().WallMicros();
  statement_time_us_ = fixed_time_us_ != 0 ? fixed_time_us_ : statement_began_us_;
  statement_work_ = {};
  table_uses_.clear();
  waits_.BeginStatement();
  changes_refused_ = server_.refuses_changes(*this);
  statement_insert_id_ = 0;
}

void Session::LimitTime(uint64_t hinted_ms) {
  const uint64_t limit_ms = hinted_ms != 0 ? hinted_ms : execution_limit_ms_;
  if (limit_ms == 0) return;
  statement_deadline_ms_ = server_.clock().MonotonicMillis() + limit_ms;
  counters_->Add(Counted::kTimeLimitsSet);
}

void Session::ClearDiagnostics() {
  warnings_before_ = diagnostics_->total();
  errors_before_ = diagnostics_->errors();
  diagnostics_->Clear();
}

void Session::BeginProgramStatement() {
  CompactTemporaryTables();
  if (fixed_time_us_ == 0) statement_time_us_ = server_.clock().WallMicros();
  statement_insert_id_ = 0;
}

Session::Aftermath Session::BeginFunction() {
  Aftermath before{std::make_unique<types::Diagnostics>(), last_insert_id_, statement_insert_id_,
                   row_count_, found_rows_};
  std::swap(before.diagnostics, diagnostics_);
  diagnostics_->set_limit(static_cast<uint32_t>(Variable(vars::MaxErrorCount()).integer));
  diagnostics_->set_notes(Variable(vars::SqlNotes()).integer != 0);
  return before;
}

void Session::EndFunction(Aftermath aftermath, size_t first) {
  std::swap(aftermath.diagnostics, diagnostics_);
  diagnostics_->Append(*aftermath.diagnostics, first);
  last_insert_id_ = aftermath.last_insert_id;
  statement_insert_id_ = aftermath.statement_insert_id;
  row_count_ = aftermath.row_count;
  found_rows_ = aftermath.found_rows;
}

void Session::SwapAccount(std::unique_ptr<BoundAccount>* account, std::string* name) {
  std::swap(bound_account, *account);
  std::swap(account_, *name);
}

void Session::EndStatement(int64_t row_count) { row_count_ = row_count; }

uint16_t Session::StatusFlags() const {
  uint16_t flags = 0;
  if (autocommit_) flags |= protocol::server_status::kAutocommit;
  if (in_transaction_) flags |= protocol::server_status::kInTransaction;
  if (in_transaction_ && transaction_read_only_) {
    flags |= protocol::server_status::kInTransactionReadOnly;
  }
  if (sql_mode_ & kModeNoBackslashEscapes) flags |= protocol::server_status::kNoBackslashEscapes;
  return flags;
}

void Session::CheckInterrupted() {
  NoteLongWork();
  if (transaction_ != nullptr) transaction_->EndOldReads();
  CheckKilledOrTimedOut();
  CountWork();  // checks the memory limit if the session has grown
}

void Session::CheckKilledOrTimedOut() {
  // A statement that computes for long is not a hang.
  if (auto* progress = server_.state().worker_progress(); progress != nullptr) {
    progress->fetch_add(1, std::memory_order_relaxed);
  }
  if (killed_.load(std::memory_order_relaxed) != 0) throw MakeError(ErrorCode::kQueryInterrupted);
  if (statement_deadline_ms_ != 0 && server_.clock().MonotonicMillis() > statement_deadline_ms_) {
    throw MakeError(ErrorCode::kQueryTimeout);
  }
}

void Session::Interrupt(int kind) {
  int seen = killed_.load();
  while (seen < kind && !killed_.compare_exchange_weak(seen, kind)) {
  }
}

bool Session::WaitFor(const std::function<bool()>& condition, uint64_t timeout_ms, bool sleeps) {
  if (timeout_ms == 0) return condition();
  struct Noted {
    Session& session;
    ~Noted() { session.set_waits_for(txn::WaitFor::kNothing); }
  } noted{*this};
  set_waits_for(sleeps ? txn::WaitFor::kSleep : txn::WaitFor::kUserLock);
  BlockingScope blocking;
  // The clock is rounded down, so the wait could end early without the extra millisecond.
  const uint64_t end_ms = server_.clock().MonotonicMillis() + timeout_ms + 1;
  for (;;) {
    if (condition()) return true;
    CheckInterrupted();
    const uint64_t now_ms = server_.clock().MonotonicMillis();
    if (now_ms >= end_ms) return false;
    const uint64_t step_ms = std::min(kWaitStepMs, end_ms - now_ms);
    ::usleep(static_cast<useconds_t>(step_ms * 1000));
  }
}

std::string Session::ReadLocalInfile(std::string_view name, bool first) {
  if (!local_infile || !(capabilities_ & protocol::capability::kLocalFiles) ||
      server_.globals().Get(vars::LocalInfile()).integer == 0) {
    throw SqlError(ErrorCode::kClientLocalFilesDisabled, "42000",
                   "Loading local data is disabled; this must be enabled on both the client and "
                   "server sides");
  }
  return local_infile(name, first);
}

void Session::set_schema(std::string schema, const types::Collation* collation) {
  schema_ = std::move(schema);
  // Without a schema the server's collation stands for that of the schema.
  if (collation == nullptr && schema_.empty())
    collation = types::FindCollation(Variable(vars::CollationServer()).text);
  if (collation != nullptr) {
    VariableValue name;
    name.text = collation->charset->name;
    variables_.Set(vars::CharacterSetDatabase(), name);
    name.text = collation->name;
    variables_.Set(vars::CollationDatabase(), name);
  }
  if (Variable(vars::SessionTrackSchema()).integer != 0) {
    changes_.schema_changed = true;
    changes_.schema = schema_;
  }
  std::lock_guard lock(described_mutex_);
  described_.schema = schema_;
}

uint64_t Session::IdForNull() const {
  return null_is_last_id_ && Variable(vars::SqlAutoIsNull()).integer != 0 ? last_insert_id_ : 0;
}

protocol::SessionChanges Session::TakeChanges() { return std::exchange(changes_, {}); }

void Session::Reset() {
  DropTransaction();
  exec::ReleaseNamedLocks(id_.value());
  xa.reset();
  backup_lock.reset();
  handlers.reset();
  ReleaseTableLocks();
  temporary_tables_.reset();
  variables_.Reset(server_.globals().Snapshot());
  user_variables_.Clear();
  counters_->Clear();
  profiles_->Clear();
  next_transaction_ = {};
  diagnostics_->Clear();
  fixed_time_us_ = 0;
  last_insert_id_ = 0;
  statement_insert_id_ = 0;
  row_count_ = -1;
  found_rows_ = 0;
  LoadCachedVariables();
}

types::Value Session::UserVariable(std::string_view name, types::DataType* type) {
  const UserVariables::Slot* const slot = user_variables_.Find(name);
  if (type != nullptr) {
    *type = slot == nullptr ? types::DataType() : slot->type;
    if (slot == nullptr) type->id = types::TypeId::kNull;
  }
  return slot == nullptr ? types::Value::Null() : slot->value;
}

// ---- observation ----

namespace {

/// As MySQL calls them.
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

/// What a statement that runs or waits for a row does, as MySQL calls it.
const char* StageOf(std::string_view statement) {
  const std::string word = LowerName(statement.substr(0, statement.find_first_of(" \t\r\n")));
  if (word == "update" || word == "delete") return "updating";
  if (word == "insert" || word == "replace") return "update";
  return "executing";
}

/// It is the last of the conditions, unless max_error_count has kept it out.
void NoteError(const std::vector<types::Condition>& conditions, FinishedStatement* statement) {
  const bool kept = !conditions.empty() && conditions.back().severity == types::Severity::kError;
  const SqlError error = kept ? conditions.back().AsError() : MakeError(ErrorCode::kUnknownError);
  statement->error = error.number();
  statement->sqlstate = error.sqlstate();
  statement->message = BeginningOf(error.message(), kMaxErrorBytes);
}

}  // namespace

ProcessInfo Session::Describe() const {
  const char* const waits = StateOf(waits_for());
  std::lock_guard lock(described_mutex_);
  ProcessInfo info = described_;
  if (waits != nullptr) {
    info.state = waits;
  } else if (info.has_info) {
    info.state = StageOf(info.info);
  }
  return info;
}

ProcessInfo Session::DescribeActive() const {
  std::lock_guard lock(described_mutex_);
  return described_.has_info ? described_ : ProcessInfo();
}

void Session::NoteFinished(std::string_view text, uint64_t prepared, const StatementRun& run) {
  DCHECK(finished_.event_id == 0);
  finished_.event_id = ++finished_count_;
  finished_.event = running_event();
  finished_.prepared = prepared;
  finished_.text.assign(BeginningOf(text, StatementHistory::kMaxTextBytes));
  finished_.schema.assign(schema_);
  finished_.run = run;
  finished_.error = 0;
  if (run.failed) NoteError(diagnostics_->conditions(), &finished_);
  PastStatements& past = server_.monitoring().past_statements();
  if (past.lists()) past.List({id_.value(), finished_});
}

/// Under described_mutex_.
void Session::PublishFinished() {
  if (finished_.event_id != 0) history_.Add(&finished_);
}

FinishedStatement Session::DescribeLast() const {
  std::lock_guard lock(described_mutex_);
  return history_.last();
}

void Session::WithHistory(const std::function<void(StatementHistory&)>& visit) {
  std::lock_guard lock(described_mutex_);
  visit(history_);
}

void Session::SetCommand(std::string_view command, std::string_view info, bool has_info) {
  const uint64_t now_ms = server_.clock().MonotonicMillis();
  std::lock_guard lock(described_mutex_);
  PublishFinished();
  set_running_event(StatementEvent::kQuery);
  described_.command = command;
  described_.info.assign(info.substr(0, kMaxInfoBytes));
  described_.has_info = has_info;
  described_.state = "";
  described_.since_ms = now_ms;
}

}  // namespace sixfold::server

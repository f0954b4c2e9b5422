#include "core/server/session/session.h"

#include <absl/cleanup/cleanup.h>
#include <unistd.h>

#include <algorithm>

#include "core/base/arena.h"
#include "core/base/blocking.h"
#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/random.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/instance/server_state.h"
#include "core/protocol/constants.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/monitor/optimizer_traces.h"
#include "core/server/monitor/past_statements.h"
#include "core/server/monitor/past_waits.h"
#include "core/server/monitor/statement_profiles.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/remote/remote_storage.h"
#include "core/server/replication/replica/replica.h"
#include "core/server/server.h"
#include "core/server/services/session_services.h"
#include "core/server/session/xa_branch.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kModeNoBackslashEscapes = 1ull << 20;
constexpr uint64_t kWaitStepMs = 20;

}  // namespace

Session::Session(Server& server, ConnectionId id, ClientAddress client)
    : server_(server),
      id_(id),
      security_(std::move(client)),
      limits_(*this, server.memory_limits()),
      counters_(std::make_unique<SessionCounters>(server.monitoring().counters())),
      profiles_(std::make_unique<StatementProfiles>(server.clock())),
      traces_(std::make_unique<OptimizerTraces>()),
      services_(std::make_unique<SessionServices>(*this)),
      activity_(id, server.clock()),
      statement_(server.clock()),
      settings_(id, server.globals(), server.instance(), statement_, *profiles_, *traces_),
      transaction_state_(settings_, activity_) {}

Session::~Session() {
  exec::ReleaseNamedLocks(id_.value());
  CloseStatistics();
}

// ---- changes to the session as a whole ----

void Session::SetAccount(std::string account) {
  MutexLock totals(server_.connections().totals_mutex());
  FlushAccountStatistics();
  security_.set_account_name(std::move(account));
  activity_.SetClient(security_);
}

void Session::CloseStatistics() {
  if (!std::exchange(statistics_closed_, true)) FlushAccountStatistics();
}

void Session::FlushAccountStatistics() {
  const StatsByEvent stats = activity_.TakeStatementStats();
  // During COM_CHANGE_USER, `security_` already has the name of the next user.
  const std::string previous_user = activity_.user();
  if (!previous_user.empty()) {
    server_.monitoring().past_waits().Add({previous_user, host()}, activity_.waits().stats());
    server_.monitoring().past_statements().AddSession({previous_user, host()}, stats);
  }
  activity_.waits().Reset();
}

void Session::SetSchema(std::string schema, const types::Collation* collation) {
  settings_.SetSchema(std::move(schema), collation);
  activity_.SetSchema(settings_.schema());
}

void Session::Reset() {
  transaction_state_.Rollback();
  exec::ReleaseNamedLocks(id_.value());
  transaction_state_.set_xa(nullptr);
  transaction_state_.next_transaction() = {};
  resources_.ReleaseAll();
  user_variables_.Clear();
  counters_->Clear();
  profiles_->Clear();
  statement_.Reset();
  settings_.ResetVariables();
}

// ---- running a statement ----

void Session::BeginClientStatement() {
  activity_.ClearQueryKill();
  statement_.ClearTimeout();
  CompactTemporaryTables();
  limits_.BeginStatement();
}

void Session::BeginStatement(std::string_view text, bool keep_diagnostics) {
  activity_.BeginStatement();
  statement_.Begin(keep_diagnostics);
  statement_.set_changes_refused(server_.refuses_changes(*this));
}

void Session::BeginProgramStatement() {
  CompactTemporaryTables();
  statement_.BeginInProgram();
}

void Session::CompactTemporaryTables() {
  if (transaction_state_.current() == nullptr) resources_.CompactTemporaryTables();
}

void Session::LimitTime(uint64_t hinted_ms) {
  const uint64_t limit_ms = hinted_ms != 0 ? hinted_ms : settings_.max_execution_time_ms();
  if (limit_ms == 0) return;
  statement_.SetTimeout(limit_ms);
  counters_->Add(Counted::kTimeLimitsSet);
}

txn::Transaction& Session::OpenTransaction(bool explicitly) {
  if (transaction_state_.current() == nullptr) {
    txn::TransactionOptions options;
    options.connection = id_;
    options.table_locks = resources_.table_locks();
    options.killed = activity_.killed_flag();
    options.waiting = activity_.waits().wait_reason();
    options.autocommit = !explicitly;
    options.progress = server_.state().worker_progress();
    options.binlog = &settings_.binlog();
    options.work = &statement_.work();
    options.uses = &statement_.table_uses();
    options.changes_refused = &statement_.changes_refused();
    options.temporary = &resources_.temporary_tables();
    transaction_state_.Begin(server_.instance(), options, statement_.time_us());
  }
  return transaction_state_.PrepareForStatement(explicitly);
}

txn::LockWaitOptions Session::MetadataLockWaitOptions() {
  return {txn::LockWait::kWait, UnsignedVariable("lock_wait_timeout") * 1000,
          activity_.killed_flag(), activity_.waits().wait_reason()};
}

void Session::CheckKilledOrTimedOut() {
  // Report progress, so that the watchdog does not treat a long computation as a hang.
  if (auto* progress = server_.state().worker_progress(); progress != nullptr) {
    progress->fetch_add(1, std::memory_order_relaxed);
  }
  if (activity_.killed() != KillKind::kNone) throw MakeError(ErrorCode::kQueryInterrupted);
  if (statement_.TimedOut()) throw MakeError(ErrorCode::kQueryTimeout);
}

void Session::RecordFinishedStatement(std::string_view text, uint64_t prepared,
                                      const StatementRun& run) {
  const FinishedStatement& finished =
      activity_.RecordFinished(text, settings_.schema(), prepared, run, statement_.diagnostics());
  PastStatements& past = server_.monitoring().past_statements();
  if (past.long_history_enabled()) past.AddToLongHistory({id_.value(), finished});
}

bool Session::HasLowerCaseNames() { return server_.variables().table_name_case().IsLower(); }

uint16_t Session::StatusFlags() const {
  uint16_t flags = 0;
  if (settings_.autocommit()) flags |= protocol::server_status::kAutocommit;
  if (transaction_state_.in_transaction()) flags |= protocol::server_status::kInTransaction;
  if (transaction_state_.in_transaction() && transaction_state_.read_only()) {
    flags |= protocol::server_status::kInTransactionReadOnly;
  }
  if (settings_.sql_mode() & kModeNoBackslashEscapes)
    flags |= protocol::server_status::kNoBackslashEscapes;
  return flags;
}

// ---- plan::SessionContext: services of the server ----

Clock& Session::clock() { return server_.clock(); }
Random& Session::random() { return server_.random(); }
plan::ReplicationProgress* Session::replication_progress() { return &server_.replica(); }
plan::VirtualTables& Session::virtual_tables() { return server_.virtual_tables(); }
plan::ReadServers* Session::read_servers() { return server_.instance().remote_storage(); }
plan::ObjectStorage* Session::object_storage() { return services_->object_storage(); }
plan::RemoteFunctions* Session::remote_functions() { return services_->remote_functions(); }
plan::ModelEndpoints* Session::model_endpoints() { return services_->model_endpoints(); }
uint64_t Session::memory_limit_bytes() const {
  return server_.memory_limits().current_session_bytes;
}
plan::TemporarySpace* Session::temporary_space() { return &server_.temporary_space(); }

plan::PlanAdvisor* Session::plan_advisor() { return &server_.plan_advisor(); }

bool Session::IsConnected(ConnectionId connection) const {
  return server_.connections().HasConnection(connection);
}

// ---- plan::SessionContext: accounts and privileges ----

std::vector<catalog::AccountName> Session::active_roles() const {
  if (security_.bound_account() == nullptr) return {};
  return security_.bound_account()->active_roles;
}

void Session::RenameAccount(std::string_view user, std::string_view host) {
  security_.bound_account()->account.user = user;
  security_.bound_account()->account.host = host;
  SetAccount(fmt::format("{}@{}", user, host));
}

void Session::RunAs(std::string_view account, const std::function<void()>& work) {
  if (account == security_.account_name()) return work();
  std::unique_ptr<BoundAccount> other = server_.accounts().Definer(account);
  std::string name(account);
  security_.SwapAccount(&other, &name);
  const absl::Cleanup back = [&] { security_.SwapAccount(&other, &name); };
  work();
}

void Session::RequirePrivilege(std::string_view privilege, std::string_view schema,
                               std::string_view table, std::string_view column) {
  server_.accounts().Require(*this, privilege, schema, table, column);
}

void Session::RequireTableVisible(std::string_view command, std::string_view schema,
                                  std::string_view table) {
  server_.accounts().RequireTableVisible(*this, command, schema, table);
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

// ---- plan::SessionContext: execution ----

txn::Transaction& Session::transaction() {
  CHECK(transaction_state_.current() != nullptr, "no transaction is open");
  return *transaction_state_.current();
}

void Session::CheckInterrupted() {
  ReportLongWork();
  if (txn::Transaction* open = transaction_state_.current(); open != nullptr)
    open->ReleaseExpiredViews();
  CheckKilledOrTimedOut();
  CountWork();  // This checks the memory limit if the session has grown.
}

bool Session::WaitFor(const std::function<bool()>& condition, uint64_t timeout_ms, bool sleeps) {
  if (timeout_ms == 0) return condition();
  const absl::Cleanup end_wait = [this] { activity_.set_waits_for(txn::WaitFor::kNothing); };
  activity_.set_waits_for(sleeps ? txn::WaitFor::kSleep : txn::WaitFor::kUserLock);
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
  if (!local_infile_reader_ || !(settings_.capabilities() & protocol::capability::kLocalFiles) ||
      server_.globals().Get(vars::LocalInfile()).integer == 0) {
    throw SqlError(ErrorCode::kClientLocalFilesDisabled, "42000",
                   "Loading local data is disabled; this must be enabled on both the client and "
                   "server sides");
  }
  return local_infile_reader_(name, first);
}

uint64_t Session::AutoIsNullId() const {
  return statement_.null_is_last_id() && settings_.Variable(vars::SqlAutoIsNull()).integer != 0
             ? statement_.last_insert_id()
             : 0;
}

types::Value Session::UserVariable(std::string_view name, types::DataType* type) {
  const UserVariables::Slot* const slot = user_variables_.Find(name);
  if (type != nullptr) {
    *type = slot == nullptr ? types::DataType() : slot->type;
    if (slot == nullptr) type->id = types::TypeId::kNull;
  }
  return slot == nullptr ? types::Value::Null() : slot->value;
}

}  // namespace sixfold::server

// Session holds everything that the server knows about one client between its statements. It is
// composed of parts, which callers use directly:
//
//   SecurityContext    the user, and the account whose privileges apply
//   SessionSettings    system variables, character sets and the current database
//   StatementState     the running statement, and the results of the previous one
//   TransactionState   the open transaction and its XA branch
//   SessionResources   locks, HANDLER tables and temporary tables that outlive a transaction
//   SessionServices    the interfaces to S3, Lambda and the machine learning services
//   SessionActivity    the kill flag, and everything that monitoring reads
//
// Session itself performs the operations that involve several parts. It also implements
// plan::SessionContext, through which the planner and the executor see those parts.
//
// One thread at a time runs a session. Other threads may use only connection_id(), activity(),
// settings().variables().Copy() and user_variables().CopyAsStrings(). While a parallel query runs,
// the settings do not change, and its workers also read them and check the session's limits.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/plan/session_context.h"
#include "core/server/limits/session_limits.h"
#include "core/server/session/security_context.h"
#include "core/server/session/session_activity.h"
#include "core/server/session/session_resources.h"
#include "core/server/session/session_settings.h"
#include "core/server/session/session_workers.h"
#include "core/server/session/statement_state.h"
#include "core/server/session/transaction_state.h"
#include "core/server/session/user_variables.h"

namespace sixfold::txn {
struct LockWaitOptions;
}

namespace sixfold::server {

class OptimizerTraces;
class Server;
class SessionCounters;
class SessionServices;
class StatementProfiles;

class Session final : public plan::SessionContext {
 public:
  /// Returns the next piece of a file on the client, or an empty string at its end. `first` is true
  /// for the first call for a file.
  using LocalInfileReader = std::function<std::string(std::string_view name, bool first)>;

  Session(Server& server, ConnectionId id, ClientAddress client);
  ~Session() override;

  // Parts.

  Server& server() { return server_; }
  SecurityContext& security() { return security_; }
  const SecurityContext& security() const { return security_; }
  SessionSettings& settings() { return settings_; }
  const SessionSettings& settings() const { return settings_; }
  binlog::SessionLogging& binlog() { return settings_.binlog(); }
  StatementState& statement() { return statement_; }
  const StatementState& statement() const { return statement_; }
  TransactionState& transaction_state() { return transaction_state_; }
  const TransactionState& transaction_state() const { return transaction_state_; }
  SessionResources& resources() { return resources_; }
  const SessionResources& resources() const { return resources_; }
  SessionActivity& activity() { return activity_; }
  const SessionActivity& activity() const { return activity_; }
  const UserVariables& user_variables() const { return user_variables_; }
  SessionLimits& limits() { return limits_; }
  SessionCounters& counters() { return *counters_; }
  SessionServices& services() { return *services_; }
  StatementProfiles& profiles() { return *profiles_; }
  OptimizerTraces& traces() { return *traces_; }

  // Changes to the session as a whole.

  /// Logs the session in as `account`, in the form user@host. The statistics that it has collected
  /// so far are credited to the previous user.
  void SetAccount(std::string account);
  /// Credits the statistics of a session that is ending to its user. Only the first call counts.
  void CloseStatistics();
  /// Changes the current database. The caller has checked that it exists and may be used. If
  /// `collation` is not null, it becomes collation_database.
  void SetSchema(std::string schema, const types::Collation* collation);
  /// Rolls back the transaction, releases all locks and resets all variables, for
  /// COM_RESET_CONNECTION and COM_CHANGE_USER. Keeps the account and the current database.
  void Reset();
  /// Sets the object that runs stored functions and triggers. The caller keeps ownership.
  void set_stored_programs(plan::StoredPrograms* programs) { programs_ = programs; }
  void set_shared_user_locks(plan::SharedUserLocks* locks) { shared_user_locks_ = locks; }
  /// Sets the source of LOAD DATA LOCAL and returns the previous one. Null disables the statement.
  LocalInfileReader SetLocalInfileReader(LocalInfileReader reader) {
    return std::exchange(local_infile_reader_, std::move(reader));
  }

  // Running a statement.

  /// Prepares for a client's statement, before it is parsed. Discards the previous statement's time
  /// limit, and a KILL QUERY that came too late for that statement.
  void BeginClientStatement();
  /// Starts a parsed statement. Clears the diagnostics area unless `keep_diagnostics` is true.
  void BeginStatement(std::string_view text, bool keep_diagnostics);
  /// Starts the next statement of a stored procedure.
  void BeginProgramStatement();
  /// Makes the statement fail with ER_QUERY_TIMEOUT (3024) after `hinted_ms` milliseconds. If that
  /// is 0, max_execution_time applies.
  void LimitTime(uint64_t hinted_ms);
  /// Returns the open transaction, and starts one if there is none. `explicitly` is true for BEGIN
  /// and when autocommit is off: the transaction then stays open after the statement.
  txn::Transaction& OpenTransaction(bool explicitly);
  /// Returns the timeout and kill flag for a metadata lock that is taken outside a transaction.
  txn::LockWaitOptions MetadataLockWaitOptions();
  /// Throws ER_QUERY_INTERRUPTED (1317) if the statement has been killed, or ER_QUERY_TIMEOUT
  /// (3024) if its time limit has passed. Unlike CheckInterrupted(), it does not release the
  /// transaction's read views, so it may be called while rows that point into them are in use.
  void CheckKilledOrTimedOut();
  /// Records a finished statement for performance_schema. `prepared` is the serial number of the
  /// prepared statement (Prepared::instance), or 0 if it was not prepared.
  void RecordFinishedStatement(std::string_view text, uint64_t prepared, const StatementRun& run);

  /// Returns true if lower_case_table_names is 1. Throws SqlError if the catalog cannot be read.
  bool HasLowerCaseNames();
  /// Returns the protocol::server_status flags that describe the session.
  uint16_t StatusFlags() const;

  // plan::SessionContext
  ConnectionId connection_id() const override { return id_; }
  bool IsConnected(ConnectionId connection) const override;
  const std::string& user() const override { return security_.user(); }
  const std::string& host() const override { return security_.client().host; }
  const std::string& account() const override { return security_.account_name(); }
  void RenameAccount(std::string_view user, std::string_view host) override;
  const std::string& current_schema() const override { return settings_.schema(); }
  std::vector<std::pair<std::string, std::string>> active_roles() const override;
  uint64_t sql_mode() const override { return settings_.sql_mode(); }
  const types::Collation* connection_collation() const override {
    return settings_.connection_collation();
  }
  const types::Collation* results_collation() const override {
    return settings_.results_collation();
  }
  const types::Collation* client_collation() const override { return settings_.client_collation(); }
  const std::string& time_zone() const override { return settings_.time_zone(); }
  int64_t statement_time_us() const override { return statement_.time_us(); }
  Clock& clock() override;
  Random& random() override;
  std::optional<double> NextSeededRand() override { return statement_.NextSeededRand(); }
  txn::Transaction& transaction() override;
  types::Diagnostics& diagnostics() override { return statement_.diagnostics(); }
  txn::StatementWork& work() override { return statement_.work(); }
  void CheckInterrupted() override;
  types::Value SystemVariable(std::string_view name, plan::VariableScope scope,
                              types::DataType* type, Arena* arena) override {
    return settings_.SystemVariable(name, scope, type, arena);
  }
  uint64_t UnsignedVariable(std::string_view name) override {
    return settings_.UnsignedVariable(name);
  }
  uint64_t memory_limit_bytes() const override;
  plan::TemporarySpace* temporary_space() override;
  plan::PlanAdvisor* plan_advisor() override;
  plan::ParallelWorkers* parallel_workers() override { return &workers_; }
  plan::ReadServers* read_servers() override;
  types::Value UserVariable(std::string_view name, types::DataType* type) override;
  void SetUserVariable(std::string_view name, const types::Value& value,
                       const types::DataType& type) override {
    transaction_state().AwaitDependencies();
    user_variables_.Set(name, value, type);
  }
  uint64_t last_insert_id() const override { return statement_.last_insert_id(); }
  void set_last_insert_id(uint64_t value) override {
    transaction_state().AwaitDependencies();
    statement_.set_last_insert_id(value);
    statement_.set_null_is_last_id(value != 0);
  }
  uint64_t AutoIsNullId() const override;
  int64_t row_count() const override { return statement_.row_count(); }
  uint64_t found_rows() const override { return statement_.found_rows(); }
  void set_found_rows(uint64_t value) override { statement_.set_found_rows(value); }
  void RunAs(std::string_view account, const std::function<void()>& work) override;
  void RequirePrivilege(std::string_view privilege, std::string_view schema, std::string_view table,
                        std::string_view column) override;
  void RequireColumns(std::string_view privilege, std::string_view schema, std::string_view table,
                      const std::set<std::string, std::less<>>& columns, bool wildcard) override;
  void RequireTableVisible(std::string_view command, std::string_view schema,
                           std::string_view table) override;
  void RequireToLockRows(std::string_view schema, std::string_view table) override;
  void RequireOnSchemas(std::string_view privilege, std::string_view pattern) override;
  plan::StoredPrograms* stored_programs() override { return programs_; }
  plan::SharedUserLocks* shared_user_locks() override { return shared_user_locks_; }
  plan::ObjectStorage* object_storage() override;
  plan::RemoteFunctions* remote_functions() override;
  plan::ModelEndpoints* model_endpoints() override;
  plan::ReplicationProgress* replication_progress() override;
  plan::VirtualTables& virtual_tables() override;
  std::string ReadLocalInfile(std::string_view name, bool first) override;
  bool WaitFor(const std::function<bool()>& condition, uint64_t timeout_ms, bool sleeps) override;

 private:
  /// Adds the session's statement and wait statistics to the totals of its user, and resets them.
  void FlushAccountStatistics();
  /// Reclaims unused space in the temporary tables, unless a transaction is open.
  void CompactTemporaryTables();

  // Each member may refer to those above it. The transaction refers to most, so it is the last.
  Server& server_;
  const ConnectionId id_;
  SecurityContext security_;
  SessionLimits limits_;
  SessionWorkers workers_{*this};
  const std::unique_ptr<SessionCounters> counters_;
  const std::unique_ptr<StatementProfiles> profiles_;
  const std::unique_ptr<OptimizerTraces> traces_;
  const std::unique_ptr<SessionServices> services_;
  plan::StoredPrograms* programs_ = nullptr;
  plan::SharedUserLocks* shared_user_locks_ = nullptr;
  LocalInfileReader local_infile_reader_;
  SessionActivity activity_;
  bool statistics_closed_ = false;
  StatementState statement_;
  SessionSettings settings_;
  UserVariables user_variables_;
  SessionResources resources_;
  TransactionState transaction_state_;
};

}  // namespace sixfold::server

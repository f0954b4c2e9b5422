// Session: what a connection knows between its statements, and the SessionContext that executing
// one sees: identity, current database, system and user variables, character sets, time, the open
// transaction, diagnostics, counters. One thread at a time (the worker that runs it), except what
// is marked thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "core/plan/session_context.h"
#include "core/protocol/reply.h"
#include "core/server/limits/session_limits.h"
#include "core/server/monitor/statement_history.h"
#include "core/server/monitor/wait_meter.h"
#include "core/server/mysql/client_address.h"
#include "core/server/session/user_variables.h"
#include "core/server/variables/session_variables.h"
#include "core/txn/transaction.h"
#include "core/types/error/diagnostics.h"

namespace sixfold {
class SqlError;
}

namespace sixfold::protocol {
class TlsSession;
}

namespace sixfold::exec {
class Handlers;
}

namespace sixfold::txn {
class InstanceLock;
struct LockPatience;
class TableLocks;
class TemporaryTables;
}  // namespace sixfold::txn

namespace sixfold::server {

class OptimizerTraces;
class Server;
class SessionCounters;
class StatementProfiles;
struct BoundAccount;
struct SessionState;
class XaBranch;

/// What SHOW PROCESSLIST shows of a session.
struct ProcessInfo {
  uint64_t id = 0;
  std::string user, host, schema;
  std::string command = "Connect";
  std::string state;
  std::string info;
  bool has_info = false;
  uint64_t since_ms = 0;                     // of the command or the sleep, monotonic
  std::string_view tls_version, tls_cipher;  // OpenSSL's constants; empty without TLS
};

/// How a transaction was begun.
struct TransactionTraits {
  txn::Isolation isolation = txn::Isolation::kRepeatableRead;
  bool read_only : 1 = false;
  bool autocommit : 1 = false;
  bool unique_checks : 1 = true;
  bool foreign_key_checks : 1 = true;
};
static_assert(std::atomic<TransactionTraits>::is_always_lock_free);

/// "REPEATABLE READ"
std::string_view IsolationName(txn::Isolation isolation);

class Session final : public plan::SessionContext {
 public:
  Session(Server& server, ConnectionId id, ClientAddress client);
  ~Session() override;

  // plan::SessionContext
  ConnectionId connection_id() const override { return id_; }
  bool IsConnected(ConnectionId connection) const override;
  const std::string& user() const override { return user_; }
  const std::string& host() const override { return client_.host; }
  const std::string& account() const override { return account_; }
  void RenameAccount(std::string_view user, std::string_view host) override;
  const std::string& current_schema() const override { return schema_; }
  std::vector<std::pair<std::string, std::string>> active_roles() const override;
  uint64_t sql_mode() const override { return sql_mode_; }
  const types::Collation* connection_collation() const override { return connection_collation_; }
  const types::Collation* results_collation() const override { return results_collation_; }
  const std::string& time_zone() const override { return time_zone_; }
  int64_t statement_time_us() const override { return statement_time_us_; }
  Clock& clock() override;
  Random& random() override;
  txn::Transaction& transaction() override;
  types::Diagnostics& diagnostics() override { return *diagnostics_; }
  txn::StatementWork& work() override { return statement_work_; }
  const std::vector<txn::TableUse>& table_uses() const { return table_uses_; }
  void CheckInterrupted() override;
  types::Value SystemVariable(std::string_view name, plan::VariableScope scope,
                              types::DataType* type, Arena* arena) override;
  uint64_t UnsignedVariable(std::string_view name) override;
  uint64_t memory_limit_bytes() const override;
  plan::TemporarySpace* temporary_space() override;
  types::Value UserVariable(std::string_view name, types::DataType* type) override;
  void SetUserVariable(std::string_view name, const types::Value& value,
                       const types::DataType& type) override {
    user_variables_.Set(name, value, type);
  }
  uint64_t last_insert_id() const override { return last_insert_id_; }
  void set_last_insert_id(uint64_t value) override {
    last_insert_id_ = value;
    null_is_last_id_ = value != 0;
  }
  uint64_t IdForNull() const override;
  int64_t row_count() const override { return row_count_; }
  uint64_t found_rows() const override { return found_rows_; }
  void set_found_rows(uint64_t value) override { found_rows_ = value; }
  void RunAs(std::string_view account, const std::function<void()>& work) override;
  void RequirePrivilege(std::string_view privilege, std::string_view schema, std::string_view table,
                        std::string_view column) override;
  void RequireColumns(std::string_view privilege, std::string_view schema, std::string_view table,
                      const std::set<std::string, std::less<>>& columns, bool wildcard) override;
  void RequireSight(std::string_view command, std::string_view schema,
                    std::string_view table) override;
  void RequireToLockRows(std::string_view schema, std::string_view table) override;
  void RequireOnSchemas(std::string_view privilege, std::string_view pattern) override;
  plan::VirtualTables& virtual_tables() override;
  std::string ReadLocalInfile(std::string_view name, bool first) override;
  bool WaitFor(const std::function<bool()>& condition, uint64_t timeout_ms, bool sleeps) override;

  // Identity.
  Server& server() { return server_; }
  void set_user(std::string user) { user_ = std::move(user); }
  const ClientAddress& client() const { return client_; }
  void set_client(ClientAddress client) { client_ = std::move(client); }
  void set_account(std::string account);
  std::unique_ptr<BoundAccount> bound_account;  // core/server/auth/accounts.h's
  /// It logged in with an expired password: nothing else is allowed (1820).
  bool must_change_password = false;
  uint32_t capabilities() const { return capabilities_; }
  void set_capabilities(uint32_t capabilities) { capabilities_ = capabilities; }
  void set_connect_attributes(std::vector<std::pair<std::string, std::string>> attributes);
  /// Thread-safe.
  std::vector<std::pair<std::string, std::string>> connect_attributes() const;

  // Current database. The caller checked that it exists and may be used.
  void set_schema(std::string schema, const types::Collation* collation);

  // What it keeps of its statements for itself.
  SessionCounters& counters() { return *counters_; }
  StatementProfiles& profiles() { return *profiles_; }
  OptimizerTraces& traces() { return *traces_; }

  // Variables.
  const UserVariables& user_variables() const { return user_variables_; }
  SessionVariables& variables() { return variables_; }
  const VariableValue& Variable(VariableIndex index) const { return variables_.Get(index); }
  /// Sets the session's value and makes it take effect; throws for what cannot be.
  void ApplyVariable(VariableIndex index, VariableValue value);
  /// The variables that decide how a text is planned, as bytes: equal bytes, equal plans.
  const std::string& plan_variables();
  /// Value of either scope with what is computed on reading.
  VariableValue CurrentValue(VariableIndex index, bool global) const;
  void SetClientCollation(uint16_t id);
  void SetNames(std::string_view charset, std::string_view collation);
  const types::Collation* client_collation() const override { return client_collation_; }
  bool autocommit() const { return autocommit_; }
  uint64_t max_allowed_packet() const;
  uint64_t idle_timeout_ms() const;

  // Transactions: null between them.
  bool in_transaction() const { return in_transaction_; }
  txn::Transaction* open_transaction() { return transaction_.get(); }
  /// Makes sure one is open; `explicitly`: by BEGIN or with autocommit off.
  txn::Transaction& OpenTransaction(bool explicitly);
  void DropTransaction();
  /// Temporary tables that the open transaction created or dropped: ROLLBACK does not undo it.
  struct TemporaryChanges {
    bool created = false, dropped = false;
  };
  TemporaryChanges& temporary_changes() { return temporary_changes_; }
  std::unique_ptr<txn::Transaction> TakeTransaction();
  /// SET TRANSACTION for the next one only.
  struct NextTransaction {
    int isolation = -1;  // transaction_isolation's index
    int read_only = -1;
    bool start_read_only = false;
  };
  /// Held by LOCK TABLES or FLUSH TABLES WITH READ LOCK; null: none.
  std::shared_ptr<txn::TableLocks> table_locks;
  /// By LOCK TABLES.
  bool HasLockedTables() const;
  void ReleaseTableLocks();
  /// For metadata locks outside of transactions.
  txn::LockPatience MetadataPatience();
  bool HasTemporaryTable(std::string_view schema, std::string_view table) const;
  NextTransaction& next_transaction() { return next_transaction_; }
  /// The XA transaction it is in; null: none.
  std::unique_ptr<XaBranch> xa;
  /// Held by LOCK INSTANCE FOR BACKUP.
  std::unique_ptr<txn::InstanceLock> backup_lock;
  /// Opened by HANDLER … OPEN; null: none yet.
  std::unique_ptr<exec::Handlers> handlers;
  bool transaction_read_only() const { return transaction_read_only_; }

  // Statement bracket.
  SessionLimits& limits() { return limits_; }
  /// Call it before a client's statement is parsed. Discards the previous statement's time limit,
  /// and a KILL QUERY that came too late for that statement.
  void BeginClientStatement();
  /// Throws ER_QUERY_INTERRUPTED (1317) or ER_QUERY_TIMEOUT (3024). Unlike CheckInterrupted(), it
  /// may be called in the middle of a batch of rows.
  void CheckKilledOrTimedOut();
  void BeginStatement(std::string_view text, bool keep_diagnostics);
  /// The statement fails (3024) after `hinted_ms` from now; if that is 0, after max_execution_time.
  void LimitTime(uint64_t hinted_ms);
  /// Before a step of a stored program: @@warning_count still tells how many there were.
  void ClearDiagnostics();
  /// The next statement of a stored procedure: has a time of its own.
  void BeginProgramStatement();
  void EndStatement(int64_t row_count);
  /// When it began, whatever SET timestamp says: microseconds, UTC.
  int64_t statement_began_us() const { return statement_began_us_; }
  /// SET GLOBAL read_only keeps it from changing what others see.
  bool changes_refused() const { return changes_refused_; }
  /// long_query_time.
  uint64_t long_statement_us() const { return long_statement_us_; }
  void set_statement_insert_id(uint64_t id) { statement_insert_id_ = id; }
  uint64_t statement_insert_id() const { return statement_insert_id_; }
  uint16_t StatusFlags() const;

  // Stored programs.
  plan::StoredPrograms* stored_programs() override { return programs; }
  plan::StoredPrograms* programs = nullptr;  // the statement runner's
  /// What holds while a stored program runs, whatever the session is set to.
  struct Environment {
    std::string schema;
    uint64_t sql_mode = 0;
    const types::Collation* connection_collation = nullptr;
  };
  /// Puts it in place and keeps there what held before. No client is told.
  void SwapEnvironment(Environment* environment);
  /// The same for the current database alone.
  void SwapSchema(std::string* schema) { schema_.swap(*schema); }
  /// Whose rights the session has; `name` is CURRENT_USER().
  void SwapAccount(std::unique_ptr<BoundAccount>* account, std::string* name);
  /// What a statement leaves behind for the next one to ask about. A stored function has its own.
  struct Aftermath {
    std::unique_ptr<types::Diagnostics> diagnostics;
    uint64_t last_insert_id = 0;
    uint64_t statement_insert_id = 0;
    int64_t row_count = -1;
    uint64_t found_rows = 0;
  };
  Aftermath BeginFunction();
  /// Conditions of the function's own, from `first` on, join those of its caller.
  void EndFunction(Aftermath aftermath, size_t first);

  /// What the next OK tells a client with session tracking; forgets it.
  protocol::SessionChanges TakeChanges();

  /// Everything a RESET CONNECTION or CHANGE USER undoes.
  void Reset();
  void ClearUserVariables() { user_variables_.Clear(); }

  // From process to process, between two statements and transactions (session_move.cc).
  /// It has something that lives in this process alone: locks, temporary tables, TLS …
  bool IsBound() const;
  /// All but its prepared statements.
  void Save(SessionState* state) const;
  /// Of a new session: goes on as that one. Throws where it cannot. False: this instance does not
  /// know yet what the client has seen.
  bool Restore(const SessionState& state);

  // Interruption. Thread-safe.
  void Interrupt(int kind);
  int killed() const { return killed_.load(std::memory_order_relaxed); }
  const std::atomic<int>* killed_flag() const { return &killed_; }
  /// True while the statement waits for a lock or a point in time: its client may leave meanwhile.
  bool waiting() const {
    const txn::WaitFor what = waits_for();
    return what != txn::WaitFor::kNothing && what != txn::WaitFor::kCommit;
  }
  txn::WaitFor waits_for() const { return waits_.waits_for(); }
  void set_waits_for(txn::WaitFor what) { waits_.note()->store(what, std::memory_order_relaxed); }
  WaitMeter& waits() { return waits_; }
  const WaitMeter& waits() const { return waits_; }

  // Observation. Thread-safe.
  ProcessInfo Describe() const;
  /// The same while a statement runs; else nothing is copied and has_info is false.
  ProcessInfo DescribeActive() const;
  void SetCommand(std::string_view command, std::string_view info, bool has_info);
  /// Of the statement that runs, from when it is parsed.
  StatementEvent running_event() const { return running_event_.load(std::memory_order_relaxed); }
  void set_running_event(StatementEvent event) {
    running_event_.store(event, std::memory_order_relaxed);
  }
  /// On the session's own thread: the statement is over. Others see it from the next command or
  /// statement on. `prepared`: its Prepared::instance, or 0.
  void NoteFinished(std::string_view text, uint64_t prepared, const StatementRun& run);
  /// Without text before the first one.
  FinishedStatement DescribeLast() const;
  /// Calls under the session's lock: brief work only.
  void WithHistory(const std::function<void(StatementHistory&)>& visit);
  /// When the open transaction began; 0: there is none.
  int64_t transaction_since_us() const {
    return transaction_since_us_.load(std::memory_order_relaxed);
  }
  /// Rows that its statements have changed, without the one that runs.
  uint64_t transaction_rows() const { return transaction_rows_.load(std::memory_order_relaxed); }
  void AddTransactionRows(uint64_t rows) {  // on the session's own thread
    if (rows != 0) transaction_rows_.store(transaction_rows() + rows, std::memory_order_relaxed);
  }
  /// Of the open transaction.
  TransactionTraits transaction_traits() const {
    return transaction_traits_.load(std::memory_order_relaxed);
  }
  uint64_t last_active_ms() const { return last_active_ms_.load(std::memory_order_relaxed); }
  void set_last_active_ms(uint64_t ms) { last_active_ms_.store(ms, std::memory_order_relaxed); }

  /// Null without TLS; the connection's.
  const protocol::TlsSession* tls = nullptr;
  /// Reads the client's file for LOAD DATA LOCAL; set by the command runner.
  std::function<std::string(std::string_view name, bool first)> local_infile;

 private:
  void LeaveAccount();
  void CompactTemporaryTables();
  void PublishFinished();
  void RestoreVariables(const SessionState& state);
  void TrackVariable(VariableIndex index);
  void LoadCachedVariables();
  void CacheVariable(VariableIndex index);
  void RequireNoOpenTransaction(VariableIndex index) const;

  Server& server_;
  const ConnectionId id_;
  SessionLimits limits_;
  std::string user_, account_;
  ClientAddress client_;
  uint32_t capabilities_ = 0;
  std::string schema_;

  SessionVariables variables_;
  bool autocommit_ = true;
  bool unique_checks_ = true, foreign_key_checks_ = true;
  uint64_t sql_mode_ = 0;
  const types::Collation* client_collation_ = nullptr;
  const types::Collation* connection_collation_ = nullptr;
  const types::Collation* results_collation_ = nullptr;
  std::string time_zone_;
  std::string plan_variables_;  // empty: to be put together
  int64_t fixed_time_us_ = 0;   // SET timestamp; 0: the clock
  uint64_t execution_limit_ms_ = 0;
  uint64_t long_statement_us_ = 0;
  UserVariables user_variables_;

  std::unique_ptr<txn::TemporaryTables> temporary_tables_;
  std::unique_ptr<txn::Transaction> transaction_;
  bool in_transaction_ = false;
  TemporaryChanges temporary_changes_;
  bool transaction_read_only_ = false;
  NextTransaction next_transaction_;

  std::unique_ptr<types::Diagnostics> diagnostics_;
  int64_t statement_time_us_ = 0;
  int64_t statement_began_us_ = 0;
  txn::StatementWork statement_work_;
  std::vector<txn::TableUse> table_uses_;  // of the statement, too
  FinishedStatement finished_;             // until history_ has it
  uint64_t finished_count_ = 0;
  const std::unique_ptr<SessionCounters> counters_;
  const std::unique_ptr<StatementProfiles> profiles_;
  const std::unique_ptr<OptimizerTraces> traces_;
  bool changes_refused_ = false;
  uint64_t statement_deadline_ms_ = 0;
  uint64_t last_insert_id_ = 0;
  bool null_is_last_id_ = false;  // there is one
  uint64_t statement_insert_id_ = 0;
  int64_t row_count_ = -1;
  uint64_t found_rows_ = 0;
  uint32_t warnings_before_ = 0;  // of the last statement: what @@warning_count asks about
  uint32_t errors_before_ = 0;

  protocol::SessionChanges changes_;

  std::atomic<int> killed_{0};
  WaitMeter waits_;
  std::atomic<uint64_t> last_active_ms_{0};
  std::atomic<int64_t> transaction_since_us_{0};
  std::atomic<uint64_t> transaction_rows_{0};
  std::atomic<TransactionTraits> transaction_traits_{};
  std::atomic<StatementEvent> running_event_{StatementEvent::kQuery};
  mutable std::mutex described_mutex_;
  ProcessInfo described_;     // guarded by described_mutex_
  StatementHistory history_;  // guarded too
  std::vector<std::pair<std::string, std::string>> connect_attributes_;  // guarded too
};

}  // namespace sixfold::server

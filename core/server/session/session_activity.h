// SessionActivity holds the state of a session that other threads use: the kill flag, the process
// list entry, waits, the statement history and a summary of the open transaction. KILL, SHOW
// PROCESSLIST, performance_schema and the load sampler all work through it.
//
// Any thread may call the functions in the first group. Only the thread that is running the session
// may call those in the second. Text is protected by a mutex that is held briefly. Numbers are
// relaxed atomics, so two values that are read in turn may belong to different statements.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/engine/txn/transaction.h"
#include "core/server/monitor/statement_history.h"
#include "core/server/monitor/wait_meter.h"

namespace sixfold::types {
class Diagnostics;
}

namespace sixfold::server {

class SecurityContext;

/// Distinguishes KILL QUERY from KILL CONNECTION. A higher value overrides a lower one.
enum class KillKind : int { kNone = 0, kQuery = 1, kConnection = 2 };

/// Describes a session as one row of SHOW PROCESSLIST.
struct ProcessInfo {
  uint64_t id = 0;
  std::string user, host, schema;
  std::string command = "Connect";
  std::string state;
  std::string info;                          // The text of the running statement.
  bool has_info = false;                     // False if no statement is running.
  uint64_t since_ms = 0;                     // The start of `command`, on the monotonic clock.
  std::string_view tls_version, tls_cipher;  // OpenSSL's constants, or empty without TLS.
};

/// Records the settings with which a transaction was started.
struct TransactionTraits {
  txn::Isolation isolation = txn::Isolation::kRepeatableRead;
  bool read_only : 1 = false;
  bool autocommit : 1 = false;
  bool unique_checks : 1 = true;
  bool foreign_key_checks : 1 = true;
};
static_assert(std::atomic<TransactionTraits>::is_always_lock_free);

/// Returns the SQL name of an isolation level, such as "REPEATABLE READ".
std::string_view IsolationName(txn::Isolation isolation);

class SessionActivity {
 public:
  /// Lists the names and values that the client sent in its handshake.
  using ConnectAttributes = std::vector<std::pair<std::string, std::string>>;

  SessionActivity(ConnectionId id, Clock& clock);

  // Functions for any thread.

  /// Asks the session to stop. KILL QUERY never overrides KILL CONNECTION.
  void Interrupt(KillKind kind);
  /// Returns the pending request, or kNone if the session has not been killed.
  KillKind killed() const { return static_cast<KillKind>(killed_.load(std::memory_order_relaxed)); }
  /// Returns the flag behind killed(), for lock waits to poll.
  const std::atomic<int>* killed_flag() const { return &killed_; }

  /// Returns true while the statement waits for a lock or an external service, or sleeps. Waiting
  /// for a commit does not count.
  bool waiting() const {
    const txn::WaitFor what = waits_for();
    return what != txn::WaitFor::kNothing && what != txn::WaitFor::kCommit;
  }
  txn::WaitFor waits_for() const { return waits_.waits_for(); }
  WaitMeter& waits() { return waits_; }
  const WaitMeter& waits() const { return waits_; }

  /// Returns the session's row of the process list.
  ProcessInfo Describe() const;
  /// Returns the process list row, without the State column, if a statement is running. For an idle
  /// session it copies nothing and returns an empty row, in which `has_info` is false.
  ProcessInfo DescribeActive() const;
  /// Returns the last statement in the history. Its text is empty if there is none.
  FinishedStatement DescribeLast() const;
  /// Calls `visit` with the mutex held. It must be brief and must not call this object.
  void WithHistory(const std::function<void(StatementHistory&)>& visit);
  ConnectAttributes connect_attributes() const;
  /// Returns the kind of the running statement, or kQuery until it has been parsed.
  StatementEvent running_event() const { return running_event_.load(std::memory_order_relaxed); }

  /// Returns the start of the open transaction in microseconds since the Unix epoch, or 0 if no
  /// transaction is open.
  int64_t transaction_since_us() const {
    return transaction_since_us_.load(std::memory_order_relaxed);
  }
  /// Returns the number of rows that the finished statements of the open transaction changed.
  uint64_t transaction_rows() const { return transaction_rows_.load(std::memory_order_relaxed); }
  /// Returns the settings of the open transaction.
  TransactionTraits transaction_traits() const {
    return transaction_traits_.load(std::memory_order_relaxed);
  }

  /// Returns the time from which the idle timeout counts, on the monotonic clock.
  uint64_t last_active_ms() const { return last_active_ms_.load(std::memory_order_relaxed); }
  void set_last_active_ms(uint64_t ms) { last_active_ms_.store(ms, std::memory_order_relaxed); }

  // Functions for the thread that is running the session.

  /// Discards a pending KILL QUERY. A pending KILL CONNECTION remains.
  void ClearQueryKill();
  void set_waits_for(txn::WaitFor what) {
    waits_.wait_reason()->store(what, std::memory_order_relaxed);
  }

  /// Shows the client's user name, address and TLS parameters in the process list.
  void SetClient(const SecurityContext& security);
  /// Returns the user name in the process list, which is empty until SetClient() is called.
  std::string user() const;
  /// Shows `schema` as the current database in the process list.
  void SetSchema(const std::string& schema);
  void set_connect_attributes(ConnectAttributes attributes);
  /// Shows a new command in the process list. If `has_info` is true, `info` is its statement text.
  void SetCommand(std::string_view command, std::string_view info, bool has_info);
  /// Shows `state` in the process list until the next command, and returns the previous state. An
  /// empty string selects the default for the statement.
  std::string ExchangeState(std::string state);
  void set_running_event(StatementEvent event) {
    running_event_.store(event, std::memory_order_relaxed);
  }

  /// Adds the previous statement of the same command to the history, and resets the lock wait time.
  void BeginStatement();
  /// Records that a statement has finished, and returns the record. It enters the history when the
  /// next command or statement begins, which saves taking the mutex here. `prepared` is
  /// Prepared::instance, or 0 for a statement that was not prepared.
  const FinishedStatement& RecordFinished(std::string_view text, const std::string& schema,
                                          uint64_t prepared, const StatementRun& run,
                                          const types::Diagnostics& diagnostics);
  /// Returns the totals of all finished statements, and resets them.
  StatsByEvent TakeStatementStats();

  /// Shows a transaction that started at `start_us`, in microseconds since the Unix epoch.
  void BeginTransaction(int64_t start_us, TransactionTraits traits);
  void AddTransactionRows(uint64_t rows) {
    if (rows != 0) transaction_rows_.store(transaction_rows() + rows, std::memory_order_relaxed);
  }
  void EndTransaction() { transaction_since_us_.store(0, std::memory_order_relaxed); }

 private:
  /// Moves `finished_` into the history, if it holds a statement.
  void PublishFinished() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  Clock& clock_;

  // Only the thread that is running the session uses these two.
  FinishedStatement finished_;
  uint64_t finished_count_ = 0;

  std::atomic<int> killed_{0};
  WaitMeter waits_;
  std::atomic<uint64_t> last_active_ms_{0};
  std::atomic<int64_t> transaction_since_us_{0};
  std::atomic<uint64_t> transaction_rows_{0};
  std::atomic<TransactionTraits> transaction_traits_{};
  std::atomic<StatementEvent> running_event_{StatementEvent::kQuery};

  mutable Mutex mutex_;
  ProcessInfo process_ ABSL_GUARDED_BY(mutex_);
  StatementHistory history_ ABSL_GUARDED_BY(mutex_);
  ConnectAttributes connect_attributes_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

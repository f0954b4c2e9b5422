// Defines SessionContext, the interface through which planning and execution access the session.
// core/server implements it. The unit tests of core/engine/exec have a small implementation of
// their own.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/engine/types/value.h"

namespace sixfold {
class Clock;
class Random;
}  // namespace sixfold
namespace sixfold::types {
struct Collation;
struct DataType;
class Diagnostics;
}  // namespace sixfold::types
namespace sixfold::txn {
class Transaction;
struct StatementWork;
}  // namespace sixfold::txn

namespace sixfold::plan {

class ModelEndpoints;
class ObjectStorage;
class ParallelWorkers;
class ReadServers;
class RemoteFunctions;
class ReplicationProgress;
class StoredPrograms;
class SharedUserLocks;
class TemporarySpace;
class VirtualTables;

/// The scope that qualifies a system variable: none, GLOBAL or SESSION.
enum class VariableScope : uint8_t { kDefault, kGlobal, kSession };

/// Provides a statement with its session's identity, settings, transaction and privilege checks.
class SessionContext {
 public:
  virtual ~SessionContext() = default;

  virtual ConnectionId connection_id() const = 0;
  /// Returns true if this instance has a connection with the given ID.
  virtual bool IsConnected(ConnectionId connection) const { return connection == connection_id(); }
  virtual const std::string& user() const = 0;  // The user name that the client sent.
  virtual const std::string& host() const = 0;  // The client's host.
  /// Returns the account that the login matched, as user@host. This is CURRENT_USER().
  virtual const std::string& account() const = 0;
  /// Notifies the session that RENAME USER has given its own account this name.
  virtual void RenameAccount(std::string_view user, std::string_view host) {}
  virtual const std::string& current_schema() const = 0;  // Empty if none is selected.
  /// Returns the user and host names of each active role.
  virtual std::vector<std::pair<std::string, std::string>> active_roles() const { return {}; }
  virtual uint64_t sql_mode() const = 0;  // The bits of core/engine/types/sql_mode.h.
  virtual const types::Collation* connection_collation() const = 0;
  /// Returns the collation to which results are converted, or null if they are sent unconverted.
  virtual const types::Collation* results_collation() const = 0;
  /// Returns the collation in which the client wrote its statements before they were converted to
  /// utf8mb4, or null if it wrote them in utf8mb4.
  virtual const types::Collation* client_collation() const { return nullptr; }
  /// Returns the session's time zone, such as "SYSTEM", "+02:00" or "Europe/Berlin".
  virtual const std::string& time_zone() const = 0;
  /// Returns the value of NOW() in UTC microseconds: the start of the statement, or the time that
  /// SET timestamp specified.
  virtual int64_t statement_time_us() const = 0;
  virtual Clock& clock() = 0;
  virtual Random& random() = 0;
  /// Returns the next value of RAND() if rand_seed1 and rand_seed2 are set, and nullopt otherwise.
  virtual std::optional<double> NextSeededRand() { return std::nullopt; }

  /// Returns the open transaction. The dispatcher has already called BeginStatement() on it.
  virtual txn::Transaction& transaction() = 0;
  virtual types::Diagnostics& diagnostics() = 0;
  /// Returns the counters for the work that the client's statement has done so far.
  virtual txn::StatementWork& work() = 0;
  /// Throws ER_QUERY_INTERRUPTED (1317) if the statement was killed, or ER_QUERY_TIMEOUT (3024) if
  /// it exceeded its time limit. Operators call this between batches.
  virtual void CheckInterrupted() = 0;

  /// Returns the value of a system variable as SELECT @@name does, and stores its type in `*type`.
  /// Throws ER_UNKNOWN_SYSTEM_VARIABLE (1193) if there is no such variable.
  virtual types::Value SystemVariable(std::string_view name, VariableScope scope,
                                      types::DataType* type, Arena* arena) = 0;
  /// Returns the value of an integer or Boolean system variable, such as "group_concat_max_len" or
  /// "foreign_key_checks". This is faster than SystemVariable().
  virtual uint64_t UnsignedVariable(std::string_view name) = 0;
  /// Returns how much memory the session may hold. Operators spill to disk well before that.
  virtual uint64_t memory_limit_bytes() const { return 4ull << 30; }
  /// Returns the object that tracks the size of the instance's temporary files, or null if their
  /// size is not limited.
  virtual TemporarySpace* temporary_space() { return nullptr; }
  /// Returns the source of threads for parallel query, or null if the session has none.
  virtual ParallelWorkers* parallel_workers() { return nullptr; }
  /// Returns the servers to which scans can be pushed down, or null if storage is local.
  virtual ReadServers* read_servers() { return nullptr; }
  /// Returns the value of a user variable, or NULL if it is not set. Stores its type in `*type`.
  virtual types::Value UserVariable(std::string_view name, types::DataType* type) = 0;
  virtual void SetUserVariable(std::string_view name, const types::Value& value,
                               const types::DataType& type) = 0;

  virtual uint64_t last_insert_id() const = 0;  // The value of LAST_INSERT_ID().
  virtual void set_last_insert_id(uint64_t value) = 0;
  /// Returns the AUTO_INCREMENT value that `WHERE auto_increment_column IS NULL` selects when
  /// sql_auto_is_null is on, or 0 if there is none.
  virtual uint64_t AutoIsNullId() const { return 0; }
  virtual int64_t row_count() const = 0;  // The value of ROW_COUNT().
  virtual uint64_t found_rows() const = 0;
  virtual void set_found_rows(uint64_t value) = 0;

  /// Checks that the account has `privilege`, such as "SELECT", on the object. `column` may be
  /// empty. Throws an access-denied error otherwise, such as ER_TABLEACCESS_DENIED_ERROR (1142),
  /// ER_COLUMNACCESS_DENIED_ERROR (1143) or ER_DBACCESS_DENIED_ERROR (1044).
  virtual void RequirePrivilege(std::string_view privilege, std::string_view schema,
                                std::string_view table, std::string_view column) = 0;
  /// Checks that the account has `privilege` on the table or on each of `columns`, and throws as
  /// RequirePrivilege() does otherwise. If `columns` is empty, a grant on any one column is enough.
  /// If `wildcard` is true, the statement does not name the columns, so the error is
  /// ER_TABLEACCESS_DENIED_ERROR (1142), which does not name them either.
  virtual void RequireColumns(std::string_view privilege, std::string_view schema,
                              std::string_view table,
                              const std::set<std::string, std::less<>>& /*columns*/,
                              bool /*wildcard*/) {
    RequirePrivilege(privilege, schema, table, "");
  }
  /// Throws ER_TABLEACCESS_DENIED_ERROR (1142) unless the account has some privilege on the table
  /// or on one of its columns. `command` is the operation that the message reports as denied.
  virtual void RequireTableVisible(std::string_view /*command*/, std::string_view /*schema*/,
                                   std::string_view /*table*/) {}
  /// Throws ER_TABLEACCESS_DENIED_ERROR (1142) unless the account has the UPDATE, DELETE or LOCK
  /// TABLES privilege for the table.
  virtual void RequireToLockRows(std::string_view /*schema*/, std::string_view /*table*/) {}
  /// Throws ER_DBACCESS_DENIED_ERROR (1044) unless the account has `privilege` on every schema that
  /// the GRANT pattern `pattern` matches.
  virtual void RequireOnSchemas(std::string_view privilege, std::string_view pattern) {
    RequirePrivilege(privilege, pattern, "", "");
  }
  /// Runs `work` with the privileges of `account`, which has the form user@host. Throws
  /// ER_NO_SUCH_USER (1449) if the account does not exist.
  virtual void RunAs(std::string_view /*account*/, const std::function<void()>& work) { work(); }
  /// Returns the interface to stored functions and triggers (core/engine/plan/stored_programs.h),
  /// or null if this context does not support them.
  virtual StoredPrograms* stored_programs() { return nullptr; }
  /// Return the interfaces to S3, to Lambda and to the machine learning services
  /// (core/engine/plan/services), or null if this context does not support them.
  virtual ObjectStorage* object_storage() { return nullptr; }
  virtual RemoteFunctions* remote_functions() { return nullptr; }
  virtual ModelEndpoints* model_endpoints() { return nullptr; }
  /// Returns the interface for waiting on replication, or null if this context has none.
  virtual ReplicationProgress* replication_progress() { return nullptr; }
  /// Returns the interface to the user-level locks of another instance, or null if the session uses
  /// those of its own.
  virtual SharedUserLocks* shared_user_locks() { return nullptr; }
  /// Returns the registry of virtual tables, such as those of information_schema.
  virtual VirtualTables& virtual_tables() = 0;

  /// Returns the next chunk of the client's file for LOAD DATA LOCAL, or an empty string at the end
  /// of the file. `first` is true on the first call for a file.
  virtual std::string ReadLocalInfile(std::string_view name, bool first) = 0;

  /// Blocks until `condition` is true, for functions such as GET_LOCK() and SLEEP(). Returns false
  /// if `timeout_ms` elapses first, and throws if the statement is killed. `sleeps` selects whether
  /// the session is reported as sleeping or as waiting for a user-level lock.
  virtual bool WaitFor(const std::function<bool()>& condition, uint64_t timeout_ms,
                       bool sleeps = false) = 0;
};

}  // namespace sixfold::plan

// Defines SessionContext, the interface through which planning and execution access the session.
// core/server implements it. The unit tests of core/engine/exec have a small implementation of
// their own. execution_environment.h has the parts that are also available outside the session.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/engine/plan/access_control.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/value.h"

namespace sixfold {
class Random;
}  // namespace sixfold

namespace sixfold::plan {

class ModelEndpoints;
class ObjectStorage;
class ParallelWorkers;
class PlanAdvisor;
class ReadServers;
class RemoteFunctions;
class ReplicationProgress;
class StoredPrograms;
class SharedUserLocks;
class TemporarySpace;
class VirtualTables;

/// Adds the state and the services that only the session's own thread may use.
class SessionContext : public InstanceEnvironment, public AccessControl {
 public:
  SessionContext& AsSession() final { return *this; }

  /// Returns true if this instance has a connection with the given ID.
  virtual bool IsConnected(ConnectionId connection) const { return connection == connection_id(); }
  virtual const std::string& current_schema() const = 0;  // Empty if none is selected.
  /// Returns the collation to which results are converted, or null if they are sent unconverted.
  virtual const types::Collation* results_collation() const = 0;
  /// Returns the collation in which the client wrote its statements before they were converted to
  /// utf8mb4, or null if it wrote them in utf8mb4.
  virtual const types::Collation* client_collation() const { return nullptr; }
  virtual Random& random() = 0;
  /// Returns the next value of RAND() if rand_seed1 and rand_seed2 are set, and nullopt otherwise.
  virtual std::optional<double> NextSeededRand() { return std::nullopt; }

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

  /// Returns the object that tracks the size of the instance's temporary files, or null if their
  /// size is not limited.
  virtual TemporarySpace* temporary_space() { return nullptr; }
  /// Returns the instance's pinned hints and corrected estimates, or null if it keeps none.
  virtual PlanAdvisor* plan_advisor() { return nullptr; }
  /// Returns the source of threads for parallel query, or null if the session has none.
  virtual ParallelWorkers* parallel_workers() { return nullptr; }
  /// Returns the servers to which scans can be pushed down, or null if storage is local.
  virtual ReadServers* read_servers() { return nullptr; }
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

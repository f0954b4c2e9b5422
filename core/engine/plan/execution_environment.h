// Defines the interfaces through which expressions and cursors reach their surroundings. Each one
// extends the one above it, and each place that runs plans implements the last one that it can:
//
//   ExecutionEnvironment  settings, diagnostics and limits   a read server (push-down)
//   InstanceEnvironment   the transaction and all variables  a worker of a parallel query
//   SessionContext        the account and the session state  the session's own thread
//
// Code should use the first interface that is sufficient. A request for one that is not available
// throws SessionRequired, upon which the session's own thread repeats the work. A function that
// unexpectedly needs the session therefore costs time, but cannot cause a race or change a result.
#pragma once

#include <cstdint>
#include <exception>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/engine/types/value.h"

namespace sixfold {
class Clock;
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

class InstanceEnvironment;
class SessionContext;

/// Ends work that needs more than its environment provides.
struct SessionRequired : std::exception {
  const char* what() const noexcept override { return "the request needs the client's session"; }
};

/// Provides the settings, the diagnostics area and the limits of a statement.
class ExecutionEnvironment {
 public:
  virtual ~ExecutionEnvironment() = default;

  virtual uint64_t sql_mode() const = 0;  // The bits of core/engine/types/sql_mode.h.
  virtual const types::Collation* connection_collation() const = 0;
  /// Returns the session's time zone, such as "SYSTEM", "+02:00" or "Europe/Berlin".
  virtual const std::string& time_zone() const = 0;
  /// Returns the value of NOW() in UTC microseconds: the start of the statement, or the time that
  /// SET timestamp specified.
  virtual int64_t statement_time_us() const = 0;
  /// Returns the value of an integer or Boolean system variable, such as "group_concat_max_len" or
  /// "foreign_key_checks". This is faster than SystemVariable(). On a read server, throws
  /// SessionRequired for a variable that the request does not carry.
  virtual uint64_t UnsignedVariable(std::string_view name) = 0;

  virtual types::Diagnostics& diagnostics() = 0;
  /// Returns the counters for the work that the client's statement has done so far.
  virtual txn::StatementWork& work() = 0;
  /// Throws ER_QUERY_INTERRUPTED (1317) if the statement was killed, or ER_QUERY_TIMEOUT (3024) if
  /// it exceeded its time limit. Operators call this between batches.
  virtual void CheckInterrupted() = 0;
  /// Returns how much memory the session may hold. Operators spill to disk well before that.
  virtual uint64_t memory_limit_bytes() const { return 4ull << 30; }

  /// Returns this object as an InstanceEnvironment. Throws SessionRequired if it is not one.
  virtual InstanceEnvironment& AsInstance() { throw SessionRequired(); }
  /// Returns this object as a SessionContext. Throws SessionRequired if it is not one.
  virtual SessionContext& AsSession() { throw SessionRequired(); }
};

/// The scope that qualifies a system variable: none, GLOBAL or SESSION.
enum class VariableScope : uint8_t { kDefault, kGlobal, kSession };

/// Adds the parts that every thread of the DB instance can provide.
class InstanceEnvironment : public ExecutionEnvironment {
 public:
  virtual ConnectionId connection_id() const = 0;
  virtual Clock& clock() = 0;
  /// Returns the open transaction. The dispatcher has already called BeginStatement() on it.
  virtual txn::Transaction& transaction() = 0;
  /// Returns the value of a system variable as SELECT @@name does, and stores its type in `*type`.
  /// Throws ER_UNKNOWN_SYSTEM_VARIABLE (1193) if there is no such variable.
  virtual types::Value SystemVariable(std::string_view name, VariableScope scope,
                                      types::DataType* type, Arena* arena) = 0;

  InstanceEnvironment& AsInstance() final { return *this; }
};

}  // namespace sixfold::plan

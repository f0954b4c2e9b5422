// SessionSettings holds the settings under which a session runs its statements: system variables,
// character sets, the current database and the client's capability flags. It makes a new value take
// effect, and records the changes that a client with session tracking has asked to be sent.
//
// Values that most statements need are cached in typed members. Every change goes through this
// class, which keeps them equal to the variables. The class is not thread-safe, except that any
// thread may call variables().Copy().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/versions/engine_version.h"
#include "core/engine/binlog/origin.h"
#include "core/engine/plan/session_context.h"
#include "core/protocol/reply.h"
#include "core/server/variables/session_variables.h"

namespace sixfold::server {

class Instance;
class OptimizerTraces;
class StatementProfiles;
class StatementState;

class SessionSettings {
 public:
  /// Holds the settings that a stored program or prepared statement keeps from its creation.
  struct Environment {
    std::string schema;
    uint64_t sql_mode = 0;
    const types::Collation* connection_collation = nullptr;  // Null keeps the session's collation.
  };

  /// Starts from the current global values. `statement`, `profiles` and `traces` are updated when
  /// variables such as timestamp, profiling and optimizer_trace are set. All arguments must outlive
  /// this object.
  SessionSettings(ConnectionId id, const GlobalVariables& globals, const Instance& instance,
                  StatementState& statement, StatementProfiles& profiles, OptimizerTraces& traces);

  // System variables.

  const SessionVariables& variables() const { return variables_; }
  /// Returns the stored session value of a variable. Use CurrentValue() for computed variables.
  const VariableValue& Variable(VariableIndex index) const { return variables_.Get(index); }
  /// Returns the global or session value of a variable, including those that are computed on
  /// reading, such as warning_count.
  VariableValue CurrentValue(VariableIndex index, bool global) const;
  /// Returns the value of `@@name` and stores its type in `type`. Strings are allocated in `arena`.
  /// Throws ER_UNKNOWN_SYSTEM_VARIABLE (1193), or ER_INCORRECT_GLOBAL_LOCAL_VAR (1238) if the
  /// variable does not have that scope.
  types::Value SystemVariable(std::string_view name, plan::VariableScope scope,
                              types::DataType* type, Arena* arena) const;
  /// Returns a numeric variable by name. Throws ER_UNKNOWN_SYSTEM_VARIABLE (1193).
  uint64_t UnsignedVariable(std::string_view name) const;
  /// Sets the session value of a variable and makes it take effect. Throws SqlError if the value is
  /// not a valid character set, collation, SQL mode or time zone.
  void ApplyVariable(VariableIndex index, VariableValue value);
  /// Replaces all session values with `values`, which is indexed by VariableIndex. Session tracking
  /// does not report this. Throws ER_UNKNOWN_CHARACTER_SET (1115).
  void RestoreVariables(std::vector<VariableValue> values);
  /// Sets all variables to their current global values.
  void ResetVariables();

  /// Returns an encoding of all variables that affect planning. Sessions with equal encodings can
  /// share plans. `session` must be the session that owns these settings.
  const std::string& PlanVariables(plan::SessionContext& session);

  bool autocommit() const { return autocommit_; }
  bool unique_checks() const { return unique_checks_; }
  bool foreign_key_checks() const { return foreign_key_checks_; }
  binlog::SessionLogging& binlog() { return binlog_; }
  uint64_t sql_mode() const { return sql_mode_; }
  EngineVersion engine_version() const;
  /// Returns the value for sql::ParseOptions::dialect. With pseudo_replica_mode there is none.
  std::optional<EngineVersion> dialect() const;
  const std::string& time_zone() const { return time_zone_; }
  /// Returns max_execution_time in milliseconds. 0 means no limit.
  uint64_t max_execution_time_ms() const { return max_execution_time_ms_; }
  /// Returns long_query_time in microseconds.
  uint64_t long_query_time_us() const { return long_query_time_us_; }
  /// Returns max_allowed_packet in bytes.
  uint64_t max_allowed_packet() const;
  /// Returns interactive_timeout or wait_timeout, whichever applies to the client, in milliseconds.
  uint64_t idle_timeout_ms() const;

  // Character sets.

  const types::Collation* client_collation() const { return client_collation_; }
  const types::Collation* connection_collation() const { return connection_collation_; }
  /// Returns the collation in which results are sent, or null if they are not converted.
  const types::Collation* results_collation() const { return results_collation_; }
  /// Uses the collation from the client's handshake for the client, the connection and results.
  /// Falls back to collation_server if `id` is unknown or cannot be used by a client.
  void SetClientCollation(uint16_t id);
  /// Performs SET NAMES. An empty argument selects the default. Throws SqlError if a name is
  /// unknown, if the two do not match, or if a client cannot use the character set.
  void SetNames(std::string_view charset, std::string_view collation);
  /// Sets the three collations of a migrated session, after RestoreVariables().
  void RestoreCollations(const types::Collation& client, const types::Collation& connection,
                         const types::Collation* results);

  // The current database.

  /// Returns the current database, or an empty string if there is none.
  const std::string& schema() const { return schema_; }
  /// Changes the current database and, unless `collation` is null, collation_database. Statements
  /// call Session::SetSchema(), which also updates the process list.
  void SetSchema(std::string schema, const types::Collation* collation);
  /// Exchanges the current database with `schema`. Session tracking does not report this.
  void SwapSchema(std::string* schema) { schema_.swap(*schema); }
  /// Applies `environment` and stores the previous settings in it, so that a second call restores
  /// them. Session tracking does not report this.
  void SwapEnvironment(Environment* environment);

  // The client.

  /// Returns the negotiated protocol::capability flags.
  uint32_t capabilities() const { return capabilities_; }
  void set_capabilities(uint32_t capabilities) { capabilities_ = capabilities; }
  /// Returns the tracked changes since the previous call, for the next OK packet.
  protocol::SessionChanges TakeChanges() { return std::exchange(changes_, {}); }

 private:
  void LoadCachedVariables();
  void CacheVariable(VariableIndex index);
  void TrackVariable(VariableIndex index);

  const ConnectionId id_;
  const GlobalVariables& globals_;
  const Instance& instance_;
  StatementState& statement_;
  StatementProfiles& profiles_;
  OptimizerTraces& traces_;

  SessionVariables variables_;
  std::string schema_;
  uint32_t capabilities_ = 0;
  protocol::SessionChanges changes_;

  // These members cache values of `variables_`.
  bool autocommit_ = true;
  bool unique_checks_ = true;
  bool foreign_key_checks_ = true;
  binlog::SessionLogging binlog_;
  uint64_t sql_mode_ = 0;
  const types::Collation* client_collation_ = nullptr;
  const types::Collation* connection_collation_ = nullptr;
  const types::Collation* results_collation_ = nullptr;
  std::string time_zone_;
  uint64_t max_execution_time_ms_ = 0;
  uint64_t long_query_time_us_ = 0;
  std::string plan_variables_;  // Empty if it must be recomputed.
};

}  // namespace sixfold::server

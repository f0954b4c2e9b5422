// The commands of the control socket of an instance, and their results
// (docs/internals/formats/compute-sockets.md).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/messages/command.h"

namespace sixfold::messages {

/// Answers StatusCommand.
struct InstanceStatusResult {
  std::string id;
  std::string az;
  std::string role;
  std::string state;
  bool super_read_only = false;
  bool standby = false;  // True for the writer of a blue/green deployment's standby.
  bool backtracking = false;
  bool seeding = false;
  uint64_t pid = 0;
  uint64_t epoch = 0;
  uint64_t durable_lsn = 0;
  uint64_t applied_lsn = 0;
  uint64_t replica_lag_us = 0;
  uint64_t sessions = 0;
};
JSON_STRUCT(InstanceStatusResult) {
  JSON_LENIENT(id, az, role, state, super_read_only, standby, backtracking, seeding, pid, epoch,
               durable_lsn, applied_lsn, replica_lag_us, sessions);
}

/// Asks for the statement, connection and lock counters. The reply maps their names to values.
struct CountersCommand {
  static constexpr char kCommand[] = "counters";
};

/// Asks for the load samples that were taken after a Unix time in seconds.
struct LoadCommand {
  static constexpr char kCommand[] = "load";
  int64_t after = 0;
};
JSON_STRUCT(LoadCommand) { JSON_LENIENT(after); }

struct LoadSecond {
  int64_t at = 0;
  /// An entry is [wait, statement, user, host, schema, count, text]. `count` is a number of
  /// sessions, and the other elements are indexes into LoadReply::texts.
  std::vector<std::vector<size_t>> load = {};
};
JSON_STRUCT(LoadSecond) { JSON_REQUIRED(at, load); }

struct LoadReply {
  int64_t now = 0;
  std::vector<std::string> texts = {};
  std::vector<LoadSecond> seconds = {};
};
JSON_STRUCT(LoadReply) { JSON_REQUIRED(now, texts, seconds); }

/// Opens the volume for writing, unless its epoch is above `after_epoch`.
struct PromoteCommand {
  static constexpr char kCommand[] = "promote";
  uint64_t after_epoch = UINT64_MAX;  // The highest epoch that the sender knows.
  // Unless `stall_ms` is 0, a pre-vote must pass with these values of storage::FailoverCondition.
  uint64_t stall_ms = 0;
  uint64_t suspect_epoch = 0;
  uint64_t silence_ms = 0;
  bool is_writer_gone = false;
};
JSON_STRUCT(PromoteCommand) {
  JSON_LENIENT(after_epoch, stall_ms, suspect_epoch, silence_ms, is_writer_gone);
}

struct PromoteResult {
  uint64_t epoch = 0;
};
JSON_STRUCT(PromoteResult) { JSON_REQUIRED(epoch); }

/// Hands off the clients, replies, and ends the process.
struct ShutdownCommand {
  static constexpr char kCommand[] = "shutdown";
};

/// Works like ShutdownCommand. The supervisor then restarts the instance as a reader.
struct DemoteCommand {
  static constexpr char kCommand[] = "demote";
};

/// Drains connections. The reply comes once the process can end without disturbing clients, or
/// after the timeout. A reader refuses new clients.
struct DrainCommand {
  static constexpr char kCommand[] = "drain";
  uint64_t drain_timeout_ms = 0;
};
JSON_STRUCT(DrainCommand) { JSON_LENIENT(drain_timeout_ms); }

/// Stops draining connections and accepts new clients again.
struct UndrainCommand {
  static constexpr char kCommand[] = "undrain";
};

/// Ends the process and keeps its sessions for the next one. The result is SessionCounts.
struct ReplaceProcessCommand {
  static constexpr char kCommand[] = "replace";
  uint64_t timeout_ms = 0;
};
JSON_STRUCT(ReplaceProcessCommand) { JSON_LENIENT(timeout_ms); }

/// Counts the sessions of an instance at the moment of its replacement.
struct SessionCounts {
  uint64_t kept = 0;
  uint64_t closed = 0;
};
JSON_STRUCT(SessionCounts) { JSON_REQUIRED(kept, closed); }

/// Checks the volume for an upgrade of its engine version. Unless there are errors or `check_only`
/// is set, the writer then performs it. The result is UpgradeFindings.
struct UpgradeEngineCommand {
  static constexpr char kCommand[] = "upgrade_engine";
  std::string version;
  std::vector<std::string> parameters = {};  // The names of those that the cluster sets.
  bool check_only = false;  // If true, it also checks a volume that already has the version.
};
JSON_STRUCT(UpgradeEngineCommand) { JSON_REQUIRED(version, parameters, check_only); }

struct UpgradeFindings {
  std::vector<std::string> errors;  // They prevent the upgrade.
  std::vector<std::string> warnings;
};
JSON_STRUCT(UpgradeFindings) { JSON_REQUIRED(errors, warnings); }

/// Makes the instance read the engine version of the volume and switch to it.
struct FollowEngineVersionCommand {
  static constexpr char kCommand[] = "follow_engine_version";
};

/// Asks for the name, value and source of each parameter.
struct ParametersCommand {
  static constexpr char kCommand[] = "parameters";
};

struct ProposedParameter {
  std::string name;
  std::optional<std::string> value;  // Empty if the parameter is being unset.
};
JSON_STRUCT(ProposedParameter) {
  JSON_REQUIRED(name);
  JSON_OPTIONAL(value);
}

/// Validates changes of parameters. The result is ParameterFindings.
struct CheckParametersCommand {
  static constexpr char kCommand[] = "check_parameters";
  std::vector<ProposedParameter> parameters;
};
JSON_STRUCT(CheckParametersCommand) { JSON_REQUIRED(parameters); }

/// Holds the result of an instance's validation of parameter changes that it accepts.
struct ParameterFindings {
  std::vector<std::string> static_names = {};  // Parameters that need a restart.
  std::vector<std::string> warnings = {};  // Warnings about parameters that will have no effect.
};
JSON_STRUCT(ParameterFindings) {
  JSON_OPTIONAL(warnings);
  json.Optional("static", value.static_names);
}

struct CapacityRange {
  double min_acu = 0;
  double max_acu = 0;
};
JSON_STRUCT(CapacityRange) { JSON_REQUIRED(min_acu, max_acu); }

/// Gives an instance its configured parameters, AZ and size.
struct ConfigureCommand {
  static constexpr char kCommand[] = "configure";
  std::map<std::string, std::string> cluster;   // The parameters of the cluster.
  std::map<std::string, std::string> instance;  // The parameters of this instance.
  std::string az;
  std::string size_class;
  std::optional<CapacityRange> serverless = {};
};
JSON_STRUCT(ConfigureCommand) {
  JSON_REQUIRED(cluster, instance, az);
  json.Required("class", value.size_class);
  JSON_OPTIONAL(serverless);
}

struct ConfigureResult {
  std::vector<std::string> pending;  // The names of the changes that need a restart.
};
JSON_STRUCT(ConfigureResult) { JSON_OPTIONAL(pending); }

/// Keeps a serverless instance at or above a capacity.
struct FollowCapacityCommand {
  static constexpr char kCommand[] = "follow_capacity";
  double acu = 0;
};
JSON_STRUCT(FollowCapacityCommand) { JSON_REQUIRED(acu); }

/// Asks the writer for the work that prevents or ends a pause.
struct ScheduledEventsCommand {
  static constexpr char kCommand[] = "scheduled_events";
};

struct ScheduledEventsResult {
  int64_t next_us = 0;   // The Unix time at which the next event is due, or 0 if none is.
  uint64_t running = 0;  // The number of running events.
  bool is_replica = false;
  bool has_pending_calls = false;
};
JSON_STRUCT(ScheduledEventsResult) {
  JSON_REQUIRED(next_us, running);
  JSON_OPTIONAL(is_replica, has_pending_calls);
}

/// Asks for one page of the sessions whose IDs are above `after`.
struct SessionsCommand {
  static constexpr char kCommand[] = "sessions";
  uint64_t after = 0;
};
JSON_STRUCT(SessionsCommand) { JSON_OPTIONAL(after); }

/// Ends a session, or only its statement.
struct KillCommand {
  static constexpr char kCommand[] = "kill";
  uint64_t session = 0;
  bool query_only = false;
};
JSON_STRUCT(KillCommand) {
  JSON_REQUIRED(session);
  JSON_OPTIONAL(query_only);
}

/// Sets the password of the master account.
struct ResetPasswordCommand {
  static constexpr char kCommand[] = "reset_password";
  std::string password;
};
JSON_STRUCT(ResetPasswordCommand) { JSON_REQUIRED(password); }

/// Starts a backtrack to a Unix time. `id` is that of its operation.
struct BacktrackCommand {
  static constexpr char kCommand[] = "backtrack";
  std::string id;
  int64_t target_us = 0;
};
JSON_STRUCT(BacktrackCommand) { JSON_REQUIRED(id, target_us); }

struct CancelBacktrackCommand {
  static constexpr char kCommand[] = "cancel_backtrack";
  std::string id;
};
JSON_STRUCT(CancelBacktrackCommand) { JSON_REQUIRED(id); }

/// Asks for the BacktrackStatus. It is refused if a backtrack to `target_us` would be.
struct BacktracksCommand {
  static constexpr char kCommand[] = "backtracks";
  std::optional<int64_t> target_us;
};
JSON_STRUCT(BacktracksCommand) { JSON_OPTIONAL(target_us); }

}  // namespace sixfold::messages

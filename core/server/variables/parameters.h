// Parameters applies the system variables that the cluster's configuration file sets for an
// instance, like Aurora's parameter groups. It also tracks changes to the instance's AZ. In
// increasing order of precedence, a variable gets its value at startup from:
//
//    default < cluster parameter < instance parameter < SET PERSIST
//
// SET GLOBAL overrides all of these until the process exits.
//
// An instance applies all parameters at startup. When it later receives a new configuration, it
// applies only the parameters that changed, so a value from SET GLOBAL survives unless that
// parameter changed. A dynamic variable changes immediately, unless it has a persisted value. A
// change to a static variable or the AZ is pending until the next restart.
//
// This class is thread-safe.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/status.h"
#include "core/server/variables/session_variables.h"

namespace sixfold::server {

class Parameters {
 public:
  /// The part of the configuration file that applies to one instance.
  struct Configuration {
    std::map<std::string, std::string> cluster, instance;  // Values by variable name.
    std::string az = {};
  };
  /// Returns the persisted value of a variable as SHOW VARIABLES prints it, or nullopt if the
  /// variable is not persisted.
  using PersistedLookup = std::function<std::optional<std::string>(std::string_view name)>;

  Parameters(GlobalVariables& globals, PersistedLookup persisted)
      : globals_(globals), persisted_(std::move(persisted)) {}

  /// Validates all parameters. Returns InvalidArgument, naming the parameter, if one is invalid.
  static Status Check(const Configuration& configuration);
  /// Applies the configuration at startup. Call it once, after the globals have their default
  /// values and before the persisted variables are loaded. Returns InvalidArgument if a parameter
  /// is invalid.
  Status Initialize(const Configuration& configuration);
  /// Applies a new configuration to the running instance. Returns InvalidArgument and changes
  /// nothing if a parameter is invalid.
  Status Change(const Configuration& configuration);
  /// Changes the default of a variable. A new default takes effect unless the variable is a
  /// parameter or has a persisted value.
  void ChangeDefault(VariableIndex index, const VariableValue& value);
  /// Returns the names of the static variables that will change at the next restart. The list
  /// includes "az" if that will change.
  std::vector<std::string> Pending() const;

  /// Returns true if the current configuration sets binlog_format to a value other than OFF. The
  /// writer applies this when it is promoted.
  bool EnablesBinaryLog() const;
  /// Returns the configured value of lower_case_table_names, if any. It initializes a new volume.
  std::optional<bool> LowerCaseNames() const;

  /// The state of one parameter.
  struct Row {
    std::string_view name;
    std::string value;  // The value in effect.
    /// "default", "cluster", "instance", "persisted" or "global" (SET GLOBAL).
    std::string_view source;
    bool dynamic = true;
    bool pending = false;
    std::string allowed;
    bool has_effect = true;
  };
  /// Returns one row for each variable that can be set as a parameter.
  std::vector<Row> Rows() const;

 private:
  struct Setting {
    VariableValue value;
    bool instance_level = false;  // Set for this instance rather than for the whole cluster.
  };
  using Settings = std::map<VariableIndex, Setting>;

  static bool EnablesBinaryLog(const Settings& settings);
  static StatusOr<Settings> Resolve(const Configuration& configuration);
  /// Returns the configured value of the variable, or its default if it is not configured.
  const VariableValue& ConfiguredValue(VariableIndex index) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool IsPending(VariableIndex index) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  std::string_view SourceOf(VariableIndex index, const VariableValue& value) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  GlobalVariables& globals_;
  const PersistedLookup persisted_;
  mutable Mutex mutex_;
  VariableSnapshot defaults_ ABSL_GUARDED_BY(mutex_);
  Settings settings_ ABSL_GUARDED_BY(mutex_);
  Settings at_start_ ABSL_GUARDED_BY(mutex_);
  std::string configured_az_ ABSL_GUARDED_BY(mutex_);
  std::string az_at_start_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

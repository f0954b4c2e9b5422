// Parameters: the system variables that the cluster's YAML sets for an instance, as Aurora's
// parameter groups do, and the instance's size class.
//
//   default < parameter of the cluster < parameter of the instance < SET PERSIST
//
// and SET GLOBAL while the process runs. An instance takes them all when it starts. Later it is
// told what the YAML says now, and takes over what has changed there: a dynamic variable at once,
// unless SET PERSIST holds it; a static one, like the class, waits for the next start and is
// pending until then. What SET GLOBAL changed stays where the YAML did not change.
//
// Thread-safe.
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
  struct Configuration {
    std::string size_class;
    std::map<std::string, std::string> cluster, instance;  // names and texts
    std::string az = {};
  };
  /// What SET PERSIST made of a variable, as SHOW VARIABLES prints it; nothing: it did not.
  using Persisted = std::function<std::optional<std::string>(std::string_view name)>;

  Parameters(GlobalVariables& globals, Persisted persisted)
      : globals_(globals), persisted_(std::move(persisted)) {}

  /// InvalidArgument names a parameter that cannot be.
  static Status Check(const Configuration& configuration);
  /// Once, when the globals have their defaults and before SET PERSIST's come.
  Status Begin(const Configuration& configuration);
  /// While clients are there.
  Status Change(const Configuration& configuration);
  /// Static variables, "class" and "az", that the next start will change.
  std::vector<std::string> Pending() const;

  struct Row {
    std::string_view name;
    std::string value;        // in force
    std::string_view source;  // "default", "cluster", "instance", "persisted", "global": SET GLOBAL
    bool dynamic = true;
    bool pending = false;
    std::string allowed;
    bool has_effect = true;
  };
  /// All that can be parameters.
  std::vector<Row> Rows() const;

 private:
  struct Setting {
    VariableValue value;
    bool own = false;  // the instance's
  };
  using Settings = std::map<VariableIndex, Setting>;

  static StatusOr<Settings> Resolve(const Configuration& configuration);
  /// What the YAML makes of it; the default where it says nothing.
  const VariableValue& Wanted(VariableIndex index) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool IsPending(VariableIndex index) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  std::string_view SourceOf(VariableIndex index, const VariableValue& value) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  GlobalVariables& globals_;
  const Persisted persisted_;
  mutable Mutex mutex_;
  VariableSnapshot defaults_ ABSL_GUARDED_BY(mutex_);
  Settings settings_ ABSL_GUARDED_BY(mutex_);
  Settings at_start_ ABSL_GUARDED_BY(mutex_);
  std::string class_now_ ABSL_GUARDED_BY(mutex_);
  std::string class_at_start_ ABSL_GUARDED_BY(mutex_);
  std::string az_now_ ABSL_GUARDED_BY(mutex_);
  std::string az_at_start_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

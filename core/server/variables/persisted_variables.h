// PersistedVariables implements SET PERSIST, SET PERSIST_ONLY and RESET PERSIST. Persisted values
// are stored in the volume. Every instance loads them at startup, and loads those that have changed
// when it becomes the writer. As in MySQL, SET PERSIST takes effect immediately only on the
// instance that executes it.
//
// This class is thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/engine/txn/catalog/persisted_variables.h"
#include "core/server/variables/variable_def.h"

namespace sixfold::server {

class GlobalVariables;
class Instance;
class Session;

/// Returns true if the variable can be persisted. SET PERSIST_ONLY rejects read-only variables
/// whose value is determined by the build or the host.
bool IsPersistable(const VariableDef& def);

class PersistedVariables {
 public:
  PersistedVariables(const Clock& clock, Instance& instance, GlobalVariables& globals)
      : clock_(clock), instance_(instance), globals_(globals) {}

  /// Applies the values that have been persisted since the last call to the globals. Unknown
  /// variables, invalid values and read errors are logged and skipped. Inherited values of
  /// ClusterConfig::override_persisted are skipped too, and the writer removes them.
  void Load();
  /// Stores the value durably in the volume, without changing the global variable. Throws SqlError
  /// if the write fails (see core/engine/txn/catalog/persisted_variables.h).
  void Persist(Session& session, VariableIndex index, const VariableValue& value);
  /// Removes the persisted value of `name`, or all persisted values if `name` is empty. Throws
  /// ER_VAR_DOES_NOT_EXIST (3615) if the variable is not persisted; with `if_exists`, this is a
  /// warning instead.
  void Reset(Session& session, std::string_view name, bool if_exists);
  /// Returns the persisted value of `name` that this instance has loaded or written, or nullopt if
  /// it knows of none. Does not read the volume.
  std::optional<std::string> PersistedValue(std::string_view name) const;

 private:
  const Clock& clock_;
  Instance& instance_;
  GlobalVariables& globals_;
  mutable Mutex mutex_;
  std::vector<txn::PersistedVariable> cached_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

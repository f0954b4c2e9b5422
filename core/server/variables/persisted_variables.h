// SET PERSIST, SET PERSIST_ONLY and RESET PERSIST: global variables that every instance takes from
// the volume when it starts, and again, where they changed meanwhile, when it becomes the writer.
// As in MySQL a SET PERSIST changes only the instance it is said on at once.
//
// Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/server/variables/variable_def.h"
#include "core/txn/catalog/persisted_variables.h"

namespace sixfold::server {

class GlobalVariables;
class Instance;
class Session;

/// False for what the machine or the program decides: SET PERSIST_ONLY is refused then.
bool IsPersistable(const VariableDef& def);

class PersistedVariables {
 public:
  PersistedVariables(const Clock& clock, Instance& instance, GlobalVariables& globals)
      : clock_(clock), instance_(instance), globals_(globals) {}

  /// Sets the globals to what was persisted since the last call. Logs what it does not understand.
  void Load();
  /// Throws SqlError (core/txn/catalog/persisted_variables.h).
  void Persist(Session& session, VariableIndex index, const VariableValue& value);
  /// An empty name: all. Throws 3615 for one that is not persisted, or warns.
  void Reset(Session& session, std::string_view name, bool if_exists);
  /// The text that this instance took over, or persisted itself; nothing: none that it knows of.
  std::optional<std::string> Held(std::string_view name) const;

 private:
  const Clock& clock_;
  Instance& instance_;
  GlobalVariables& globals_;
  mutable Mutex mutex_;
  std::vector<txn::PersistedVariable> held_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

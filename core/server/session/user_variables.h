// UserVariables stores the user-defined variables (@name) of one session. Names are
// case-insensitive. Only the thread that is running the session may use it, except for
// CopyAsStrings().
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/mutex.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::types {
class Decimal;
}

namespace sixfold::server {

class UserVariables {
 public:
  /// Holds the value and type of one variable.
  struct Slot {
    types::Value value;  // A string points into `bytes`, and a decimal into `decimal`.
    types::DataType type;
    std::string bytes;
    std::shared_ptr<const types::Decimal> decimal;
  };

  /// Returns the variable, or null if it has never been set.
  const Slot* Find(std::string_view name) const;
  /// Stores a copy of `value`. Throws and leaves the variable unchanged if the session exceeds its
  /// memory limit.
  void Set(std::string_view name, const types::Value& value, const types::DataType& type);
  void Clear();
  /// Returns all variables. Only the owning thread may call this. It needs no lock, because no
  /// other thread changes them.
  const std::map<std::string, Slot>& all() const ABSL_NO_THREAD_SAFETY_ANALYSIS { return slots_; }
  /// Returns the first 64 KiB of each value as text, by variable name. NULL is returned as nullopt.
  /// Thread-safe.
  std::map<std::string, std::optional<std::string>> CopyAsStrings() const;

 private:
  mutable Mutex mutex_;  // Held to change slots_, and by other threads to read it.
  std::map<std::string, Slot> slots_ ABSL_GUARDED_BY(mutex_);  // The keys are in lowercase.
};

}  // namespace sixfold::server

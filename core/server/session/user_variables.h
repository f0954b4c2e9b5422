// What SET @name and its like have given the variables of one session. One thread, but for Texts().
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/mutex.h"
#include "core/types/data_type.h"
#include "core/types/value.h"

namespace sixfold::types {
class Decimal;
}

namespace sixfold::server {

class UserVariables {
 public:
  struct Slot {
    types::Value value;  // a text's bytes and a decimal are those below
    types::DataType type;
    std::string bytes;
    std::shared_ptr<const types::Decimal> decimal;
  };

  /// Null: it was never set.
  const Slot* Find(std::string_view name) const;
  /// Leaves the variable unchanged if the session's memory limit refuses the value.
  void Set(std::string_view name, const types::Value& value, const types::DataType& type);
  void Clear();
  /// Returns all variables. Only the owning thread may call this. It needs no lock, because no
  /// other thread changes them.
  const std::map<std::string, Slot>& all() const ABSL_NO_THREAD_SAFETY_ANALYSIS { return slots_; }
  /// By name, the first 64 KiB of each; nothing for NULL. Thread-safe.
  std::map<std::string, std::optional<std::string>> Texts() const;

 private:
  mutable Mutex mutex_;  // held to change slots_, and by other threads to read them
  std::map<std::string, Slot> slots_ ABSL_GUARDED_BY(mutex_);  // by name in small letters
};

}  // namespace sixfold::server

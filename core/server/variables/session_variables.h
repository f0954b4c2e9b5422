// The values of system variables: the instance's (GlobalVariables, thread-safe) and one session's.
//
// A session starts from the globals as they stand at its login and shares that snapshot until it
// sets something itself. Reading and writing of values only: what a change means for the session
// (character sets, time zone …) is SessionSettings::ApplyVariable's.
#pragma once

#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/server/variables/variable_def.h"

namespace sixfold::server {

using VariableSnapshot = std::shared_ptr<const std::vector<VariableValue>>;

/// A variable that MySQL renamed goes by its new name.
VariableIndex NewestName(VariableIndex index);

/// What sql_big_selects becomes when max_join_size is set: ON where that has no limit.
VariableValue BigSelectsBeside(const VariableValue& max_join_size);

class GlobalVariables {
 public:
  GlobalVariables();

  VariableSnapshot Snapshot() const;
  VariableValue Get(VariableIndex index) const;
  /// Returns the value of the boolean variable `name`, which must exist.
  bool IsOn(std::string_view name) const;
  void Set(VariableIndex index, VariableValue value);
  /// As SET GLOBAL does: of a pair of character set and collation the other follows. Throws 1115,
  /// 1273.
  void Assign(VariableIndex index, VariableValue value);
  /// By name, from text; for values known at start (hostname, version …).
  void SetText(std::string_view name, std::string_view text);

 private:
  mutable Mutex mutex_;
  VariableSnapshot values_ ABSL_GUARDED_BY(mutex_);  // copied on write
};

/// One thread reads and writes; others take a Copy().
class SessionVariables {
 public:
  explicit SessionVariables(VariableSnapshot globals,
                            std::map<VariableIndex, VariableValue> own = {})
      : base_(std::move(globals)), own_(std::move(own)) {}

  /// Returns the session's value. Only the owning thread may call this. It needs no lock, because
  /// no other thread changes the values.
  const VariableValue& Get(VariableIndex index) const ABSL_NO_THREAD_SAFETY_ANALYSIS {
    if (!own_.empty()) {
      const auto found = own_.find(index);
      if (found != own_.end()) return found->second;
    }
    return (*base_)[index];
  }
  void Set(VariableIndex index, VariableValue value);
  /// As after login.
  void Reset(VariableSnapshot globals);
  /// Thread-safe.
  std::unique_ptr<SessionVariables> Copy() const;

 private:
  mutable Mutex mutex_;  // held to change what follows, and by other threads to read it
  VariableSnapshot base_ ABSL_GUARDED_BY(mutex_);
  std::map<VariableIndex, VariableValue> own_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server

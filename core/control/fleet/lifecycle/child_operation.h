// ChildOperation follows an operation that a task starts as one of its steps. A resumed task finds
// the operation again instead of starting another. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {

class ChildOperation {
 public:
  using IsChild = std::function<bool(const OperationRecord& operation)>;
  using Start = std::function<void(const ResultCallback<OperationRecord>& started)>;

  /// Returns the outcome, or nothing while the operation runs. The first call looks for it among
  /// `operations`, and calls `start` if there is none. Each call reports `phase` and the
  /// operation's progress as the progress of `parent`.
  std::optional<StatusOr<JsonObject>> Follow(OperationContext& parent, const Operations& operations,
                                             const IsChild& is_child, const std::string& phase,
                                             const Start& start);

  /// Returns true if Follow() has been called.
  bool started() const { return accepted_ != nullptr; }
  /// Returns the ID of the operation, or an empty string if it has none yet.
  std::string id() const { return started() ? accepted_->value_or("") : ""; }

 private:
  /// The ID, which is empty until the request has been accepted, or the reason for its refusal.
  std::shared_ptr<StatusOr<std::string>> accepted_;
};

}  // namespace sixfold::control

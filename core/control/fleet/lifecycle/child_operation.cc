#include "core/control/fleet/lifecycle/child_operation.h"

namespace sixfold::control {

std::optional<StatusOr<JsonObject>> ChildOperation::Follow(OperationContext& parent,
                                                           const Operations& operations,
                                                           const IsChild& is_child,
                                                           const std::string& phase,
                                                           const Start& start) {
  if (!started()) {
    accepted_ = std::make_shared<StatusOr<std::string>>("");
    parent.ReportProgress({phase});
    for (const OperationRecord& earlier : operations.List())
      if (is_child(earlier)) *accepted_ = earlier.id;
    if (!id().empty()) return std::nullopt;
    start([accepted = accepted_](const StatusOr<OperationRecord>& operation) {
      *accepted = operation.ok() ? StatusOr<std::string>(operation->id) : operation.status();
    });
  }
  if (!accepted_->ok()) return accepted_->status();
  if (id().empty()) return std::nullopt;
  const StatusOr<OperationRecord> operation = operations.Find(id());
  if (!operation.ok()) return operation.status();
  if (!operation->error.ok()) return operation->error;
  if (operation->finished()) return operation->result;
  const auto& [detail, done, total] = operation->progress;
  parent.ReportProgress({detail.empty() ? phase : phase + ": " + detail, done, total});
  return std::nullopt;
}

}  // namespace sixfold::control

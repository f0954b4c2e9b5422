// The trigger steps of the row pipeline.
#pragma once

#include <memory>
#include <span>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/stored_programs.h"

namespace sixfold::exec {

/// Runs the row triggers of one table during one statement. All calls do nothing if the table has
/// no triggers.
class TriggerCalls {
 public:
  /// Creates an object that runs no triggers.
  TriggerCalls() = default;
  TriggerCalls(SessionContext& session, const catalog::TableDef& table);

  /// Returns true if the table has triggers.
  bool any() const { return triggers_ != nullptr; }
  bool HasBefore(catalog::TriggerEvent event) const {
    return any() && triggers_->Has(catalog::TriggerTime::kBefore, event);
  }
  /// Returns true if the table has a BEFORE or AFTER trigger for `event`.
  bool Has(catalog::TriggerEvent event) const {
    return HasBefore(event) || (any() && triggers_->Has(catalog::TriggerTime::kAfter, event));
  }
  /// Returns true if a BEFORE trigger for `event` assigns to `column` of the new row.
  bool Sets(catalog::TriggerEvent event, uint32_t column) const {
    return any() && triggers_->Sets(event, column);
  }

  /// Runs the BEFORE triggers for `event`, which may modify `new_row`. `old_row` is empty for
  /// INSERT, and `new_row` is empty for DELETE.
  void Before(catalog::TriggerEvent event, std::span<const types::Value> old_row,
              std::span<types::Value> new_row, Arena* arena);
  /// Runs the AFTER triggers for `event`.
  void After(catalog::TriggerEvent event, std::span<const types::Value> old_row,
             std::span<const types::Value> new_row, Arena* arena);

 private:
  std::unique_ptr<plan::RowTriggers> triggers_;
};

}  // namespace sixfold::exec

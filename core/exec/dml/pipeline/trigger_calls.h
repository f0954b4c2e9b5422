// Invokes the triggers of a table from the statements that modify its rows.
#pragma once

#include <memory>
#include <span>

#include "core/exec/plan_names.h"
#include "core/plan/stored_programs.h"

namespace sixfold::exec {

class RowBuilder;

/// Runs the row triggers of one table during one statement. All calls do nothing if the table has
/// no triggers.
class TriggerCalls {
 public:
  TriggerCalls(SessionContext& session, const catalog::TableDef& table);

  /// Returns true if the table has triggers.
  bool any() const { return triggers_ != nullptr; }
  bool HasBefore(catalog::TriggerEvent event) const {
    return any() && triggers_->Has(catalog::TriggerTime::kBefore, event);
  }
  /// Returns true if a BEFORE trigger for `event` assigns to `column` of the new row.
  bool Sets(catalog::TriggerEvent event, uint32_t column) const {
    return any() && triggers_->Sets(event, column);
  }

  /// Runs the BEFORE INSERT or BEFORE UPDATE triggers, which may modify the row in `work`. Then
  /// applies the deferred NOT NULL checks and recomputes the generated columns. See
  /// RowBuilder::Assign() for `several_rows`.
  void Before(catalog::TriggerEvent event, std::span<const types::Value> old_row, RowBuilder& work,
              bool several_rows);
  /// Runs the BEFORE DELETE triggers for `row`.
  void BeforeDelete(std::span<const types::Value> row, Arena* arena);
  /// Runs the AFTER triggers for `event`. `old_row` is empty for INSERT, and `new_row` is empty for
  /// DELETE.
  void After(catalog::TriggerEvent event, std::span<const types::Value> old_row,
             std::span<const types::Value> new_row, Arena* arena);

 private:
  const catalog::TableDef& table_;
  std::unique_ptr<plan::RowTriggers> triggers_;
};

}  // namespace sixfold::exec

// TableTriggers runs the triggers of one table for the rows that a statement changes.
//
// A trigger is a stored program in which OLD.a and NEW.a are variables. The values of each row are
// copied into these variables and, after a BEFORE trigger, back into the row. A trigger runs like a
// stored function: inside the caller's transaction, with the privileges of its definer and the
// sql_mode that it was created with.
#pragma once

#include <memory>
#include <vector>

#include "core/engine/plan/stored_programs.h"
#include "core/server/programs/program_run.h"

namespace sixfold::server {

class StatementRunner;

class TableTriggers final : public plan::RowTriggers {
 public:
  TableTriggers(StatementRunner& runner, const catalog::TableDef& table);
  ~TableTriggers() override;

  bool Has(catalog::TriggerTime time, catalog::TriggerEvent event) const override;
  bool Sets(catalog::TriggerEvent event, uint32_t column) const override;
  void Run(catalog::TriggerTime time, catalog::TriggerEvent event,
           std::span<const types::Value> old_row, std::span<types::Value> new_row,
           Arena* arena) override;

 private:
  /// A program variable that represents a column of OLD or NEW.
  struct Column {
    uint32_t slot;
    /// The position of the column in the table.
    uint32_t ordinal;
    bool is_new;
    /// True if the trigger's body assigns to it.
    bool assigned;
    bool is_call_argument;  // Passed to a procedure, which may assign to it.
  };
  struct Trigger {
    catalog::TriggerTime time;
    catalog::TriggerEvent event;
    std::vector<Column> columns;
    std::unique_ptr<Activation> activation;
    bool checked = false;  // True once the definer's privileges have been checked.
  };

  Trigger Prepare(size_t index) const;
  void RunOne(Trigger& trigger, std::span<const types::Value> old_row,
              std::span<types::Value> new_row, Arena* arena);
  void CheckDefiner(Trigger* trigger) const;

  StatementRunner& runner_;
  const catalog::TableDef& table_;
  std::vector<Trigger> triggers_;
};

}  // namespace sixfold::server

// RowProgram: what it takes to make a full, valid row of a table: defaults, conversion into the
// columns' types, generated columns, CHECK constraints, ON UPDATE. Part of a plan, immutable.
//
// RowWork is one run's state of it: a batch of one row, whose slot i is column i. Expressions of
// assignments, generated columns and constraints are bound to these slots; a second copy of the
// columns behind them, at slot columns.size() + 1 …, is the row that was to be inserted (VALUES(),
// row aliases) during ON DUPLICATE KEY UPDATE.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/exec/plan_names.h"
#include "core/plan/bind/binder.h"
#include "core/plan/expression/execution.h"
#include "core/types/row_batch.h"
#include "core/types/store.h"

namespace sixfold::exec {

struct RowProgram {
  catalog::TablePtr table;
  QueryBlock* block = nullptr;  // its only table's columns are at slots 0 …
  TableRef* ref = nullptr;
  TableRef* inserted = nullptr;  // the row that was to be inserted
  Scope* scope = nullptr;

  struct Default {
    Expression* expression = nullptr;  // null: none (error 1364 or 1423)
    bool constant = false;
    bool reads_row = false;  // DEFAULT (other_column + 1): only once the others are set
  };
  std::vector<Default> defaults;  // by column
  struct Computed {
    uint32_t column = 0;
    Expression* expression = nullptr;
  };
  std::vector<Computed> generated;  // in column order
  std::vector<Computed> on_update;
  struct Check {
    std::string schema, name;
    Expression* expression = nullptr;
  };
  std::vector<Check> checks;
  std::vector<Check> view_checks;  // WITH CHECK OPTION: must be true
  catalog::ViewPtr through;        // the view that rows are inserted into
  int auto_increment = -1;
  uint32_t extra_values = 0;  // behind all else: what assignments read of an INSERT's query

  uint32_t width() const { return static_cast<uint32_t>(table->columns.size()); }
  uint32_t inserted_begin() const { return width() + 1; }
  uint32_t extra_begin() const { return 2 * width() + 1; }
};

/// Binds everything; `alias` is the table's name in expressions.
RowProgram* NewRowProgram(Binder& binder, const catalog::TablePtr& table, std::string_view alias);
/// After all expressions over the program's scope were bound.
void AssignRowSlots(RowProgram* program);

class RowWork {
 public:
  RowWork(const RowProgram& program, Execution& execution, bool ignore);

  types::RowBatch& batch() { return batch_; }
  types::Value& column(uint32_t c) { return batch_.at(c, 0); }
  types::Value* row() { return row_.data(); }
  /// The row as a contiguous span; valid until the next call of it.
  std::span<const types::Value> Row();
  Arena* arena() { return &arena_; }
  EvalContext& context() { return context_; }
  bool ignore() const { return ignore_; }
  /// NULL may stand anywhere until CheckNulls(): a BEFORE trigger may replace it.
  void AllowNulls() { nulls_allowed_ = true; }
  bool nulls_allowed() const { return nulls_allowed_; }
  /// The row has its number: NULL asks for no other one in an AUTO_INCREMENT column.
  void KeepNumbers() { numbered_ = true; }
  /// A column that cannot be NULL warns of the first one alone, as in INSERT.
  void WarnOfNullsOnce() { nulls_told_.assign(program_.width(), false); }
  void CheckNulls(bool several_rows);
  /// Columns without a default or a written value that a BEFORE trigger may set: NULL until then.
  void ExpectFromTriggers(std::vector<uint32_t> columns) { expected_ = std::move(columns); }

  /// As without strict mode, for the rows to come: values are made to fit, with warnings.
  void BendValues();

  /// Forgets the last row's memory.
  void NextRow(uint64_t row_number);
  /// `fill`: assigned columns get theirs too, for values that read them before they are set.
  void SetDefaults(const std::vector<bool>& assigned, bool fill);
  /// What the word DEFAULT stands for: each one warns of a column that has none.
  types::Value DefaultValue(uint32_t c);
  /// The defaults that SetDefaults() left out because they read other columns.
  void SetReadingDefaults(const std::vector<bool>& assigned);
  /// Converts and checks NULL; several_rows: what one bad NULL does differs (MySQL's rule).
  void Assign(uint32_t c, Expression* expression, bool several_rows);
  void AssignValue(uint32_t c, const types::Value& value, const types::DataType& from,
                   bool several_rows);
  /// What a column that cannot be NULL has instead: 0, '' … It is none of an ENUM's labels.
  types::Value EmptyValue(uint32_t c);
  void ComputeGenerated();
  /// False: violated under IGNORE (a warning was given); throws 3819 otherwise.
  bool Check();

 private:
  types::Value NullFor(uint32_t c, bool several_rows);
  /// For a column that the statement leaves out: warns once, not for each row.
  types::Value OmittedValue(uint32_t c);
  types::Value MissingDefault(uint32_t c);

  const RowProgram& program_;
  Execution& execution_;
  bool ignore_;
  bool nulls_allowed_ = false;
  std::vector<uint32_t> expected_;
  bool numbered_ = false;
  types::RowBatch batch_;
  std::vector<types::Value> row_;
  Arena arena_, default_arena_;
  EvalContext context_;
  types::StoreContext store_;
  std::vector<types::Value> default_values_;
  std::vector<bool> default_known_;
  std::vector<bool> nulls_told_;  // empty: each NULL warns
};

/// Runs a change; under `ignore` a violated foreign key becomes a warning and false.
bool TryChange(bool ignore, SessionContext& session, const std::function<void()>& change);

/// The same bytes in all columns.
bool SameRow(std::span<const types::Value> a, std::span<const types::Value> b);
/// 1062 for the row's values in the index.
[[noreturn]] void RaiseDuplicate(SessionContext& session, const catalog::TableDef& table, int index,
                                 std::span<const types::Value> row);
std::string DuplicateMessage(SessionContext& session, const catalog::TableDef& table, int index,
                             std::span<const types::Value> row);

}  // namespace sixfold::exec

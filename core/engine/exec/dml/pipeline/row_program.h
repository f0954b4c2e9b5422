// Holds the row that passes through the pipeline (see row_pipeline.h), and implements the steps
// that evaluate expressions on it: defaults, conversion to the column types, ON UPDATE values,
// generated columns and CHECK constraints.
//
// RowProgram is the immutable part, which belongs to a plan. RowBuilder is its state during one
// execution, and holds a RowBatch with a single row. The expressions of assignments, generated
// columns and constraints read their inputs from numbered positions in that row, called slots. For
// a table with n columns, the slots are:
//
//   0 to n-1     The columns of the row being built.
//   n+1 to 2n    During ON DUPLICATE KEY UPDATE, the row that was to be inserted. VALUES() and
//                row aliases refer to it.
//   from 2n+1    Extra values from other tables; see `extra_values`.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/types/row_batch.h"
#include "core/engine/types/store.h"

namespace sixfold::exec {

/// The bound expressions that are needed to build a row of one table.
struct RowProgram {
  catalog::TablePtr table;
  QueryBlock* block = nullptr;  // The query block that contains `ref` and `inserted`.
  TableRef* ref = nullptr;
  TableRef* inserted = nullptr;  // The row that was to be inserted, for ON DUPLICATE KEY UPDATE.
  Scope* scope = nullptr;

  struct Default {
    Expression* expression = nullptr;  // Null if the column has no default.
    bool constant = false;
    /// True if the default refers to other columns, as in DEFAULT (other_column + 1), and must be
    /// evaluated after they are set.
    bool reads_row = false;
    bool is_current_timestamp = false;
  };
  std::vector<Default> defaults;  // Indexed by column ordinal.
  struct Computed {
    uint32_t column = 0;
    Expression* expression = nullptr;
    std::vector<uint32_t> inputs = {};  // The columns that a generated column reads.
  };
  std::vector<Computed> generated;  // The generated columns, in column order.
  /// The hidden columns that hold the values of partitioning expressions. They are not in
  /// `generated`, because they alone may read the AUTO_INCREMENT column.
  std::vector<Computed> partitioning;
  std::vector<uint32_t> session_dependent;  // See catalog::SessionDependentColumns().
  std::vector<Computed> on_update;
  struct Check {
    std::string schema, name;
    Expression* expression = nullptr;
    bool depends_on_session = false;
  };
  std::vector<Check> checks;
  /// The WITH CHECK OPTION conditions, which must be true rather than NULL.
  std::vector<Check> view_checks;
  /// For REPLACE, the conditions under which the view shows a row.
  std::vector<Check> view_filters;
  catalog::ViewPtr through;  // The view that rows are inserted through, or null.
  /// The ordinal of the AUTO_INCREMENT column, or -1.
  int auto_increment = -1;
  /// The number of trailing slots for values from other tables: columns of the query of INSERT ...
  /// SELECT, or joined columns that the view checks of an UPDATE read.
  uint32_t extra_values = 0;

  uint32_t width() const { return static_cast<uint32_t>(table->columns.size()); }
  uint32_t inserted_begin() const { return width() + 1; }
  uint32_t extra_begin() const { return 2 * width() + 1; }
};

/// Binds the defaults, generated columns, ON UPDATE values and CHECK constraints of `table`.
/// `alias` is the table's name in expressions. The result is allocated in the binder's arena.
RowProgram* NewRowProgram(Binder& binder, const catalog::TablePtr& table, std::string_view alias);
/// Assigns slots to the program's column references. Call this after all expressions in the
/// program's scope have been bound.
void AssignRowSlots(RowProgram* program);

/// Returns NOW(), truncated to the fractional precision of a TIMESTAMP column.
types::Value StatementTimestamp(const SessionContext& session, const types::DataType& type);

/// Returns true if the rows have identical values in all columns. Strings are compared as bytes.
bool SameRow(std::span<const types::Value> a, std::span<const types::Value> b);

/// Builds one row at a time according to a RowProgram. If `ignore` is true, most invalid values
/// produce warnings instead of errors, as the IGNORE keyword requires.
class RowBuilder {
 public:
  RowBuilder(const RowProgram& program, Execution& execution, bool ignore);

  const RowProgram& program() const { return program_; }
  /// Returns a slot of the row. Writing to it does not count as an assignment; see Set().
  types::Value& column(uint32_t c) { return batch_.at(c, 0); }
  /// Copies the row into a contiguous array and returns it. The next call overwrites the array.
  std::span<types::Value> Row();
  /// Returns true if the row has the same values as `other` (see SameRow()).
  bool Equals(std::span<const types::Value> other) { return SameRow(Row(), other); }
  Arena* arena() { return &arena_; }
  EvalContext& context() { return context_; }
  uint64_t row_number() const { return row_number_; }

  // The rules of the statement.

  /// Declares whether the statement can write several rows. See Assign() for the effect.
  void set_several_rows(bool several) { several_rows_ = several; }
  bool several_rows() const { return several_rows_; }
  /// Limits the warnings about NULL in a NOT NULL column to one per column, as INSERT requires.
  void WarnOfNullsOnce() { null_warned_.assign(program_.width(), false); }
  /// Declares the omitted columns that have no default but may be set by a BEFORE INSERT trigger.
  /// If one is still NULL in CheckNulls(), it is reported as lacking a default.
  void ExpectFromTriggers(std::vector<uint32_t> columns) { expected_ = std::move(columns); }
  /// Gives omitted columns that have no default their implicit default without an error or a
  /// warning, as LOAD DATA requires.
  void AllowMissingDefaults();
  /// Disables strict mode for the remaining rows, so that invalid values are adjusted with a
  /// warning.
  void DisableStrictMode();
  /// Skips the CHECK constraints that depend on the session, for rows that another session wrote.
  void SkipSessionDependentChecks() { skips_session_dependent_checks_ = true; }

  // Beginning a row.

  /// Frees the memory of the previous row. `row_number` is the number that errors and warnings
  /// report.
  void NextRow(uint64_t row_number);
  /// Begins a row that is to be inserted. All its generated columns will be computed.
  void BeginNewRow();
  /// Begins a row that is to be updated. A generated column will be computed only if it or one of
  /// its inputs is assigned.
  void LoadRow(std::span<const types::Value> row);
  /// Marks the current row as already having its AUTO_INCREMENT value, so that assigning NULL to
  /// that column does not request a new one.
  void MarkAutoIncrementAssigned() { auto_increment_assigned_ = true; }
  /// Allows NULL in any column until CheckNulls() is called, because a BEFORE trigger may still
  /// replace it.
  void set_nulls_allowed(bool allowed) { nulls_allowed_ = allowed; }
  bool nulls_allowed() const { return nulls_allowed_; }
  /// Sets each column of a new row that is not `supplied` to its default. If `fill` is true, the
  /// other columns also get an initial value, for expressions that read them before they are set.
  /// `supplied` must remain valid until the row is written.
  void SetDefaults(const std::vector<bool>& supplied, bool fill);
  /// Returns true if the statement supplies a value for column `c` of the new row.
  bool is_supplied(uint32_t c) const { return (*supplied_)[c]; }
  /// Returns true if the new row holds a substitute in column `c`, which has no default and was
  /// omitted. After AllowMissingDefaults(), the substitute counts as the column's default.
  bool LacksValue(uint32_t c) const {
    return !allows_missing_defaults_ && program_.defaults[c].expression == nullptr &&
           !is_supplied(c);
  }

  // Assignments.

  /// Stores a value that already has the type of column `c`.
  void Set(uint32_t c, const types::Value& value) {
    column(c) = value;
    assigned_[c] = true;
  }
  /// Works like Set() for a value that was stored before. If the column is generated, it is not
  /// computed for this row.
  void SetStored(uint32_t c, const types::Value& value) {
    Set(c, value);
    if (program_.table->columns[c].generated) not_computed_.push_back(c);
  }
  /// Evaluates `expression`, converts the result to the type of column `c` and stores it. A NULL
  /// for a NOT NULL column throws ER_BAD_NULL_ERROR (1048). As in MySQL, this is only a warning
  /// under IGNORE, or if `several_rows` is true and strict mode is off.
  void Assign(uint32_t c, Expression* expression, bool several_rows);
  /// Converts `value` from type `from` and stores it in column `c`, following the rules of
  /// Assign().
  void AssignValue(uint32_t c, const types::Value& value, const types::DataType& from,
                   bool several_rows);
  /// Works like AssignValue() for the value of another column, which a few types convert
  /// differently (see core/engine/types/column_conversion.h).
  void AssignColumnValue(uint32_t c, const types::Value& value, const types::DataType& from,
                         bool several_rows);
  /// Assigns the DEFAULT keyword to column `c`. If the column has no default, throws
  /// ER_NO_DEFAULT_FOR_FIELD (1364). Outside strict mode, each call adds it as a warning instead.
  void AssignDefault(uint32_t c);
  /// Assigns the time of the statement to the TIMESTAMP column `c`. The time is not converted to
  /// the session's time zone and back, which is ambiguous when daylight saving time ends.
  void AssignCurrentTimestamp(uint32_t c);
  /// Returns the value that replaces NULL in the NOT NULL column `c`, such as 0 or ''. For an ENUM,
  /// this is the error value with index 0.
  types::Value EmptyValue(uint32_t c);

  // The steps. RowPipeline determines their order.

  /// Sets the defaults that SetDefaults() skipped because they refer to other columns.
  void SetDependentDefaults();
  /// Sets the ON UPDATE columns that were not assigned, if the row differs from `old_row`.
  void SetOnUpdateValues(std::span<const types::Value> old_row);
  /// Applies the NOT NULL rules that set_nulls_allowed() deferred. See Assign() for `several_rows`.
  void CheckNulls(bool several_rows);
  /// Computes the generated columns whose inputs were assigned since the last call.
  void ComputeGenerated();
  /// Computes the generated columns that depend on the session, even if their inputs are unchanged.
  void ComputeSessionDependent();
  /// Reports the omitted columns that have no default, once per statement, as AssignDefault() does.
  /// Through a view, the error is ER_NO_DEFAULT_FOR_VIEW_FIELD (1423).
  void ReportMissingDefaults();
  /// Computes the values of the partitioning expressions.
  void ComputePartitioning();
  /// Evaluates the WITH CHECK OPTION conditions and CHECK constraints, and returns true if the row
  /// satisfies them. Otherwise throws ER_CHECK_CONSTRAINT_VIOLATED (3819) or ER_VIEW_CHECK_FAILED
  /// (1369). Under IGNORE, adds a warning and returns false instead.
  bool Check();
  /// Returns true if `other` satisfies RowProgram::view_filters. The builder's row is preserved.
  bool ViewShows(std::span<const types::Value> other);

 private:
  void Compute(const RowProgram::Computed& computed);
  /// Returns the default of column `c`, under the rules of AssignDefault().
  types::Value DefaultValue(uint32_t c);
  /// Returns the value that column `c` of a new row has before it is assigned or computed.
  types::Value InitialValue(uint32_t c);
  /// Returns the value to store when NULL is assigned to column `c`, under the rules of Assign().
  types::Value NullFor(uint32_t c, bool several_rows);
  /// Returns the value for a column that the statement omits. A missing default is left for
  /// ReportMissingDefaults().
  types::Value OmittedValue(uint32_t c);
  /// Reports that column `c` has no default, as AssignDefault() describes. If that is only a
  /// warning, returns a substitute value. `view` is the view to name in the error, or null.
  types::Value MissingDefault(uint32_t c, const catalog::ViewDef* view);

  const RowProgram& program_;
  Execution& execution_;
  bool ignore_;
  bool several_rows_ = false;
  uint64_t row_number_ = 0;
  bool is_new_row_ = false;
  bool nulls_allowed_ = false;
  bool allows_missing_defaults_ = false;
  bool skips_session_dependent_checks_ = false;
  const std::vector<bool>* supplied_ = nullptr;
  /// By ordinal, true if the column was assigned since the last ComputeGenerated().
  std::vector<bool> assigned_;
  std::vector<uint32_t> not_computed_;  // The generated columns passed to SetStored().
  /// The columns passed to ExpectFromTriggers().
  std::vector<uint32_t> expected_;
  std::vector<uint32_t> missing_defaults_;  // The columns for ReportMissingDefaults().
  bool auto_increment_assigned_ = false;
  types::RowBatch batch_;
  std::vector<types::Value> row_;
  Arena arena_, default_arena_;
  EvalContext context_;
  types::StoreContext store_;
  std::vector<types::Value> default_values_;
  std::vector<bool> default_known_;
  /// The columns that have had a NULL warning. If empty, every NULL produces one.
  std::vector<bool> null_warned_;
};

}  // namespace sixfold::exec

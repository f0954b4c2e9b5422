// Inserts rows into one table on behalf of INSERT, REPLACE and LOAD DATA.
#pragma once

#include <memory>
#include <vector>

#include "core/exec/dml/pipeline/row_program.h"
#include "core/exec/dml/pipeline/trigger_calls.h"
#include "core/exec/plan_names.h"
#include "core/exec/result_sink.h"

namespace sixfold::txn {
class TableWriter;
struct WriteResult;
}  // namespace sixfold::txn

namespace sixfold::exec {

/// The part of a plan that describes the table to insert into and how duplicate keys are handled.
struct InsertTarget {
  catalog::TablePtr table;
  RowProgram* program = nullptr;
  bool replace = false;
  bool ignore = false;
  bool values_read_columns = false;  // True if a value refers to a column, as in VALUES (1, a + 1).
  /// False if the target is a view that omits the AUTO_INCREMENT column. Generated values then do
  /// not affect LAST_INSERT_ID().
  bool shows_auto_increment = true;
  uint32_t values_functions = 0;  // The number of VALUES(column) calls in ON DUPLICATE KEY UPDATE.
  std::vector<bool> assigned;     // For each column, true if the statement supplies a value.
  /// The ordinals of the stores (partitions or subpartitions) that a PARTITION clause selects.
  /// Empty means all.
  std::vector<uint32_t> stores;
  struct Update {
    uint32_t column = 0;
    Expression* value = nullptr;  // Null stands for DEFAULT.
  };
  std::vector<Update> updates;  // The assignments of ON DUPLICATE KEY UPDATE.
};

/// One execution of an inserting statement. For each row, call BeginRow(), assign the column values
/// through row_builder(), and call WriteRow(). Call Finish() after the last row.
class InsertRun {
 public:
  InsertRun(const InsertTarget& target, Execution& execution);
  ~InsertRun();

  RowBuilder& row_builder() { return row_builder_; }
  /// Sets the number of rows that the statement will insert, or 0 if it is unknown. This determines
  /// how many AUTO_INCREMENT values are reserved at a time.
  void ExpectRows(uint64_t rows) { expected_rows_ = rows; }
  /// Starts a new row and fills in the defaults of the columns that the statement omits.
  void BeginRow();
  /// Completes the current row, runs its triggers and inserts it, handling a duplicate key as the
  /// statement specifies. Throws SqlError on failure. Under IGNORE, a row that violates a
  /// constraint is skipped with a warning.
  void WriteRow();
  /// Updates LAST_INSERT_ID() and returns the row counts. The result has a "Records: ..." message
  /// if `with_info` is true, or if there are warnings and sql_warnings is enabled.
  StatementResult Finish(bool with_info);

 private:
  void PrepareTriggers();
  void RunBeforeInsert();
  void AssignAutoIncrement();
  uint64_t NextAutoIncrement();
  void ReserveAutoIncrementValues();
  /// Lets the next row use the AUTO_INCREMENT value that was generated for the current row.
  void ReleaseGeneratedValue();
  /// Gives the unused reserved AUTO_INCREMENT values back to the table, in the cases where MySQL
  /// does.
  void ReturnUnusedValues();
  void SkipReservedValuesThrough(uint64_t value);
  void CountInserted();
  void Replace(const txn::WriteResult& conflict);
  void UpdateExisting(const txn::WriteResult& conflict);
  /// Skips the current row with a warning that it is a duplicate in the index with ordinal `index`.
  void Skip(int index);

  const InsertTarget& target_;
  SessionContext& session_;
  RowBuilder row_builder_;
  std::unique_ptr<txn::TableWriter> writer_;
  TriggerCalls triggers_;
  /// The omitted columns that have no default but are set by a BEFORE INSERT trigger.
  std::vector<uint32_t> set_by_triggers_;
  /// For each column, true if the statement or a BEFORE INSERT trigger supplies a value.
  std::vector<bool> has_value_;
  uint64_t rows_ = 0, inserted_ = 0, replaced_ = 0, updated_ = 0, unchanged_ = 0;
  uint64_t expected_rows_ = 1;
  /// The next reserved AUTO_INCREMENT value, the number of reserved values left, and the minimum
  /// size of the next reservation.
  uint64_t reserved_next_ = 0, reserved_left_ = 0, reserve_size_ = 1;
  uint64_t first_reserving_row_ = 0;
  /// The candidates for the insert id that the client receives: the first generated AUTO_INCREMENT
  /// value, the last explicit one, and that of the last row updated by ON DUPLICATE KEY UPDATE.
  uint64_t first_generated_ = 0, explicit_value_ = 0, updated_value_ = 0;
  /// The AUTO_INCREMENT value generated for this row, or 0 if there is none.
  uint64_t generated_ = 0;
  /// The explicit AUTO_INCREMENT value of this row, or 0 if it has none or it is negative.
  uint64_t supplied_value_ = 0;
  bool forced_ = false;  // True if the generated values start at the session's insert_id.
  /// True if the table numbers rows per group (see core/txn/table/grouped_auto_increment.h).
  const bool grouped_auto_increment_;
  uint64_t last_insert_id_before_ = 0;
  uint64_t increment_ = 1, offset_ = 1;
};

}  // namespace sixfold::exec

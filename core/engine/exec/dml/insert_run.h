// Inserts rows into one table on behalf of INSERT, REPLACE, LOAD DATA and
// CREATE TABLE ... SELECT.
#pragma once

#include <vector>

#include "core/engine/exec/dml/pipeline/row_pipeline.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/exec/result_sink.h"

namespace sixfold::exec {

/// The part of a plan that describes the table to insert into and how duplicate keys are handled.
struct InsertTarget {
  catalog::TablePtr table;
  RowProgram* program = nullptr;  // Null if the rows come from a StandaloneBuilder.
  bool replace = false;
  bool ignore = false;
  bool from_query = false;           // True for INSERT ... SELECT and REPLACE ... SELECT.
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
  /// `row_builder` builds rows of the target's table. `expected_rows` is the number of rows that
  /// the statement will insert, or 0 if it is unknown.
  InsertRun(const InsertTarget& target, RowBuilder& row_builder, uint64_t expected_rows);
  /// Gives back the unused AUTO_INCREMENT values where MySQL does, also after an error.
  ~InsertRun();

  RowBuilder& row_builder() { return row_builder_; }
  /// Returns the number of existing rows that REPLACE has deleted.
  uint64_t deleted() const { return pipeline_.counts().deleted; }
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
  void ExpectValuesFromTriggers();
  /// Runs ON DUPLICATE KEY UPDATE on the row that the new row conflicts with.
  void UpdateExisting(txn::WriteResult conflict);
  /// Remembers the AUTO_INCREMENT value of the current row for InsertId().
  void RecordLastValue();
  /// Returns the insert id that the client receives.
  uint64_t InsertId();

  const InsertTarget& target_;
  SessionContext& session_;
  RowBuilder& row_builder_;
  RowPipeline pipeline_;
  const uint64_t expected_rows_;
  uint64_t rows_ = 0;
  bool writing_ = false;     // True during WriteRow(), and after it has thrown.
  uint64_t unchanged_ = 0;   // The rows that REPLACE or ON DUPLICATE KEY UPDATE left as they were.
  uint64_t last_value_ = 0;  // The AUTO_INCREMENT value of the last row, even if it was skipped.
};

}  // namespace sixfold::exec

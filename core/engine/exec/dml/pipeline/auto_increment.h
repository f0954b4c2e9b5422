// The AUTO_INCREMENT step of the row pipeline.
#pragma once

#include <cstdint>
#include <span>

#include "core/engine/exec/dml/pipeline/row_program.h"

namespace sixfold::exec {

/// Generates the AUTO_INCREMENT values of one statement, and keeps the table's counter ahead of
/// explicit values. All calls do nothing if the table has no AUTO_INCREMENT column.
class AutoIncrement {
 public:
  /// `table` must outlive this object.
  AutoIncrement(SessionContext& session, const catalog::TablePtr& table)
      : session_(session), table_(table), column_(table->AutoIncrementColumn()) {}

  /// Sets the number of rows that the statement will insert, or 0 if it is unknown. This determines
  /// how many values are reserved at a time.
  void ExpectRows(uint64_t rows) { expected_rows_ = rows; }
  /// Declares that the statement is an INSERT ... SELECT. See RecordRejectedInsert().
  void set_from_query(bool from_query) { from_query_ = from_query; }
  /// Declares that the statement replaces conflicting rows. See RecordRejectedInsert().
  void set_replaces(bool replaces) { replaces_ = replaces; }

  /// Puts 0 in the column of a new row that has NULL there. Triggers and checks see this value.
  void SetPlaceholder(RowBuilder& row);
  /// Generates a value for a new row, unless it has an explicit one.
  void Assign(RowBuilder& row);
  /// Puts 0 in the column if an update has set it to NULL.
  void ReplaceNullWithZero(RowBuilder& row) const;

  /// Records that the current row was inserted, and advances the counter past an explicit value.
  void RecordInsert();
  /// Records that the table did not accept the current row. As in MySQL, an explicit value advances
  /// the counter only if the row is a `duplicate`, in a partitioned table, in INSERT ... SELECT
  /// or in REPLACE.
  void RecordRejectedInsert(bool duplicate);
  /// Advances the counter past a value that an update has assigned.
  void RecordUpdate(std::span<const types::Value> old_row, std::span<const types::Value> new_row);
  /// Lets the next row use the values that the current row generated or skipped.
  void RestoreNextValue();
  /// Gives the unused reserved values back to the table's counter. MySQL does this for MyISAM and
  /// partitioned tables; other InnoDB tables are left with a gap.
  void ReturnUnusedValues();

  /// Returns true if the current row has reached Assign().
  bool assigned() const { return assigned_; }
  /// Returns the value generated for the current row, or 0 if there is none.
  uint64_t generated() const { return generated_; }
  /// Returns true if the first part of `index` holds a value generated for the current row.
  bool GeneratedKeyOf(const catalog::IndexDef& index) const;
  /// Returns the first generated value of an inserted row, or 0 if there is none.
  uint64_t first_generated() const { return first_generated_; }
  /// Returns the value of the column in `row` as an insert id: 0 for NULL, and the two's complement
  /// of a negative value.
  uint64_t ValueIn(RowBuilder& row) const;

 private:
  void Generate(RowBuilder& row);
  uint64_t NextValue(RowBuilder& row);
  /// Reserves more values and returns the first.
  uint64_t Reserve();
  void SkipReservedValuesThrough(uint64_t value);
  const catalog::ColumnDef& definition() const { return table_->columns[column_]; }

  SessionContext& session_;
  const catalog::TablePtr& table_;
  const int column_;  // The ordinal of the column, or -1.
  uint64_t expected_rows_ = 1;
  /// The session's auto_increment_increment and auto_increment_offset, or 0 until they are needed.
  uint64_t increment_ = 0, offset_ = 0;
  bool from_query_ = false;
  bool replaces_ = false;
  /// The value after the last one that the statement used, or 0 until it generates one. It is
  /// available only if it does not exceed `last_reserved_`.
  uint64_t next_ = 0;
  uint64_t last_reserved_ = 0;
  uint64_t reservations_ = 0;
  /// The size of the last reservation minus the attempts to insert a row since. If explicit values
  /// have used up the reservation, InnoDB makes the next one this large.
  uint64_t rows_to_cover_ = 0;
  bool forced_ = false;  // True if the generated values start at the session's insert_id.
  /// True if the table numbers rows per group (see core/engine/txn/table/grouped_auto_increment.h).
  bool grouped_ = false;
  uint64_t first_generated_ = 0;

  // The current row.
  bool has_placeholder_ = false;
  bool assigned_ = false;
  uint64_t next_before_row_ = 0;
  uint64_t generated_ = 0;
  uint64_t supplied_ = 0;  // The explicit value, or 0 if there is none or it is negative.
};

}  // namespace sixfold::exec

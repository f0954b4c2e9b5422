// The AUTO_INCREMENT step of the row pipeline.
#pragma once

#include <cstdint>
#include <span>

#include "core/exec/dml/pipeline/row_program.h"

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

  /// Puts 0 in the column of a new row that has NULL there. Triggers and checks see this value.
  void SetPlaceholder(RowBuilder& row);
  /// Generates a value for a new row, unless it has an explicit one.
  void Assign(RowBuilder& row);
  /// Puts 0 in the column if an update has set it to NULL.
  void ReplaceNullWithZero(RowBuilder& row) const;

  /// Records that the current row was inserted. An explicit value advances the counter only here,
  /// so that a rejected row does not affect it.
  void RecordInsert();
  /// Advances the counter past a value that an update has assigned.
  void RecordUpdate(std::span<const types::Value> old_row, std::span<const types::Value> new_row);
  /// Lets the next row use the value that was generated for the current row.
  void ReleaseGeneratedValue();
  /// Gives the unused reserved values back to the table's counter. MySQL does this for MyISAM and
  /// partitioned tables; other InnoDB tables are left with a gap.
  void ReturnUnusedValues();

  /// Returns the value generated for the current row, or 0 if there is none.
  uint64_t generated() const { return generated_; }
  /// Returns true if the first part of `index` holds a value generated for the current row.
  bool GeneratedKeyOf(const catalog::IndexDef& index) const;
  /// Returns the first generated value of an inserted row, or 0 if there is none.
  uint64_t first_generated() const { return first_generated_; }
  /// Returns the value of the column in `row`, or 0 if it is NULL or negative.
  uint64_t ValueIn(RowBuilder& row) const;

 private:
  void Generate(RowBuilder& row);
  uint64_t NextValue(RowBuilder& row);
  void Reserve(uint64_t row_number);
  void SkipReservedValuesThrough(uint64_t value);
  const catalog::ColumnDef& definition() const { return table_->columns[column_]; }

  SessionContext& session_;
  const catalog::TablePtr& table_;
  const int column_;  // The ordinal of the column, or -1.
  uint64_t expected_rows_ = 1;
  /// The session's auto_increment_increment and auto_increment_offset, or 0 until they are needed.
  uint64_t increment_ = 0, offset_ = 0;
  /// The next reserved value, the number of reserved values left, and the minimum size of the next
  /// reservation.
  uint64_t reserved_next_ = 0, reserved_left_ = 0, reserve_size_ = 1;
  uint64_t first_reserving_row_ = 0;
  bool forced_ = false;  // True if the generated values start at the session's insert_id.
  /// True if the table numbers rows per group (see core/txn/table/grouped_auto_increment.h).
  bool grouped_ = false;
  uint64_t first_generated_ = 0;

  // The current row.
  bool has_placeholder_ = false;
  uint64_t generated_ = 0;
  uint64_t supplied_ = 0;  // The explicit value, or 0 if there is none or it is negative.
};

}  // namespace sixfold::exec

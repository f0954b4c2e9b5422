#include "core/exec/dml/pipeline/auto_increment.h"

#include <algorithm>

#include "core/plan/session_context.h"
#include "core/txn/transaction.h"
#include "core/types/compare_values.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"
#include "core/types/numeric/integer_range.h"
#include "core/types/sql_mode.h"

namespace sixfold::exec {

using types::Value;

namespace {

/// Returns the position of the counter that an explicit value takes, or 0 if it takes none.
uint64_t CounterValueOf(const Value& value) {
  const bool negative = value.kind() == types::ValueKind::kInt && value.int_value() < 0;
  return negative || value.is_null() ? 0 : ToCount(value);
}

}  // namespace

void AutoIncrement::SetPlaceholder(RowBuilder& row) {
  generated_ = supplied_ = 0;
  has_placeholder_ = column_ >= 0 && row.column(column_).is_null();
  if (has_placeholder_) row.column(column_) = row.EmptyValue(column_);
}

void AutoIncrement::ReplaceNullWithZero(RowBuilder& row) const {
  if (column_ >= 0 && row.column(column_).is_null() && !definition().type.nullable)
    row.Set(column_, row.EmptyValue(column_));
}

void AutoIncrement::Assign(RowBuilder& row) {
  if (column_ < 0) return;
  Value& value = row.column(column_);
  if (has_placeholder_ && !IsTrue(value)) value = Value::Null();
  const bool zero_generates =
      (session_.sql_mode() & types::kSqlModeNoAutoValueOnZero) == 0 || !row.is_supplied(column_);
  if (value.is_null() || (!IsTrue(value) && zero_generates)) return Generate(row);
  supplied_ = CounterValueOf(value);
}

void AutoIncrement::Generate(RowBuilder& row) {
  const types::DataType& type = definition().type;
  const uint64_t number = NextValue(row);
  if (number == UINT64_MAX) throw MakeError(ErrorCode::kAutoincReadFailed);
  const uint64_t largest = types::RangeOf(type).high;
  if (offset_ <= increment_ && offset_ > largest)  // Even the first value is out of range.
    throw MakeError(ErrorCode::kWarnDataOutOfRange, definition().name, row.row_number());
  // Once the range is exhausted, the largest value is reused, which a unique key rejects.
  generated_ = std::min(number, largest);
  if (row.column(column_).is_null() && type.nullable) return;  // The value is still consumed.
  if (!type.IsInteger()) return row.Set(column_, Value::Double(static_cast<double>(generated_)));
  const Value value =
      type.is_unsigned ? Value::Uint(generated_) : Value::Int(static_cast<int64_t>(generated_));
  row.AssignValue(column_, value, type, false);
}

uint64_t AutoIncrement::NextValue(RowBuilder& row) {
  if (increment_ == 0) {
    increment_ = std::max<uint64_t>(1, session_.UnsignedVariable("auto_increment_increment"));
    offset_ = std::max<uint64_t>(1, session_.UnsignedVariable("auto_increment_offset"));
    grouped_ = table_->GroupedAutoIncrement().has_value();
  }
  if (grouped_)
    return session_.transaction().NextAutoIncrementInGroup(table_, row.Row(), increment_, offset_);
  if (reserved_left_ == 0) Reserve(row.row_number());
  const uint64_t value = reserved_next_;
  if (forced_) session_.transaction().AdvanceAutoIncrement(*table_, value);
  reserved_left_--;
  reserved_next_ += increment_;
  return value;
}

void AutoIncrement::Reserve(uint64_t row_number) {
  const uint64_t wanted = reserved_next_ == 0 ? session_.UnsignedVariable("insert_id") : 0;
  if (wanted != 0) {
    reserved_next_ = wanted;
    reserved_left_ = UINT64_MAX;
    forced_ = true;
    return;
  }
  // InnoDB reserves as many values as the statement has rows, even if some of those rows have
  // already been written.
  if (first_reserving_row_ == 0) first_reserving_row_ = row_number;
  const uint64_t known =
      expected_rows_ >= row_number ? expected_rows_ - (row_number - first_reserving_row_) : 0;
  const uint64_t count = std::max(known, reserve_size_);
  reserved_next_ = session_.transaction().ReserveAutoIncrement(*table_, count, increment_, offset_);
  reserved_left_ = count;
  if (known == 0) reserve_size_ = std::min<uint64_t>(reserve_size_ * 2, 65'535);
}

void AutoIncrement::RecordInsert() {
  if (first_generated_ == 0) first_generated_ = generated_;
  if (supplied_ == 0) return;
  SkipReservedValuesThrough(supplied_);
  session_.transaction().AdvanceAutoIncrement(*table_, supplied_);
}

void AutoIncrement::RecordUpdate(std::span<const Value> old_row, std::span<const Value> new_row) {
  if (column_ < 0) return;
  const uint64_t value = CounterValueOf(new_row[column_]);
  if (value != 0 && value != CounterValueOf(old_row[column_]))
    session_.transaction().AdvanceAutoIncrement(*table_, value);
}

/// Discards the reserved values up to and including an explicit `value`. With VALUES (NULL), (7),
/// (NULL), the last row gets 8.
void AutoIncrement::SkipReservedValuesThrough(uint64_t value) {
  if (reserved_left_ == 0 || value < reserved_next_) return;
  const uint64_t skipped = std::min(reserved_left_, (value - reserved_next_) / increment_ + 1);
  reserved_left_ -= skipped;
  reserved_next_ += skipped * increment_;
}

void AutoIncrement::ReleaseGeneratedValue() {
  if (generated_ == 0) return;
  generated_ = 0;
  if (grouped_) return;
  reserved_next_ -= increment_;
  reserved_left_++;
}

void AutoIncrement::ReturnUnusedValues() {
  if (reserved_left_ == 0 || forced_) return;
  if (table_->engine == "InnoDB" && !table_->partitioning.active()) return;
  session_.transaction().ReturnAutoIncrement(*table_, reserved_next_,
                                             reserved_next_ + (reserved_left_ - 1) * increment_);
  reserved_left_ = 0;
}

uint64_t AutoIncrement::ValueIn(RowBuilder& row) const {
  return column_ < 0 ? 0 : CounterValueOf(row.column(column_));
}

bool AutoIncrement::GeneratedKeyOf(const catalog::IndexDef& index) const {
  return generated_ != 0 && !index.parts.empty() &&
         static_cast<int>(index.parts[0].column) == column_;
}

}  // namespace sixfold::exec

#include "core/engine/exec/dml/pipeline/auto_increment.h"

#include <algorithm>

#include "core/engine/plan/session_context.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/integer_range.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::exec {

using types::Value;

namespace {

/// Returns the position of the counter that an explicit value takes, or 0 if it takes none.
uint64_t CounterValueOf(const Value& value) {
  const bool negative = value.kind() == types::ValueKind::kInt && value.int_value() < 0;
  return negative || value.is_null() ? 0 : ToCount(value);
}

uint64_t SaturatedSum(uint64_t a, uint64_t b) { return a + std::min(b, UINT64_MAX - a); }

}  // namespace

void AutoIncrement::SetPlaceholder(RowBuilder& row) {
  generated_ = supplied_ = 0;
  assigned_ = false;
  next_before_row_ = next_;
  has_placeholder_ = column_ >= 0 && row.column(column_).is_null();
  if (has_placeholder_) row.column(column_) = row.EmptyValue(column_);
}

void AutoIncrement::ReplaceNullWithZero(RowBuilder& row) const {
  if (column_ >= 0 && row.column(column_).is_null() && !definition().type.nullable)
    row.Set(column_, row.EmptyValue(column_));
}

void AutoIncrement::Assign(RowBuilder& row) {
  if (column_ < 0) return;
  assigned_ = true;
  Value& value = row.column(column_);
  if (has_placeholder_ && !IsTrue(value)) value = Value::Null();
  const bool zero_generates =
      (session_.sql_mode() & types::kSqlModeNoAutoValueOnZero) == 0 || !row.is_supplied(column_);
  if (value.is_null() || (!IsTrue(value) && zero_generates)) return Generate(row);
  supplied_ = CounterValueOf(value);
  SkipReservedValuesThrough(supplied_);
}

void AutoIncrement::Generate(RowBuilder& row) {
  const types::DataType& type = definition().type;
  const uint64_t largest = types::RangeOf(type).high;
  if (next_ > largest) throw MakeError(ErrorCode::kAutoincReadFailed);
  uint64_t number = NextValue(row);
  if (number == UINT64_MAX) throw MakeError(ErrorCode::kAutoincReadFailed);
  if (offset_ <= increment_ && offset_ > largest)  // Even the first value is out of range.
    throw MakeError(ErrorCode::kWarnDataOutOfRange, definition().name, row.row_number());
  // Once the range is exhausted, the last value of the sequence is reused, which a unique key
  // rejects. If that is not the largest value of the type, or if the table is partitioned, the
  // value is first reported as out of range.
  const uint64_t last = offset_ > increment_ ? largest : largest - (largest - offset_) % increment_;
  if (last == largest && !table_->partitioning.active()) number = std::min(number, largest);
  const uint64_t stored = number > largest ? last : number;
  // A NULL in a nullable column stays, but still consumes the value.
  if (!row.column(column_).is_null() || !type.nullable) {
    const types::DataType number_type{.id = types::TypeId::kBigInt, .is_unsigned = true};
    row.AssignValue(column_, Value::Uint(number), number_type, false);
    if (stored != number) row.AssignValue(column_, Value::Uint(stored), number_type, false);
  }
  generated_ = stored;
  if (!grouped_) next_ = SaturatedSum(generated_, increment_);
}

uint64_t AutoIncrement::NextValue(RowBuilder& row) {
  if (increment_ == 0) {
    increment_ = std::max<uint64_t>(1, session_.UnsignedVariable("auto_increment_increment"));
    offset_ = std::max<uint64_t>(1, session_.UnsignedVariable("auto_increment_offset"));
    grouped_ = table_->GroupedAutoIncrement().has_value();
  }
  if (grouped_)
    return session_.transaction().NextAutoIncrementInGroup(table_, row.Row(), increment_, offset_);
  const uint64_t value = next_ != 0 && next_ <= last_reserved_ ? next_ : Reserve();
  if (forced_) session_.transaction().AdvanceAutoIncrement(*table_, value);
  return value;
}

uint64_t AutoIncrement::Reserve() {
  const uint64_t wanted = reservations_ == 0 ? session_.UnsignedVariable("insert_id") : 0;
  if (wanted != 0) {
    last_reserved_ = UINT64_MAX;
    forced_ = true;
    return wanted;
  }
  // The first reservation covers all rows of the statement, even those already written. If the
  // number of rows is unknown, each reservation is twice as large as the one before.
  uint64_t count = reservations_ < 16 ? uint64_t{1} << reservations_ : 65'535;
  if (reservations_ == 0 && expected_rows_ != 0) count = expected_rows_;
  if (rows_to_cover_ != 0 && !table_->partitioning.active()) count = rows_to_cover_;
  rows_to_cover_ = count;
  reservations_++;
  const uint64_t first =
      session_.transaction().ReserveAutoIncrement(*table_, count, increment_, offset_);
  last_reserved_ = SaturatedSum(first, (count - 1) * increment_);
  // Close to the end of the range, InnoDB's counter jumps to the largest value.
  const uint64_t largest = types::RangeOf(definition().type).high;
  if (SaturatedSum(last_reserved_, increment_ + offset_) >= largest && table_->engine == "InnoDB" &&
      !table_->partitioning.active()) {
    session_.transaction().AdvanceAutoIncrement(*table_, largest - 1);
  }
  return first;
}

void AutoIncrement::RecordInsert() {
  if (first_generated_ == 0) first_generated_ = generated_;
  generated_ = 0;  // The value is used, even if an AFTER trigger fails.
  next_before_row_ = next_;
  if (rows_to_cover_ != 0) rows_to_cover_--;
  if (supplied_ != 0) session_.transaction().AdvanceAutoIncrement(*table_, supplied_);
}

void AutoIncrement::RecordRejectedInsert(bool duplicate) {
  if (rows_to_cover_ != 0) rows_to_cover_--;
  const bool advances =
      table_->partitioning.active() || ((from_query_ || replaces_) && table_->engine == "InnoDB");
  if (duplicate && advances && supplied_ != 0)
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
  if (next_ == 0 || value < next_) return;
  next_ = SaturatedSum(value - (value - next_) % increment_, increment_);
}

void AutoIncrement::RestoreNextValue() {
  if (!grouped_) next_ = generated_ != 0 ? generated_ : next_before_row_;
}

void AutoIncrement::ReturnUnusedValues() {
  if (next_ == 0 || next_ > last_reserved_ || forced_) return;
  if (table_->engine == "InnoDB" && !table_->partitioning.active()) return;
  session_.transaction().ReturnAutoIncrement(*table_, next_, last_reserved_);
  last_reserved_ = 0;
}

uint64_t AutoIncrement::ValueIn(RowBuilder& row) const {
  if (column_ < 0) return 0;
  const Value& value = row.column(column_);
  return value.kind() == types::ValueKind::kInt ? static_cast<uint64_t>(value.int_value())
                                                : CounterValueOf(value);
}

bool AutoIncrement::GeneratedKeyOf(const catalog::IndexDef& index) const {
  return generated_ != 0 && !index.parts.empty() &&
         static_cast<int>(index.parts[0].column) == column_;
}

}  // namespace sixfold::exec

#include "core/exec/dml/insert_run.h"

#include "core/plan/session_context.h"
#include "core/txn/table/table_reader.h"
#include "core/txn/table/table_writer.h"
#include "core/types/compare_values.h"
#include "core/types/error/diagnostics.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"
#include "core/types/numeric/decimal.h"
#include "core/types/numeric/integer_range.h"
#include "core/types/sql_mode.h"

namespace sixfold::exec {

using types::Value;

InsertRun::InsertRun(const InsertTarget& target, Execution& execution)
    : target_(target),
      session_(execution.session()),
      row_builder_(*target.program, execution, target.ignore),
      writer_(session_.transaction().NewWriter(target.table)),
      triggers_(session_, *target.table),
      grouped_auto_increment_(target.table->GroupedAutoIncrement().has_value()),
      last_insert_id_before_(session_.last_insert_id()) {
  if (!target.stores.empty()) writer_->SelectStores(target.stores);
  writer_->set_foreign_key_checks(session_.UnsignedVariable("foreign_key_checks") != 0);
  writer_->set_changes_duplicates(target.replace || !target.updates.empty());
  for (uint32_t i = 0; i < target.values_functions; i++) {
    session_.diagnostics().Warn(
        ErrorCode::kWarnDeprecatedSyntax, "VALUES function",
        "an alias (INSERT INTO ... VALUES (...) AS alias) and replace VALUES(col) in the ON "
        "DUPLICATE KEY UPDATE clause with alias.col");
  }
  if (triggers_.any()) PrepareTriggers();
  row_builder_.WarnOfNullsOnce();
  if (target.program->auto_increment >= 0) {
    increment_ = std::max<uint64_t>(1, session_.UnsignedVariable("auto_increment_increment"));
    offset_ = std::max<uint64_t>(1, session_.UnsignedVariable("auto_increment_offset"));
  }
}

InsertRun::~InsertRun() = default;

void InsertRun::PrepareTriggers() {
  has_value_ = target_.assigned;
  for (uint32_t c = 0; c < has_value_.size(); ++c) {
    if (has_value_[c] || target_.program->defaults[c].expression != nullptr) continue;
    if (!triggers_.Sets(catalog::TriggerEvent::kInsert, c)) continue;
    has_value_[c] = true;
    set_by_triggers_.push_back(c);
  }
  row_builder_.ExpectFromTriggers(set_by_triggers_);
  if (triggers_.HasBefore(catalog::TriggerEvent::kInsert)) row_builder_.AllowNulls();
}

void InsertRun::BeginRow() {
  rows_++;
  // With STRICT_TRANS_TABLES alone, MySQL adjusts invalid values after the first row of a
  // nontransactional table, because it cannot roll back the rows it has written.
  if (rows_ == 2 && target_.table->engine != "InnoDB" &&
      (session_.sql_mode() & types::kSqlModeStrictAllTables) == 0) {
    row_builder_.DisableStrictMode();
  }
  row_builder_.NextRow(rows_);
  row_builder_.SetDefaults(triggers_.any() ? has_value_ : target_.assigned,
                           target_.values_read_columns);
  for (const uint32_t c : set_by_triggers_) row_builder_.column(c) = Value::Null();
}

/// Runs the BEFORE INSERT triggers. They see 0 in an AUTO_INCREMENT column whose value has not been
/// generated yet.
void InsertRun::RunBeforeInsert() {
  const int ordinal = target_.program->auto_increment;
  const bool generates =
      ordinal >= 0 && row_builder_.column(static_cast<uint32_t>(ordinal)).is_null();
  if (generates) {
    const auto column = static_cast<uint32_t>(ordinal);
    row_builder_.AssignValue(column, Value::Int(0), target_.table->columns[column].type, false);
  }
  row_builder_.ComputeGenerated();
  triggers_.Before(catalog::TriggerEvent::kInsert, {}, row_builder_,
                   rows_ > 1 || expected_rows_ != 1);
  if (!generates) return;
  Value& number = row_builder_.column(static_cast<uint32_t>(ordinal));
  if (!IsTrue(number)) number = Value::Null();
}

void InsertRun::ReserveAutoIncrementValues() {
  const uint64_t wanted = reserved_next_ == 0 ? session_.UnsignedVariable("insert_id") : 0;
  if (wanted != 0) {
    reserved_next_ = wanted;
    reserved_left_ = UINT64_MAX;
    forced_ = true;
    return;
  }
  // InnoDB reserves as many values as the statement has rows, even if some of those rows have
  // already been written.
  if (first_reserving_row_ == 0) first_reserving_row_ = rows_;
  const uint64_t known =
      expected_rows_ >= rows_ ? expected_rows_ - (rows_ - first_reserving_row_) : 0;
  const uint64_t count = std::max(known, reserve_size_);
  reserved_next_ =
      session_.transaction().ReserveAutoIncrement(*target_.table, count, increment_, offset_);
  reserved_left_ = count;
  if (known == 0) reserve_size_ = std::min<uint64_t>(reserve_size_ * 2, 65'535);
}

uint64_t InsertRun::NextAutoIncrement() {
  if (grouped_auto_increment_)
    return session_.transaction().NextAutoIncrementInGroup(target_.table, row_builder_.Row(),
                                                           increment_, offset_);
  if (reserved_left_ == 0) ReserveAutoIncrementValues();
  const uint64_t value = reserved_next_;
  if (forced_) session_.transaction().AdvanceAutoIncrement(*target_.table, value);
  reserved_left_--;
  reserved_next_ += increment_;
  return value;
}

/// Releases the value generated for the current row, so that the next row uses it.
void InsertRun::ReleaseGeneratedValue() {
  if (generated_ == 0) return;
  generated_ = 0;
  if (grouped_auto_increment_) return;
  reserved_next_ -= increment_;
  reserved_left_++;
}

/// Returns the unused reserved values to the table's counter. MySQL does this for MyISAM and
/// partitioned tables; other InnoDB tables are left with a gap.
void InsertRun::ReturnUnusedValues() {
  if (reserved_left_ == 0 || forced_) return;
  if (target_.table->engine == "InnoDB" && !target_.table->partitioning.active()) return;
  session_.transaction().ReturnAutoIncrement(*target_.table, reserved_next_,
                                             reserved_next_ + (reserved_left_ - 1) * increment_);
  reserved_left_ = 0;
}

/// Discards the reserved values up to and including an explicit `value`. With VALUES (NULL), (7),
/// (NULL), the last row gets 8.
void InsertRun::SkipReservedValuesThrough(uint64_t value) {
  if (reserved_left_ == 0 || value < reserved_next_) return;
  const uint64_t skipped = std::min(reserved_left_, (value - reserved_next_) / increment_ + 1);
  reserved_left_ -= skipped;
  reserved_next_ += skipped * increment_;
}

void InsertRun::AssignAutoIncrement() {
  generated_ = supplied_value_ = 0;
  const int ordinal = target_.program->auto_increment;
  if (ordinal < 0) return;
  const auto column = static_cast<uint32_t>(ordinal);
  const types::DataType& type = target_.table->columns[column].type;
  Value& value = row_builder_.column(column);
  const bool zero_generates = (session_.sql_mode() & types::kSqlModeNoAutoValueOnZero) == 0;
  const bool assigned = target_.assigned[column];
  const bool generate = value.is_null() || (!IsTrue(value) && (zero_generates || !assigned));
  if (generate) {
    const uint64_t number = NextAutoIncrement();
    if (number == UINT64_MAX) throw MakeError(ErrorCode::kAutoincReadFailed);
    const uint64_t largest = types::RangeOf(type).high;
    if (offset_ <= increment_ && offset_ > largest) {  // Even the first value is out of range.
      throw MakeError(ErrorCode::kWarnDataOutOfRange, target_.table->columns[column].name, rows_);
    }
    // Once the range is exhausted, the largest value is reused, which a unique key rejects.
    const uint64_t next = std::min(number, largest);
    if (value.is_null() && type.nullable) {
      // The column remains NULL, but a value is still consumed.
    } else if (type.IsInteger()) {
      row_builder_.AssignValue(
          column, type.is_unsigned ? Value::Uint(next) : Value::Int(static_cast<int64_t>(next)),
          type, false);
    } else {
      value = Value::Double(static_cast<double>(next));
    }
    generated_ = next;
    return;
  }
  const bool negative = value.kind() == types::ValueKind::kInt && value.int_value() < 0;
  if (negative) return;
  explicit_value_ = supplied_value_ = ToCount(value);
}

/// Accounts for an inserted row. An explicit AUTO_INCREMENT value advances the counter only here,
/// so that a rejected row does not affect it.
void InsertRun::CountInserted() {
  inserted_++;
  if (first_generated_ == 0 && target_.shows_auto_increment) first_generated_ = generated_;
  if (supplied_value_ == 0) return;
  SkipReservedValuesThrough(supplied_value_);
  session_.transaction().AdvanceAutoIncrement(*target_.table, supplied_value_);
}

void InsertRun::WriteRow() {
  row_builder_.SetDependentDefaults(target_.assigned);
  if (triggers_.HasBefore(catalog::TriggerEvent::kInsert)) RunBeforeInsert();
  AssignAutoIncrement();
  row_builder_.ComputeGenerated();
  if (!row_builder_.Check()) return;
  while (true) {
    const std::span<const Value> row = row_builder_.Row();
    txn::WriteResult result;
    if (!TryChange(target_.ignore, session_,
                   [&] { result = writer_->Insert(row, row_builder_.arena()); }))
      return ReleaseGeneratedValue();
    if (result.ok) {
      CountInserted();
      triggers_.After(catalog::TriggerEvent::kInsert, {}, row, row_builder_.arena());
      return;
    }
    if (!target_.updates.empty()) return UpdateExisting(result);
    if (target_.ignore && !target_.replace) return Skip(result.duplicate_index);
    if (!target_.replace) RaiseDuplicate(session_, *target_.table, result.duplicate_index, row);
    if (!triggers_.any() && SameRow(row, result.existing)) {
      unchanged_++;
      inserted_++;
      return;
    }
    Replace(result);
  }
}

void InsertRun::Skip(int index) {
  ReleaseGeneratedValue();
  session_.diagnostics().Add(types::Severity::kWarning, ErrorCode::kDupEntry,
                             DuplicateMessage(session_, *target_.table, index, row_builder_.Row()));
}

void InsertRun::Replace(const txn::WriteResult& conflict) {
  triggers_.BeforeDelete(conflict.existing, row_builder_.arena());
  writer_->Delete(conflict.existing, conflict.existing_row_id, row_builder_.arena());
  triggers_.After(catalog::TriggerEvent::kDelete, conflict.existing, {}, row_builder_.arena());
  replaced_++;
}

void InsertRun::UpdateExisting(const txn::WriteResult& conflict) {
  const std::span<const Value> existing = conflict.existing;
  const RowProgram& program = *target_.program;
  const std::vector<Value> inserted(row_builder_.Row().begin(), row_builder_.Row().end());
  for (uint32_t c = 0; c < program.width(); c++) {
    row_builder_.column(c) = existing[c];
    row_builder_.column(program.inserted_begin() + c) = inserted[c];
  }
  std::vector<bool> explicitly(program.width());
  for (const InsertTarget::Update& update : target_.updates) {
    explicitly[update.column] = true;
    if (update.value == nullptr) {
      row_builder_.column(update.column) = row_builder_.DefaultValue(update.column);
    } else {
      row_builder_.Assign(update.column, update.value, expected_rows_ > 1);
    }
  }
  const int ai = program.auto_increment;
  const auto zero_for_null = [&] {
    if (ai < 0 || !row_builder_.column(static_cast<uint32_t>(ai)).is_null()) return;
    row_builder_.column(static_cast<uint32_t>(ai)) =
        types::ImplicitDefault(program.table->columns[ai].type, nullptr);
  };
  zero_for_null();
  row_builder_.ComputeGenerated();
  if (ai >= 0) {
    updated_value_ = ToCount(row_builder_.column(static_cast<uint32_t>(ai)));
    if (updated_value_ != generated_) ReleaseGeneratedValue();
  }
  bool changed = !SameRow(row_builder_.Row(), existing);
  for (const RowProgram::Computed& on_update : program.on_update) {
    if (!changed || explicitly[on_update.column]) continue;
    row_builder_.Assign(on_update.column, on_update.expression, false);
  }
  if (triggers_.any()) {
    triggers_.Before(catalog::TriggerEvent::kUpdate, existing, row_builder_, false);
    row_builder_.CheckNulls(false);  // NULLs may have been allowed for a BEFORE INSERT trigger.
    zero_for_null();
    changed = !SameRow(row_builder_.Row(), existing);
  }
  if (!changed) {
    unchanged_++;
    triggers_.After(catalog::TriggerEvent::kUpdate, existing, row_builder_.Row(),
                    row_builder_.arena());
    return;
  }
  if (!row_builder_.Check()) return;
  const std::span<const Value> row = row_builder_.Row();
  const txn::WriteResult result =
      writer_->Update(existing, row, conflict.existing_row_id, row_builder_.arena());
  if (!result.ok) {
    if (!target_.ignore) RaiseDuplicate(session_, *target_.table, result.duplicate_index, row);
    return Skip(result.duplicate_index);
  }
  if (ai >= 0) session_.transaction().AdvanceAutoIncrement(*target_.table, updated_value_);
  updated_++;
  triggers_.After(catalog::TriggerEvent::kUpdate, existing, row, row_builder_.arena());
}

StatementResult InsertRun::Finish(bool with_info) {
  ReturnUnusedValues();
  StatementResult result;
  result.affected_rows = inserted_ + replaced_ + 2 * updated_;
  result.matched_rows = result.affected_rows + (target_.updates.empty() ? 0 : unchanged_);
  if (first_generated_ != 0) {
    session_.set_last_insert_id(first_generated_);
    result.insert_id = first_generated_;
  } else if (session_.last_insert_id() != last_insert_id_before_) {
    result.insert_id = session_.last_insert_id();
  } else if (updated_ > 0 && updated_value_ != 0) {
    result.insert_id = updated_value_;
  } else if (inserted_ > 0) {
    result.insert_id = explicit_value_;
  }
  const bool warned = session_.diagnostics().total() != 0;
  if (with_info || (warned && session_.UnsignedVariable("sql_warnings") != 0)) {
    const uint64_t duplicates = target_.ignore && !target_.replace && target_.updates.empty()
                                    ? rows_ - inserted_
                                    : replaced_ + updated_;
    result.info = fmt::format("Records: {}  Duplicates: {}  Warnings: {}", rows_, duplicates,
                              session_.diagnostics().total());
  }
  session_.diagnostics().set_row(1);
  return result;
}

}  // namespace sixfold::exec

#include "core/engine/exec/dml/pipeline/row_program.h"

#include <algorithm>

#include "core/engine/catalog/session_dependence.h"
#include "core/engine/plan/bind/state/scope_tables.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/column_conversion.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/enum_members.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json.h"
#include "core/engine/types/json/json_compare.h"
#include "core/engine/types/json/json_view.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::exec {

using types::Value;

namespace {

void AddColumns(TableRef* ref, const catalog::TablePtr& table, std::string_view alias) {
  ref->table = table;
  ref->schema = table->schema;
  ref->name = table->name;
  ref->alias = std::string(alias);
  for (const catalog::ColumnDef& def : table->columns) {
    OutputColumn column;
    column.type = column.info.type = def.type;
    column.info.name = def.name;
    column.info.source = plan::ColumnSource::kStored;
    ref->columns.push_back(std::move(column));
  }
}

/// Returns an integer literal for a bit-value default such as b'101'.
Expression* BitDefault(Binder& binder, const std::string& text) {
  uint64_t bits = 0;
  for (char c : text) {
    if (c == '0' || c == '1') bits = bits << 1 | static_cast<uint64_t>(c - '0');
  }
  return binder.literals().IntLiteral(static_cast<int64_t>(bits));
}

RowProgram::Default BindDefaultOf(Binder& binder, const RowProgram& program,
                                  const catalog::ColumnDef& column) {
  RowProgram::Default result;
  if (column.generated || column.auto_increment) {
    result.expression = binder.literals().NullLiteral();
    result.constant = true;
    return result;
  }
  if (column.default_expression) {
    const size_t read_before = program.ref->references.size();
    result.expression = binder.definitions().BindText(*column.default_expression, program.scope,
                                                      plan::Clause::kValues);
    result.reads_row = program.ref->references.size() > read_before;
    result.is_current_timestamp = column.type.id == types::TypeId::kTimestamp &&
                                  column.default_expression->starts_with("CURRENT_TIMESTAMP");
    return result;
  }
  result.constant = true;
  if (column.default_literal && column.type.id == types::TypeId::kBit &&
      column.default_literal->substr(0, 2) == "b'") {
    result.expression = BitDefault(binder, *column.default_literal);
  } else if (column.default_literal) {
    result.expression = binder.literals().Utf8StringLiteral(*column.default_literal);
  } else if (column.defaults_to_null()) {
    result.expression = binder.literals().NullLiteral();
  } else if (column.type.id == types::TypeId::kEnum && column.type.members &&
             !column.type.members->empty()) {  // An ENUM column always has a default.
    result.expression =
        column.type.nullable
            ? binder.literals().NullLiteral()
            : binder.literals().Utf8StringLiteral(types::MemberNames(column.type)[0]);
  }
  return result;
}

void AddGeneratedColumn(Binder& binder, uint32_t c, RowProgram* program) {
  const catalog::TableDef& table = *program->table;
  const std::vector<ColumnExpr*>& references = program->ref->references;
  const size_t read_before = references.size();
  RowProgram::Computed computed{
      c, binder.definitions().BindGenerated(table, table.columns[c], program->scope,
                                            plan::Clause::kValues)};
  for (size_t i = read_before; i < references.size(); i++)
    computed.inputs.push_back(references[i]->ordinal());
  const bool partitions =
      table.columns[c].hidden && (std::ranges::contains(table.partitioning.by.columns, c) ||
                                  std::ranges::contains(table.partitioning.sub_by.columns, c));
  (partitions ? program->partitioning : program->generated).push_back(std::move(computed));
}

/// Returns true for a NOT NULL geometry type, which has no value that could replace a missing one.
bool HasNoEmptyValue(const types::DataType& type) {
  return type.id == types::TypeId::kGeometry && !type.nullable;
}

/// Returns true if MySQL reports a NULL from `expression` as truncated data. It does so when a JSON
/// function is assigned to a NOT NULL JSON column.
bool TruncatesNull(const Expression& expression, const catalog::ColumnDef& column) {
  return column.type.id == types::TypeId::kJson && !column.type.nullable &&
         expression.type().id == types::TypeId::kJson && typeid(expression) != typeid(ColumnExpr);
}

/// Returns the value that a column without a default gets when the omission is only a warning.
Value FallbackDefault(const types::DataType& type, Arena* arena) {
  return type.nullable ? Value::Null() : types::ImplicitDefault(type, arena);
}

}  // namespace

Value StatementTimestamp(const SessionContext& session, const types::DataType& type) {
  int64_t step_us = 1;
  for (int digits = type.scale; digits < 6; digits++) step_us *= 10;
  const int64_t now_us = session.statement_time_us();
  return Value::Datetime(types::DatetimeFromUnixMicros(now_us - now_us % step_us));
}

RowProgram* NewRowProgram(Binder& binder, const catalog::TablePtr& table, std::string_view alias) {
  auto* program = binder.arena()->New<RowProgram>();
  program->table = table;
  program->block = binder.arena()->New<QueryBlock>();
  program->block->level = binder.level();
  program->scope = binder.arena()->New<Scope>();
  program->scope->block = program->block;
  program->ref = &program->block->tables.emplace_back();
  program->ref->block = program->block;
  AddColumns(program->ref, table, alias);
  plan::AddFromTable(program->scope, program->ref, true);
  program->inserted = &program->block->tables.emplace_back();
  program->inserted->block = program->block;
  program->inserted->ordinal = 1;
  AddColumns(program->inserted, table, "");
  program->auto_increment = table->AutoIncrementColumn();
  for (uint32_t c = 0; c < table->columns.size(); c++) {
    const catalog::ColumnDef& column = table->columns[c];
    program->defaults.push_back(BindDefaultOf(binder, *program, column));
    if (column.generated) AddGeneratedColumn(binder, c, program);
    if (column.on_update) {
      program->on_update.push_back(
          {c, binder.definitions().BindText(*column.on_update, program->scope,
                                            plan::Clause::kValues)});
    }
  }
  program->session_dependent = catalog::SessionDependentColumns(*table);
  for (const catalog::CheckDef& check : table->checks) {
    if (!check.enforced) continue;
    program->checks.push_back(
        {table->schema, check.name,
         binder.definitions().BindText(check.expression, program->scope, plan::Clause::kWhere),
         catalog::DependsOnSession(*table, check.expression)});
  }
  return program;
}

void AssignRowSlots(RowProgram* program) {
  for (ColumnExpr* reference : program->ref->references) reference->set_slot(reference->ordinal());
  for (ColumnExpr* reference : program->inserted->references) {
    reference->set_slot(program->inserted_begin() + reference->ordinal());
  }
}

RowBuilder::RowBuilder(const RowProgram& program, Execution& execution, bool ignore)
    : program_(program),
      execution_(execution),
      ignore_(ignore),
      assigned_(program.width()),
      batch_(program.extra_begin() + program.extra_values, 1),
      row_(program.width()),
      default_values_(program.width()),
      default_known_(program.width()) {
  batch_.set_rows(1);
  context_ = execution.Context(&arena_);
  context_.batch = &batch_;
  store_.conversion = execution.Conversion(&arena_);
  store_.table = program.table->name;
  store_.ignore = ignore;
}

std::span<Value> RowBuilder::Row() {
  for (uint32_t c = 0; c < row_.size(); c++) row_[c] = batch_.at(c, 0);
  return row_;
}

void RowBuilder::NextRow(uint64_t row_number) {
  arena_.Reset();
  auto_increment_assigned_ = false;
  execution_.environment().diagnostics().set_row(row_number);
  row_number_ = row_number;
}

void RowBuilder::BeginNewRow() {
  is_new_row_ = true;
  not_computed_.clear();
  std::fill(assigned_.begin(), assigned_.end(), true);
}

void RowBuilder::LoadRow(std::span<const Value> row) {
  is_new_row_ = false;
  not_computed_.clear();
  std::fill(assigned_.begin(), assigned_.end(), false);
  for (uint32_t c = 0; c < row.size(); c++) column(c) = row[c];
}

Value RowBuilder::MissingDefault(uint32_t c, const catalog::ViewDef* view) {
  const catalog::ColumnDef& column = program_.table->columns[c];
  const SqlError missing =
      view == nullptr ? MakeError(ErrorCode::kNoDefaultForField, column.name)
                      : MakeError(ErrorCode::kNoDefaultForViewField, view->schema, view->name);
  if (store_.IsStrict() || HasNoEmptyValue(column.type)) throw SqlError(missing);
  execution_.environment().diagnostics().Add(types::Severity::kWarning, missing);
  return FallbackDefault(column.type, &arena_);
}

Value RowBuilder::OmittedValue(uint32_t c) {
  if (program_.defaults[c].expression != nullptr) return DefaultValue(c);
  const types::DataType& type = program_.table->columns[c].type;
  if (HasNoEmptyValue(type)) return MissingDefault(c, program_.through.get());
  if (!default_known_[c]) missing_defaults_.push_back(c);
  default_known_[c] = true;
  return FallbackDefault(type, &arena_);
}

void RowBuilder::ReportMissingDefaults() {
  for (const uint32_t c : missing_defaults_) MissingDefault(c, program_.through.get());
  missing_defaults_.clear();
}

void RowBuilder::AllowMissingDefaults() {
  allows_missing_defaults_ = true;
  expected_.clear();
  for (uint32_t c = 0; c < program_.width(); c++) {
    if (program_.defaults[c].expression == nullptr) default_known_[c] = true;
  }
}

Value RowBuilder::DefaultValue(uint32_t c) {
  const RowProgram::Default& def = program_.defaults[c];
  const catalog::ColumnDef& column = program_.table->columns[c];
  if (def.expression == nullptr) return MissingDefault(c, nullptr);
  if (def.is_current_timestamp) return StatementTimestamp(execution_.session(), column.type);
  if (def.constant && default_known_[c]) return default_values_[c];
  const Value value = def.expression->Eval(context_);
  if (value.is_null()) {
    return auto_increment_assigned_ && column.auto_increment
               ? types::ImplicitDefault(column.type, &arena_)
               : NullFor(c, true);
  }
  types::StoreContext store = store_;
  if (def.constant) store.conversion.arena = &default_arena_;
  Value stored = types::StoreValue(value, def.expression->type(), column.type, column.name, store);
  if (def.constant) {
    stored = RetainValue(stored, &default_arena_);
    default_values_[c] = stored;
    default_known_[c] = true;
  }
  return stored;
}

void RowBuilder::AssignDefault(uint32_t c) {
  Set(c, program_.table->columns[c].generated ? column(c) : DefaultValue(c));
}

void RowBuilder::AssignCurrentTimestamp(uint32_t c) {
  Set(c, StatementTimestamp(execution_.session(), program_.table->columns[c].type));
}

Value RowBuilder::InitialValue(uint32_t c) {
  const catalog::ColumnDef& def = program_.table->columns[c];
  if (def.type.nullable && !def.default_literal) return Value::Null();
  const bool has_default =
      program_.defaults[c].expression != nullptr && !def.auto_increment && !def.generated &&
      (!def.default_expression || def.default_expression->starts_with("CURRENT_TIMESTAMP"));
  return has_default ? DefaultValue(c) : types::ImplicitDefault(def.type, &arena_);
}

void RowBuilder::SetDefaults(const std::vector<bool>& supplied, bool fill) {
  supplied_ = &supplied;
  for (uint32_t c = 0; c < program_.width(); c++) {
    const catalog::ColumnDef& def = program_.table->columns[c];
    if (supplied[c] || def.generated || def.auto_increment) {
      column(c) = fill ? InitialValue(c) : Value::Null();
    } else {
      const bool later = program_.defaults[c].reads_row || std::ranges::contains(expected_, c);
      column(c) = later ? Value::Null() : OmittedValue(c);
    }
  }
}

void RowBuilder::SetDependentDefaults() {
  for (uint32_t c = 0; c < program_.width(); c++) {
    if (program_.defaults[c].reads_row && !is_supplied(c)) Set(c, OmittedValue(c));
  }
}

void RowBuilder::SetOnUpdateValues(std::span<const Value> old_row) {
  if (program_.on_update.empty() || Equals(old_row)) return;
  for (const RowProgram::Computed& on_update : program_.on_update) {
    if (assigned_[on_update.column]) continue;
    if (program_.table->columns[on_update.column].type.id == types::TypeId::kTimestamp) {
      AssignCurrentTimestamp(on_update.column);
    } else {
      Assign(on_update.column, on_update.expression, several_rows_);
    }
  }
}

void RowBuilder::DisableStrictMode() {
  store_.adjusts_invalid_values = (store_.conversion.sql_mode & types::kSqlModeStrict) != 0;
  execution_.environment().diagnostics().set_strict(false);
}

Value RowBuilder::NullFor(uint32_t c, bool several_rows) {
  const catalog::ColumnDef& def = program_.table->columns[c];
  if (def.type.nullable || nulls_allowed_) return Value::Null();
  if (def.auto_increment && !auto_increment_assigned_) return Value::Null();
  if (def.type.id == types::TypeId::kTimestamp && !def.generated &&
      execution_.environment().UnsignedVariable("explicit_defaults_for_timestamp") == 0)
    return StatementTimestamp(execution_.session(), def.type);
  const bool strict =
      (store_.conversion.sql_mode & types::kSqlModeStrict) != 0 && !store_.adjusts_invalid_values;
  if (!ignore_ && (strict || !several_rows)) throw MakeError(ErrorCode::kBadNullError, def.name);
  if (HasNoEmptyValue(def.type)) throw MakeError(ErrorCode::kBadNullErrorNotIgnored, def.name);
  if (null_warned_.empty() || !null_warned_[c])
    execution_.environment().diagnostics().Warn(ErrorCode::kBadNullError, def.name);
  if (!null_warned_.empty()) null_warned_[c] = true;
  return EmptyValue(c);
}

Value RowBuilder::EmptyValue(uint32_t c) {
  const types::DataType& type = program_.table->columns[c].type;
  // The implicit default of an ENUM is its first member, which applies only to omitted columns.
  if (type.id == types::TypeId::kEnum) return types::EnumValue(type, 0);
  return types::ImplicitDefault(type, &arena_);
}

void RowBuilder::CheckNulls(bool several_rows) {
  nulls_allowed_ = false;
  for (uint32_t c = 0; c < program_.width(); c++) {
    if (!column(c).is_null()) continue;
    const catalog::ColumnDef& def = program_.table->columns[c];
    if (is_new_row_ && std::ranges::contains(expected_, c)) {
      Set(c, MissingDefault(c, program_.through.get()));
    } else if (!def.type.nullable) {
      // A generated column is checked when it is computed again.
      Set(c, def.generated ? Value::Null() : NullFor(c, several_rows));
    }
  }
}

void RowBuilder::AssignValue(uint32_t c, const Value& value, const types::DataType& from,
                             bool several_rows) {
  const catalog::ColumnDef& def = program_.table->columns[c];
  if (!value.is_null()) return Set(c, types::StoreValue(value, from, def.type, def.name, store_));
  Set(c, def.generated ? value : NullFor(c, several_rows));
}

void RowBuilder::Assign(uint32_t c, Expression* expression, bool several_rows) {
  const Value value = expression->Eval(context_);
  const catalog::ColumnDef& def = program_.table->columns[c];
  if (value.is_null() && several_rows && !nulls_allowed_ && TruncatesNull(*expression, def)) {
    const SqlError truncated = MakeError(ErrorCode::kWarnDataTruncated, def.name, row_number_);
    if (store_.IsStrict()) throw SqlError(truncated);
    execution_.environment().diagnostics().Add(types::Severity::kWarning, truncated);
    return Set(c, EmptyValue(c));
  }
  if (typeid(*expression) != typeid(ColumnExpr))
    return AssignValue(c, value, expression->type(), several_rows);
  // SET a = a keeps even a value that the SQL mode rejects, such as a zero date.
  if (static_cast<const ColumnExpr*>(expression)->slot() == c && !value.is_null())
    return Set(c, value);
  AssignColumnValue(c, value, expression->type(), several_rows);
}

void RowBuilder::AssignColumnValue(uint32_t c, const Value& value, const types::DataType& from,
                                   bool several_rows) {
  if (value.is_null()) return AssignValue(c, value, from, several_rows);
  const catalog::ColumnDef& def = program_.table->columns[c];
  Set(c, types::StoreColumnValue(value, from, def.type, def.name, store_));
}

void RowBuilder::Compute(const RowProgram::Computed& computed) {
  const Value value = computed.expression->Eval(context_);
  if (value.is_null()) return Set(computed.column, NullFor(computed.column, several_rows_));
  AssignValue(computed.column, value, computed.expression->type(), several_rows_);
}

void RowBuilder::ComputeGenerated() {
  if (program_.generated.empty()) return;
  const auto is_assigned = [this](uint32_t c) -> bool { return assigned_[c]; };
  for (const RowProgram::Computed& computed : program_.generated) {
    if (std::ranges::contains(not_computed_, computed.column)) continue;
    if (is_assigned(computed.column) || std::ranges::any_of(computed.inputs, is_assigned))
      Compute(computed);
  }
  std::fill(assigned_.begin(), assigned_.end(), false);
}

void RowBuilder::ComputeSessionDependent() {
  for (const uint32_t c : program_.session_dependent) assigned_[c] = true;
  ComputeGenerated();
}

void RowBuilder::ComputePartitioning() {
  for (const RowProgram::Computed& computed : program_.partitioning) Compute(computed);
}

bool RowBuilder::Check() {
  for (const RowProgram::Check& check : program_.view_checks) {
    const Value value = check.expression->Eval(context_);
    if (types::ToBool(value, check.expression->type(), {.arena = context_.arena})) continue;
    if (!ignore_) throw MakeError(ErrorCode::kViewCheckFailed, check.schema, check.name);
    execution_.environment().diagnostics().Warn(ErrorCode::kViewCheckFailed, check.schema,
                                                check.name);
    return false;
  }
  for (const RowProgram::Check& check : program_.checks) {
    if (check.depends_on_session && skips_session_dependent_checks_) continue;
    const Value value = check.expression->Eval(context_);
    if (value.is_null() || IsTrue(value)) continue;
    if (!ignore_) throw MakeError(ErrorCode::kCheckConstraintViolated, check.name);
    execution_.environment().diagnostics().Warn(ErrorCode::kCheckConstraintViolated, check.name);
    return false;
  }
  return true;
}

bool RowBuilder::ViewShows(std::span<const Value> other) {
  if (program_.view_filters.empty()) return true;
  const std::span<const Value> own = Row();
  for (uint32_t c = 0; c < own.size(); c++) column(c) = other[c];
  const bool shown = std::ranges::all_of(program_.view_filters, [this](const auto& filter) {
    return IsTrue(filter.expression->Eval(context_));
  });
  for (uint32_t c = 0; c < own.size(); c++) column(c) = own[c];
  return shown;
}

namespace {

/// Returns true if the documents have the same values of the same types. Their bytes can still
/// differ, because a partial update leaves unused space behind.
bool SameJsonDocument(std::string_view a, std::string_view b) {
  if (a == b) return true;
  const types::JsonView left(a), right(b);
  return types::CompareJson(left, right) == 0 &&
         types::EncodeJson(left.ToTree()) == types::EncodeJson(right.ToTree());
}

}  // namespace

bool SameRow(std::span<const Value> a, std::span<const Value> b) {
  for (size_t i = 0; i < a.size(); i++) {
    if (a[i].kind() != b[i].kind()) return false;
    switch (a[i].kind()) {
      case types::ValueKind::kNull:
        break;
      case types::ValueKind::kString:
        // Different ENUM or SET values have the same text if the empty string is a member.
        if (a[i].enum_index() != b[i].enum_index()) return false;
        if (a[i].bytes() != b[i].bytes()) return false;
        break;
      case types::ValueKind::kJson:
        if (!SameJsonDocument(a[i].bytes(), b[i].bytes())) return false;
        break;
      case types::ValueKind::kDecimal:
        if (!(a[i].decimal() == b[i].decimal())) return false;
        break;
      default:
        if (a[i].uint_value() != b[i].uint_value()) return false;
    }
  }
  return true;
}

}  // namespace sixfold::exec

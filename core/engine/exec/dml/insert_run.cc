#include "core/engine/exec/dml/insert_run.h"

#include <algorithm>

#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::exec {
namespace {

OnDuplicate OnDuplicateOf(const InsertTarget& target) {
  if (target.replace) return OnDuplicate::kReplace;
  return target.updates.empty() ? OnDuplicate::kReject : OnDuplicate::kUpdate;
}

}  // namespace

InsertRun::InsertRun(const InsertTarget& target, RowBuilder& row_builder, uint64_t expected_rows)
    : target_(target),
      session_(row_builder.context().session()),
      row_builder_(row_builder),
      pipeline_(session_, target.table, &row_builder,
                {.on_duplicate = OnDuplicateOf(target),
                 .ignore = target.ignore,
                 .stores = target.stores}),
      expected_rows_(expected_rows) {
  for (uint32_t i = 0; i < target.values_functions; i++) {
    session_.diagnostics().Warn(
        ErrorCode::kWarnDeprecatedSyntax, "VALUES function",
        "an alias (INSERT INTO ... VALUES (...) AS alias) and replace VALUES(col) in the ON "
        "DUPLICATE KEY UPDATE clause with alias.col");
  }
  if (pipeline_.triggers().any()) ExpectValuesFromTriggers();
  pipeline_.auto_increment().ExpectRows(expected_rows);
  pipeline_.auto_increment().set_from_query(target.from_query);
  pipeline_.auto_increment().set_replaces(target.replace);
  row_builder_.set_several_rows(expected_rows != 1);
  row_builder_.WarnOfNullsOnce();
}

InsertRun::~InsertRun() {
  if (!target_.table->partitioning.active()) return;
  if (writing_) pipeline_.auto_increment().RestoreNextValue();  // The row has failed.
  pipeline_.auto_increment().ReturnUnusedValues();
}

/// Finds the omitted columns that have no default but are set by a BEFORE INSERT trigger.
void InsertRun::ExpectValuesFromTriggers() {
  std::vector<uint32_t> columns;
  for (uint32_t c = 0; c < target_.assigned.size(); ++c) {
    if (target_.assigned[c] || row_builder_.program().defaults[c].expression != nullptr) continue;
    if (pipeline_.triggers().Sets(catalog::TriggerEvent::kInsert, c)) columns.push_back(c);
  }
  row_builder_.ExpectFromTriggers(std::move(columns));
}

void InsertRun::BeginRow() {
  rows_++;
  // With STRICT_TRANS_TABLES alone, MySQL adjusts invalid values after the first row of a
  // nontransactional table, because it cannot roll back the rows it has written.
  if (rows_ == 2 && target_.table->engine != "InnoDB" &&
      (session_.sql_mode() & types::kSqlModeStrictAllTables) == 0) {
    row_builder_.DisableStrictMode();
  }
  pipeline_.BeginInsert(rows_);
  row_builder_.SetDefaults(target_.assigned, target_.values_read_columns);
}

void InsertRun::WriteRow() {
  writing_ = true;
  const RowOutcome outcome = pipeline_.Insert();
  if (outcome == RowOutcome::kUnchanged) unchanged_++;
  // With ON DUPLICATE KEY UPDATE, a row that lacks a parent or a partition uses up its value.
  if (outcome == RowOutcome::kSkipped && target_.updates.empty())
    pipeline_.auto_increment().RestoreNextValue();
  if (outcome == RowOutcome::kDuplicate) UpdateExisting(pipeline_.conflict());
  writing_ = false;
  RecordLastValue();
}

void InsertRun::RecordLastValue() {
  if (target_.from_query) {
    // MySQL reports no explicit value after triggers or ON DUPLICATE KEY UPDATE, and it passes over
    // the rows that fail a check.
    if (pipeline_.triggers().any() || !target_.updates.empty()) return;
    if (!pipeline_.auto_increment().assigned()) return;
  }
  last_value_ = pipeline_.auto_increment().ValueIn(row_builder_);
}

void InsertRun::UpdateExisting(txn::WriteResult conflict) {
  const RowProgram& program = row_builder_.program();
  for (uint32_t c = 0; c < program.width(); c++)
    row_builder_.column(program.inserted_begin() + c) = row_builder_.column(c);
  pipeline_.BeginUpdate(conflict.existing);
  // In INSERT ... SELECT, MySQL applies the NOT NULL rules of a single row to the update.
  row_builder_.set_several_rows(expected_rows_ > 1);
  // Unlike UPDATE, this clause computes all generated columns again.
  for (const RowProgram::Computed& generated : program.generated)
    row_builder_.AssignDefault(generated.column);
  AutoIncrement& auto_increment = pipeline_.auto_increment();
  for (const InsertTarget::Update& update : target_.updates) {
    if (update.value == nullptr) {
      row_builder_.AssignDefault(update.column);
    } else {
      row_builder_.Assign(update.column, update.value, row_builder_.several_rows());
    }
    auto_increment.ReplaceNullWithZero(row_builder_);  // The next assignment can read it.
  }
  const uint64_t generated = auto_increment.generated();
  const bool assigns_id = std::ranges::any_of(target_.updates, [&](const auto& update) {
    return static_cast<int>(update.column) == program.auto_increment;
  });
  if (!assigns_id || generated == 0 || auto_increment.ValueIn(row_builder_) != generated)
    auto_increment.RestoreNextValue();
  const RowOutcome outcome = pipeline_.Update(conflict.existing, conflict.existing_row_id);
  row_builder_.set_several_rows(expected_rows_ != 1);
  if (outcome == RowOutcome::kUnchanged) unchanged_++;
}

uint64_t InsertRun::InsertId() {
  const AutoIncrement& auto_increment = pipeline_.auto_increment();
  if (auto_increment.first_generated() != 0 && target_.shows_auto_increment) {
    session_.set_last_insert_id(auto_increment.first_generated());
    return auto_increment.first_generated();
  }
  if (row_builder_.context().execution->sets_insert_id) return session_.last_insert_id();
  const RowCounts& counts = pipeline_.counts();
  const bool wrote = counts.inserted + counts.updated > 0 || (target_.replace && unchanged_ > 0);
  return wrote ? last_value_ : 0;
}

StatementResult InsertRun::Finish(bool with_info) {
  // A column that lacks a default is reported even if there are no rows.
  if (rows_ == 0) row_builder_.SetDefaults(target_.assigned, /*fill=*/false);
  row_builder_.ReportMissingDefaults();
  pipeline_.auto_increment().ReturnUnusedValues();
  const RowCounts& counts = pipeline_.counts();
  StatementResult result;
  result.matched_rows = counts.inserted + counts.deleted + 2 * counts.updated + unchanged_;
  result.affected_rows = result.matched_rows - (target_.replace ? 0 : unchanged_);
  result.insert_id = InsertId();
  const bool warned = session_.diagnostics().total() != 0;
  if (with_info || (warned && session_.UnsignedVariable("sql_warnings") != 0)) {
    const uint64_t duplicates = target_.ignore && OnDuplicateOf(target_) == OnDuplicate::kReject
                                    ? rows_ - counts.inserted
                                    : counts.deleted + counts.updated;
    result.info =
        FormatError(ErrorCode::kInsertInfo, rows_, duplicates, session_.diagnostics().total());
  }
  session_.diagnostics().set_row(1);
  return result;
}

}  // namespace sixfold::exec

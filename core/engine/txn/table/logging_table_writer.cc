#include "core/engine/txn/table/logging_table_writer.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/engine/catalog/session_dependence.h"

namespace sixfold::txn {

using types::Value;

namespace {

/// Returns the settings that the table needs. A replica that lacks the time zone tables stops at
/// the name of a zone, so the zone is logged only where it matters.
binlog::RowSettings SettingsNeededBy(const catalog::TableDef& table,
                                     const binlog::RowSettings& all) {
  return catalog::SessionDependentColumns(table).empty() ? binlog::RowSettings{all.sql_mode} : all;
}

}  // namespace

LoggingTableWriter::LoggingTableWriter(std::unique_ptr<TableWriter> writer, catalog::TablePtr table,
                                       BinlogCapture& capture,
                                       const binlog::SessionLogging& session,
                                       binlog::RowMetadata metadata)
    : writer_(std::move(writer)),
      table_(std::move(table)),
      capture_(capture),
      session_(session),
      has_generated_columns_(std::ranges::any_of(
          table_->columns, [](const auto& column) { return column.generated.has_value(); })),
      settings_(SettingsNeededBy(*table_, session.settings)),
      metadata_(metadata) {}

void LoggingTableWriter::set_foreign_key_checks(bool on) {
  foreign_key_checks_ = on;
  writer_->set_foreign_key_checks(on);
}

TableWriter& LoggingTableWriter::Configured() {
  writer_->set_changes_duplicates(changes_duplicates_);
  writer_->set_cascade_runner(cascade_runner_);
  return *writer_;
}

void LoggingTableWriter::Log(std::span<const Value> old_row, std::span<const Value> new_row) {
  if (!capture_.in_transaction())
    capture_.StartTransaction(session_.origin.value_or(binlog::Origin()), settings_);
  if (has_generated_columns_) capture_.UseSettings(settings_);
  capture_.AddRowChange({*table_, old_row, new_row, foreign_key_checks_, metadata_});
}

WriteResult LoggingTableWriter::Insert(std::span<const Value> row, Arena* arena) {
  const WriteResult result = Configured().Insert(row, arena);
  if (result.ok) Log({}, row);
  return result;
}

WriteResult LoggingTableWriter::Update(std::span<const Value> old_row,
                                       std::span<const Value> new_row, Value row_id, Arena* arena) {
  const WriteResult result = Configured().Update(old_row, new_row, row_id, arena);
  if (result.ok) Log(old_row, new_row);
  return result;
}

void LoggingTableWriter::Delete(std::span<const Value> row, Value row_id, Arena* arena) {
  std::vector<Value> current;
  if (!table_->foreign_keys.empty()) {  // A foreign key action may have changed the row.
    current.assign(row.begin(), row.end());
    if (!writer_->Reread(current, row_id, arena)) return;
    row = current;
  }
  Configured().Delete(row, row_id, arena);
  Log(row, {});
}

}  // namespace sixfold::txn

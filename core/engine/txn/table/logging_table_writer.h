// LoggingTableWriter adds the row changes of another TableWriter to the transaction's binary log
// events.
//
// The changes of foreign key actions do not pass through it. As in MySQL, they are not logged, and
// a replica performs them itself. A row that moves to another partition is logged as an update.
#pragma once

#include <memory>

#include "core/engine/txn/binlog/binlog_capture.h"
#include "core/engine/txn/table/table_writer.h"

namespace sixfold::txn {

class LoggingTableWriter final : public TableWriter {
 public:
  /// `capture` and `session` must outlive this object.
  LoggingTableWriter(std::unique_ptr<TableWriter> writer, catalog::TablePtr table,
                     BinlogCapture& capture, const binlog::SessionLogging& session,
                     binlog::RowMetadata metadata);

  WriteResult Insert(std::span<const types::Value> row, Arena* arena) override;
  WriteResult Update(std::span<const types::Value> old_row, std::span<const types::Value> new_row,
                     types::Value row_id, Arena* arena) override;
  void Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena) override;
  bool Reread(std::span<types::Value> row, types::Value row_id, Arena* arena) override {
    return writer_->Reread(row, row_id, arena);
  }
  void SelectStores(std::span<const uint32_t> stores) override { writer_->SelectStores(stores); }
  void set_foreign_key_checks(bool on) override;

 private:
  /// Returns the wrapped writer, after passing on the settings of the base class.
  TableWriter& Configured();
  void Log(std::span<const types::Value> old_row, std::span<const types::Value> new_row);

  const std::unique_ptr<TableWriter> writer_;
  const catalog::TablePtr table_;
  BinlogCapture& capture_;
  const binlog::SessionLogging& session_;
  const bool has_generated_columns_;
  const binlog::RowSettings settings_;
  const binlog::RowMetadata metadata_;
  bool foreign_key_checks_ = true;
};

}  // namespace sixfold::txn

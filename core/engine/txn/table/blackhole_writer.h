// BlackholeWriter discards the rows that are inserted into a table with the BLACKHOLE engine. As in
// MySQL, they still run triggers and enter the binary log.
//
// Updates and deletions go to the wrapped writer, because earlier builds stored such rows.
#pragma once

#include <memory>
#include <utility>

#include "core/engine/txn/table/table_writer.h"

namespace sixfold::txn {

class BlackholeWriter final : public TableWriter {
 public:
  explicit BlackholeWriter(std::unique_ptr<TableWriter> writer) : writer_(std::move(writer)) {}

  WriteResult Insert(std::span<const types::Value> row, Arena* arena) override { return {}; }
  WriteResult Update(std::span<const types::Value> old_row, std::span<const types::Value> new_row,
                     types::Value row_id, Arena* arena) override {
    return writer_->Update(old_row, new_row, row_id, arena);
  }
  void Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena) override {
    writer_->Delete(row, row_id, arena);
  }
  void SelectStores(std::span<const uint32_t> stores) override { writer_->SelectStores(stores); }
  void set_foreign_key_checks(bool on) override { writer_->set_foreign_key_checks(on); }

 private:
  const std::unique_ptr<TableWriter> writer_;
};

}  // namespace sixfold::txn

#include <optional>

#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/scan/derived_rows.h"
#include "core/engine/exec/operators/scan/scan_cursor.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {

namespace {

/// Fills the empty batch with the scan's columns of the next rows. Returns false at the end.
bool ReadMaterializedRows(DerivedRows::Reader* reader, const plan::ScanOutput& output,
                          RowBatch* batch) {
  if (reader->is_partly_read()) GrowBatch(batch);
  uint32_t rows = 0;
  for (; rows < batch->capacity(); rows++) {
    const Value* values = reader->Next(batch->arena());
    if (values == nullptr) break;
    for (uint32_t c = 0; c < output.columns.size(); c++)
      batch->at(output.slot_begin + c, rows) = values[output.columns[c]];
  }
  batch->set_rows(rows);
  return rows > 0;
}

}  // namespace

class DerivedScanCursor final : public ScanCursor {
 public:
  DerivedScanCursor(const plan::DerivedScan& op, Execution& execution)
      : ScanCursor(op.output, execution), op_(op), plan_(NewCursor(*op.plan, execution)) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    if (op_.state_id == UINT32_MAX) return plan_->Open(outer);
    auto* rows = execution_.state<DerivedRows>(op_.state_id);
    materialized_.emplace(rows != nullptr ? *rows : Fill());
  }

  RowBatch* Next() override {
    while (true) {
      batch_.Reset();
      if (!(materialized_ ? ReadMaterializedRows(&*materialized_, output_, &batch_) : FromPlan()))
        return nullptr;
      RoundDecimals();
      if (FilterRows()) return &batch_;
    }
  }

 private:
  DerivedRows& Fill() {
    ++execution_.work().internal_tables;
    auto rows = std::make_unique<DerivedRows>(op_.plan_width, execution_);
    plan_->Open(outer_);
    while (RowBatch* batch = plan_->Next()) {
      execution_.environment().CheckInterrupted();
      rows->Append(*batch);
    }
    DerivedRows& filled = *rows;
    execution_.set_state(op_.state_id, std::move(rows));
    return filled;
  }

  void RoundDecimals() {
    for (const auto& [slot, scale] : op_.decimals) {
      for (Value& value : std::span(batch_.column(slot), batch_.rows())) {
        if (value.kind() != types::ValueKind::kDecimal) continue;
        const types::Decimal rounded = value.decimal().Rounded(scale);
        if (rounded != value.decimal())
          value = Value::DecimalRef(batch_.arena()->New<types::Decimal>(rounded));
      }
    }
  }

  bool FromPlan() {
    RowBatch* from = plan_->Next();
    if (from == nullptr) return false;
    if (batch_.capacity() < from->rows())
      batch_.Reserve(std::max(from->rows(), NextBatchCapacity(batch_.capacity())));
    for (uint32_t c = 0; c < output_.columns.size(); c++) {
      std::copy_n(from->column(output_.columns[c]), from->rows(),
                  batch_.column(output_.slot_begin + c));
    }
    batch_.set_rows(from->rows());
    return true;
  }

  const plan::DerivedScan& op_;
  std::unique_ptr<Cursor> plan_;
  std::optional<DerivedRows::Reader> materialized_;
};

std::unique_ptr<Cursor> MakeCursor(const plan::DerivedScan& node, Execution& execution) {
  return std::make_unique<DerivedScanCursor>(node, execution);
}

class WorkingScanCursor final : public ScanCursor {
 public:
  WorkingScanCursor(const plan::WorkingScan& op, Execution& execution)
      : ScanCursor(op.output, execution), op_(op) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    reader_.reset();
    const auto* working = execution_.state<WorkingRows>(op_.state_id);
    if (working != nullptr) reader_.emplace(*working->last_round);
  }

  RowBatch* Next() override {
    while (reader_) {
      batch_.Reset();
      if (!ReadMaterializedRows(&*reader_, output_, &batch_)) break;
      if (FilterRows()) return &batch_;
    }
    return nullptr;
  }

 private:
  const plan::WorkingScan& op_;
  std::optional<DerivedRows::Reader> reader_;
};

std::unique_ptr<Cursor> MakeCursor(const plan::WorkingScan& node, Execution& execution) {
  return std::make_unique<WorkingScanCursor>(node, execution);
}

}  // namespace sixfold::exec

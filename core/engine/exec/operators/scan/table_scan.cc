#include <algorithm>

#include "core/engine/exec/operators/filter/scan_filter.h"
#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/scan/access_reader.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/txn/table/table_reader.h"

namespace sixfold::exec {

namespace {

class TableScanCursor final : public Cursor {
 public:
  TableScanCursor(const plan::TableScan& scan, Execution& execution)
      : scan_(scan),
        access_(scan.access),
        execution_(execution),
        filter_(access_, scan.filters),
        reader_(access_, execution),
        batch_(access_.width, FirstCapacity()) {
    if (access_.slot_begin != 0)
      narrow_ = std::make_unique<RowBatch>(access_.columns.size(), FirstCapacity());
    if (!scan_.filters.empty())
      reader_.set_row_test([this](std::span<const Value> row) { return Matches(row); });
  }

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    EvalContext context = execution_.Context(&scratch_, outer);
    reader_.BeginRun();
    reader_.Open(context);
    batches_ = 0;
    rows_read_ = 0;
  }

  RowBatch* Next() override {
    while (true) {
      execution_.environment().CheckInterrupted();
      ResetBatch();
      scratch_.Reset();
      EvalContext context = execution_.Context(&scratch_, outer_);
      if (!scan_.filters.empty()) PrepareFilter(context);
      const uint64_t examined = execution_.work().rows_examined;
      const bool found = Read();
      if (execution_.profile != nullptr)
        (*execution_.profile)[&scan_].examined += execution_.work().rows_examined - examined;
      if (!found) return nullptr;
      std::vector<uint64_t>* const numbers = NumberRows();
      if (scan_.filters.empty()) return &batch_;
      const uint32_t before = batch_.rows();
      filter_.Apply(reader_.filtered(), context, &batch_, numbers);
      // Locking reads return one row at a time, so the rejected row is the last one locked.
      if (access_.lock != txn::LockMode::kNone && before == 1 && batch_.rows() == 0)
        reader_.UnlockLast();
      if (batch_.rows() > 0) return &batch_;
    }
  }

 private:
  uint32_t FirstCapacity() const {
    return access_.path.unique_point || access_.one_at_a_time ? 1 : types::kFirstBatchRows;
  }

  /// Returns the capacity for the next batch, given the memory that the previous one used. Batches
  /// of long rows stay small.
  uint32_t NextCapacity(size_t previous_bytes) const {
    constexpr size_t kTargetBytes = size_t{4} << 20;
    const uint32_t grown = NextBatchCapacity(batch_.capacity());
    const size_t row_bytes = previous_bytes / batch_.capacity();
    if (row_bytes * grown <= kTargetBytes) return grown;
    return std::max(types::kFirstBatchRows, static_cast<uint32_t>(kTargetBytes / row_bytes));
  }

  void ResetBatch() {
    const size_t previous_bytes =
        (narrow_ != nullptr ? *narrow_ : batch_).arena()->bytes_allocated();
    batch_.Reset();
    if (narrow_ != nullptr) narrow_->Reset();
    if (access_.path.unique_point || access_.one_at_a_time || batches_++ == 0) return;
    const uint32_t capacity = NextCapacity(previous_bytes);
    if (capacity == batch_.capacity()) return;
    batch_.Reserve(capacity);
    if (narrow_ != nullptr) narrow_->Reserve(capacity);
  }

  /// Rows that must be numbered are all read or counted, whether or not they pass.
  void PrepareFilter(EvalContext& context) {
    filter_.Prepare(context);
    if (!filter_.has_leading()) return;
    if (execution_.read_numbers.scan != &scan_) reader_.set_filter(filter_);
    if (access_.lock != txn::LockMode::kNone) rows_read_ += reader_.SkipRejectedRows(filter_);
  }

  bool Matches(std::span<const Value> row) {
    RowBatch one(access_.width, 1);
    one.set_rows(1);
    for (uint32_t c = 0; c < row.size(); c++) one.at(access_.slot_begin + c, 0) = row[c];
    Arena arena;
    EvalContext context = execution_.Context(&arena, outer_);
    FilterBatch(scan_.filters, context, &one, 0, 0);
    return one.rows() > 0;
  }

  /// Numbers the rows of the batch, for the row numbers in UPDATE's messages. Returns null if the
  /// statement does not need numbers from this scan.
  std::vector<uint64_t>* NumberRows() {
    auto& numbers = execution_.read_numbers;
    if (numbers.scan != &scan_) return nullptr;
    numbers.rows.resize(batch_.rows());
    for (uint64_t& number : numbers.rows) number = ++rows_read_;
    return &numbers.rows;
  }

  bool Read() {
    if (narrow_ == nullptr) return reader_.Next(&batch_);
    if (!reader_.Next(narrow_.get())) return false;
    for (uint32_t c = 0; c < access_.columns.size(); c++) {
      std::copy_n(narrow_->column(c), narrow_->rows(), batch_.column(access_.slot_begin + c));
    }
    batch_.set_rows(narrow_->rows());
    return true;
  }

  const plan::TableScan& scan_;
  const TableAccess& access_;
  Execution& execution_;
  ScanFilter filter_;
  AccessReader reader_;
  RowBatch batch_;
  std::unique_ptr<RowBatch> narrow_;
  const EvalContext* outer_ = nullptr;
  Arena scratch_;
  uint32_t batches_ = 0;
  uint64_t rows_read_ = 0;
};

}  // namespace

std::unique_ptr<Cursor> MakeCursor(const plan::TableScan& node, Execution& execution) {
  if (node.access.path.IsRange()) ++execution.work().range_scans;
  return std::make_unique<TableScanCursor>(node, execution);
}

}  // namespace sixfold::exec

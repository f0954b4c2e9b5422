// Implements index merge, which reads a table through several indexes in turn. Duplicate rows are
// detected by primary key and skipped.
#include <numeric>

#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/scan/access_reader.h"
#include "core/engine/plan/execution_environment.h"

namespace sixfold::exec {

class IndexMergeCursor final : public Cursor {
 public:
  IndexMergeCursor(const plan::IndexMerge& op, Execution& execution)
      : op_(op),
        first_(op.parts[0]),
        execution_(execution),
        seen_(static_cast<uint32_t>(op.key_columns.size())),
        index_(&seen_, Ordinals(), op.key_types),
        key_(op.key_columns.size()),
        read_(static_cast<uint32_t>(first_.columns.size()), types::kMaxBatchRows),
        batch_(first_.width, types::kMaxBatchRows) {
    for (const TableAccess& part : op.parts)
      readers_.push_back(std::make_unique<AccessReader>(part, execution));
  }

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    seen_.Clear();
    index_.Clear();
    next_ = 0;
    reading_ = false;
  }

  RowBatch* Next() override {
    while (Read()) {
      execution_.environment().CheckInterrupted();
      TakeNewRows();
      scratch_.Reset();
      EvalContext context = execution_.Context(&scratch_, outer_);
      FilterBatch(op_.filters, context, &batch_, first_.slot_begin,
                  first_.slot_begin + read_.column_count());
      if (batch_.rows() > 0) return &batch_;
      // Locking reads return one row at a time, so the rejected row is the last one locked.
      if (first_.lock != txn::LockMode::kNone) readers_[next_]->reader().UnlockLast();
    }
    return nullptr;
  }

 private:
  std::vector<uint32_t> Ordinals() const {
    std::vector<uint32_t> ordinals(op_.key_columns.size());
    std::iota(ordinals.begin(), ordinals.end(), 0);
    return ordinals;
  }

  bool Read() {
    while (next_ < readers_.size()) {
      if (!reading_) {
        EvalContext context = execution_.Context(&scratch_, outer_);
        readers_[next_]->Open(context);
        reading_ = true;
      }
      read_.Reset();
      if (readers_[next_]->Next(&read_)) return true;
      reading_ = false;
      next_++;
    }
    return false;
  }

  void TakeNewRows() {
    batch_.Reset();
    uint32_t output_rows = 0;
    for (uint32_t row = 0; row < read_.rows(); row++) {
      for (size_t k = 0; k < key_.size(); k++) key_[k] = read_.at(op_.key_columns[k], row);
      const uint64_t hash = index_.Hash(key_.data());
      if (index_.Find(key_.data(), hash) != HashIndex::kNone) continue;
      seen_.Append(key_.data());
      index_.Add(key_.data(), hash);
      for (uint32_t c = 0; c < read_.column_count(); c++)
        batch_.at(first_.slot_begin + c, output_rows) = read_.at(c, row);
      output_rows++;
    }
    batch_.set_rows(output_rows);
  }

  const plan::IndexMerge& op_;
  const TableAccess& first_;
  Execution& execution_;
  std::vector<std::unique_ptr<AccessReader>> readers_;
  RowStore seen_;
  HashIndex index_;
  std::vector<Value> key_;
  RowBatch read_;
  RowBatch batch_;
  const EvalContext* outer_ = nullptr;
  Arena scratch_;
  size_t next_ = 0;
  bool reading_ = false;
};

std::unique_ptr<Cursor> MakeCursor(const plan::IndexMerge& node, Execution& execution) {
  ++execution.work().range_scans;
  return std::make_unique<IndexMergeCursor>(node, execution);
}

}  // namespace sixfold::exec

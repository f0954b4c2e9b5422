// Implements DISTINCT. Each new row is returned immediately, as long as the set of rows seen fits
// in memory. After that, rows that are not in the set are partitioned to disk by hash, and each
// partition is deduplicated separately.
#include <numeric>

#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/rows/spill_file.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::exec {

class DistinctCursor final : public Cursor {
 public:
  DistinctCursor(const plan::Distinct& op, Execution& execution)
      : op_(op),
        execution_(execution),
        child_(NewCursor(*op.child, execution)),
        seen_(static_cast<uint32_t>(op.types.size())),
        index_(&seen_, Ordinals(), op.types),
        key_(op.types.size()),
        batch_(op.width) {}

  void Open(const EvalContext* outer) override {
    ClearHashTable();
    pending_.clear();
    depth_ = 0;
    source_ = {};
    ++execution_.work().internal_tables;
    child_->Open(outer);
  }

  RowBatch* Next() override {
    while (RowBatch* batch = NextInput()) {
      execution_.environment().CheckInterrupted();
      uint32_t output_rows = 0;
      for (uint32_t row = 0; row < batch->rows(); row++) {
        if (!IsNew(batch, row)) continue;
        if (output_rows != row) CopySlots(*batch, row, batch, output_rows, 0, op_.width);
        output_rows++;
      }
      batch->set_rows(output_rows);
      if (output_rows > 0) return batch;
    }
    return nullptr;
  }

 private:
  std::vector<uint32_t> Ordinals() const {
    std::vector<uint32_t> ordinals(op_.types.size());
    std::iota(ordinals.begin(), ordinals.end(), 0);
    return ordinals;
  }

  void ClearHashTable() {
    seen_.Clear();
    index_.Clear();
    spilled_ = nullptr;
  }

  /// Returns the child's batches, followed by those of each spilled partition in turn.
  RowBatch* NextInput() {
    while (true) {
      RowBatch* batch = source_.partitions == nullptr ? child_->Next() : NextOfPart();
      if (batch != nullptr) return batch;
      if (spilled_ != nullptr) AddPending(spilled_, &pending_);
      spilled_ = nullptr;
      if (pending_.empty()) return nullptr;
      ClearHashTable();
      source_ = pending_.back();
      pending_.pop_back();
      depth_ = source_.partitions->depth() + 1;
      source_.partitions->part(source_.part).Rewind();
    }
  }

  RowBatch* NextOfPart() {
    return source_.partitions->part(source_.part).Next(&batch_) ? &batch_ : nullptr;
  }

  bool IsNew(RowBatch* batch, uint32_t row) {
    for (uint32_t c = 0; c < key_.size(); c++)
      key_[c] = AsKey(batch->at(c, row), op_.types[c], batch->arena());
    const uint64_t hash = index_.Hash(key_.data());
    if (index_.Find(key_.data(), hash) != HashIndex::kNone) return false;
    if (spilled_ == nullptr && !op_.keeps_order && seen_.bytes() > execution_.SpillBytes()) {
      ++execution_.work().internal_tables_on_disk;
      spilled_ = std::make_shared<SpillPartitions>(execution_, op_.width, depth_);
    }
    if (spilled_ != nullptr) {
      spilled_->Append(hash, *batch, row);
      return false;
    }
    seen_.Append(key_.data());
    index_.AddDistinct(hash);
    return true;
  }

  const plan::Distinct& op_;
  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  RowStore seen_;
  HashIndex index_;
  std::vector<Value> key_;
  RowBatch batch_;
  std::shared_ptr<SpillPartitions> spilled_;  // Null while all rows seen are in memory.
  std::vector<PendingPart> pending_;
  PendingPart source_;  // The partition being read. Empty while the child is being read.
  uint32_t depth_ = 0;
};

std::unique_ptr<Cursor> MakeCursor(const plan::Distinct& node, Execution& execution) {
  return std::make_unique<DistinctCursor>(node, execution);
}

}  // namespace sixfold::exec

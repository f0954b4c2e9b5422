// Implements recursive common table expressions. Rows are returned as they are produced, so that a
// LIMIT ends the recursion. The rows of the previous iteration are stored as input for the next
// one. UNION DISTINCT also holds all rows in memory to detect duplicates.
#include <numeric>
#include <utility>

#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/scan/derived_rows.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/store.h"

namespace sixfold::exec {

class RecursiveUnionCursor final : public Cursor {
 public:
  RecursiveUnionCursor(const plan::RecursiveUnion& op, Execution& execution)
      : op_(op),
        execution_(execution),
        seed_(NewCursor(*op.seed, execution)),
        seen_(Width()),
        index_(&seen_, Ordinals(), op.types),
        row_(Width()),
        batch_(Width()) {
    for (const PlanNode* part : op.parts) parts_.push_back(NewCursor(*part, execution));
  }

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    ++execution_.work().internal_tables;
    auto state = std::make_unique<WorkingRows>();
    state->last_round = std::make_unique<DerivedRows>(Width(), execution_);
    working_ = state.get();
    execution_.set_state(op_.state_id, std::move(state));
    round_ = std::make_unique<DerivedRows>(Width(), execution_);
    seen_.Clear();
    index_.Clear();
    rounds_ = 0;
    rounds_max_ = execution_.environment().UnsignedVariable("cte_max_recursion_depth");
    next_part_ = parts_.size();
    Begin(seed_.get(), &op_.types);
  }

  RowBatch* Next() override {
    while (source_ != nullptr) {
      execution_.environment().CheckInterrupted();
      const RowBatch* from = source_->Next();
      if (from == nullptr) {
        BeginNextPart();
        continue;
      }
      TakeNew(*from);
      round_->Append(batch_);
      if (batch_.rows() > 0) return &batch_;
    }
    return nullptr;
  }

 private:
  uint32_t Width() const { return static_cast<uint32_t>(op_.types.size()); }
  std::vector<uint32_t> Ordinals() const {
    std::vector<uint32_t> ordinals(Width());
    std::iota(ordinals.begin(), ordinals.end(), 0);
    return ordinals;
  }

  void Begin(Cursor* source, const std::vector<types::DataType>* types) {
    source_ = source;
    source_types_ = types;
    source_->Open(outer_);
  }

  /// Starts the next recursive query part, in this iteration or the next. The recursion ends after
  /// an iteration that produced no rows.
  void BeginNextPart() {
    source_ = nullptr;
    if (next_part_ == parts_.size()) {
      if (round_->empty()) return;
      if (++rounds_ > rounds_max_) throw MakeError(ErrorCode::kCteMaxRecursionDepth, rounds_);
      std::swap(round_, working_->last_round);
      round_->Clear();
      next_part_ = 0;
    }
    Begin(parts_[next_part_].get(), &op_.part_types[next_part_]);
    next_part_++;
  }

  /// Converts a value from a recursive part to the column type that the seed query determined. This
  /// can fail with errors such as ER_DATA_TOO_LONG (1406).
  Value FitToColumn(const Value& value, uint32_t column) {
    const types::DataType &from = (*source_types_)[column], &to = op_.types[column];
    if (value.is_null() || source_ == seed_.get() || to.id == types::TypeId::kNull) return value;
    const types::ConversionContext conversion = execution_.Conversion(batch_.arena());
    if (!op_.columns[column].has_unknown_size)
      return StoreValue(value, from, to, op_.columns[column].name, {.conversion = conversion});
    return from.id == to.id && from.collation == to.collation
               ? value
               : ConvertToType(value, from, to, conversion);
  }

  void TakeNew(const RowBatch& from) {
    batch_.Reset();
    if (batch_.capacity() < from.rows()) batch_.Reserve(from.rows());
    uint32_t rows = 0;
    for (uint32_t r = 0; r < from.rows(); r++) {
      for (uint32_t c = 0; c < Width(); c++) {
        row_[c] = FitToColumn(from.at(c, r), c);
        batch_.at(c, rows) = row_[c];
      }
      if (!op_.distinct || IsNew()) rows++;
    }
    batch_.set_rows(rows);
  }

  bool IsNew() {
    const uint64_t hash = index_.Hash(row_.data());
    if (index_.Find(row_.data(), hash) != HashIndex::kNone) return false;
    seen_.Append(row_.data());
    index_.Add(row_.data(), hash);
    return true;
  }

  const plan::RecursiveUnion& op_;
  Execution& execution_;
  std::unique_ptr<Cursor> seed_;
  std::vector<std::unique_ptr<Cursor>> parts_;
  Cursor* source_ = nullptr;  // The seed or a recursive part. Null at the end.
  const std::vector<types::DataType>* source_types_ = nullptr;
  size_t next_part_ = 0;
  uint64_t rounds_ = 0, rounds_max_ = 0;
  WorkingRows* working_ = nullptr;
  std::unique_ptr<DerivedRows> round_;  // The rows that the current iteration has produced so far.
  RowStore seen_;
  HashIndex index_;
  std::vector<Value> row_;
  RowBatch batch_;
  const EvalContext* outer_ = nullptr;
};

std::unique_ptr<Cursor> MakeCursor(const plan::RecursiveUnion& node, Execution& execution) {
  return std::make_unique<RecursiveUnionCursor>(node, execution);
}

}  // namespace sixfold::exec

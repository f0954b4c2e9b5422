// Implements the hash join. One of three strategies is chosen when rows are first requested:
//
// - Build left: the left input is small. All its rows are hashed, and the right rows probe the
//   table.
// - Build right: the right rows are hashed, and the left rows probe the table. For an outer join
//   with few left rows, only the right rows that match one of them are stored.
// - Partitioned (grace hash join): the right rows do not fit in memory. Both inputs are partitioned
//   to disk by the hash of their keys and joined one partition at a time.
//
// A stored row consists of the join keys followed by the slots of its input.
#include <numeric>

#include "core/engine/exec/operators/join/join_cursor.h"
#include "core/engine/exec/operators/join/join_keys.h"
#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/rows/spill_file.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::exec {

class HashJoinCursor final : public JoinCursor {
 public:
  HashJoinCursor(const plan::HashJoin& op, Execution& execution)
      : JoinCursor(*op.left, op.layout, op.join, op.conditions, execution),
        op_(op),
        right_(NewCursor(*op.right, execution)),
        left_keys_(op.keys, &plan::HashJoin::Key::left),
        right_keys_(op.keys, &plan::HashJoin::Key::right),
        left_store_(KeyCount() + LeftWidth()),
        left_index_(&left_store_, Ordinals(), KeyTypes()),
        right_store_(KeyCount() + RightWidth()),
        right_index_(&right_store_, Ordinals(), KeyTypes()),
        row_(KeyCount() + std::max(LeftWidth(), RightWidth()) + 1),
        stored_batch_(op.layout.width) {}

  void Open(const EvalContext* outer) override {
    JoinCursor::Open(outer);
    strategy_ = Strategy::kUndecided;
    left_store_.Clear();
    left_index_.Clear();
    right_store_.Clear();
    right_index_.Clear();
    left_parts_.reset();
    right_parts_.reset();
    left_fully_buffered_ = false;
    built_ = false;
    replay_next_ = 0;
  }

  RowBatch* Next() override {
    if (strategy_ == Strategy::kUndecided) ChooseStrategy();
    return strategy_ == Strategy::kBuildLeft ? NextByRight() : JoinCursor::Next();
  }

 private:
  enum class Strategy : uint8_t { kUndecided, kBuildLeft, kBuildRight, kPartitioned };
  static constexpr double kSmallInputRows = 4096;

  uint32_t KeyCount() const { return static_cast<uint32_t>(op_.keys.size()); }
  uint32_t LeftWidth() const { return op_.layout.left_end - op_.layout.left_begin; }
  uint32_t RightWidth() const { return op_.layout.right_end - op_.layout.right_begin; }
  std::vector<uint32_t> Ordinals() const {
    std::vector<uint32_t> ordinals(op_.keys.size());
    std::iota(ordinals.begin(), ordinals.end(), 0);
    return ordinals;
  }
  std::vector<types::DataType> KeyTypes() const {
    std::vector<types::DataType> list;
    for (const plan::HashJoin::Key& key : op_.keys) list.push_back(key.type);
    return list;
  }

  void SetSlots(const RowBatch& batch, uint32_t row, uint32_t begin, uint32_t end) {
    for (uint32_t s = begin; s < end; s++) row_[KeyCount() + s - begin] = batch.at(s, row);
  }

  // ---- Choosing the strategy.

  void ChooseStrategy() {
    strategy_ = Strategy::kBuildRight;
    if (op_.keeps_left_order || !BufferLeftInput()) return;
    if (KeyCount() > 0) left_index_.AddAll();
    left_fully_buffered_ = ShouldPreserveLeftOrder();
    if (left_fully_buffered_) return;
    strategy_ = Strategy::kBuildLeft;
    hits_.assign(left_store_.size(), false);
    right_batch_ = nullptr;
    right_done_ = false;
    next_unpaired_ = 0;
    if (!left_store_.empty()) right_->Open(outer_);
  }

  /// Returns true if the output should follow the order of the left input. Applications rely on
  /// that order for outer joins even without ORDER BY.
  bool ShouldPreserveLeftOrder() const {
    return kind_ == plan::JoinKind::kLeft &&
           (KeyCount() > 0 || op_.right->estimated_rows <= kSmallInputRows);
  }

  /// Stores the left rows, as long as they are few or fewer than the estimated right
  /// rows and fit in memory. Returns false if it stopped early. A row whose keys cannot match is
  /// stored with NULL keys.
  bool BufferLeftInput() {
    const double max_rows = std::max(kSmallInputRows, op_.right->estimated_rows);
    while (RowBatch* batch = left_->Next()) {
      scratch_.Reset();
      EvalContext context = execution_.Context(&scratch_, outer_);
      context.batch = batch;
      for (uint32_t row = 0; row < batch->rows(); row++) {
        context.row = row;
        const bool matches = left_keys_.Evaluate(context, row_.data());
        for (uint32_t k = 0; k < KeyCount() && !matches; k++) row_[k] = Value::Null();
        SetSlots(*batch, row, layout_.left_begin, layout_.left_end);
        left_store_.Append(row_.data());
      }
      const bool too_many = static_cast<double>(left_store_.size()) > max_rows;
      if (too_many || left_store_.bytes() > execution_.SpillBytes()) return false;
    }
    return true;
  }

  // ---- Build left: the right rows probe the table.

  RowBatch* NextByRight() {
    output_.Clear(right_batch_ != nullptr);
    while (!right_done_ && !left_store_.empty()) {
      if (right_batch_ == nullptr || right_row_ >= right_batch_->rows()) {
        // The output refers to data in the right batch.
        if (!output_.empty()) return &output_.batch();
        execution_.environment().CheckInterrupted();
        right_batch_ = right_->Next();
        right_row_ = 0;
        right_done_ = right_batch_ == nullptr;
        if (!right_done_) SkipUnmatchedRightRows();
        continue;
      }
      PairRightRow();
      if (output_.full()) return &output_.batch();
    }
    AddLeftOnlyRows();
    return output_.empty() ? nullptr : &output_.batch();
  }

  /// Advances `right_row_` to the next row of its batch that has a match, and sets `match_`.
  void SkipUnmatchedRightRows() {
    match_ = 0;
    if (KeyCount() == 0) return;
    EvalContext context = output_.ContextOf(*right_batch_, right_row_);
    Value* const key = row_.data();
    for (const uint32_t rows = right_batch_->rows(); context.row < rows; context.row++) {
      if (!right_keys_.Evaluate(context, key)) continue;
      match_ = left_index_.Find(key, left_index_.Hash(key));
      if (match_ != HashIndex::kNone) break;
    }
    right_row_ = context.row;
  }

  void PairRightRow() {
    while (match_ != HashIndex::kNone) {
      if (output_.full()) return;
      const uint32_t left = match_;
      match_ = MatchAfter(left_index_, left_store_, left);
      const bool once = kind_ == plan::JoinKind::kSemi || kind_ == plan::JoinKind::kAnti;
      if (once && hits_[left]) continue;
      PutLeft(left);
      const uint32_t at = output_.batch().rows();
      CopySlots(*right_batch_, right_row_, &output_.batch(), at, layout_.right_begin,
                layout_.right_end);
      if (!output_.Accept()) continue;
      hits_[left] = true;
      if (once) output_.Drop();
    }
    ++right_row_;
    SkipUnmatchedRightRows();
  }

  void PutLeft(uint32_t left) {
    const Value* values = left_store_.row(left) + KeyCount();
    const uint32_t at = output_.batch().rows();
    for (uint32_t s = layout_.left_begin; s < layout_.left_end; s++)
      output_.batch().at(s, at) = values[s - layout_.left_begin];
  }

  /// After all right rows have been read, emits the unmatched left rows or, for a semi-join, the
  /// matched ones.
  void AddLeftOnlyRows() {
    if (kind_ == plan::JoinKind::kInner) return;
    const bool wanted = kind_ == plan::JoinKind::kSemi;
    for (; next_unpaired_ < left_store_.size() && !output_.full(); next_unpaired_++) {
      if (hits_[next_unpaired_] != wanted) continue;
      PutLeft(next_unpaired_);
      const uint32_t at = output_.batch().rows();
      for (uint32_t s = layout_.right_begin; s < layout_.right_end; s++)
        output_.batch().at(s, at) = Value::Null();
      output_.batch().AddRow();
    }
  }

  // ---- Build right, or partitioned: the left rows probe the table.

  /// Returns the left rows that were buffered while choosing the strategy, followed by the rest.
  RowBatch* NextLeftBatch() override {
    if (strategy_ == Strategy::kPartitioned) return NextOfParts();
    RowBatch* batch = ReplayLeft();
    if (batch == nullptr || built_) return batch;
    built_ = true;
    if (Build()) return batch;
    strategy_ = Strategy::kPartitioned;
    PartitionLeftInput(batch);
    return NextOfParts();
  }

  RowBatch* ReplayLeft() {
    if (left_store_.empty()) return left_fully_buffered_ ? nullptr : left_->Next();
    if (replay_next_ >= left_store_.size()) {
      left_store_.Clear();
      left_index_.Clear();
      replay_next_ = 0;
      return left_fully_buffered_ ? nullptr : left_->Next();
    }
    EmptyStoredBatch();
    uint32_t rows = 0;
    for (; rows < stored_batch_.capacity() && replay_next_ < left_store_.size(); replay_next_++) {
      const Value* values = left_store_.row(replay_next_) + KeyCount();
      for (uint32_t s = layout_.left_begin; s < layout_.left_end; s++)
        stored_batch_.at(s, rows) = values[s - layout_.left_begin];
      rows++;
    }
    stored_batch_.set_rows(rows);
    return &stored_batch_;
  }

  void EmptyStoredBatch() {
    stored_batch_.Reset();
    if (stored_batch_.capacity() < types::kMaxBatchRows)
      stored_batch_.Reserve(types::kMaxBatchRows);
  }

  /// Builds the hash table from the right input. Returns false if the rows did not fit in memory
  /// and have all been moved to `right_parts_`.
  bool Build() {
    right_->Open(outer_);
    while (RowBatch* batch = right_->Next()) {
      execution_.environment().CheckInterrupted();
      scratch_.Reset();
      EvalContext context = execution_.Context(&scratch_, outer_);
      context.batch = batch;
      for (uint32_t row = 0; row < batch->rows(); row++) {
        context.row = row;
        if (!right_keys_.Evaluate(context, row_.data()) || MatchesNoLeft()) continue;
        SetSlots(*batch, row, layout_.right_begin, layout_.right_end);
        if (right_parts_ != nullptr) {
          right_parts_->Append(right_index_.Hash(row_.data()), row_.data());
        } else {
          right_store_.Append(row_.data());
        }
      }
      if (right_parts_ == nullptr && KeyCount() > 0 && !op_.keeps_left_order &&
          right_store_.bytes() > execution_.SpillBytes()) {
        PartitionRightInput();
      }
    }
    if (KeyCount() > 0) right_index_.AddAll();
    return right_parts_ == nullptr;
  }

  /// Returns true if the right row whose keys are in `row_` is known to match no left row.
  bool MatchesNoLeft() const {
    return left_fully_buffered_ && KeyCount() > 0 &&
           left_index_.Find(row_.data(), left_index_.Hash(row_.data())) == HashIndex::kNone;
  }

  void PartitionRightInput() {
    right_parts_ = std::make_unique<SpillPartitions>(execution_, right_store_.width(), 0);
    for (const Value* row : right_store_.rows()) right_parts_->Append(right_index_.Hash(row), row);
    right_store_.Clear();
    right_index_.Clear();
  }

  /// Partitions the left input. Rows whose keys cannot match go to the first partition if the join
  /// has to return unmatched rows.
  void PartitionLeftInput(RowBatch* batch) {
    left_parts_ = std::make_unique<SpillPartitions>(execution_, LeftWidth(), 0);
    for (; batch != nullptr; batch = ReplayLeft()) {
      execution_.environment().CheckInterrupted();
      scratch_.Reset();
      EvalContext context = execution_.Context(&scratch_, outer_);
      context.batch = batch;
      for (uint32_t row = 0; row < batch->rows(); row++) {
        context.row = row;
        const bool matches = left_keys_.Evaluate(context, row_.data());
        if (!matches && !complements_nulls()) continue;
        const uint32_t part = matches ? left_parts_->PartOf(right_index_.Hash(row_.data())) : 0;
        SetSlots(*batch, row, layout_.left_begin, layout_.left_end);
        left_parts_->part(part).Append(&row_[KeyCount()]);
      }
    }
    part_ = 0;
    part_open_ = false;
  }

  RowBatch* NextOfParts() {
    for (; part_ < SpillPartitions::kCount; part_++, part_open_ = false) {
      if (!part_open_) OpenPart();
      EmptyStoredBatch();
      uint32_t rows = 0;
      while (rows < stored_batch_.capacity() &&
             left_parts_->part(part_).Next(row_.data(), stored_batch_.arena())) {
        for (uint32_t s = layout_.left_begin; s < layout_.left_end; s++)
          stored_batch_.at(s, rows) = row_[s - layout_.left_begin];
        rows++;
      }
      stored_batch_.set_rows(rows);
      if (rows > 0) return &stored_batch_;
    }
    return nullptr;
  }

  void OpenPart() {
    part_open_ = true;
    right_store_.Clear();
    right_index_.Clear();
    left_parts_->part(part_).Rewind();
    SpillFile& right = right_parts_->part(part_);
    right.Rewind();
    if (left_parts_->part(part_).rows() == 0) return;
    Arena arena;
    while (right.Next(row_.data(), &arena)) {
      right_store_.Append(row_.data());
      arena.Reset();
    }
    right_index_.AddAll();
  }

  uint32_t MatchAfter(const HashIndex& index, const RowStore& store, uint32_t row) const {
    if (KeyCount() > 0) return index.NextEqual(row);
    return row + 1 < store.size() ? row + 1 : HashIndex::kNone;
  }

  void StartRow() override {
    match_ = HashIndex::kNone;
    if (KeyCount() == 0) {
      if (!right_store_.empty()) match_ = 0;
      return;
    }
    EvalContext context = output_.ContextOf(left_batch(), left_row());
    if (left_keys_.Evaluate(context, row_.data()))
      match_ = right_index_.Find(row_.data(), right_index_.Hash(row_.data()));
  }

  void JoinRow() override {
    while (match_ != HashIndex::kNone) {
      if (output_.full()) return;
      const uint32_t at = output_.Begin(left_batch(), left_row());
      const Value* values = right_store_.row(match_) + KeyCount();
      for (uint32_t s = layout_.right_begin; s < layout_.right_end; s++)
        output_.batch().at(s, at) = values[s - layout_.right_begin];
      match_ = MatchAfter(right_index_, right_store_, match_);
      if (AcceptPair()) return NextLeft();
    }
    if (matched() || !complements_nulls() || !output_.full()) FinishRow();
  }

  const plan::HashJoin& op_;
  std::unique_ptr<Cursor> right_;
  const JoinKeys left_keys_, right_keys_;
  Strategy strategy_ = Strategy::kUndecided;
  RowStore left_store_;
  HashIndex left_index_;
  RowStore right_store_;
  HashIndex right_index_;
  std::vector<Value> row_;
  Arena scratch_;
  uint32_t match_ = HashIndex::kNone;

  // State of the build-left strategy.
  std::vector<bool> hits_;  // For each left row, true if it has found a match.
  RowBatch* right_batch_ = nullptr;
  uint32_t right_row_ = 0;
  uint32_t next_unpaired_ = 0;
  bool right_done_ = false;

  // State of the other two strategies.
  RowBatch stored_batch_;
  bool left_fully_buffered_ = false;  // True if the whole left input was read into `left_store_`.
  bool built_ = false;
  size_t replay_next_ = 0;
  std::unique_ptr<SpillPartitions> left_parts_, right_parts_;
  uint32_t part_ = 0;
  bool part_open_ = false;
};

std::unique_ptr<Cursor> MakeCursor(const plan::HashJoin& node, Execution& execution) {
  ++execution.work().full_joins;
  return std::make_unique<HashJoinCursor>(node, execution);
}

}  // namespace sixfold::exec

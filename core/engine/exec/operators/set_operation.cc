// Implements UNION, INTERSECT and EXCEPT with a hash table.
//
// The DISTINCT forms record the rows they have seen. INTERSECT and EXCEPT first count the rows of
// the right input. With ALL, each left row then consumes one equal right row; with DISTINCT, it
// only matters whether one exists. UNION treats the rows of both inputs as left rows.
//
// Once the hash table is full, rows that are not in it are partitioned to disk, using the same hash
// for both inputs. Each partition is then processed separately.
#include <numeric>
#include <utility>

#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/rows/spill_file.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/result_type.h"

namespace sixfold::exec {

class SetOperationCursor final : public Cursor {
 public:
  SetOperationCursor(const plan::SetOperation& op, Execution& execution)
      : op_(op),
        execution_(execution),
        left_(NewCursor(*op.left, execution)),
        right_(NewCursor(*op.right, execution)),
        rows_(Width()),
        index_(&rows_, Ordinals(), op.types),
        key_(Width()),
        batch_(Width()) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    ClearHashTable();
    pending_.clear();
    source_ = {};
    on_right_ = false;
    left_->Open(outer);
    if (IsUnion()) return;
    right_->Open(outer_);
    while (Convert(right_->Next(), op_.right_types)) CountRight();
  }

  RowBatch* Next() override {
    do {
      while (NextLeft()) {
        execution_.environment().CheckInterrupted();
        if (!IsUnion() || !op_.all) Select();
        if (batch_.rows() > 0) return &batch_;
      }
    } while (BeginNextPart());
    return nullptr;
  }

 private:
  /// The spilled rows of both inputs. When used as a source, `part` selects one partition.
  struct SpilledInputs {
    std::shared_ptr<SpillPartitions> left, right;  // `right` is null if no right rows were spilled.
    uint32_t part = 0;
  };

  bool IsUnion() const { return op_.operation == plan::SetOperationKind::kUnion; }
  uint32_t Width() const { return static_cast<uint32_t>(op_.types.size()); }
  std::vector<uint32_t> Ordinals() const {
    std::vector<uint32_t> ordinals(op_.types.size());
    std::iota(ordinals.begin(), ordinals.end(), 0);
    return ordinals;
  }

  void ClearHashTable() {
    rows_.Clear();
    index_.Clear();
    counts_.clear();
    emitted_.clear();
    spilled_ = {};
  }

  /// Reads the next left rows into `batch_`. Returns false at the end.
  bool NextLeft() {
    if (source_.left != nullptr) return source_.left->part(source_.part).Next(&batch_);
    if (!on_right_ && Convert(left_->Next(), op_.left_types)) return true;
    if (!IsUnion()) return false;
    if (!std::exchange(on_right_, true)) right_->Open(outer_);
    return Convert(right_->Next(), op_.right_types);
  }

  bool BeginNextPart() {
    for (uint32_t i = 0; spilled_.left != nullptr && i < SpillPartitions::kCount; i++) {
      if (spilled_.left->part(i).rows() > 0) pending_.push_back({spilled_.left, spilled_.right, i});
    }
    spilled_ = {};
    if (pending_.empty()) return false;
    ClearHashTable();
    source_ = std::move(pending_.back());
    pending_.pop_back();
    source_.left->part(source_.part).Rewind();
    if (source_.right == nullptr) return true;
    SpillFile::Reader right(source_.right->part(source_.part));
    while (right.Next(&batch_)) CountRight();
    return true;
  }

  /// Returns the spill partitions of one input, creating them once the hash table is full. Returns
  /// null while it has room.
  SpillPartitions* Overflow(std::shared_ptr<SpillPartitions>* side) {
    if (*side != nullptr || rows_.bytes() <= execution_.SpillBytes()) return side->get();
    ++execution_.work().internal_tables_on_disk;
    const uint32_t depth = source_.left == nullptr ? 0 : source_.left->depth() + 1;
    *side = std::make_shared<SpillPartitions>(execution_, Width(), depth);
    return side->get();
  }

  /// Copies `rows` into `batch_`, converting them to the result types. Returns false if `rows` is
  /// null.
  bool Convert(const RowBatch* rows, const std::vector<types::DataType>& types) {
    if (rows == nullptr) return false;
    const RowBatch& from = *rows;
    batch_.Reset();
    if (batch_.capacity() < from.rows())
      batch_.Reserve(std::max(from.rows(), NextBatchCapacity(batch_.capacity())));
    for (uint32_t c = 0; c < Width(); c++) {
      const bool convert = NeedsConversion(types[c], op_.types[c]);
      for (uint32_t row = 0; row < from.rows(); row++) {
        batch_.at(c, row) = convert ? ConvertToType(from.at(c, row), types[c], op_.types[c],
                                                    execution_.Conversion(batch_.arena()))
                                    : from.at(c, row);
      }
    }
    batch_.set_rows(from.rows());
    return true;
  }

  /// Sets `key_` to the given row of `batch_` and returns its hash.
  uint64_t TakeKey(uint32_t row) {
    for (uint32_t c = 0; c < Width(); c++)
      key_[c] = AsKey(batch_.at(c, row), op_.types[c], batch_.arena());
    return index_.Hash(key_.data());
  }

  void AddKey(uint64_t hash, bool of_right) {
    rows_.Append(key_.data());
    index_.Add(key_.data(), hash);
    counts_.push_back(of_right ? 1 : 0);
    emitted_.push_back(!of_right);
  }

  void CountRight() {
    execution_.environment().CheckInterrupted();
    for (uint32_t row = 0; row < batch_.rows(); row++) {
      const uint64_t hash = TakeKey(row);
      if (const uint32_t at = index_.Find(key_.data(), hash); at != HashIndex::kNone) {
        counts_[at]++;
      } else if (SpillPartitions* on_disk = Overflow(&spilled_.right)) {
        on_disk->Append(hash, batch_, row);
      } else {
        AddKey(hash, /*of_right=*/true);
      }
    }
  }

  void Select() {
    uint32_t output_rows = 0;
    for (uint32_t row = 0; row < batch_.rows(); row++) {
      const uint64_t hash = TakeKey(row);
      const uint32_t at = index_.Find(key_.data(), hash);
      if (!(at == HashIndex::kNone ? AcceptUnseenRow(hash, row) : AcceptSeenRow(at))) continue;
      if (output_rows != row) CopySlots(batch_, row, &batch_, output_rows, 0, Width());
      output_rows++;
    }
    batch_.set_rows(output_rows);
  }

  /// Returns true if a left row that is not in the hash table belongs in the result. Returns false
  /// if the row is spilled, because its partition decides that later.
  bool AcceptUnseenRow(uint64_t hash, uint32_t row) {
    if (spilled_.right == nullptr) {  // The right input has no such row.
      if (op_.operation == plan::SetOperationKind::kIntersect) return false;
      if (op_.all) return true;
    }
    if (SpillPartitions* on_disk = Overflow(&spilled_.left)) {
      on_disk->Append(hash, batch_, row);
      return false;
    }
    AddKey(hash, /*of_right=*/false);
    return true;
  }

  bool AcceptSeenRow(uint32_t at) {
    if (IsUnion()) return false;
    const bool in_right = counts_[at] > 0;
    if (op_.all) {
      if (in_right) counts_[at]--;
      return op_.operation == plan::SetOperationKind::kIntersect ? in_right : !in_right;
    }
    if (op_.operation == plan::SetOperationKind::kExcept || emitted_[at]) return false;
    emitted_[at] = true;
    return true;
  }

  const plan::SetOperation& op_;
  Execution& execution_;
  std::unique_ptr<Cursor> left_, right_;
  RowStore rows_;
  HashIndex index_;
  std::vector<int64_t> counts_;
  std::vector<bool> emitted_;
  std::vector<Value> key_;
  SpilledInputs spilled_;
  std::vector<SpilledInputs> pending_;
  SpilledInputs source_;  // `left` is null while the children are being read.
  RowBatch batch_;
  const EvalContext* outer_ = nullptr;
  bool on_right_ = false;
};

std::unique_ptr<Cursor> MakeCursor(const plan::SetOperation& node, Execution& execution) {
  return std::make_unique<SetOperationCursor>(node, execution);
}

}  // namespace sixfold::exec

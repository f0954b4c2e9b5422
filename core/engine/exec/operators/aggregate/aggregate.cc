// Implements hash aggregation.
//
// All groups are held in one hash table while it fits in memory. After that, the rows of new groups
// are partitioned to disk, and each partition is aggregated separately once the groups in the table
// have been returned. If the groups must be returned in order, as for ROLLUP, each partition
// becomes a sorted run and the runs are merged.
#include <numeric>

#include "core/engine/exec/operators/aggregate/aggregate_inputs.h"
#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/rows/run_merger.h"
#include "core/engine/exec/operators/rows/spill_file.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::exec {

class HashAggregateCursor final : public Cursor {
 public:
  HashAggregateCursor(const plan::Aggregation& op, Execution& execution)
      : op_(op),
        block_(*op.block),
        execution_(execution),
        child_(NewCursor(*op.child, execution)),
        keys_(static_cast<uint32_t>(block_.group_by.size()) + 1),
        index_(&keys_, Ordinals(), KeyTypes()),
        key_(keys_.width()),
        inputs_(block_, execution),
        merger_(OutputWidth() + KeyCount(), run_order_),
        batch_(OutputWidth()) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    loaded_ = false;
    depth_ = 0;
    spilled_ = nullptr;
    pending_.clear();
    merger_.Clear();
    ClearHashTable();
    child_->Open(outer);
  }

  RowBatch* Next() override {
    if (!loaded_) Load();
    if (!merger_.empty()) return NextMerged();
    while (next_ >= groups_.size()) {
      if (pending_.empty()) return nullptr;
      LoadPart();
    }
    batch_.Reset();
    if (next_ > 0) GrowBatch(&batch_);
    uint32_t rows = 0;
    while (rows < batch_.capacity() && next_ < groups_.size())
      Emit(order_.empty() ? next_ : order_[next_], rows++), next_++;
    batch_.set_rows(rows);
    return &batch_;
  }

 private:
  struct Group {
    Accumulator** accumulators;
    Value* first_values;
  };

  void ClearHashTable() {
    next_ = 0;
    keys_.Clear();
    index_.Clear();
    groups_.clear();
    order_.clear();
    charged_ = 0;
    arena_.Reset();
  }

  /// Returns the width of a spilled row: the key, the aggregate inputs and the first values.
  size_t SpillWidth() const { return key_.size() + inputs_.width() + block_.first_values.size(); }
  uint32_t KeyCount() const { return static_cast<uint32_t>(block_.group_by.size()); }
  uint32_t OutputWidth() const {
    return KeyCount() +
           static_cast<uint32_t>(block_.aggregates.size() + block_.first_values.size());
  }
  std::vector<uint32_t> Ordinals() const {
    std::vector<uint32_t> ordinals(block_.group_by.size() + 1);
    std::iota(ordinals.begin(), ordinals.end(), 0);
    return ordinals;
  }
  std::vector<types::DataType> KeyTypes() const {
    std::vector<types::DataType> list;
    for (const Expression* key : block_.group_by) list.push_back(key->type());
    types::DataType level;
    level.id = types::TypeId::kBigInt;
    list.push_back(level);
    return list;
  }

  void Load() {
    loaded_ = true;
    if (KeyCount() > 0) ++execution_.work().internal_tables;
    while (RowBatch* batch = child_->Next()) {
      execution_.environment().CheckInterrupted();
      scratch_.Reset();
      EvalContext context = execution_.Context(&scratch_, outer_);
      context.batch = batch;
      AddBatch(context);
    }
    if (op_.single && groups_.empty()) {
      for (Value& v : key_) v = Value::Null();
      key_.back() = Value::Int(KeyCount());
      NewGroup(nullptr, nullptr);
    }
    Finish();
    if (IsOrdered() && !pending_.empty()) MergeParts();
  }

  bool IsOrdered() const { return (block_.rollup || block_.sorted_groups) && KeyCount() > 0; }

  /// Writes the groups of each partition as a sorted run and starts merging the runs. A row in a
  /// run consists of the result row and one flag per key, which is 1 if the key is rolled up.
  void MergeParts() {
    run_order_.clear();
    for (uint32_t k = 0; k < KeyCount(); k++) {
      run_order_.push_back({OutputWidth() + k, false, {.id = types::TypeId::kBigInt}});
      run_order_.push_back({k, block_.group_descending[k], block_.group_by[k]->type()});
    }
    for (WriteRun(); !pending_.empty(); WriteRun()) LoadPart();
    ClearHashTable();
    merger_.Start();
  }

  void WriteRun() {
    std::vector<Value> row(OutputWidth() + KeyCount());
    auto run = std::make_unique<SpillFile>(execution_, static_cast<uint32_t>(row.size()));
    for (const size_t group : order_) {
      batch_.Reset();
      Emit(group, 0);
      for (uint32_t c = 0; c < OutputWidth(); c++) row[c] = batch_.at(c, 0);
      const int64_t level = keys_.row(group)[KeyCount()].int_value();
      for (uint32_t k = 0; k < KeyCount(); k++)
        row[OutputWidth() + k] = Value::Int(k >= level ? 1 : 0);
      run->Append(row.data());
    }
    merger_.AddRun(std::move(run));
  }

  RowBatch* NextMerged() {
    batch_.Reset();
    GrowBatch(&batch_);
    uint32_t rows = 0;
    while (rows < batch_.capacity() && merger_.Next(&batch_, rows, OutputWidth())) rows++;
    batch_.set_rows(rows);
    return rows == 0 ? nullptr : &batch_;
  }

  /// Aggregates the next spilled partition.
  void LoadPart() {
    const PendingPart source = pending_.back();
    pending_.pop_back();
    ClearHashTable();
    depth_ = source.partitions->depth() + 1;
    SpillFile& part = source.partitions->part(source.part);
    part.Rewind();
    std::vector<Value> row(SpillWidth());
    scratch_.Reset();
    for (uint64_t rows = 1; part.Next(row.data(), &scratch_); rows++) {
      AddSpilledRow(row);
      if (rows % types::kMaxBatchRows != 0) continue;
      scratch_.Reset();
      execution_.environment().CheckInterrupted();
    }
    Finish();
  }

  void Finish() {
    if (spilled_ != nullptr) AddPending(spilled_, &pending_);
    spilled_ = nullptr;
    if (IsOrdered()) SortGroups();
  }

  void AddBatch(EvalContext& context) {
    const uint32_t rows = context.batch->rows();
    inputs_.StartBatch(context, !block_.rollup);
    if (KeyCount() == 0 && !groups_.empty()) return AddToOnlyGroup(context);
    row_groups_.resize(rows);
    for (context.row = 0; context.row < rows; context.row++) {
      for (uint32_t k = 0; k < KeyCount(); k++) {
        const Expression& key = *block_.group_by[k];
        key_[k] = AsKey(key.Eval(context), key.type(), context.arena);
      }
      inputs_.EvaluateRow(context);
      row_groups_[context.row] = AddRow(context, KeyCount());
      for (uint32_t level = block_.rollup ? KeyCount() : 0; level-- > 0;) {
        key_[level] = Value::Null();
        AddRow(context, level);
      }
    }
    inputs_.AddBatched(row_groups_);
  }

  void AddToOnlyGroup(EvalContext& context) {
    const uint32_t rows = context.batch->rows();
    for (context.row = 0; inputs_.needs_rows() && context.row < rows; context.row++) {
      inputs_.EvaluateRow(context);
      inputs_.AddRow(groups_[0].accumulators);
    }
    inputs_.AddBatched(0, rows, groups_[0].accumulators);
  }

  /// Adds the current row to the group that the first `level` values of `key_` identify, and
  /// returns that group. Returns null if the row was spilled instead.
  GroupAccumulators AddRow(EvalContext& context, uint32_t level) {
    key_.back() = Value::Int(level);
    const uint64_t hash = index_.Hash(key_.data());
    const GroupAccumulators group = FindOrAddGroup(hash, &context, nullptr);
    if (group != nullptr) {
      inputs_.AddRow(group);
      return group;
    }
    row_.assign(key_.begin(), key_.end());
    std::ranges::copy(inputs_.CompleteRow(context), std::back_inserter(row_));
    for (const Expression* first : block_.first_values) row_.push_back(first->Eval(context));
    Spill(hash, row_.data());
    return nullptr;
  }

  void AddSpilledRow(const std::vector<Value>& row) {
    std::copy_n(row.begin(), key_.size(), key_.begin());
    const Value* const inputs = &row[key_.size()];
    const uint64_t hash = index_.Hash(key_.data());
    const GroupAccumulators group = FindOrAddGroup(hash, nullptr, inputs + inputs_.width());
    if (group == nullptr) return Spill(hash, row.data());
    inputs_.AddCompleteRow(inputs, group);
  }

  /// Returns the group of `key_`, or null if it is new and the table is full. A new group takes its
  /// first values from the current row of `context` or, if that is null, from `firsts`.
  GroupAccumulators FindOrAddGroup(uint64_t hash, EvalContext* context, const Value* firsts) {
    uint32_t group = index_.Find(key_.data(), hash);
    if (group == HashIndex::kNone) {
      if (IsFull()) return nullptr;
      group = NewGroup(context, firsts);
      index_.AddDistinct(hash);
    }
    return groups_[group].accumulators;
  }

  bool IsFull() {
    return spilled_ != nullptr || keys_.bytes() + charged_ > execution_.SpillBytes();
  }

  void Spill(uint64_t hash, const Value* row) {
    if (spilled_ == nullptr) {
      ++execution_.work().internal_tables_on_disk;
      spilled_ = std::make_shared<SpillPartitions>(execution_, static_cast<uint32_t>(SpillWidth()),
                                                   depth_);
    }
    spilled_->Append(hash, row);
  }

  uint32_t NewGroup(EvalContext* context, const Value* firsts) {
    keys_.Append(key_.data());
    const uint64_t bytes = 128 * (1 + block_.aggregates.size());
    charged_ += bytes;
    Group group;
    group.accumulators = static_cast<Accumulator**>(arena_.Allocate(
        sizeof(Accumulator*) * (block_.aggregates.size() + 1), alignof(Accumulator*)));
    for (size_t a = 0; a < block_.aggregates.size(); a++) {
      group.accumulators[a] = NewAccumulator(block_.aggregates[a], execution_, &arena_);
    }
    group.first_values = static_cast<Value*>(
        arena_.Allocate(sizeof(Value) * (block_.first_values.size() + 1), alignof(Value)));
    for (size_t i = 0; i < block_.first_values.size(); i++) {
      const Value first = context != nullptr  ? block_.first_values[i]->Eval(*context)
                          : firsts != nullptr ? firsts[i]
                                              : Value::Null();
      group.first_values[i] = RetainValue(first, &arena_);
    }
    groups_.push_back(group);
    return static_cast<uint32_t>(groups_.size() - 1);
  }

  void Emit(size_t g, uint32_t row) {
    const uint32_t keys = KeyCount();
    const Value* key = keys_.row(g);
    uint32_t slot = 0;
    for (; slot < keys; slot++) batch_.at(slot, row) = key[slot];
    for (size_t a = 0; a < block_.aggregates.size(); a++) {
      batch_.at(slot++, row) = block_.aggregates[a].kind == plan::AggregateKind::kGrouping
                                   ? Grouping(block_.aggregates[a], key[keys].int_value())
                                   : groups_[g].accumulators[a]->Result(batch_.arena());
    }
    for (size_t i = 0; i < block_.first_values.size(); i++)
      batch_.at(slot++, row) = groups_[g].first_values[i];
  }

  Value Grouping(const Aggregate& aggregate, int64_t level) const {
    int64_t bits = 0;
    for (const Expression* arg : aggregate.args) {
      bits <<= 1;
      for (uint32_t k = 0; k < KeyCount(); k++) {
        if (plan::SameExpression(arg, block_.group_by[k]) && k >= level) bits |= 1;
      }
    }
    return Value::Int(bits);
  }

  /// Sorts the groups by key. Each ROLLUP total follows the groups that it summarizes.
  void SortGroups() {
    const uint32_t keys = KeyCount();
    order_.resize(groups_.size());
    std::iota(order_.begin(), order_.end(), 0);
    std::stable_sort(order_.begin(), order_.end(), [&](size_t x, size_t y) {
      const Value* a = keys_.row(x);
      const Value* b = keys_.row(y);
      for (uint32_t k = 0; k < keys; k++) {
        const bool a_total = k >= a[keys].int_value(), b_total = k >= b[keys].int_value();
        if (a_total || b_total) return !a_total && b_total;
        const int c = CompareValues(a[k], b[k], block_.group_by[k]->type());
        if (c != 0) return block_.group_descending[k] ? c > 0 : c < 0;
      }
      return false;
    });
  }

  const plan::Aggregation& op_;
  const QueryBlock& block_;
  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  Arena arena_;
  RowStore keys_;
  HashIndex index_;
  std::vector<Value> key_;
  AggregateInputs inputs_;
  std::vector<GroupAccumulators> row_groups_;  // The group of each row of the current batch.
  std::vector<Value> row_;                     // A row to spill.
  std::shared_ptr<SpillPartitions> spilled_;
  std::vector<PendingPart> pending_;
  uint32_t depth_ = 0;
  uint64_t charged_ = 0;  // The estimated memory of the groups in bytes, excluding their keys.
  std::vector<Group> groups_;
  std::vector<size_t> order_;
  std::vector<SortColumn> run_order_;
  RunMerger merger_;
  RowBatch batch_;
  const EvalContext* outer_ = nullptr;
  Arena scratch_;
  bool loaded_ = false;
  size_t next_ = 0;
};

std::unique_ptr<Cursor> MakeCursor(const plan::Aggregation& node, Execution& execution) {
  if (node.in_order) return MakeOrderedAggregate(node, execution);
  return std::make_unique<HashAggregateCursor>(node, execution);
}

}  // namespace sixfold::exec

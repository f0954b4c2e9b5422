#include "core/engine/exec/operators/scan/index_merge_reader.h"

#include <algorithm>
#include <deque>
#include <numeric>

#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/scan/access_reader.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::exec {

namespace {

std::vector<types::DataType> RowKeyTypes(const catalog::TableDef& table) {
  if (table.implicit_row_id)
    return {types::DataType{.id = types::TypeId::kBigInt, .is_unsigned = true}};
  std::vector<types::DataType> list;
  for (const uint32_t column : plan::RowKeyColumns(table))
    list.push_back(table.columns[column].type);
  return list;
}

/// Reads the branches in turn, and skips the rows whose keys it has seen.
class UnionReader final : public IndexMergeReader {
 public:
  UnionReader(const TableAccess& access, const txn::RowTest& test, Execution& execution)
      : columns_(static_cast<uint32_t>(access.columns.size())),
        key_positions_(plan::RowKeyColumns(*access.table)),
        key_(key_positions_.size()),
        seen_(static_cast<uint32_t>(key_.size())),
        index_(&seen_, Ordinals(), RowKeyTypes(*access.table)) {
    for (uint32_t& column : key_positions_)
      column = static_cast<uint32_t>(std::ranges::lower_bound(access.columns, column) -
                                     access.columns.begin());
    for (const TableAccess& branch : access.branches)
      branches_.emplace_back(branch, execution).set_row_test(test);
  }

  void Open(EvalContext& context) override {
    for (AccessReader& branch : branches_) branch.Open(context);
    seen_.Clear();
    is_rejected_.clear();
    index_.Clear();
    current_ = 0;
  }

  bool Next(RowBatch* batch) override {
    while (current_ < branches_.size() && batch->rows() == 0) {
      batch->Reset();
      if (!branches_[current_].Next(batch)) ++current_;
      KeepNewRows(batch);
    }
    return batch->rows() > 0;
  }

  void UnlockLast() override {
    branches_[current_].UnlockLast();
    is_rejected_.back() = true;
  }

 private:
  std::vector<uint32_t> Ordinals() const {
    std::vector<uint32_t> ordinals(key_.size());
    std::iota(ordinals.begin(), ordinals.end(), 0);
    return ordinals;
  }

  void KeepNewRows(RowBatch* batch) {
    uint32_t kept = 0;
    for (uint32_t row = 0; row < batch->rows(); row++) {
      for (size_t k = 0; k < key_.size(); k++) key_[k] = batch->at(key_positions_[k], row);
      const uint64_t hash = index_.Hash(key_.data());
      if (const auto seen = index_.Find(key_.data(), hash); seen != HashIndex::kNone) {
        if (is_rejected_[seen] && batch->rows() == 1) branches_[current_].UnlockLast();
        continue;
      }
      is_rejected_.push_back(false);
      seen_.Append(key_.data());
      index_.Add(key_.data(), hash);
      CopySlots(*batch, row, batch, kept++, 0, columns_);
    }
    batch->set_rows(kept);
  }

  const uint32_t columns_;
  std::vector<uint32_t> key_positions_;
  std::vector<Value> key_;
  RowStore seen_;
  std::vector<bool> is_rejected_;  // For each row of `seen_`, true if it was unlocked.
  HashIndex index_;
  std::deque<AccessReader> branches_;
  size_t current_ = 0;
};

/// Merges the keys of the branches, which arrive in ascending order, and reads the rows whose keys
/// all of them have.
class IntersectionReader final : public IndexMergeReader {
 public:
  IntersectionReader(const TableAccess& access, Execution& execution)
      : access_(access),
        key_types_(RowKeyTypes(*access.table)),
        rows_(execution.instance().transaction().NewReader(access.table)),
        key_(key_types_.size()),
        row_(access.columns.size()) {
    for (const TableAccess& branch : access.branches) streams_.emplace_back(branch, execution);
  }

  void Open(EvalContext& context) override {
    for (KeyStream& stream : streams_) {
      stream.reader.Open(context);
      stream.keys.Reset();
      stream.row = 0;
    }
  }

  bool Next(RowBatch* batch) override {
    for (KeyStream& first = streams_[0]; !batch->full() && Align(); ++first.row) {
      for (uint32_t k = 0; k < key_.size(); ++k) key_[k] = first.keys.at(k, first.row);
      if (!rows_->Get(0, key_, access_.columns, access_.lock, access_.wait, row_.data(),
                      batch->arena()))
        continue;
      const uint32_t at = batch->AddRow();
      for (uint32_t c = 0; c < row_.size(); ++c) batch->at(c, at) = row_[c];
    }
    return batch->rows() > 0;
  }

 private:
  struct KeyStream {
    static constexpr uint32_t kBatchRows = 64;

    KeyStream(const TableAccess& branch, Execution& execution)
        : reader(branch, execution),
          keys(static_cast<uint32_t>(branch.columns.size()), kBatchRows) {}

    /// Returns true if `row` is a key, after reading more if necessary.
    bool HasKey() {
      if (row < keys.rows()) return true;
      keys.Reset();
      row = 0;
      return reader.Next(&keys);
    }

    AccessReader reader;
    RowBatch keys;
    uint32_t row = 0;
  };

  /// Advances the streams to their next common key. Returns false if there is none.
  bool Align() {
    KeyStream& first = streams_[0];
    for (size_t i = 1; i < streams_.size();) {
      KeyStream& other = streams_[i];
      if (!first.HasKey() || !other.HasKey()) return false;
      int order = 0;
      for (uint32_t k = 0; k < key_types_.size() && order == 0; ++k)
        order =
            CompareValues(first.keys.at(k, first.row), other.keys.at(k, other.row), key_types_[k]);
      if (order != 0) ++(order < 0 ? first : other).row;
      if (order <= 0) i = order == 0 ? i + 1 : 1;
    }
    return true;
  }

  const TableAccess& access_;
  const std::vector<types::DataType> key_types_;
  const std::unique_ptr<txn::TableReader> rows_;
  std::deque<KeyStream> streams_;
  std::vector<Value> key_, row_;
};

}  // namespace

std::unique_ptr<IndexMergeReader> IndexMergeReader::Create(const TableAccess& access,
                                                           const txn::RowTest& test,
                                                           Execution& execution) {
  if (access.path.is_intersection) return std::make_unique<IntersectionReader>(access, execution);
  return std::make_unique<UnionReader>(access, test, execution);
}

}  // namespace sixfold::exec

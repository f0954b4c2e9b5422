#include "core/engine/txn/table/partitioned_table.h"

#include <algorithm>
#include <numeric>

#include "core/base/check.h"
#include "core/engine/catalog/partitioning.h"
#include "core/engine/txn/encoding/duplicate_text.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/volume_table_reader.h"
#include "core/engine/txn/table/volume_table_writer.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"

namespace sixfold::txn {

using types::Value;

// ---- reading ----

struct PartitionedReader::ReadAhead {
  ReadAhead(VolumeTableReader& from, size_t columns)
      : reader(from), batch(static_cast<uint32_t>(columns), 1) {}

  const std::string& key() const { return keys[at]; }

  VolumeTableReader& reader;
  types::RowBatch batch;
  std::vector<std::string> keys;  // The keys of the rows in `batch`.
  uint32_t at = 0;
};

PartitionedReader::PartitionedReader(const TransactionParts& transaction, catalog::TablePtr table)
    : transaction_(transaction),
      table_(std::move(table)),
      selected_(table_->stores.size()),
      readers_(table_->stores.size()) {
  CHECK_EQ(table_->stores.size(), table_->partitioning.store_count());
  std::iota(selected_.begin(), selected_.end(), 0);
}

PartitionedReader::~PartitionedReader() = default;

void PartitionedReader::SelectStores(std::span<const uint32_t> stores) {
  selected_.assign(stores.begin(), stores.end());
  std::sort(selected_.begin(), selected_.end());
}

VolumeTableReader& PartitionedReader::ReaderOf(uint32_t store) {
  CHECK_LT(store, readers_.size());
  if (readers_[store] == nullptr) {
    readers_[store] = std::make_unique<VolumeTableReader>(transaction_, table_->stores[store]);
  }
  return *readers_[store];
}

void PartitionedReader::Open(const ScanRequest& request) {
  request_ = request;
  lower_.assign(request.lower.values.begin(), request.lower.values.end());
  upper_.assign(request.upper.values.begin(), request.upper.values.end());
  columns_.assign(request.columns.begin(), request.columns.end());
  request_.lower.values = lower_;
  request_.upper.values = upper_;
  request_.columns = columns_;
  next_store_ = 0;
  open_ = last_ = nullptr;
  ahead_.clear();
  merging_ = (request.ordered || request.backward) && selected_.size() > 1;
  if (!merging_) return;

  for (const uint32_t store : selected_) {
    VolumeTableReader& reader = ReaderOf(store);
    reader.Open(request_);
    ahead_.push_back(std::make_unique<ReadAhead>(reader, columns_.size()));
  }
}

bool PartitionedReader::Next(types::RowBatch* batch) {
  if (merging_) return NextMerged(batch);
  while (true) {
    if (open_ == nullptr) {
      if (next_store_ >= selected_.size()) return false;
      open_ = &ReaderOf(selected_[next_store_++]);
      open_->set_row_keys(nullptr);
      open_->Open(request_);
    }
    if (open_->Next(batch)) {
      last_ = open_;
      return true;
    }
    if (batch->full()) return false;
    open_ = nullptr;
  }
}

void PartitionedReader::Refill(ReadAhead* ahead) {
  constexpr uint32_t kMaxRows = 64;
  ahead->batch.Reset();
  // Many scans need only their first rows. In a locking scan, unused rows would also stay locked.
  if (ahead->at > 0 && request_.lock == LockMode::kNone && ahead->batch.capacity() < kMaxRows)
    ahead->batch.Reserve(4 * ahead->batch.capacity());
  ahead->keys.clear();
  ahead->at = 0;
  ahead->reader.set_row_keys(&ahead->keys);
  ahead->reader.Next(&ahead->batch);
}

/// Merges the rows of the stores in ascending key order, or descending order for a backward scan.
bool PartitionedReader::NextMerged(types::RowBatch* batch) {
  const uint32_t before = batch->rows();
  const auto later = [this](const auto& a, const auto& b) {
    return request_.backward ? a->key() < b->key() : a->key() > b->key();
  };
  // Exhausted batches are refilled only now, so that UnlockLast() could still apply to their last
  // row. They are at the end of `ahead_`, after the heap of the others.
  const auto is_exhausted = [](const auto& ahead) { return ahead->at >= ahead->batch.rows(); };
  auto heap_size = std::ssize(ahead_);
  while (heap_size > 0 && is_exhausted(*(ahead_.begin() + heap_size - 1))) --heap_size;
  for (auto it = ahead_.begin() + heap_size; it != ahead_.end(); ++it) Refill(it->get());
  ahead_.erase(std::remove_if(ahead_.begin() + heap_size, ahead_.end(), is_exhausted),
               ahead_.end());
  while (heap_size < std::ssize(ahead_))
    std::push_heap(ahead_.begin(), ahead_.begin() + ++heap_size, later);
  while (!batch->full() && !ahead_.empty()) {
    std::pop_heap(ahead_.begin(), ahead_.end(), later);
    ReadAhead& first = *ahead_.back();
    const uint32_t to = batch->AddRow();
    for (uint32_t c = 0; c < columns_.size(); ++c) {
      batch->at(c, to) = types::CopyValue(first.batch.at(c, first.at), batch->arena());
    }
    last_ = &first.reader;
    if (++first.at >= first.batch.rows()) break;
    std::push_heap(ahead_.begin(), ahead_.end(), later);
  }
  return batch->rows() > before;
}

int PartitionedReader::StoreOfKey(uint32_t index, std::span<const Value> key) const {
  std::vector<Value> row(table_->columns.size());
  std::vector<bool> known(row.size());
  const catalog::IndexDef& def = table_->indexes[index];
  for (size_t i = 0; i < key.size(); ++i) {
    if (def.parts[i].prefix_length != 0) continue;
    row[def.parts[i].column] = key[i];
    known[def.parts[i].column] = true;
  }
  for (const auto* function : {&table_->partitioning.by, &table_->partitioning.sub_by}) {
    for (const uint32_t column : function->columns) {
      if (!known[column]) return -1;
    }
  }
  return catalog::StoreOf(*table_, row);
}

bool PartitionedReader::Get(uint32_t index, std::span<const Value> key,
                            std::span<const uint32_t> columns, LockMode lock, LockWait wait,
                            Value* row, Arena* arena) {
  const int only = StoreOfKey(index, key);
  for (const uint32_t store : selected_) {
    if (only >= 0 && store != static_cast<uint32_t>(only)) continue;
    last_ = &ReaderOf(store);
    if (last_->Get(index, key, columns, lock, wait, row, arena)) return true;
  }
  return false;
}

void PartitionedReader::UnlockLast() {
  if (last_ != nullptr) last_->UnlockLast();
}

// ---- writing ----

PartitionedWriter::PartitionedWriter(const TransactionParts& transaction, catalog::TablePtr table)
    : transaction_(transaction), table_(std::move(table)), writers_(table_->stores.size()) {
  CHECK_EQ(table_->stores.size(), table_->partitioning.store_count());
}

PartitionedWriter::~PartitionedWriter() = default;

void PartitionedWriter::SelectStores(std::span<const uint32_t> stores) {
  refused_.assign(table_->stores.size(), true);
  for (const uint32_t store : stores) refused_[store] = false;
}

VolumeTableWriter& PartitionedWriter::WriterOf(uint32_t store) {
  CHECK_LT(store, writers_.size());
  if (writers_[store] == nullptr) {
    writers_[store] = std::make_unique<VolumeTableWriter>(transaction_, table_->stores[store]);
    writers_[store]->set_changes_duplicates(changes_duplicates_);
  }
  return *writers_[store];
}

uint32_t RequireStoreOf(const catalog::TableDef& table, std::span<const Value> row) {
  const int store = catalog::StoreOf(table, row);
  if (store >= 0) return static_cast<uint32_t>(store);
  const catalog::PartitionFunction& by = table.partitioning.by;
  catalog::IndexDef value;
  value.parts.push_back({by.columns[0], 0, false});
  throw MakeError(ErrorCode::kNoPartitionForGivenValue,
                  by.by_columns ? "from column_list" : DuplicateText(table, value, row));
}

uint32_t PartitionedWriter::SelectedStoreOf(std::span<const Value> row) const {
  const uint32_t store = RequireStoreOf(*table_, row);
  if (!refused_.empty() && refused_[store])
    throw MakeError(ErrorCode::kRowDoesNotMatchGivenPartitionSet);
  return store;
}

uint32_t PartitionedWriter::StoreOfExisting(std::span<const Value> row, Value row_id,
                                            Arena* arena) {
  const uint32_t correct = SelectedStoreOf(row);
  if (WriterOf(correct).Contains(row, row_id, arena)) return correct;
  uint32_t actual = 0;
  while (actual + 1 < writers_.size() &&
         (actual == correct || !WriterOf(actual).Contains(row, row_id, arena)))
    ++actual;
  std::string text = fmt::format("{}. Correct is {}", actual, correct);
  for (uint32_t c = 0; c < row.size(); ++c) {
    const catalog::ColumnDef& column = table_->columns[c];
    if (column.hidden || types::IsLargeObject(column.type)) continue;
    catalog::IndexDef value;
    value.parts.push_back({c, 0, false});
    text += fmt::format(" {}:{}", column.name, DuplicateText(*table_, value, row));
  }
  throw MakeError(ErrorCode::kRowInWrongPartition, text);
}

WriteResult PartitionedWriter::Insert(std::span<const Value> row, Arena* arena) {
  return WriterOf(SelectedStoreOf(row)).Insert(row, arena);
}

WriteResult PartitionedWriter::Update(std::span<const Value> old_row,
                                      std::span<const Value> new_row, Value row_id, Arena* arena) {
  const uint32_t from = StoreOfExisting(old_row, row_id, arena);
  const uint32_t to = SelectedStoreOf(new_row);
  if (to == from) return WriterOf(to).Update(old_row, new_row, row_id, arena);
  const WriteResult result = WriterOf(to).Insert(new_row, arena);
  if (result.ok) WriterOf(from).Delete(old_row, row_id, arena);
  return result;
}

void PartitionedWriter::Delete(std::span<const Value> row, Value row_id, Arena* arena) {
  WriterOf(StoreOfExisting(row, row_id, arena)).Delete(row, row_id, arena);
}

}  // namespace sixfold::txn

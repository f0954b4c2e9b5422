#include "core/engine/txn/table/merge_table.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::txn {
namespace {

using catalog::TableDef;
using catalog::TablePtr;
using types::Value;

constexpr int kTableShift = 56;
constexpr uint64_t kRowMask = (uint64_t{1} << kTableShift) - 1;
constexpr size_t kMaxTables = 256;

bool SameColumns(const TableDef& a, const TableDef& b) {
  if (a.columns.size() != b.columns.size()) return false;
  for (size_t i = 0; i < a.columns.size(); ++i) {
    const types::DataType &x = a.columns[i].type, &y = b.columns[i].type;
    if (x.id != y.id || x.length != y.length || x.is_unsigned != y.is_unsigned ||
        x.scale != y.scale || x.precision != y.precision) {
      return false;
    }
  }
  return true;
}

size_t InsertOrdinal(const TableDef& merge) {
  return merge.merge.insert == catalog::MergeInsert::kFirst ? 0 : merge.merge.tables.size() - 1;
}

}  // namespace

std::vector<TablePtr> UnderlyingTables(Transaction& transaction, const TableDef& merge) {
  std::vector<TablePtr> tables;
  for (const auto& [schema, name] : merge.merge.tables) {
    TablePtr underlying = transaction.catalog().FindTable(schema, name);
    if (underlying == nullptr || underlying->merge.active || !SameColumns(merge, *underlying) ||
        tables.size() == kMaxTables) {
      throw MakeError(ErrorCode::kWrongMrgTable);
    }
    tables.push_back(std::move(underlying));
  }
  return tables;
}

TablePtr MergeInsertTable(CatalogView& definitions, const TableDef& table) {
  if (!table.merge.active || table.merge.tables.empty() ||
      table.merge.insert == catalog::MergeInsert::kRefused) {
    return nullptr;
  }
  const auto& [schema, name] = table.merge.tables[InsertOrdinal(table)];
  return definitions.FindTable(schema, name);
}

// ---- reading ----

MergeReader::MergeReader(Transaction& transaction, TablePtr table)
    : transaction_(transaction),
      table_(std::move(table)),
      underlying_(UnderlyingTables(transaction, *table_)) {}

void MergeReader::Open(const ScanRequest& request) {
  CHECK_EQ(request.index, 0u);
  CHECK(request.lower.values.empty() && request.upper.values.empty());
  request_ = request;
  columns_.assign(request.columns.begin(), request.columns.end());
  next_ = 0;
  open_.reset();
}

bool MergeReader::OpenNext() {
  if (next_ >= underlying_.size()) return false;
  const TablePtr& underlying = underlying_[next_++];
  read_ = columns_;
  if (!underlying->implicit_row_id)
    std::erase(read_, static_cast<uint32_t>(table_->columns.size()));
  ScanRequest request = request_;
  request.columns = read_;
  open_ = transaction_.NewReader(underlying);
  open_->Open(request);
  return true;
}

/// Returns a hash of the row's primary key. The key columns are available because UPDATE and
/// DELETE, which request row ids, read whole rows.
uint64_t MergeReader::RowIdOf(const TableDef& underlying, const types::RowBatch& batch,
                              uint32_t row) const {
  std::vector<Value> values(underlying.columns.size());
  for (uint32_t c = 0; c < read_.size(); ++c) values[read_[c]] = batch.at(c, row);
  std::string key;
  AppendClusteredKey(&key, underlying, values, 0);
  return Checksum64(key);
}

bool MergeReader::Next(types::RowBatch* batch) {
  const auto row_id = static_cast<uint32_t>(table_->columns.size());
  while (!batch->full()) {
    if (open_ == nullptr && !OpenNext()) return false;
    types::RowBatch rows(static_cast<uint32_t>(read_.size()), batch->capacity() - batch->rows());
    if (!open_->Next(&rows)) {
      open_.reset();
      continue;
    }
    const TableDef& underlying = *underlying_[next_ - 1];
    for (uint32_t r = 0; r < rows.rows(); ++r) {
      const uint32_t to = batch->AddRow();
      uint32_t from = 0;
      for (uint32_t c = 0; c < columns_.size(); ++c) {
        const bool own = columns_[c] != row_id || underlying.implicit_row_id;
        Value value = own ? types::CopyValue(rows.at(from++, r), batch->arena())
                          : Value::Uint(RowIdOf(underlying, rows, r));
        if (columns_[c] == row_id) {
          value = Value::Uint((value.uint_value() & kRowMask) | static_cast<uint64_t>(next_ - 1)
                                                                    << kTableShift);
        }
        batch->at(c, to) = value;
      }
    }
    return true;
  }
  return false;
}

bool MergeReader::Get(uint32_t, std::span<const Value>, std::span<const uint32_t>, LockMode,
                      LockWait, Value*, Arena*) {
  CHECK(false, "a MERGE table has no unique index to read by");
  return false;
}

void MergeReader::UnlockLast() {
  if (open_ != nullptr) open_->UnlockLast();
}

// ---- writing ----

MergeWriter::MergeWriter(Transaction& transaction, TablePtr table)
    : transaction_(transaction),
      table_(std::move(table)),
      underlying_(UnderlyingTables(transaction, *table_)),
      writers_(underlying_.size()) {}

TableWriter& MergeWriter::WriterOf(size_t underlying) {
  CHECK_LT(underlying, writers_.size());
  if (writers_[underlying] == nullptr) {
    writers_[underlying] = transaction_.NewWriter(underlying_[underlying]);
    writers_[underlying]->set_changes_duplicates(changes_duplicates_);
  }
  return *writers_[underlying];
}

WriteResult MergeWriter::Insert(std::span<const Value> row, Arena* arena) {
  if (underlying_.empty() || table_->merge.insert == catalog::MergeInsert::kRefused)
    throw MakeError(ErrorCode::kOpenAsReadonly, table_->name);
  const size_t into = InsertOrdinal(*table_);
  WriteResult result = WriterOf(into).Insert(row, arena);
  if (result.ok) return result;
  // Report the duplicate under the MERGE table's index of the same name. Its index 0 is the row id.
  const std::string& name = underlying_[into]->indexes[result.duplicate_index].name;
  for (size_t i = 1; i < table_->indexes.size(); ++i) {
    if (EqualNames(table_->indexes[i].name, name)) result.duplicate_index = static_cast<int>(i);
  }
  const uint64_t id =
      result.existing_row_id.is_null() ? 0 : result.existing_row_id.uint_value() & kRowMask;
  result.existing_row_id = Value::Uint(id | static_cast<uint64_t>(into) << kTableShift);
  return result;
}

WriteResult MergeWriter::Update(std::span<const Value> old_row, std::span<const Value> new_row,
                                Value row_id, Arena* arena) {
  const uint64_t id = row_id.uint_value();
  return WriterOf(id >> kTableShift).Update(old_row, new_row, Value::Uint(id & kRowMask), arena);
}

void MergeWriter::Delete(std::span<const Value> row, Value row_id, Arena* arena) {
  const uint64_t id = row_id.uint_value();
  WriterOf(id >> kTableShift).Delete(row, Value::Uint(id & kRowMask), arena);
}

}  // namespace sixfold::txn

#include "core/engine/exec/operators/aggregate/distinct_rows.h"

namespace sixfold::exec {

DistinctRows::HashedRows::HashedRows(std::vector<uint32_t> ordinals,
                                     std::vector<types::DataType> types)
    : rows(static_cast<uint32_t>(ordinals.size())),
      index(&rows, std::move(ordinals), std::move(types)) {}

bool DistinctRows::HashedRows::Insert(const types::Value* row) {
  const uint64_t hash = index.Hash(row);
  if (index.Find(row, hash) != HashIndex::kNone) return false;
  rows.Append(row);
  index.AddDistinct(hash);
  return true;
}

bool DistinctRows::Insert(const types::Value* row) {
  constexpr size_t kMaxListedRows = 16;
  if (hashed_ != nullptr) return hashed_->Insert(row);
  if (IsListed(row)) return false;
  for (size_t c = 0; c < columns_.size(); ++c) listed_.emplace_back(row[c]);
  if (listed_.size() > kMaxListedRows * columns_.size()) MoveListToHashTable();
  return true;
}

void DistinctRows::Clear() {
  listed_.clear();
  hashed_.reset();
}

bool DistinctRows::IsListed(const types::Value* row) const {
  for (size_t first = 0; first < listed_.size(); first += columns_.size()) {
    size_t c = 0;
    while (c < columns_.size() &&
           IsSameKeyValue(listed_[first + c].get(), row[c], columns_[c]->type())) {
      ++c;
    }
    if (c == columns_.size()) return true;
  }
  return false;
}

void DistinctRows::MoveListToHashTable() {
  std::vector<uint32_t> ordinals;
  std::vector<types::DataType> column_types;
  for (const Expression* column : columns_) {
    ordinals.push_back(static_cast<uint32_t>(ordinals.size()));
    column_types.push_back(column->type());
  }
  hashed_ = std::make_unique<HashedRows>(std::move(ordinals), std::move(column_types));
  std::vector<types::Value> values;
  for (const OwnedValue& value : listed_) values.push_back(value.get());
  for (size_t first = 0; first < values.size(); first += columns_.size())
    hashed_->Insert(&values[first]);
  listed_.clear();
}

}  // namespace sixfold::exec

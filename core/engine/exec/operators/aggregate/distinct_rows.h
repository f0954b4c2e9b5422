// Finds the distinct inputs of an aggregate such as COUNT(DISTINCT x).
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/rows/owned_value.h"

namespace sixfold::exec {

/// A set of rows without NULL values. Every group has its own set and most groups are small, so the
/// first rows are kept in a list. Only a larger set pays for an arena and a hash table.
class DistinctRows {
 public:
  /// A row has one value for each of `columns`, which must outlive the set.
  explicit DistinctRows(std::span<Expression* const> columns) : columns_(columns) {}

  /// Adds a copy of `row`. Returns false if the set already has an equal row.
  bool Insert(const types::Value* row);
  void Clear();

 private:
  struct HashedRows {
    HashedRows(std::vector<uint32_t> ordinals, std::vector<types::DataType> types);
    bool Insert(const types::Value* row);

    RowStore rows;
    HashIndex index;
  };

  bool IsListed(const types::Value* row) const;
  void MoveListToHashTable();

  std::span<Expression* const> columns_;
  std::vector<OwnedValue> listed_;  // The values of the first rows, row by row.
  std::unique_ptr<HashedRows> hashed_;
};

}  // namespace sixfold::exec

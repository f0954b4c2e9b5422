// IndexEntryBuilder computes the entries that a stored row has in a set of secondary indexes, such
// as those being built. It is immutable.
#pragma once

#include <absl/functional/function_ref.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::storage {
class ReadView;
}

namespace sixfold::txn {

class WriteSet;

class IndexEntryBuilder {
 public:
  /// The memory that ForEachKey() reuses from one row to the next.
  struct Buffers {
    Arena arena;
    std::vector<types::Value> row;
    std::string key;
  };

  /// `indexes` holds ordinals of indexes in `table`. For a partitioned table, `table` is the
  /// definition of one partition or subpartition.
  IndexEntryBuilder(catalog::TablePtr table, std::vector<uint32_t> indexes);

  const catalog::TableDef& table() const { return *table_; }
  const std::vector<uint32_t>& indexes() const { return indexes_; }
  /// Returns true if any of the indexes contains the column with this storage id.
  bool Reads(uint32_t storage_id) const;

  /// Decodes a stored row into a full row, in which the columns that no index needs are NULL.
  /// Out-of-row values are read from `view`, with `changes` applied on top.
  std::vector<types::Value> Decode(storage::ReadView& view, const WriteSet& changes,
                                   std::string_view stored, Arena* arena) const;
  /// Returns the keys of the row's entries in all the indexes.
  std::vector<std::string> KeysOf(storage::ReadView& view, const WriteSet& changes,
                                  std::string_view clustered_key, std::string_view stored) const;
  /// Calls `visit` with each key that KeysOf() would return. The key is valid during that call.
  void ForEachKey(storage::ReadView& view, const WriteSet& changes, std::string_view clustered_key,
                  std::string_view stored, Buffers* buffers,
                  absl::FunctionRef<void(std::string_view)> visit) const;

 private:
  void DecodeInto(storage::ReadView& view, const WriteSet& changes, std::string_view stored,
                  Arena* arena, std::vector<types::Value>* row) const;

  catalog::TablePtr table_;
  std::vector<uint32_t> indexes_;
  std::vector<uint32_t> columns_;  // The columns that the indexes contain.
};

}  // namespace sixfold::txn

// NewEntries: what stored rows have in some indexes, such as those being built. Immutable.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/catalog/definitions.h"

namespace sixfold {
class Arena;
}
namespace sixfold::storage {
class ReadView;
}
namespace sixfold::types {
class Value;
}

namespace sixfold::txn {

class WriteSet;

class NewEntries {
 public:
  /// `table`: the definition that has the indexes (ordinals); of a partitioned table one store's.
  NewEntries(catalog::TablePtr table, std::vector<uint32_t> indexes);

  const catalog::TableDef& table() const { return *table_; }
  const std::vector<uint32_t>& indexes() const { return indexes_; }
  /// One of the indexes has the column.
  bool Reads(uint32_t storage_id) const;

  /// All columns of a stored row; those that no index needs are NULL. `view` and `changes` have
  /// what is stored out of the row.
  std::vector<types::Value> Decode(storage::ReadView& view, const WriteSet& changes,
                                   std::string_view stored, Arena* arena) const;
  /// The keys of its entries in all the indexes.
  std::vector<std::string> KeysOf(storage::ReadView& view, const WriteSet& changes,
                                  std::string_view clustered_key, std::string_view stored) const;

 private:
  catalog::TablePtr table_;
  std::vector<uint32_t> indexes_;
  std::vector<uint32_t> columns_;  // that they have
};

}  // namespace sixfold::txn

// Encodes and searches FULLTEXT indexes, which have one entry for each distinct word of a row:
//
//   key     the index prefix, the word, and the values of the clustered key
//   value   as in any secondary index entry (see encoding/secondary_entry.h)
//
// A word is encoded as its collation weights (types::WordRules::KeyOf()), with each zero byte
// written as 00 FF, and is terminated by 00 00.
//
// FulltextIndex finds rows by their words. As in InnoDB, it finds only committed rows, so a
// transaction does not see its own changes.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/table/table_store.h"

namespace sixfold::types {
class Value;
}

namespace sixfold::txn {

struct TransactionParts;

/// Returns the rules by which `index` splits text into words and compares them.
types::WordRules WordRulesOf(const catalog::TableDef& table, const catalog::IndexDef& index);

/// Returns the encoded words of `row` that belong in `index`, sorted and without duplicates.
std::vector<std::string> IndexedWords(const catalog::TableDef& table,
                                      const catalog::IndexDef& index,
                                      std::span<const types::Value> row);

class FulltextIndex {
 public:
  /// `index` must be a FULLTEXT index of `table` that has entries. Pass `newest` if the rows found
  /// will be locked; the search then uses the latest rows instead of the transaction's snapshot.
  FulltextIndex(const TransactionParts& transaction, catalog::TablePtr table,
                const catalog::IndexDef& index, bool newest);

  /// Returns the number of rows in the table. For a large table this is an estimate, which is
  /// sufficient because relevance depends only on its logarithm.
  uint64_t CountRows();
  /// Returns the number of rows that contain `word`, given as WordRules::KeyOf(). With `is_prefix`,
  /// counts a row once for each of its words that starts with `word`. If `rows` is not null,
  /// appends the clustered key suffix of each match.
  uint64_t Find(std::string_view word, bool is_prefix, std::vector<std::string>* rows);

 private:
  /// Calls visit(key, value) for the entries that begin with `prefix` until it returns false.
  template <typename Visit>
  void Walk(std::string_view prefix, Visit visit);

  const TransactionParts& transaction_;
  const catalog::TablePtr table_;
  const catalog::IndexDef& index_;
  const TableStore store_;
  const bool newest_;
};

}  // namespace sixfold::txn

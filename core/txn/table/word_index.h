// Entries of FULLTEXT keys, one for each different word of a row:
//
//   key     the index's prefix, the word, the clustered key's values
//   value   as of any secondary entry (secondary_entry.h)
//
// A word is its weights in the collation (types::WordRules::KeyOf), a zero byte of them written as
// 00 FF, and ends with 00 00.
//
// WordIndex finds rows by their words. As in InnoDB only committed rows can be found: a transaction
// does not see its own changes here.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/catalog/definitions.h"
#include "core/txn/table/table_store.h"

namespace sixfold::types {
class Value;
}

namespace sixfold::txn {

struct TransactionParts;

types::WordRules WordRulesOf(const catalog::TableDef& table, const catalog::IndexDef& index);

/// The words of a row as they stand in the index's keys: in order, each once.
std::vector<std::string> IndexedWords(const catalog::TableDef& table,
                                      const catalog::IndexDef& index,
                                      std::span<const types::Value> row);

class WordIndex {
 public:
  /// `index`: a FULLTEXT key of the table that has entries. `newest`: what is found is to be
  /// locked, so it comes from the newest rows, not from the transaction's snapshot.
  WordIndex(const TransactionParts& transaction, catalog::TablePtr table,
            const catalog::IndexDef& index, bool newest);

  /// Rows of the table. Of a large one an estimate: ranks are by logarithms.
  uint64_t CountRows();
  /// How many rows have the word (WordRules::KeyOf); with `is_prefix`, for every word that begins
  /// so. Their clustered keys' values are appended to `rows`, which may be null.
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

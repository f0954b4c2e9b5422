// DocumentIds: the values of a column FTS_DOC_ID, by which InnoDB numbers the rows of a table with
// a FULLTEXT key. Nothing here needs them; they are held to InnoDB's rules so that what works here
// works there:
//
//  1. A new value is above all that were committed, also those of rows that are gone.
//  2. That of a new row is less than 65,535 above the next one.
//  3. A row whose indexed text changes gets a new value.
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "core/catalog/definitions.h"
#include "core/types/value.h"

namespace sixfold::txn {

struct TransactionParts;

class DocumentIds {
 public:
  /// Null where the table has no such column or no such key.
  static std::unique_ptr<DocumentIds> Of(const TransactionParts& transaction,
                                         const catalog::TableDef& table);
  DocumentIds(const TransactionParts& transaction, const catalog::TableDef& table, uint32_t column);

  /// Before the row is written; `old_row` is empty for an insert. Throws 182.
  void Take(std::span<const types::Value> row, std::span<const types::Value> old_row);

 private:
  bool ChangesText(std::span<const types::Value> row, std::span<const types::Value> old_row) const;

  const TransactionParts& transaction_;
  const catalog::TableDef& table_;
  const uint32_t column_;
  const bool copies_;                // rows that were let in before, in whatever order
  std::optional<uint64_t> highest_;  // committed when the statement's first row came; 0: none
};

}  // namespace sixfold::txn

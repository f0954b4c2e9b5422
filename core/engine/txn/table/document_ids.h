// DocumentIds validates the values of an FTS_DOC_ID column, with which InnoDB numbers the rows of a
// table that has a FULLTEXT index. Sixfold does not need these values. It enforces InnoDB's rules
// so that an application that works here also works on MySQL:
//
// 1. A new value must be greater than all committed values, including those of deleted rows.
// 2. The value of a new row must exceed the next unused value by less than 65,535.
// 3. A row whose indexed text changes must get a new value.
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::txn {

struct TransactionParts;

class DocumentIds {
 public:
  /// Returns a validator for `table`. Returns null unless it is a permanent InnoDB table with a
  /// FULLTEXT index and an FTS_DOC_ID column.
  static std::unique_ptr<DocumentIds> Create(const TransactionParts& transaction,
                                             const catalog::TableDef& table);
  DocumentIds(const TransactionParts& transaction, const catalog::TableDef& table, uint32_t column);

  /// Validates and records the value in `row` before the row is written. `old_row` is empty for an
  /// insert. Throws HA_FTS_INVALID_DOCID (182) if the value breaks a rule.
  void CheckAndRecord(std::span<const types::Value> row, std::span<const types::Value> old_row);

 private:
  bool ChangesText(std::span<const types::Value> row, std::span<const types::Value> old_row) const;

  const TransactionParts& transaction_;
  const catalog::TableDef& table_;
  const uint32_t column_;
  const bool copies_;  // True if DDL is copying rows that were already validated, in any order.
  /// The highest value committed before the statement's first row, or 0 if there is none.
  std::optional<uint64_t> highest_;
};

}  // namespace sixfold::txn

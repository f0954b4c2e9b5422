#include "core/engine/txn/table/document_ids.h"

#include <algorithm>

#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/encoding/row_values.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

constexpr uint64_t kDocumentIdStepMax = 65'535;

}  // namespace

std::unique_ptr<DocumentIds> DocumentIds::Create(const TransactionParts& transaction,
                                                 const catalog::TableDef& table) {
  if (std::ranges::none_of(table.indexes, &catalog::IndexDef::is_fulltext)) return nullptr;
  const int column = table.ColumnOrdinal("FTS_DOC_ID");
  if (column < 0 || table.engine != "InnoDB" || table.temporary) return nullptr;
  return std::make_unique<DocumentIds>(transaction, table, column);
}

DocumentIds::DocumentIds(const TransactionParts& transaction, const catalog::TableDef& table,
                         uint32_t column)
    : transaction_(transaction),
      table_(table),
      column_(column),
      copies_(transaction.metadata_locks.HasExclusiveAccess(table)) {}

bool DocumentIds::ChangesText(std::span<const types::Value> row,
                              std::span<const types::Value> old_row) const {
  return std::ranges::any_of(table_.indexes, [&](const catalog::IndexDef& index) {
    return index.is_fulltext() && std::ranges::any_of(index.parts, [&](const auto& part) {
             return !IdenticalValues(row[part.column], old_row[part.column]);
           });
  });
}

void DocumentIds::CheckAndRecord(std::span<const types::Value> row,
                                 std::span<const types::Value> old_row) {
  const uint64_t id = row[column_].uint_value();
  if (!old_row.empty() && id == old_row[column_].uint_value()) {
    if (ChangesText(row, old_row)) throw MakeError(ErrorCode::kInvalidFtsDocId);
    return;
  }
  if (!copies_) {
    if (!highest_) {
      highest_ = CatalogReader(transaction_.views.NewestView(), nullptr)
                     .Sequence(SequenceKind::kDocumentId, table_.id.value());
    }
    // The highest value is unknown if the rows are older than the FULLTEXT index.
    const bool steps =
        old_row.empty() && (*highest_ != 0 || transaction_.catalog.EstimatedRows(table_) == 0);
    if (id <= *highest_ || (steps && id - *highest_ > kDocumentIdStepMax))
      throw MakeError(ErrorCode::kInvalidFtsDocId);
  }
  transaction_.changes.permanent().Max(SequenceKey(SequenceKind::kDocumentId, table_.id.value()),
                                       EncodeSequence(id), transaction_.statements.number());
}

}  // namespace sixfold::txn

#include "core/engine/txn/maintenance/index_scan.h"

#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/table_store.h"

namespace sixfold::txn {

void ScanIndex(const TransactionParts& transaction, const catalog::TableDef& store,
               const catalog::IndexDef& index, EntryVisitor visit) {
  constexpr int kEntriesPerRound = 256;
  const TableStore rows(transaction, store);
  const std::string begin = IndexPrefix(store.id, index.id);
  const std::string end = PrefixEnd(begin);
  for (std::string next = begin; !next.empty();) {
    transaction.context.CheckInterrupted();
    transaction.context.RecordProgress();
    transaction.views.PauseExpired();
    storage::ReadView& view = rows.Snapshot().Use();
    MergedCursor cursor(view, &rows.changes(), kSeeAllStatements, begin, end);
    cursor.SeekForward(next);
    for (int n = 0; n < kEntriesPerRound && cursor.Valid(); ++n, cursor.Next())
      visit(view, cursor.key(), cursor.value());
    next = cursor.Valid() ? cursor.key() : std::string_view();
  }
}

}  // namespace sixfold::txn

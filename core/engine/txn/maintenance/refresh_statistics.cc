#include "core/engine/txn/maintenance/refresh_statistics.h"

#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/maintenance/index_scan.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/transaction_manager.h"

namespace sixfold::txn {

void RefreshStatistics(const TransactionParts& transaction, const catalog::TableDef& store,
                       bool persist) {
  if (store.temporary || store.merge.active) return;  // They have no statistics of their own.
  TransactionManager& manager = transaction.context.manager();
  const auto estimated = static_cast<int64_t>(manager.EstimatedRows(store));
  int64_t counted = 0;
  ScanIndex(transaction, store, store.indexes[0], [&counted](auto&&...) { ++counted; });
  // Adding the difference preserves the changes that were committed during the scan.
  manager.AddRows(store.id, counted - estimated);
  manager.index_statistics().Discard(store.id);
  if (!persist) return;
  transaction.context.RequireWritable();
  transaction.changes.Put(StatisticsKey(store.id), EncodeTableRows(manager.EstimatedRows(store)));
}

}  // namespace sixfold::txn

#include "core/engine/txn/table/grouped_auto_increment.h"

#include <algorithm>

#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/volume_table_reader.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::txn {

uint64_t NextGroupedAutoIncrement(const TransactionParts& transaction,
                                  const catalog::TablePtr& table, std::span<const types::Value> row,
                                  uint64_t increment, uint64_t offset) {
  const auto groups = table->GroupedAutoIncrement();
  if (!groups) return transaction.sequences.ReserveAutoIncrement(*table, 1, increment, offset);
  if (!table->temporary) {
    transaction.context.RequireWritable();
    const std::string counter = SequenceKey(SequenceKind::kAutoIncrement, table->id.value());
    const LockOutcome outcome =
        transaction.row_locks.LockRecord(counter, LockMode::kExclusive, LockWait::kWait);
    transaction.row_locks.RequireGranted(outcome, LockWait::kWait);
    // See all rows committed so far. Later inserts wait for the lock.
    if (outcome != LockOutcome::kAlreadyHeld) transaction.views.NewestView();
  }
  const catalog::IndexDef& index = table->indexes[groups->index];
  std::vector<types::Value> group;
  for (uint32_t part = 0; part < groups->parts; ++part)
    group.push_back(row[index.parts[part].column]);
  const uint32_t column = index.parts[groups->parts].column;
  ScanRequest request;
  request.index = groups->index;
  request.lower = request.upper = {group, true};
  request.backward = !index.parts[groups->parts].descending;
  request.columns = std::span(&column, 1);
  uint64_t taken = 0;
  const auto search_store = [&](const catalog::TablePtr& store) {
    VolumeTableReader reader(transaction, store);
    reader.set_latest();
    reader.set_see_all();
    reader.Open(request);
    types::RowBatch batch(1, 1);
    if (reader.Next(&batch)) taken = std::max(taken, types::ToCount(batch.at(0, 0)));
  };
  if (table->stores.empty()) search_store(table);
  for (const catalog::TablePtr& store : table->stores) search_store(store);
  return TakeAutoIncrementValues(&taken, 1, increment, offset);
}

}  // namespace sixfold::txn

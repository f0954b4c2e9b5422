// AUTO_INCREMENT of tables that count in groups: the next number is one more than the largest of
// the rows with the same values in the key's parts before it, so it is looked up, not counted.
#include <algorithm>

#include "core/txn/catalog/catalog_store.h"
#include "core/txn/table/merge_table.h"
#include "core/txn/table/volume_table_reader.h"
#include "core/txn/transaction_manager.h"
#include "core/txn/volume_transaction.h"
#include "core/types/compare_values.h"

namespace sixfold::txn {

uint64_t VolumeTransaction::NextNumberInGroup(const catalog::TablePtr& table,
                                              std::span<const types::Value> row, uint64_t increment,
                                              uint64_t offset) {
  if (const catalog::TablePtr into = MergeInsertTable(*this, *table); into != nullptr)
    return NextNumberInGroup(into, row, increment, offset);
  const auto groups = table->GroupsOfNumbers();
  if (!groups) return ReserveAutoIncrement(*table, 1, increment, offset);
  if (!table->temporary) {
    RequireWritable();
    const std::string counter = SequenceKey(SequenceKind::kAutoIncrement, table->id.value());
    const LockOutcome outcome = manager_.locks().LockRecord(
        core_->owner, counter, LockMode::kExclusive, Patience(LockWait::kWait));
    RequireLock(outcome, LockWait::kWait);
    // What others have added until now counts; later they wait.
    if (outcome != LockOutcome::kAlreadyHeld) NewestView();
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
  const auto look_in = [&](const catalog::TablePtr& store) {
    VolumeTableReader reader(*this, store);
    reader.set_latest();
    reader.set_see_all();
    reader.Open(request);
    types::RowBatch batch(1, 1);
    if (reader.Next(&batch)) taken = std::max(taken, types::ToCount(batch.at(0, 0)));
  };
  if (table->stores.empty()) look_in(table);
  for (const catalog::TablePtr& store : table->stores) look_in(store);
  return TakeSteps(&taken, 1, increment, offset);
}

}  // namespace sixfold::txn

#include "core/engine/txn/table/snapshot_entries.h"

#include <algorithm>

#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/encoding/secondary_entry.h"
#include "core/engine/txn/freshness.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/index_entry_builder.h"

namespace sixfold::txn {
namespace {

bool MayBeNewerThanSnapshot(const TransactionParts& transaction, std::string_view key) {
  if (!transaction.views.has_snapshot()) return false;
  return transaction.views.shows_submitted_commits() ||
         transaction.views.RequiredLsn(Freshness::SlotOf(key)) > transaction.views.Snapshot().lsn();
}

std::vector<uint32_t> SecondaryIndexesOf(const catalog::TableDef& table) {
  std::vector<uint32_t> indexes;
  for (uint32_t i = 1; i < table.indexes.size(); ++i) {
    if (table.indexes[i].has_entries()) indexes.push_back(i);
  }
  return indexes;
}

/// Returns the sorted keys of the row's index entries in `view`, or none if the row is not in it.
std::vector<std::string> CommittedEntries(const IndexEntryBuilder& entries, storage::ReadView& view,
                                          std::string_view key) {
  const WriteSet no_changes(/*limit_bytes=*/0);
  std::string_view stored;
  if (!MergedGet(view, nullptr, kSeeAllStatements, key, &stored)) return {};
  std::vector<std::string> keys = entries.KeysOf(view, no_changes, key, stored);
  std::ranges::sort(keys);
  return keys;
}

}  // namespace

void AlignSnapshotEntries(const TransactionParts& transaction, const catalog::TablePtr& table,
                          std::string_view clustered_key) {
  if (table->indexes.size() < 2 || table->temporary) return;
  if (!MayBeNewerThanSnapshot(transaction, clustered_key)) return;
  const WriteSet::Entry* own = transaction.changes.permanent().Find(clustered_key);
  if (own != nullptr && own->newest != nullptr) return;
  std::vector<uint32_t> indexes = SecondaryIndexesOf(*table);
  if (indexes.empty()) return;

  const IndexEntryBuilder entries(table, std::move(indexes));
  const auto then = CommittedEntries(entries, transaction.views.Snapshot().Use(), clustered_key);
  const auto now = CommittedEntries(entries, transaction.views.LatestView(), clustered_key);
  for (const std::string& entry : then) {
    if (!std::ranges::binary_search(now, entry)) transaction.changes.Delete(entry);
  }
  const size_t suffix_bytes = ClusteredSuffix(clustered_key).size();
  for (const std::string& entry : now) {
    if (!std::ranges::binary_search(then, entry))
      transaction.changes.Put(entry, SecondaryValue(suffix_bytes));
  }
}

}  // namespace sixfold::txn

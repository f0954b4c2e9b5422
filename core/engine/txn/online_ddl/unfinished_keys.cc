#include "core/engine/txn/online_ddl/unfinished_keys.h"

#include "core/base/check.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

/// If `prefix` is that of a table, appends the catalog keys of its counters. Does nothing for an
/// index.
void AddCountersOf(std::string_view prefix, std::vector<std::string>* keys) {
  uint64_t table = 0;
  if (!TakeOrderedVarint(&prefix, &table) || !prefix.empty()) return;
  keys->push_back(StatisticsKey(TableId(table)));
  keys->push_back(SequenceKey(SequenceKind::kDocumentId, table));
}

void DropUnder(TransactionManager& manager, storage::VolumeWriter& writer,
               std::vector<std::string> prefixes) {
  if (prefixes.empty()) return;
  std::vector<std::string> keys;
  for (const std::string& prefix : prefixes) {
    keys.push_back(UnfinishedKey(prefix));
    AddCountersOf(prefix, &keys);
  }
  storage::CommitRequest request;
  request.txn = manager.NewTransactionId();
  for (const std::string& key : keys)
    request.mutations.push_back({storage::MutationKind::kDelete, key, {}});
  request.dropped_prefixes = std::move(prefixes);
  writer.Commit(request, [](storage::CommitOutcome, Lsn) {});
}

}  // namespace

UnfinishedKeys::UnfinishedKeys(const TransactionParts& transaction, const catalog::TableDef& table,
                               std::vector<std::string> prefixes)
    : transaction_(transaction), prefixes_(std::move(prefixes)) {
  for (const std::string& prefix : prefixes_) CHECK(!prefix.empty());
  VolumeTransaction marker(transaction.context.manager(), {});
  for (const std::string& prefix : prefixes_) marker.parts().changes.Put(UnfinishedKey(prefix), {});
  // The version number was taken after all other ids of the table.
  marker.parts().sequences.RecordHighest(SequenceKind::kIds, 0, table.version);
  transaction.views.Pause();
  CommitUnfinished(marker);
}

UnfinishedKeys::~UnfinishedKeys() {
  AbandonUnfinished(transaction_.context.manager(), std::move(prefixes_));
}

void UnfinishedKeys::Finish() {
  for (const std::string& prefix : prefixes_) transaction_.changes.Delete(UnfinishedKey(prefix));
  transaction_.changes.AddPrecommittedPrefixes(std::exchange(prefixes_, {}));
}

void AbandonUnfinished(TransactionManager& manager, std::vector<std::string> prefixes) {
  if (storage::VolumeWriter* writer = manager.writer(); writer != nullptr)
    DropUnder(manager, *writer, std::move(prefixes));
}

void CommitUnfinished(VolumeTransaction& part) {
  part.EndStatement();
  if (CommitAndWaitFor(part) != CommitResult::kOk)
    throw CommitRefusedError(part.parts().context.manager().writer());
}

void DropUnfinishedKeys(TransactionManager& manager, storage::VolumeWriter& writer) {
  const Lsn durable = writer.durable();
  manager.WaitApplied(durable, nullptr);
  auto view = manager.reader().OpenView(durable);
  if (!view.ok()) ThrowStorageError(view.status());
  std::vector<std::string> prefixes = CatalogReader(**view, nullptr).UnfinishedPrefixes();
  if (const Status read = (*view)->Verify(); !read.ok()) ThrowStorageError(read);
  DropUnder(manager, writer, std::move(prefixes));
}

}  // namespace sixfold::txn

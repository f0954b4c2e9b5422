#include "core/engine/txn/online_ddl/entry_loader.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/encoding/secondary_entry.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/table_store.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

constexpr size_t kEntryChunkBytes = 4 << 20;
constexpr size_t kEntryChunksInFlight = 2;
/// The first run is one chunk, so that storage starts early. Later runs double up to this size.
constexpr size_t kEntryRunBytesMax = 16 << 20;

}  // namespace

EntryLoader::EntryLoader(const TransactionParts& transaction, const catalog::TableDef& table)
    : transaction_(transaction),
      table_(table),
      run_bytes_(kEntryChunkBytes),
      next_chunk_bytes_(kEntryChunkBytes) {}

void EntryLoader::Put(std::string_view key, std::string_view clustered_key) {
  RequireStorableKey(key);
  const std::string value = SecondaryValue(ClusteredSuffix(clustered_key).size());
  // A peer has no VolumeWriter of its own, so its entries are committed with the statement.
  if (table_.temporary || transaction_.context.manager().is_peer())
    return TableStore(transaction_, table_).Put(key, value);
  filling_->Add(key, value);
}

void EntryLoader::Delete(std::string_view key) {
  CHECK(!table_.temporary);
  RequireStorableKey(key);
  filling_->Add(key, {});
}

void EntryLoader::SubmitIfDue() {
  if (filling_->bytes() < next_chunk_bytes_) return;
  if (filling_->bytes() >= run_bytes_) SwitchRuns();
  if (!sorted_->empty()) SubmitChunk();
  next_chunk_bytes_ = std::min(filling_->bytes() + kEntryChunkBytes, run_bytes_);
}

void EntryLoader::SwitchRuns() {
  while (!sorted_->empty()) SubmitChunk();
  if (filling_->empty()) return;
  transaction_.views.Pause();
  sorted_ = std::exchange(filling_, std::make_unique<EntryRun>());
  sorted_->Sort();
  run_bytes_ = std::min(2 * run_bytes_, kEntryRunBytesMax);
}

void EntryLoader::SubmitChunk() {
  transaction_.views.Pause();
  if (in_flight_.size() == kEntryChunksInFlight) WaitForOldestChunk();
  TransactionManager& manager = transaction_.context.manager();
  storage::VolumeWriter* writer = manager.writer();
  if (writer == nullptr) throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  storage::CommitRequest request;
  request.txn = manager.NewTransactionId();
  sorted_->TakeInto(kEntryChunkBytes, &request.mutations);
  in_flight_.emplace_back(*writer, request);
}

void EntryLoader::WaitForOldestChunk() {
  const CommitDecision decision = in_flight_.front().Wait();
  in_flight_.pop_front();
  // An unknown outcome is harmless for the entries of an unpublished index, so it is reported as a
  // refusal. The statement can be retried.
  if (decision.outcome != storage::CommitOutcome::kDurable)
    throw CommitRefusedError(transaction_.context.manager().writer());
  last_ = std::max(last_, decision.lsn);
}

void EntryLoader::Finish() {
  SwitchRuns();
  while (!sorted_->empty()) SubmitChunk();
  if (in_flight_.empty()) return;
  transaction_.views.Pause();
  while (!in_flight_.empty()) WaitForOldestChunk();
  transaction_.context.manager().freshness().RecordAll(last_);
  transaction_.context.manager().RecordCommit(last_);
}

}  // namespace sixfold::txn

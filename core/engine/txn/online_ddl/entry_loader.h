// EntryLoader writes the entries of indexes that are not published yet (see unfinished_keys.h).
//
// It sorts the entries in runs and commits each run in chunks. One chunk of the previous run is
// submitted for each chunk's worth of entries that the current run receives, and the loader does
// not wait for it at once. The scan of the table therefore overlaps with the work of storage, while
// the commits of other sessions never queue behind more than two chunks.
//
// For a temporary table, it writes the entries to the transaction's write set instead.
//
// Invariant: memory holds at most two runs.
//
// Threads: one thread at a time.
#pragma once

#include <deque>
#include <memory>
#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/online_ddl/entry_run.h"

namespace sixfold::txn {

struct TransactionParts;

class EntryLoader {
 public:
  EntryLoader(const TransactionParts& transaction, const catalog::TableDef& table);

  /// Adds an entry of the row with `clustered_key`. Each key may be put or deleted once.
  void Put(std::string_view key, std::string_view clustered_key);
  void Delete(std::string_view key);
  /// Submits a chunk if one is due, in which case it releases the transaction's views. Like
  /// Finish(), throws SqlError if storage has refused a chunk.
  void SubmitIfDue();
  /// Commits the remaining entries, and makes all entries visible to ReadViews::NewestView().
  void Finish();

 private:
  /// Submits the rest of the sorted run, and replaces it with the run that was being filled.
  void SwitchRuns();
  void SubmitChunk();
  void WaitForOldestChunk();

  const TransactionParts& transaction_;
  const catalog::TableDef& table_;
  std::unique_ptr<EntryRun> filling_ = std::make_unique<EntryRun>();
  std::unique_ptr<EntryRun> sorted_ = std::make_unique<EntryRun>();
  size_t run_bytes_;         // The size at which `filling_` is complete.
  size_t next_chunk_bytes_;  // The size of `filling_` at which the next chunk is due.
  std::deque<SubmittedCommit> in_flight_;
  Lsn last_;  // The LSN of the last durable chunk.
};

}  // namespace sixfold::txn

#include "core/engine/txn/online_ddl/rebuild_table.h"

#include <numeric>

#include "core/base/check.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/online_ddl/rebuild_log.h"
#include "core/engine/txn/online_ddl/row_conversion.h"
#include "core/engine/txn/online_ddl/shadow_table.h"
#include "core/engine/txn/online_ddl/unfinished_keys.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

using catalog::TablePtr;

/// Once a round handles no more rows than this, the last round runs under the exclusive lock.
constexpr size_t kRowsOfLastRound = 256;
/// Limits the catch-up rounds, because other transactions may change rows as fast as they are
/// copied.
constexpr int kRoundsMax = 16;

/// Returns the keys that belong to `store`, without their index prefix.
std::vector<std::string> SuffixesIn(const catalog::TableDef& store, const RebuildLog::Keys& keys) {
  const std::string prefix = IndexPrefix(store.id, store.indexes[0].id);
  std::vector<std::string> suffixes;
  for (auto key = keys.lower_bound(prefix); key != keys.end() && key->starts_with(prefix); ++key)
    suffixes.push_back(key->substr(prefix.size()));
  return suffixes;
}

/// Runs the steps of one rebuild. Its RebuildLog is open for the lifetime of this object.
class TableRebuild {
 public:
  TableRebuild(const TransactionParts& transaction, const TablePtr& from, const TablePtr& to,
               RowConversion& conversion, uint64_t log_bytes_max)
      : transaction_(transaction),
        stores_(catalog::PhysicalTables(from)),
        conversion_(conversion),
        log_(std::make_shared<RebuildLog>(log_bytes_max)),
        shadow_(transaction, to),
        width_(static_cast<uint32_t>(from->columns.size())),
        columns_(width_ + (from->implicit_row_id ? 1 : 0)) {
    std::iota(columns_.begin(), columns_.end(), 0);
    for (const TablePtr& store : stores_) logs().Open(*store, log_);
  }
  ~TableRebuild() {
    for (const TablePtr& store : stores_) logs().Close(store->id);
  }
  TableRebuild(const TableRebuild&) = delete;
  TableRebuild& operator=(const TableRebuild&) = delete;

  uint64_t rows() const { return rows_; }

  void Fill() {
    snapshot_ = NewSnapshot();
    for (const TablePtr& store : stores_) Pass(store, nullptr, &TableRebuild::Add);
    EndPasses();
    Commit();
  }

  /// Runs one catch-up round and returns the number of logged rows that it handled.
  size_t CatchUp() {
    // The order matters. The new snapshot includes the changes of all keys taken out before it, and
    // any other change that it includes is in the log by the time the open keys are added.
    RebuildLog::Keys keys = log_->TakeFinishedKeys();
    std::unique_ptr<VolumeTransaction> newer = NewSnapshot();
    log_->AddPendingKeys(&keys);
    RequireNoLogOverflow();
    // Delete all rows before inserting any, because two rows may have swapped their unique values.
    PassOver(keys, &TableRebuild::Remove);
    snapshot_ = std::move(newer);
    PassOver(keys, &TableRebuild::Add);
    Commit();
    return keys.size();
  }

 private:
  using Step = void (TableRebuild::*)(std::span<const types::Value> row, uint64_t row_id, Arena*);

  ChangeLogs& logs() { return transaction_.context.manager().change_logs(); }

  std::unique_ptr<VolumeTransaction> NewSnapshot() {
    std::unique_ptr<VolumeTransaction> snapshot =
        VolumeTransaction::BeginHelper(transaction_.context);
    snapshot->TakeSnapshot();
    return snapshot;
  }

  void RequireNoLogOverflow() const {
    if (log_->overflowed())
      throw MakeError(ErrorCode::kInnodbOnlineLogTooBig, stores_[0]->indexes[0].name);
  }

  void Add(std::span<const types::Value> row, uint64_t row_id, Arena* arena) {
    const WriteResult written = shadow_.Insert(row, row_id, arena);
    if (!written.ok) conversion_.ThrowDuplicate(written.duplicate_index);
    CHECK(written.ok);
    ++rows_;
  }

  void Remove(std::span<const types::Value> row, uint64_t row_id, Arena* arena) {
    CHECK_GT(rows_, 0U);
    shadow_.Delete(row, row_id, arena);
    --rows_;
  }

  void PassOver(const RebuildLog::Keys& keys, Step step) {
    for (const TablePtr& store : stores_) {
      const std::vector<std::string> suffixes = SuffixesIn(*store, keys);
      if (!suffixes.empty()) Pass(store, &suffixes, step);
    }
    EndPasses();
  }

  /// Calls `step` for each converted row of the snapshot that is listed in `suffixes`, or for all
  /// rows if it is null.
  void Pass(const TablePtr& store, const std::vector<std::string>* suffixes, Step step) {
    const std::unique_ptr<TableReader> reader = snapshot_->NewReader(store);
    ScanRequest request;
    request.rows = suffixes;
    request.columns = columns_;
    reader->Open(request);
    types::RowBatch batch(static_cast<uint32_t>(columns_.size()), types::kMaxBatchRows);
    std::vector<types::Value> row(width_);
    for (batch.Reset(); reader->Next(&batch); batch.Reset()) {
      RequireNoLogOverflow();
      for (uint32_t r = 0; r < batch.rows(); ++r) {
        for (uint32_t c = 0; c < width_; ++c) row[c] = batch.at(c, r);
        // A row keeps its implicit row id, so that later rounds can find it.
        const uint64_t id = store->implicit_row_id ? batch.at(width_, r).uint_value() : rows_ + 1;
        (this->*step)(conversion_.Convert(row, batch.arena()), id, batch.arena());
        AfterStep();
      }
    }
  }

  void AfterStep() {
    if (shadow_.IsFull()) return Commit();
    snapshot_->ReleaseExpiredViews();
    transaction_.views.PauseExpired();
    shadow_.ReleaseExpiredViews();
  }

  /// Throws SqlError if the data that was read may be wrong.
  void EndPasses() { snapshot_->EndStatement(); }

  void Commit() {
    snapshot_->ReleaseViews();
    transaction_.views.Pause();
    shadow_.Commit();
  }

  const TransactionParts& transaction_;
  const std::vector<TablePtr> stores_;  // The stores of the old table.
  RowConversion& conversion_;
  const std::shared_ptr<RebuildLog> log_;
  ShadowTable shadow_;
  const uint32_t width_;
  std::vector<uint32_t> columns_;                // All columns, and any implicit row id.
  std::unique_ptr<VolumeTransaction> snapshot_;  // The snapshot that the shadow table matches.
  uint64_t rows_ = 0;                            // The number of rows in the shadow table.
};

}  // namespace

uint64_t RebuildRows(const TransactionParts& transaction, const TablePtr& from, const TablePtr& to,
                     RowConversion& conversion, const BuildOptions& options) {
  CHECK(!from->temporary && !from->merge.active && !to->merge.active);
  CHECK(options.lock != LockMode::kIntendExclusive || from->implicit_row_id || !to->implicit_row_id,
        "concurrent changes cannot be applied to rows that get their row ids during the rebuild");
  std::vector<std::string> prefixes;
  for (const TablePtr& store : catalog::PhysicalTables(to))
    prefixes.push_back(TablePrefix(store->id));
  UnfinishedKeys unfinished(transaction, *to, std::move(prefixes));
  TableRebuild rebuild(transaction, from, to, conversion, options.log_bytes_max);
  transaction.metadata_locks.Downgrade(*from, options.lock);
  rebuild.Fill();
  for (int round = 0; round < kRoundsMax; ++round) {
    if (rebuild.CatchUp() <= kRowsOfLastRound) break;
  }
  transaction.metadata_locks.UpgradeToExclusive(*from);
  rebuild.CatchUp();
  unfinished.Finish();
  return rebuild.rows();
}

}  // namespace sixfold::txn

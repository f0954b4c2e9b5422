#include "core/engine/txn/volume_transaction.h"

#include <utility>

#include "core/base/check.h"
#include "core/base/work_monitor.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/coordination.h"
#include "core/engine/txn/lock/definition_hold.h"
#include "core/engine/txn/maintenance/refresh_statistics.h"
#include "core/engine/txn/maintenance/store_check.h"
#include "core/engine/txn/online_ddl/unfinished_keys.h"
#include "core/engine/txn/state/past_views.h"
#include "core/engine/txn/state/temporary_tables.h"
#include "core/engine/txn/table/blackhole_writer.h"
#include "core/engine/txn/table/fulltext_index.h"
#include "core/engine/txn/table/grouped_auto_increment.h"
#include "core/engine/txn/table/key_slice.h"
#include "core/engine/txn/table/logging_table_writer.h"
#include "core/engine/txn/table/merge_table.h"
#include "core/engine/txn/table/partitioned_table.h"
#include "core/engine/txn/table/volume_table_reader.h"
#include "core/engine/txn/table/volume_table_writer.h"
#include "core/engine/txn/transaction_manager.h"

namespace sixfold::txn {

VolumeTransaction::VolumeTransaction(TransactionManager& manager, const TransactionOptions& options)
    : context_(manager, options),
      counters_(options),
      dependency_(manager.overlay(), context_.lock_owner()),
      changes_(*context_.core(), statements_, manager.limits().write_set_bytes, options.connection),
      views_(context_, dependency_),
      row_locks_(*this, context_, statements_, counters_, changes_.permanent(), views_),
      metadata_locks_(*this, context_, statements_, counters_, changes_, views_),
      sequences_(context_),
      catalog_view_(context_, changes_, views_),
      parts_{context_,   statements_,     counters_,  changes_,     views_,
             row_locks_, metadata_locks_, sequences_, catalog_view_},
      catalog_writer_(parts_),
      began_ns_(manager.clock().MonotonicNanos()) {}

VolumeTransaction::~VolumeTransaction() { Rollback(); }

std::unique_ptr<VolumeTransaction> VolumeTransaction::BeginHelper(const TransactionContext& owner) {
  TransactionOptions options;
  options.connection = owner.options().connection;
  options.killed = owner.options().killed;
  options.progress = owner.options().progress;
  auto helper = std::make_unique<VolumeTransaction>(owner.manager(), options);
  helper->BeginStatement();
  return helper;
}

// ---- statements ----

void VolumeTransaction::BeginStatement() {
  // A transaction that has lost its locks to a failure of another writer ends like a deadlock
  // victim.
  const Coordination* const coordination = context_.manager().coordination();
  if (coordination != nullptr && coordination->HasLostLocks(context_.lock_owner())) Rollback();
  context_.CheckOpen();
  metadata_locks_.ReleaseChangeIntention();
  statements_.Begin(changes_.Mark());
  views_.BeginStatement();
}

void VolumeTransaction::EndStatement() {
  views_.Verify();
  statements_.set_rollback_mark(changes_.Mark());
  statements_.FlushRowDeltas(&context_.core()->row_deltas);
  if (context_.options().autocommit) return;
  metadata_locks_.ReleaseChangeIntention();
  views_.ReleaseBetweenStatements();
}

void VolumeTransaction::RollbackStatement() {
  if (context_.closed()) return;
  statements_.DiscardRowDeltas();
  changes_.Undo(statements_.rollback_mark());
  metadata_locks_.ReleaseChangeIntention();
  views_.latest().Release();  // An idle client must not keep commits in the overlay.
}

void VolumeTransaction::BeginInnerStatement() {
  context_.CheckOpen();
  statements_.BeginInner(changes_.Mark());
}

void VolumeTransaction::RollbackInnerStatement() {
  CHECK(statements_.in_inner_statement());
  if (!context_.closed()) {
    changes_.Undo(statements_.rollback_mark());
    statements_.DiscardInnerRowDeltas();
  }
  statements_.EndInner();
}

// ---- savepoints ----

void VolumeTransaction::Savepoint(std::string_view name) {
  context_.CheckOpen();
  savepoints_.Set(name, {changes_.Mark(), metadata_locks_.routine_lock_count()});
}

void VolumeTransaction::RollbackToSavepoint(std::string_view name) {
  context_.CheckOpen();
  const SavepointStack::Position position = savepoints_.RewindTo(name);
  changes_.Undo(position.changes);
  statements_.LimitRollbackMark(position.changes);
  metadata_locks_.ReleaseRoutineLocksAfter(position.routine_locks);
}

void VolumeTransaction::ReleaseSavepoint(std::string_view name) {
  context_.CheckOpen();
  savepoints_.Release(name);
}

// ---- the binary log ----

bool VolumeTransaction::WritesBinlog() const {
  return context_.manager().binlog().captures() && options().binlog != nullptr &&
         options().binlog->enabled;
}

void VolumeTransaction::StartBinlogTransaction(const binlog::Origin& origin) {
  if (WritesBinlog())
    changes_.binlog().StartTransaction(origin, {.sql_mode = options().binlog->settings.sql_mode});
}

void VolumeTransaction::LogStatement(const binlog::LoggedQuery& query) {
  CHECK(WritesBinlog());
  changes_.binlog().AddStatement(query, options().binlog->origin.value_or(binlog::Origin()));
}

uint64_t VolumeTransaction::BinlogBodyId() {
  return TransactionIds::IsUniqueOnVolume(id()) ? id().value() : context_.manager().NewStoredId();
}

/// An XA branch may have events although the log was turned off after it was prepared.
void VolumeTransaction::CollectBinlog(storage::CommitRequest* request) {
  if (changes_.binlog().empty()) return;
  request->trailer = context_.manager().binlog().sequencer();
  if (request->trailer != nullptr) changes_.binlog().Collect(BinlogBodyId(), request);
}

// ---- commit and rollback ----

void VolumeTransaction::Commit(std::function<void(CommitResult)> done) {
  const UninterruptibleScope uninterruptible;
  context_.CheckOpen();
  Coordination* const coordination = context_.manager().coordination();
  if (!changes_.changes_volume()) {
    views_.AwaitDependencies();
    // The client may have relied on its locks, for example to exclude another client.
    context_.core()->lost_locks =
        coordination != nullptr &&
        !coordination->ConfirmLocks(context_.lock_owner(), options().killed);
    Close();
    FinishWithoutCommit();
    done(lost_locks() ? CommitResult::kRefused : CommitResult::kOk);
    return;
  }
  statements_.FlushRowDeltas(&context_.core()->row_deltas);
  if (coordination != nullptr && coordination->CommitsRemotely(context_.lock_owner()))
    return CommitRemotely(std::move(done));
  storage::VolumeWriter* writer = context_.manager().writer();
  if (writer == nullptr) {
    Rollback();
    done(CommitResult::kRefused);
    return;
  }
  storage::CommitRequest request;
  std::vector<std::string> bytes;
  const size_t changes = Collect(&request, &bytes);
  PrepareEarlyRelease(std::span(request.mutations).first(changes), &request);
  request.duration_us = DurationForCommitDelayUs();
  Close();
  // This object may be destroyed as soon as done() has run.
  context_.manager().Submit(*writer, context_.core(), request, std::move(done));
}

/// The coordinator adds the row counts and the trailer of the binary log.
void VolumeTransaction::CommitRemotely(std::function<void(CommitResult)> done) {
  storage::CommitRequest request{.changes_catalog = changes_.catalog_changed()};
  std::vector<std::string> bytes;
  changes_.permanent().Collect(&request);
  const size_t changes = request.mutations.size();
  CollectSequences(&request, &bytes);
  if (!changes_.binlog().empty()) changes_.binlog().Collect(BinlogBodyId(), &request);
  request.duration_us = DurationForCommitDelayUs();
  Close();
  context_.manager().coordination()->SendCommit(context_.core(), request, changes, std::move(done));
}

/// A commit is urgent if others wait for its locks, because they could not join its batch. Very
/// short transactions already share batches without a delay.
uint64_t VolumeTransaction::DurationForCommitDelayUs() {
  constexpr uint64_t kShortTransactionUs = 400;
  TransactionManager& manager = context_.manager();
  const uint64_t duration_us = (manager.clock().MonotonicNanos() - began_ns_) / 1000;
  const bool urgent = duration_us < kShortTransactionUs ||
                      manager.locks().HasAttachedWaiters(context_.lock_owner());
  return urgent ? 0 : duration_us;
}

void VolumeTransaction::PrepareEarlyRelease(std::span<const storage::Mutation> changes,
                                            storage::CommitRequest* request) {
  TransactionCore& core = *context_.core();
  dependency_.Update();
  if (!changes.empty() && !request->changes_catalog && request->dropped_prefixes.empty())
    core.in_overlay = context_.manager().overlay().Add(changes, dependency_.chain().get());
  // A commit that is not in the overlay must never replace a row of an undecided one.
  if (core.in_overlay == nullptr) return views_.AwaitDependencies();
  request->chain = core.in_overlay->chain();
  request->depends_on_chain = dependency_.outstanding();
}

void VolumeTransaction::CommitTemporaryTables() {
  const UninterruptibleScope uninterruptible;
  CHECK(context_.closed());
  if (changes_.temporary().empty()) return;
  CHECK(context_.temporary_tables() != nullptr);
  storage::CommitRequest request;
  request.txn = id();
  changes_.temporary().Collect(&request);
  context_.temporary_tables()->volume().Commit(request, [](storage::CommitOutcome, Lsn) {});
  changes_.temporary().Clear();
}

void VolumeTransaction::Rollback() {
  if (context_.closed()) return;
  Close();
  changes_.Clear();
  FinishWithoutCommit();
}

void VolumeTransaction::Detach() {
  statements_.FlushRowDeltas(&context_.core()->row_deltas);
  Close();
  views_.DetachTemporaryTables();
}

void VolumeTransaction::Close() {
  context_.MarkClosed();
  views_.Close();
}

void VolumeTransaction::FinishWithoutCommit() {
  std::vector<std::string> prefixes = changes_.TakePrecommittedPrefixes();
  if (!prefixes.empty()) AbandonUnfinished(context_.manager(), std::move(prefixes));
  context_.manager().locks().ReleaseAll(context_.lock_owner());
}

size_t VolumeTransaction::Collect(storage::CommitRequest* request,
                                  std::vector<std::string>* bytes) {
  request->txn = id();
  request->changes_catalog = changes_.catalog_changed();
  changes_.permanent().Collect(request);
  const size_t changes = request->mutations.size();
  CollectSequences(request, bytes);
  CollectRowCounts(request, bytes);
  CollectBinlog(request);
  return changes;
}

void VolumeTransaction::CollectSequences(storage::CommitRequest* request,
                                         std::vector<std::string>* bytes) {
  CHECK(bytes->empty());
  // The mutations point into `bytes`, so it must not reallocate here or in CollectRowCounts().
  bytes->reserve(2 * (sequences_.size() + context_.core()->row_deltas.size()));
  sequences_.Collect(changes_.permanent(), request, bytes);
}

void VolumeTransaction::CollectRowCounts(storage::CommitRequest* request,
                                         std::vector<std::string>* bytes) {
  CHECK_LE(bytes->size() + 2 * context_.core()->row_deltas.size(), bytes->capacity());
  for (const auto& [table, delta] : context_.core()->row_deltas) {
    uint64_t rows = 0;
    if (delta == 0 || !context_.manager().RowsToPersist(table, delta, &rows)) continue;
    bytes->push_back(StatisticsKey(table));
    bytes->push_back(EncodeTableRows(rows));
    request->mutations.push_back(
        {storage::MutationKind::kPut, (*bytes)[bytes->size() - 2], bytes->back()});
  }
}

// ---- readers and writers ----

CatalogWriter& VolumeTransaction::catalog_writer() {
  context_.CheckOpen();
  return catalog_writer_;
}

std::optional<Lsn> VolumeTransaction::LsnAt(int64_t time_us) {
  return views_.Past().LsnAt(time_us);
}

std::optional<int64_t> VolumeTransaction::EarliestTime() {
  return EarliestTimeInWindow(context_.manager().reader(), context_.manager().clock());
}

std::unique_ptr<TableReader> VolumeTransaction::NewReader(const catalog::TablePtr& table) {
  context_.CheckOpen();
  if (table->partitioning.active()) return std::make_unique<PartitionedReader>(parts_, table);
  if (table->merge.active) return std::make_unique<MergeReader>(*this, table);
  return std::make_unique<VolumeTableReader>(parts_, table);
}

std::unique_ptr<TableWriter> VolumeTransaction::NewWriter(const catalog::TablePtr& table) {
  CHECK(!table->as_of);
  if (!table->temporary) context_.RequireWritable();
  metadata_locks_.LockForRowAccess(table, LockMode::kIntendExclusive);
  if (table->merge.active) return std::make_unique<MergeWriter>(*this, table);
  std::unique_ptr<TableWriter> writer;
  if (table->partitioning.active()) {
    writer = std::make_unique<PartitionedWriter>(parts_, table);
  } else {
    writer = std::make_unique<VolumeTableWriter>(parts_, table);
  }
  if (table->is_blackhole()) writer = std::make_unique<BlackholeWriter>(std::move(writer));
  if (!WritesBinlog() || table->temporary || options().binlog->omits_rows) return writer;
  return std::make_unique<LoggingTableWriter>(std::move(writer), table, changes_.binlog(),
                                              *options().binlog,
                                              context_.manager().binlog().row_metadata());
}

std::unique_ptr<FulltextIndex> VolumeTransaction::NewFulltextIndex(const catalog::TablePtr& table,
                                                                   const catalog::IndexDef& index,
                                                                   bool newest) {
  context_.CheckOpen();
  return std::make_unique<FulltextIndex>(parts_, table, index, newest);
}

std::unique_ptr<Transaction> VolumeTransaction::ShareSnapshot(StatementWork* work,
                                                              std::vector<TableUse>* uses) {
  const std::optional<Lsn> lsn = views_.RegisteredSnapshotLsn();
  if (!lsn) return nullptr;
  TransactionOptions shared;
  shared.connection = options().connection;
  shared.read_only = true;
  shared.killed = options().killed;
  shared.work = work;
  shared.uses = uses;
  auto reader = std::make_unique<VolumeTransaction>(context_.manager(), shared);
  reader->BeginStatement();
  reader->views_.AdoptSnapshot(*lsn);
  return reader;
}

std::vector<KeySlice> VolumeTransaction::SliceScan(const catalog::TableDef& table,
                                                   std::span<const ScanRequest> ranges,
                                                   const SliceOptions& options) {
  return txn::SliceScan(views_.Snapshot().Use(), table, ranges, options);
}

void VolumeTransaction::CheckStore(const catalog::TablePtr& table, uint32_t ordinal,
                                   const RowInspector& inspect, TableProblems* problems) {
  context_.CheckOpen();
  txn::CheckStore(parts_, table, ordinal, inspect, problems);
}

void VolumeTransaction::RefreshStatistics(const catalog::TableDef& store, bool persist) {
  context_.CheckOpen();
  txn::RefreshStatistics(parts_, store, persist);
}

// ---- AUTO_INCREMENT ----
//
// A MERGE table uses the counter of the underlying table that receives its inserts.

uint64_t VolumeTransaction::ReserveAutoIncrement(const catalog::TableDef& table, uint64_t count,
                                                 uint64_t increment, uint64_t offset) {
  if (const catalog::TablePtr into = MergeInsertTable(catalog_view_, table); into != nullptr)
    return ReserveAutoIncrement(*into, count, increment, offset);
  return sequences_.ReserveAutoIncrement(table, count, increment, offset);
}

void VolumeTransaction::ReturnAutoIncrement(const catalog::TableDef& table, uint64_t from,
                                            uint64_t reserved_to) {
  if (const catalog::TablePtr into = MergeInsertTable(catalog_view_, table); into != nullptr)
    return ReturnAutoIncrement(*into, from, reserved_to);
  sequences_.ReturnAutoIncrement(table, from, reserved_to);
}

void VolumeTransaction::AdvanceAutoIncrement(const catalog::TableDef& table, uint64_t value) {
  if (const catalog::TablePtr into = MergeInsertTable(catalog_view_, table); into != nullptr)
    return AdvanceAutoIncrement(*into, value);
  sequences_.AdvanceAutoIncrement(table, value);
}

uint64_t VolumeTransaction::NextAutoIncrementInGroup(const catalog::TablePtr& table,
                                                     std::span<const types::Value> row,
                                                     uint64_t increment, uint64_t offset) {
  if (const catalog::TablePtr into = MergeInsertTable(catalog_view_, *table); into != nullptr)
    return NextAutoIncrementInGroup(into, row, increment, offset);
  return NextGroupedAutoIncrement(parts_, table, row, increment, offset);
}

// ---- metadata locks ----

bool VolumeTransaction::RetainsMetadataLocks() const {
  return !context_.options().autocommit && context_.manager().is_writer();
}

std::unique_ptr<DefinitionHold> VolumeTransaction::HoldTable(std::string_view schema,
                                                             std::string_view table) {
  return metadata_locks_.HoldTable(schema, table);
}

std::unique_ptr<DefinitionHold> VolumeTransaction::HoldRoutine(std::string_view schema,
                                                               catalog::RoutineType type,
                                                               std::string_view name) {
  return metadata_locks_.HoldRoutine(schema, type, name);
}

}  // namespace sixfold::txn

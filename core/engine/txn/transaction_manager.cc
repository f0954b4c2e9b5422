#include "core/engine/txn/transaction_manager.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>

#include "core/base/blocking.h"
#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/coordination.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/online_ddl/unfinished_keys.h"
#include "core/engine/txn/outbox/outbox.h"
#include "core/engine/txn/state/transaction_core.h"
#include "core/engine/txn/table/change_log.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/txn/xa/prepared_transactions.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

constexpr uint64_t kWaitSliceUs = 20'000;
/// The timeout must allow for the largest transaction, which becomes readable all at once.
constexpr uint64_t kApplyStallTimeoutMs = 60'000;
constexpr uint64_t kRowCountAgeMs = 1000;
constexpr int64_t kLargeRowDelta = 100;

}  // namespace

TransactionManager::TransactionManager(storage::VolumeReader& reader, Clock& clock,
                                       TransactionLimits limits)
    : reader_(reader),
      clock_(clock),
      limits_(limits),
      locks_(clock),
      catalog_(reader),
      overlay_(reader, clock),
      index_statistics_(reader, clock,
                        [this] {
                          const Lsn newest = SnapshotLsn();
                          WaitApplied(newest, nullptr);
                          return newest;
                        }),
      prepared_(std::make_unique<PreparedTransactions>(*this)),
      change_logs_(std::make_unique<ChangeLogs>()),
      outbox_(std::make_unique<Outbox>(*this)),
      binlog_(std::make_unique<BinaryLog>(*this)) {}

TransactionManager::~TransactionManager() {
  if (coordination_ != nullptr) coordination_->Stop();
  ReleaseUndecidedCommits();
}

void TransactionManager::SetCoordination(std::unique_ptr<Coordination> coordination) {
  CHECK(coordination_ == nullptr && writer() == nullptr);
  coordination_ = std::move(coordination);
}

bool TransactionManager::IsCoordinationPeer() const { return coordination_->is_peer(); }

void TransactionManager::SetWriter(storage::VolumeWriter* writer) {
  if (coordination_ != nullptr) coordination_->BeginRoleChange();
  const absl::Cleanup end_role_change = [this] {
    if (coordination_ != nullptr) coordination_->EndRoleChange(this->writer());
  };
  if (writer != nullptr) BeginEpoch(*writer);
  writer_.store(writer, std::memory_order_release);
  if (writer != nullptr) outbox_->AnnouncePromotion();
}

void TransactionManager::BeginEpoch(storage::VolumeWriter& writer) {
  // Everything that previous writers committed must be readable, in particular the definitions.
  WaitApplied(writer.durable(), nullptr);
  freshness_.RecordAll(writer.durable());
  overlay_.AbandonUndecided();
  ReleaseUndecidedCommits();
  catalog_.RecordChange(reader_.Progress().catalog);
  ids_.Begin(writer.epoch());
  {
    MutexLock sequences(sequences_mutex_);
    sequences_.clear();
    MutexLock rows(rows_mutex_);
    rows_.clear();
  }
  binlog_->Open(writer);
  prepared_->Load(writer);
  DropUnfinishedKeys(*this, writer);
}

uint64_t TransactionManager::NewStoredId() {
  const std::optional<uint64_t> id = is_peer() ? coordination_->NewStoredId() : std::nullopt;
  return id ? *id : ids_.Next().value();
}

std::unique_ptr<Transaction> TransactionManager::Begin(const TransactionOptions& options) {
  return std::make_unique<VolumeTransaction>(*this, options);
}

Lsn TransactionManager::SnapshotLsn() const {
  const storage::VolumeWriter* writer = this->writer();
  const storage::VolumeProgress progress = reader_.Progress();
  Lsn lsn = std::max(writer == nullptr ? progress.durable : writer->durable(), progress.applied);
  lsn = std::max(lsn, last_commit());
  return std::max(lsn, catalog_.CatalogLsn());
}

Lsn TransactionManager::FetchSnapshotLsn(const std::atomic<int>* killed) {
  if (is_peer()) RecordCommit(coordination_->FetchSnapshotLsn(killed).value_or(Lsn()));
  return SnapshotLsn();
}

void TransactionManager::WaitApplied(Lsn lsn, const std::atomic<int>* killed) {
  Lsn applied = reader_.Progress().applied;
  if (applied >= lsn) return;
  if (storage::VolumeWriter* const volume = writer()) volume->ExpediteApply();
  if (is_peer()) coordination_->ExpediteApply();
  BlockingScope blocking;
  uint64_t progress_ms = clock_.MonotonicMillis();
  while (!reader_.WaitApplied(lsn, kWaitSliceUs)) {
    if (killed != nullptr && killed->load(std::memory_order_relaxed) != 0) {
      throw MakeError(ErrorCode::kQueryInterrupted);
    }
    const uint64_t now_ms = clock_.MonotonicMillis();
    if (const Lsn now_applied = reader_.Progress().applied; now_applied > applied) {
      applied = now_applied;
      progress_ms = now_ms;
    } else if (now_ms - progress_ms >= kApplyStallTimeoutMs) {
      ThrowStorageError(DeadlineExceeded(
          "cannot read at LSN {}: no AZ on this host has applied the log for {} s. Connect again "
          "to reach another instance; `sixfoldctl status` shows the cause",
          lsn, kApplyStallTimeoutMs / 1000));
    }
  }
}

// ---- sequences ----

uint64_t& TransactionManager::LoadSequence(SequenceKind kind, uint64_t id, uint64_t initial) {
  const auto key = std::make_pair(kind, id);
  auto it = sequences_.find(key);
  if (it == sequences_.end()) {
    uint64_t stored = 0;
    {
      const MutexUnlock unlock(sequences_mutex_);
      // Everything logged before this process became the writer is readable once it is durable.
      const Lsn newest = SnapshotLsn();
      WaitApplied(newest, nullptr);
      auto view = reader_.OpenView(newest);
      if (!view.ok()) ThrowStorageError(view.status());
      stored = CatalogReader(**view, nullptr).Sequence(kind, id);
    }
    it = sequences_.try_emplace(key, std::max(stored, initial)).first;
  }
  return it->second;
}

SequenceResult TransactionManager::UseSequence(const SequenceRequest& request) {
  using Operation = SequenceRequest::Operation;
  if (is_peer()) {
    if (const auto remote = coordination_->UseSequence(request)) return *remote;
  }
  MutexLock lock(sequences_mutex_);
  if (request.operation == Operation::kSet) sequences_[{request.kind, request.id}] = request.value;
  uint64_t& taken = LoadSequence(request.kind, request.id, request.initial);
  if (request.operation == Operation::kTake) {
    const uint64_t first =
        TakeAutoIncrementValues(&taken, request.count, request.increment, request.offset);
    return {first, taken};
  }
  const bool changes = (request.operation == Operation::kRaise && request.value > taken) ||
                       (request.operation == Operation::kLower && request.expected == taken);
  if (changes) taken = request.value;
  return {changes, taken};
}

uint64_t TransactionManager::TakeNumbers(SequenceKind kind, uint64_t id, uint64_t count,
                                         uint64_t* last) {
  const uint64_t initial = kind == SequenceKind::kIds ? kFirstUserTable.value() - 1 : 0;
  const SequenceResult taken = UseSequence({.operation = SequenceRequest::Operation::kTake,
                                            .kind = kind,
                                            .id = id,
                                            .initial = initial,
                                            .count = count});
  *last = taken.last;
  return taken.result;
}

uint64_t TakeAutoIncrementValues(uint64_t* taken, uint64_t count, uint64_t increment,
                                 uint64_t offset) {
  CHECK(count > 0 && increment > 0);
  if (offset > increment) offset = 0;  // MySQL ignores such an offset
  const uint64_t base = offset == 0 ? increment : offset;
  // Find the smallest base + n * increment that is greater than `*taken`.
  uint64_t first = base;
  if (*taken >= base) {
    const uint64_t steps = (*taken - base) / increment + 1;
    if (steps > (UINT64_MAX - base) / increment) return UINT64_MAX;
    first = base + steps * increment;
  }
  const bool overflow = count - 1 > (UINT64_MAX - first) / increment;
  *taken = overflow ? UINT64_MAX : first + (count - 1) * increment;
  return first;
}

uint64_t TransactionManager::TakeAutoIncrement(const catalog::TableDef& table, uint64_t count,
                                               uint64_t increment, uint64_t offset,
                                               uint64_t* last) {
  const SequenceResult taken = UseSequence({.operation = SequenceRequest::Operation::kTake,
                                            .kind = SequenceKind::kAutoIncrement,
                                            .id = table.id.value(),
                                            .initial = table.initial_auto_increment - 1,
                                            .count = count,
                                            .increment = increment,
                                            .offset = offset});
  *last = taken.last;
  return taken.result;
}

bool TransactionManager::RaiseSequence(SequenceKind kind, uint64_t id, uint64_t value) {
  // The stored value is a lower bound, which spares most explicit values a round trip.
  if (is_peer() && value <= CatalogReader(*catalog_.OpenFreshView(), nullptr).Sequence(kind, id))
    return false;
  const SequenceRequest request{
      .operation = SequenceRequest::Operation::kRaise, .kind = kind, .id = id, .value = value};
  return UseSequence(request).result != 0;
}

bool TransactionManager::LowerSequence(SequenceKind kind, uint64_t id, uint64_t from, uint64_t to) {
  const SequenceRequest request{.operation = SequenceRequest::Operation::kLower,
                                .kind = kind,
                                .id = id,
                                .value = to,
                                .expected = from};
  return UseSequence(request).result != 0;
}

void TransactionManager::SetSequence(SequenceKind kind, uint64_t id, uint64_t last) {
  UseSequence(
      {.operation = SequenceRequest::Operation::kSet, .kind = kind, .id = id, .value = last});
}

uint64_t TransactionManager::NextAutoIncrement(const catalog::TableDef& table) {
  if (is_writer()) {
    const SequenceRequest request{.kind = SequenceKind::kAutoIncrement,
                                  .id = table.id.value(),
                                  .initial = table.initial_auto_increment - 1};
    return UseSequence(request).last + 1;
  }
  auto view = reader_.OpenView(reader_.Progress().applied);
  if (!view.ok()) ThrowStorageError(view.status());
  const uint64_t stored =
      CatalogReader(**view, nullptr).Sequence(SequenceKind::kAutoIncrement, table.id.value());
  return std::max(stored + 1, table.initial_auto_increment);
}

// ---- row counts ----

TransactionManager::RowCount& TransactionManager::LoadRows(TableId table) {
  const auto it = rows_.find(table);
  const uint64_t now_ms = clock_.MonotonicMillis();
  const bool old =
      writer() == nullptr && it != rows_.end() && now_ms - it->second.read_ms > kRowCountAgeMs;
  if (it != rows_.end() && !old) return it->second;
  const bool on_peer = is_writer() && writer() == nullptr;
  const int64_t before = on_peer ? rows_[table].rows : 0;
  int64_t stored = 0;
  {
    const MutexUnlock unlock(rows_mutex_);
    // A count that a peer's own commit has stored is not added to the cache in any other way.
    if (on_peer) WaitApplied(last_commit(), nullptr);
    auto view = reader_.OpenView(reader_.Progress().applied);
    if (!view.ok()) ThrowStorageError(view.status());
    stored = static_cast<int64_t>(CatalogReader(**view, nullptr).TableRows(table));
  }
  RowCount& count = rows_[table];
  // A peer keeps a count that includes its own commits while the stored one confirms it roughly.
  const bool is_confirmed = old && is_writer() && std::abs(count.rows - stored) < stored / 16;
  // The stored count may lack a large commit that has finished meanwhile, so it is then used only
  // once.
  const bool is_overtaken =
      on_peer && std::abs(count.rows - before) > std::max(kLargeRowDelta, stored / 16);
  if (count.read_ms == 0 || old)
    count = {is_confirmed ? count.rows : stored, stored, is_overtaken ? 0 : now_ms};
  return count;
}

uint64_t TransactionManager::EstimatedRows(const catalog::TableDef& table) {
  MutexLock lock(rows_mutex_);
  return static_cast<uint64_t>(std::max<int64_t>(0, LoadRows(table.id).rows));
}

bool TransactionManager::RowsToPersist(TableId table, int64_t delta, uint64_t* rows) {
  MutexLock lock(rows_mutex_);
  RowCount& count = LoadRows(table);
  const int64_t after = std::max<int64_t>(0, count.rows + delta);
  const int64_t moved = std::abs(after - count.persisted);
  // An estimate that is off by less than a sixteenth is good enough.
  if (moved < std::max<int64_t>(1, count.persisted / 16)) return false;
  count.persisted = after;
  *rows = static_cast<uint64_t>(after);
  return true;
}

void TransactionManager::AddRows(TableId table, int64_t delta) {
  MutexLock lock(rows_mutex_);
  const auto it = rows_.find(table);
  if (it != rows_.end()) it->second.rows += delta;
}

// ---- completion of commits ----

void TransactionManager::RecordCommit(Lsn lsn) {
  uint64_t seen = last_commit_.load(std::memory_order_relaxed);
  while (seen < lsn.value() && !last_commit_.compare_exchange_weak(seen, lsn.value())) {
  }
}

/// `core` is a copy, because `done` may destroy the caller's pointer before this function returns.
void TransactionManager::Submit(storage::VolumeWriter& writer,
                                // NOLINTNEXTLINE(performance-unnecessary-value-param)
                                std::shared_ptr<TransactionCore> core,
                                const storage::CommitRequest& request,
                                std::function<void(CommitResult)> done) {
  writer.Commit(request,
                [this, core, done = std::move(done)](storage::CommitOutcome outcome, Lsn lsn) {
                  Finish(core, outcome, lsn);
                  if (outcome == storage::CommitOutcome::kDurable && core->changes_catalog &&
                      coordination_ != nullptr) {
                    return coordination_->AnnounceCatalog([done] { done(CommitResult::kOk); });
                  }
                  done(outcome == storage::CommitOutcome::kDurable   ? CommitResult::kOk
                       : outcome == storage::CommitOutcome::kRefused ? CommitResult::kRefused
                                                                     : CommitResult::kUnknown);
                });
  // The commit now has its place in the writer's queue, so every dependant will follow it there.
  if (core->in_overlay == nullptr) return;
  if (const uint64_t number = overlay_.MarkSubmitted(core->in_overlay); number != 0)
    locks_.MarkSubmitted(core->owner, number);
}

void TransactionManager::Finish(const std::shared_ptr<TransactionCore>& core,
                                storage::CommitOutcome outcome, Lsn lsn) {
  // The overlay learns the LSN before any view can be asked to show it, and learns the outcome
  // after the commit is recorded everywhere else.
  OverlayCommit* const in_overlay = core->in_overlay.get();
  if (in_overlay != nullptr && outcome != storage::CommitOutcome::kRefused)
    in_overlay->set_lsn(lsn);
  if (outcome == storage::CommitOutcome::kUnknown) {
    MutexLock lock(undecided_mutex_);
    undecided_.push_back({core, lsn});
    return;
  }
  if (outcome == storage::CommitOutcome::kDurable) {
    if (in_overlay == nullptr || in_overlay->abandoned()) freshness_.RecordOutsideOverlay(lsn);
    RecordCommit(lsn);
    if (core->everything_changed) freshness_.RecordAll(lsn);
    for (const uint32_t slot : core->slots) freshness_.Record(slot, lsn);
    if (core->changes_catalog) catalog_.RecordChange(lsn);
    for (const auto& [table, delta] : core->row_deltas) AddRows(table, delta);
    outbox_->AnnounceCommit(*core);
  }
  if (in_overlay != nullptr)
    overlay_.Decide(*in_overlay, outcome == storage::CommitOutcome::kDurable);
  locks_.ReleaseAll(core->owner);
}

void TransactionManager::ResolveUndecidedCommits() {
  storage::VolumeWriter* writer = this->writer();
  if (writer == nullptr) return;
  const Lsn durable = writer->durable();
  // A large commit that timed out before its last part got an LSN is reported by transaction id.
  std::map<TxnId, Lsn> decided_lsns;
  for (const storage::DecidedCommit& commit : writer->TakeDecided())
    decided_lsns[commit.txn] = commit.lsn;
  std::vector<Undecided> decided;
  {
    MutexLock lock(undecided_mutex_);
    for (Undecided& commit : undecided_) {
      const auto named = decided_lsns.find(commit.core->owner.id());
      if (named != decided_lsns.end()) commit.lsn = named->second;
    }
    const auto open = std::stable_partition(undecided_.begin(), undecided_.end(),
                                            [durable](const Undecided& commit) {
                                              return commit.lsn != Lsn() && commit.lsn <= durable;
                                            });
    decided.assign(std::make_move_iterator(undecided_.begin()), std::make_move_iterator(open));
    undecided_.erase(undecided_.begin(), open);
  }
  for (const Undecided& commit : decided) {
    Finish(commit.core, storage::CommitOutcome::kDurable, commit.lsn);
  }
}

void TransactionManager::ReleaseUndecidedCommits() {
  std::vector<Undecided> decided;
  {
    MutexLock lock(undecided_mutex_);
    decided.swap(undecided_);
  }
  for (const Undecided& commit : decided) locks_.ReleaseAll(commit.core->owner);
}

}  // namespace sixfold::txn

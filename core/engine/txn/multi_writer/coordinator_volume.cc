#include "core/engine/txn/multi_writer/coordinator_volume.h"

#include <utility>

#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/table/change_log.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

std::optional<Epoch> CoordinatorVolume::epoch() const {
  const storage::VolumeWriter* const writer = manager_.writer();
  return writer == nullptr || writer->fenced() ? std::nullopt : std::optional(writer->epoch());
}

uint64_t CoordinatorVolume::lease_end_ms() const {
  const storage::VolumeWriter* const writer = manager_.writer();
  return writer == nullptr ? UINT64_MAX : writer->lease_end_ms();
}

CoordinatorState CoordinatorVolume::State() const {
  return {.snapshot = manager_.SnapshotLsn(),
          .catalog = manager_.CatalogLsn(),
          .writes_binlog = manager_.binlog().captures()};
}

Lsn CoordinatorVolume::RequiredLsn(uint32_t slot) const {
  return manager_.freshness().RequiredLsn(slot);
}

void CoordinatorVolume::ExpediteApply() {
  if (storage::VolumeWriter* const writer = manager_.writer()) writer->ExpediteApply();
}

StatusOr<uint64_t> CoordinatorVolume::ReserveIds(uint64_t count) {
  if (const std::optional<TxnId> first = manager_.ids().Reserve(count)) return first->value();
  return ResourceExhausted(
      "the transaction ids of this epoch are nearly used up; fail over to start a new epoch");
}

StatusOr<SequenceResult> CoordinatorVolume::UseSequence(const SequenceRequest& request) {
  try {
    return manager_.UseSequence(request);
  } catch (const SqlError& error) {
    // Any error goes to the peer. It means that the stored value could not be read.
    return Unavailable("{}", error.what());
  }
}

Status CoordinatorVolume::Commit(std::shared_ptr<TransactionCore> core, PeerCommit commit,
                                 std::function<void(CommitResult)> done) {
  storage::VolumeWriter* const writer = manager_.writer();
  if (writer == nullptr) return Unavailable("this instance is no longer the coordinator");
  storage::CommitRequest& request = commit.request;
  std::vector<std::string> bytes;
  try {
    AddBinlogTrailer(&request);
    AddRowCounts(*core, &request, &bytes);
    core = RecordInChangeLogs(std::move(core), std::span(request.mutations).first(commit.changes));
  } catch (const SqlError& error) {
    // Any error refuses the commit. It comes from reading a stored row or from decoding the events.
    return Unavailable("{}", error.what());
  }
  if (HasDuplicateKeys(request.mutations)) return InvalidArgument("it changes a key twice");
  if (manager_.locks().HasAttachedWaiters(core->owner)) request.duration_us = 0;
  if (commit.changes != 0 && !request.changes_catalog && request.dropped_prefixes.empty())
    core->in_overlay =
        manager_.overlay().Add(std::span(request.mutations).first(commit.changes), nullptr);
  if (core->in_overlay != nullptr) request.chain = core->in_overlay->chain();
  manager_.Submit(*writer, std::move(core), request, std::move(done));
  return OkStatus();
}

/// The entry is decoded here, because the volume writer's thread could not report an error.
void CoordinatorVolume::AddBinlogTrailer(storage::CommitRequest* request) {
  if (request->trailer_entry.empty()) return;
  for (ByteReader in(request->trailer_entry); !in.empty();) StoredTransaction::Read(&in);
  request->trailer = manager_.binlog().sequencer();
}

void CoordinatorVolume::AddRowCounts(const TransactionCore& core, storage::CommitRequest* request,
                                     std::vector<std::string>* bytes) {
  bytes->reserve(2 * core.row_deltas.size());
  for (const auto& [table, delta] : core.row_deltas) {
    uint64_t rows = 0;
    if (delta == 0 || !manager_.RowsToPersist(table, delta, &rows)) continue;
    const std::string& key = bytes->emplace_back(StatisticsKey(table));
    const std::string& value = bytes->emplace_back(EncodeTableRows(rows));
    request->mutations.push_back({storage::MutationKind::kPut, key, value});
  }
}

/// Online DDL reads only committed rows, so it is early enough to log a row before its commit. The
/// peer holds the row's lock, and a local transaction reads the version that it replaces.
std::shared_ptr<TransactionCore> CoordinatorVolume::RecordInChangeLogs(
    std::shared_ptr<TransactionCore> core, std::span<const storage::Mutation> changes) {
  if (manager_.change_logs().empty()) return core;
  VolumeTransaction changer(manager_, {});
  changer.BeginStatement();
  for (const storage::Mutation& change : changes) {
    const std::shared_ptr<ChangeLog> log = manager_.change_logs().FindForRow(change.key);
    if (log == nullptr) continue;
    changer.parts().views.RefreshLatest(Freshness::SlotOf(change.key));
    log->BeforeChange(changer.parts(), change.key);
    changer.ReleaseExpiredViews();
  }
  changer.EndStatement();
  using Cores = std::pair<std::shared_ptr<TransactionCore>, std::shared_ptr<TransactionCore>>;
  const auto both = std::make_shared<Cores>(std::move(core), changer.parts().context.core());
  return {both, both->first.get()};
}

}  // namespace sixfold::txn

// CoordinatorVolume gives the LockService access to the coordinator's TransactionManager. It
// completes the commit of a peer with what only the coordinator has: the change logs of online DDL,
// the row counts, the sequencer of the binary log, and the CommitOverlay.
//
// Threads: all members are thread-safe.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/engine/txn/multi_writer/coordinated_volume.h"

namespace sixfold::txn {

class TransactionManager;

class CoordinatorVolume : public CoordinatedVolume {
 public:
  explicit CoordinatorVolume(TransactionManager& manager) : manager_(manager) {}

  std::optional<Epoch> epoch() const override;
  uint64_t lease_end_ms() const override;
  CoordinatorState State() const override;
  Lsn RequiredLsn(uint32_t slot) const override;
  void ExpediteApply() override;
  StatusOr<uint64_t> ReserveIds(uint64_t count) override;
  StatusOr<SequenceResult> UseSequence(const SequenceRequest& request) override;
  Status Commit(std::shared_ptr<TransactionCore> core, PeerCommit commit,
                std::function<void(CommitResult)> done) override;

 private:
  /// Records the changed rows in the open change logs. Returns a reference to `core` that also
  /// keeps the logs waiting for its outcome.
  std::shared_ptr<TransactionCore> RecordInChangeLogs(std::shared_ptr<TransactionCore> core,
                                                      std::span<const storage::Mutation> changes);
  /// Adds the row counts that are due to be stored. Their mutations point into `bytes`.
  void AddRowCounts(const TransactionCore& core, storage::CommitRequest* request,
                    std::vector<std::string>* bytes);
  void AddBinlogTrailer(storage::CommitRequest* request);

  TransactionManager& manager_;
};

}  // namespace sixfold::txn

// CoordinatedVolume is what the LockService needs from the coordinator apart from its locks: the
// log, the sequences and the LSNs. The simulator has an implementation of its own.
//
// Threads: all members are thread-safe. They may wait briefly for storage to apply the log.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "core/engine/txn/multi_writer/commit_encoding.h"
#include "core/engine/txn/multi_writer/messages.h"

namespace sixfold::txn {

class CoordinatedVolume {
 public:
  virtual ~CoordinatedVolume() = default;

  /// Returns the current epoch, or nullopt if this instance is not the writer or has been fenced.
  virtual std::optional<Epoch> epoch() const = 0;
  /// See VolumeWriter::lease_end_ms().
  virtual uint64_t lease_end_ms() const { return UINT64_MAX; }
  /// Returns the state, except for `has_strong_locks`. Does not wait.
  virtual CoordinatorState State() const = 0;
  /// See Freshness::RequiredLsn().
  virtual Lsn RequiredLsn(uint32_t slot) const = 0;
  /// See VolumeWriter::ExpediteApply().
  virtual void ExpediteApply() = 0;
  /// Takes `count` consecutive ids and returns the first. Ids increase over the life of the volume.
  virtual StatusOr<uint64_t> ReserveIds(uint64_t count) = 0;
  virtual StatusOr<SequenceResult> UseSequence(const SequenceRequest& request) = 0;
  /// Submits a commit and calls `done` with its outcome, on any thread. The implementation keeps
  /// `core` until the commit is decided, and releases its locks before it reports that. After an
  /// error, nothing has been submitted and `done` is not called.
  virtual Status Commit(std::shared_ptr<TransactionCore> core, PeerCommit commit,
                        std::function<void(CommitResult)> done) = 0;
};

}  // namespace sixfold::txn

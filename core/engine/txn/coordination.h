// Coordination is the interface through which a TransactionManager cooperates with the other
// writers of its cluster. It exists only in a cluster with several writers, and is implemented in
// multi_writer/, whose README.md defines the terms "coordinator" and "peer".
//
// On a peer, the functions that need the coordinator wait for a connection, and throw SqlError if
// there is none in time. Those that return an optional return nullopt if this instance is not a
// peer, or is promoted during the wait. The caller then uses its local state.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>

#include "core/engine/txn/sequence_request.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::txn {

class LockOwner;
struct TransactionCore;

class Coordination {
 public:
  virtual ~Coordination() = default;

  /// Returns true on a peer, until its promotion has ended.
  virtual bool is_peer() const = 0;
  /// Ends the current role before TransactionManager::SetWriter() changes anything.
  virtual void BeginRoleChange() = 0;
  /// Makes this instance the coordinator. If `writer` is null, a peer remains a peer, and a
  /// coordinator becomes a reader.
  virtual void EndRoleChange(storage::VolumeWriter* writer) = 0;

  /// Returns an LSN that includes every commit that any writer has acknowledged.
  virtual std::optional<Lsn> FetchSnapshotLsn(const std::atomic<int>* killed) = 0;
  /// Raises LockOwner::required_lsn() to the coordinator's LSN for a Freshness slot.
  virtual void FetchFreshness(LockOwner& owner, uint32_t slot, const std::atomic<int>* killed) = 0;
  virtual std::optional<SequenceResult> UseSequence(const SequenceRequest& request) = 0;
  /// Returns an id that is unique on the volume.
  virtual std::optional<uint64_t> NewStoredId() = 0;
  /// Passes VolumeWriter::ExpediteApply() on to the coordinator. Does not wait.
  virtual void ExpediteApply() = 0;
  /// Returns true if a session of another writer may hold table locks.
  virtual bool OthersLockTables() const = 0;

  /// Returns true if the owner is known to have lost locks that it needs. Does not wait.
  virtual bool HasLostLocks(const LockOwner& owner) const = 0;
  /// Returns true if the owner still has all locks that it needs. May ask the coordinator.
  virtual bool ConfirmLocks(const LockOwner& owner, const std::atomic<int>* killed) = 0;
  /// Returns true if the owner's transaction must commit through SendCommit().
  virtual bool CommitsRemotely(const LockOwner& owner) const = 0;
  /// Works like TransactionManager::Submit(). The first `changes` mutations of `request` come from
  /// the write set. Sets `core->lost_locks` if that is the reason for a refusal.
  virtual void SendCommit(std::shared_ptr<TransactionCore> core,
                          const storage::CommitRequest& request, size_t changes,
                          std::function<void(CommitResult)> done) = 0;
  /// Calls `done`, on any thread, once every peer knows of the last catalog change. Does not wait.
  virtual void AnnounceCatalog(std::function<void()> done) = 0;

  /// Closes all connections and ends the threads.
  virtual void Stop() = 0;
};

}  // namespace sixfold::txn

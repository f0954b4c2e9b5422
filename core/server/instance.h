// Instance connects the transactions of the SQL engine to the volume. Its base class opens the
// volume and tracks whether the process is a reader or the writer.
//
// OpenReader() must succeed before the volume is used. After that, the class is thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "core/instance/volume_role.h"

namespace sixfold::storage {
class DeferringWriter;
}
namespace sixfold::txn {
class Transaction;
class TransactionManager;
struct TransactionOptions;
}  // namespace sixfold::txn

namespace sixfold::server {

class BacktrackThread;
class RemoteStorage;

class Instance final : public instance::VolumeRole {
 public:
  Instance(ClusterConfig cluster, InstanceConfig self, Clock& clock);
  ~Instance() override;

  Status OpenReader() override;
  /// Starts the writer's thread for the backtrack window and for backtracks, unless it is running.
  /// Call it after Promote(), once the catalog exists.
  void StartBacktrackThread();
  /// Returns null until StartBacktrackThread() has returned.
  BacktrackThread* backtrack_thread() { return started_backtrack_thread_.load(); }

  /// Returns true for a writer of a multi-master cluster other than the coordinator.
  bool is_peer() const { return peer_.load(std::memory_order_acquire) && !is_writer(); }
  void set_peer(bool is_peer) { peer_.store(is_peer, std::memory_order_release); }
  /// Returns true if sessions may change rows here.
  bool accepts_writes() const { return is_writer() || peer_.load(std::memory_order_acquire); }

  /// Returns the current value of ClusterConfig::side_effects. It reads a small file.
  bool AllowsSideEffects() const;

  std::unique_ptr<txn::Transaction> BeginTransaction(const txn::TransactionOptions& options);
  /// Returns null unless this instance reads through read servers.
  RemoteStorage* remote_storage() { return remote_storage_.get(); }
  /// Returns the transaction manager, or null before OpenReader() has succeeded.
  txn::TransactionManager* transactions() { return transactions_.get(); }

 private:
  Status AwaitApplied(Lsn lsn) override;
  Status BeginWriting() override;
  /// Lets transactions commit through the new writer, unless a backtrack is in progress.
  Status EnableTransactions();

  std::unique_ptr<RemoteStorage> remote_storage_;
  std::unique_ptr<storage::DeferringWriter> transaction_writer_;  // Wraps writer().
  std::unique_ptr<txn::TransactionManager> transactions_;
  std::atomic<bool> peer_{false};
  Mutex backtrack_mutex_;
  std::unique_ptr<BacktrackThread> backtrack_thread_ ABSL_GUARDED_BY(backtrack_mutex_);
  std::atomic<BacktrackThread*> started_backtrack_thread_{nullptr};
};

}  // namespace sixfold::server

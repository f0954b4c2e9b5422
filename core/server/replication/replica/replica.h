// Replica makes the cluster a replica of an external MySQL or MariaDB server. It owns the receiver
// and the applier, and carries out the statements that control them. See README.md.
//
// The configuration, including whether the threads were started, is on the volume. A supervisor
// thread starts them when this instance becomes the writer, and stops them when it ceases to be.
//
// Thread-safe. The functions that change something return when that is durable. They throw
// ER_OPTION_PREVENTS_STATEMENT (1290) unless this instance is the writer, and the errors of a
// commit. In a blue/green deployment, those that could make the standby miss a transaction throw
// that error too.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/runtime/background_thread.h"
#include "core/engine/plan/services/replication_progress.h"
#include "core/server/replication/replica/replica_context.h"
#include "core/server/replication/replica/replica_store.h"
#include "core/server/replication/replica/stop_signal.h"

namespace sixfold::server {

class Applier;
class Receiver;

/// Selects the threads that a statement applies to.
struct ReplicaThreads {
  bool receiver = true, applier = true;
};

/// Holds everything that SHOW REPLICA STATUS displays.
struct ReplicaReport {
  ReplicaConfiguration configuration;
  binlog::SourcePosition applied;
  TransactionQueue::Summary queue;
  ReplicaStatus status;
  std::optional<uint64_t> seconds_behind;  // Absent if the lag is unknown.
};

class Replica final : public plan::ReplicationProgress {
 public:
  using FilterRules = std::vector<std::pair<std::string, std::vector<std::string>>>;

  explicit Replica(Server& server);
  ~Replica() override;

  /// Starts the supervisor thread. Call it once the volume is open.
  void StartSupervisor();
  /// Stops all threads for good, without changing the configuration.
  void Shutdown();
  /// Does at once what the supervisor thread does periodically.
  void Supervise();
  /// Stops the threads, and commits `change` together with a new source, or none if `source` is
  /// null. The next Supervise() starts the threads for that source.
  void Reassign(const replication::SourceSettings* source, const ReplicaStore::Body& change);

  /// Throws ER_REPLICA_CHANNEL_MUST_STOP (3081) if a thread is running, and the errors of
  /// SourceSettings::Set().
  void ChangeSource(const replication::ReplicaOptions& options);
  /// Throws ER_REPLICA_CHANNEL_SQL_THREAD_MUST_STOP (3085) if the applier is running.
  void ChangeFilter(const FilterRules& rules);
  /// Returns false if the threads were already running. Throws ER_BAD_REPLICA (1200) if no source
  /// is configured.
  bool Start(ReplicaThreads threads, const replication::ReplicaOptions& until);
  /// Returns false if the threads were not running.
  bool Stop(ReplicaThreads threads);
  /// Forgets the position and, if `all` is true, the configuration, but keeps the GTIDs and the
  /// prepared XA transactions. Throws ER_REPLICA_CHANNEL_MUST_STOP (3081) if a thread is running.
  void Reset(bool all);
  /// Performs SET GLOBAL gtid_purged. Throws like ChangeFilter() and GtidsAddedToPurged().
  void SetGtidPurged(std::string_view text);
  /// Forgets the GTIDs that were applied. Throws like Reset(), and ER_NOT_SUPPORTED_YET (1235) if
  /// the cluster has a binary log.
  void ResetGtids();

  /// Returns nullopt if no source is configured or this instance is not the writer.
  std::optional<ReplicaReport> Report();
  /// Returns the state of the threads, without reading the volume.
  ReplicaStatus status() const { return status_.Get(); }
  /// Returns Seconds_Behind_Source, or nullopt if it is unknown.
  std::optional<uint64_t> SecondsBehind() const;

  // plan::ReplicationProgress
  bool WaitForGtids(plan::SessionContext& session, std::string_view gtids,
                    uint64_t timeout_ms) override;
  std::optional<int64_t> WaitForPosition(plan::SessionContext& session, std::string_view file,
                                         uint64_t offset, uint64_t timeout_ms) override;

 private:
  using Change = std::function<void(ReplicaStore&, ReplicaConfiguration&)>;

  bool IsWriter() const;
  txn::TransactionManager& transactions() const;
  /// Starts the threads that the configuration asks for, if this writer has not done so yet.
  void Resume() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Requires the writer, calls Resume(), and disposes of the threads that have ended.
  void BeginStatement() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void RequireNoBlueGreenDeployment(std::string_view action) const;
  void RequireStopped(ReplicaThreads threads) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Commits a change of the configuration and of other records.
  void Update(const Change& change) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void StartThreads(ReplicaThreads threads) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void StopThreads(ReplicaThreads threads) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Empties the queue, so that the next receiver continues at the durable position.
  void DiscardQueue() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  Server& server_;
  TransactionQueue queue_;
  SharedReplicaStatus status_;
  const ReplicaContext context_{server_, queue_, status_};
  StopSignal shutdown_;

  Mutex mutex_;  // Serializes the statements and the supervisor.
  bool resumed_ ABSL_GUARDED_BY(mutex_) = false;
  /// True after START REPLICA, which overrules skip_replica_start.
  bool has_started_ ABSL_GUARDED_BY(mutex_) = false;
  bool resume_has_failed_ ABSL_GUARDED_BY(mutex_) = false;
  bool queue_is_valid_ ABSL_GUARDED_BY(mutex_) = false;
  std::unique_ptr<Receiver> receiver_ ABSL_GUARDED_BY(mutex_);
  std::unique_ptr<Applier> applier_ ABSL_GUARDED_BY(mutex_);
  BackgroundThread supervisor_;
};

}  // namespace sixfold::server

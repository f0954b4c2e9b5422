// Election chooses the writer instance, fails over when the writer is lost, and maintains the
// topology record (core/cluster/topology/topology.h), which names the writer and its epoch. Each
// new writer has a higher epoch than the previous one. Every host runs an election, and follows the
// instance that reports the highest epoch. The leader (host/peers/topology_store.h) performs
// planned failovers, and replaces a writer that is known to have ended. All other failovers begin
// in writer_watchdog.h.
//
//   none -> promoting -> steady -> none         (the writer exits, hangs or loses its role)
//   steady -> demoting -> promoting -> steady   (planned failover)
//   steady -> replacing -> promoting -> steady  (an upgrade replaces the writer's process)
//
// A planned failover first drains the writer's connections; the phase remains steady meanwhile.
//
// A secondary of a global cluster has no writer. Its WriterPolicy suspends the election.
//
// Invariants
// 1. While no writer is chosen, the published record names none. The old writer is removed from the
//    record before another instance is promoted. A writer whose process is being replaced stays in
//    the record, with the state "down".
// 2. The record names a writer only after that instance has replied to `promote` with an epoch
//    higher than the record's, or has been found to be the writer of such an epoch.
// 3. Data safety does not depend on this class. If two instances both act as the writer, the copies
//    of the volume fence the one with the older epoch: they reject its writes. The election only
//    has to be fast and to converge.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/task_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/topology.h"
#include "core/control/host/peers/topology_store.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/instance.h"

namespace sixfold::control {

class StorageHealth;

enum class WriterPolicy {
  kElect,
  kHold,      // A writer keeps its role, but no instance is promoted.
  kNoWriter,  // The writer is stopped, and no instance is promoted.
};

class Election {
 public:
  using Reply = std::function<void(const Status&)>;

  Election(TaskLoop& loop, const Clock& clock, const ClusterConfig& config, TopologyStore& store,
           const StorageHealth& storage, std::vector<Instance*> instances);

  /// Polls the instances and resumes from the last published record.
  void Begin();
  /// Starts over after a pause, during which all instances were stopped and Tick() was not called.
  /// The previous writer keeps its role unless it is slow to start.
  void Resume();
  /// Enables promotions. Call it once the volume exists; until then no instance is promoted.
  void AllowPromotion() { allowed_ = true; }
  /// Changes the policy, which takes effect at once.
  void SetWriterPolicy(WriterPolicy policy);
  /// Advances the state machine and restarts fenced or hung instances other than the writer. Call
  /// it after every event and at every poll.
  void Tick();
  /// Starts a planned failover to the instance `to`, or to the best reader if `to` is empty. Open
  /// transactions get `drain_timeout_ms` to finish, and clients are served meanwhile.
  ///
  /// `reply` receives OK once there is a new writer, Unavailable if this host is not the leader,
  /// another failover is in progress or the promotion outlasts `promote_timeout_ms`, NotFound if
  /// there is no such instance, and FailedPrecondition if the target cannot take over.
  void Failover(const std::string& to, uint64_t drain_timeout_ms, Reply reply);
  /// Announces that the process of the writer `id` is about to be replaced. When it has exited, its
  /// host promotes its successor, unless that fails to start within a few seconds. Returns
  /// Unavailable if `id` is not the writer or a failover is under way.
  Status KeepWriter(const std::string& id);
  /// Records that `id` has opened the volume in `epoch`, unless that epoch is not new.
  void FollowWriter(const std::string& id, Epoch epoch);
  /// Returns true if a reader is ready to be promoted.
  bool HasFailoverTarget() { return Choose(topology().writer).has_value(); }
  /// Replaces the list of instances. No instance may be left out while changing_writer() is true.
  /// If the writer is left out, another instance is promoted as soon as one is ready.
  void SetInstances(std::vector<Instance*> instances);
  /// Returns true if the cluster is settled and its writer is not the instance `id`.
  bool CanRemove(const std::string& id) const { return settled() && id != topology().writer; }
  /// Returns true while a planned failover or a promotion is in progress on this host.
  bool changing_writer() const {
    return planned_reply_ || phase_ == Phase::kDemoting || phase_ == Phase::kPromoting;
  }
  /// Stops the election for good. A pending planned failover receives Aborted.
  void Stop();

  const topology::Topology& topology() const { return topology_; }
  /// Returns true if the cluster has a writer.
  bool steady() const { return has_begun_ ? phase_ == Phase::kSteady : !topology_.writer.empty(); }
  /// Returns the last time (monotonic, in milliseconds) at which this host knew that a writer could
  /// commit, or 0 if it never has.
  uint64_t confirmed_ms() const { return confirmed_ms_; }
  /// Returns true if a reader may be promoted to replace the writer.
  bool may_promote() const {
    return allowed_ && !stopped_ && policy_ == WriterPolicy::kElect && phase_ != Phase::kReplacing;
  }
  /// Returns true if the cluster is not meant to have a writer.
  bool read_only() const { return policy_ == WriterPolicy::kNoWriter; }
  /// Returns true if the cluster has a writer or needs none.
  bool settled() const { return steady() || read_only(); }
  /// Returns a message that explains why steady() is false.
  std::string NoWriterReason() const;
  /// Returns why the writer could not commit although the copies may be healthy; empty if it could.
  std::string WriterProblem() const;

 private:
  enum class Phase { kNone, kReplacing, kDemoting, kPromoting, kSteady };

  Instance* Find(const std::string& id);
  /// Leaves a planned failover or a promotion to the next leader.
  void StepDown();
  void CheckWriter();
  /// Removes the writer from the record, and ends the process of any instance that has that role.
  void StopWriters();
  void AwaitWriterSuccessor();
  /// Checks on the instance that is being promoted, and kills it if it is hung.
  void CheckCandidate();
  /// If the cluster `is_starting` and no instance is ready, the next choice includes the startup
  /// wait.
  void ClearWriter(bool is_starting);
  void LoseWriter(std::string_view why);
  /// Looks for an instance that serves as the writer of a higher epoch than the record's, or again
  /// as that of the same epoch, and makes it the writer. Returns true if there was one.
  bool AdoptNewerWriter();
  void AdoptOrPromote();
  /// Returns the best ready reader other than `except`, or nullopt if there is none.
  std::optional<std::string> Choose(const std::string& except);
  /// Returns false during the delay after a failed promotion, and at startup while the instances
  /// are given time to become ready.
  bool MayChooseNow();
  void Promote(const std::string& id);
  /// Sends the promote request. It is repeated for as long as the promotion is in progress.
  void RequestPromotion(const std::string& id);
  void OnPromoted(const std::string& id, const StatusOr<std::string>& reply);
  void RetryPromotionLater(const std::string& id, const Status& why);
  void PromotionFailed(const std::string& id, const Status& why);
  void SetWriter(const std::string& id, Epoch epoch, uint64_t confirmed_ms);
  void Demote(const std::string& old_writer);
  void OnDemoted(const std::string& old_writer, const std::string& target,
                 const StatusOr<std::string>& reply);
  /// Restarts fenced and hung instances, except for the writer and the promotion candidate.
  void RestartBroken();
  /// Rebuilds the record's list of instances from their current states, and publishes the record.
  void RefreshMembers();
  void FinishPlannedFailover(const Status& status);

  TaskLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  TopologyStore& store_;
  const StorageHealth& storage_;
  std::vector<Instance*> instances_;
  topology::Topology topology_ = store_.record();
  Phase phase_ = Phase::kNone;
  /// True once AllowPromotion() has been called.
  bool allowed_ = false;
  bool has_begun_ = false;
  bool stopped_ = false;
  bool follows_replicator_ = false;  // True if the cluster was a secondary after its last writer.
  WriterPolicy policy_ = WriterPolicy::kElect;
  std::string candidate_;           // The instance that is being promoted.
  bool is_promotion_slow_ = false;  // True once the delay of this promotion has been logged.
  /// The writer that a backtrack has restarted. It keeps its role if it is ready again soon.
  std::string restarting_writer_;
  struct ReplacedWriter {
    uint64_t pid = 0;
    uint64_t restarts = 0;
  };
  std::optional<ReplacedWriter> replaced_writer_;  // Set by KeepWriter().
  std::map<std::string, uint32_t> failures_;       // Failed promotions since the last success.
  std::string last_failure_;                       // A description of the most recent failure.
  uint64_t lost_ms_ = 0;  // When the writer was lost or a promotion last failed.
  uint64_t confirmed_ms_ = 0;
  uint64_t writer_since_ms_ = 0;  // When the writer was chosen. Older status pages are ignored.
  /// When the first instance became ready at startup.
  uint64_t first_ready_ms_ = 0;
  uint64_t not_before_ms_ = 0;  // The earliest time for the next promotion after a failed one.
  Call call_;
  TaskLoop::Timer retry_timer_;
  Reply planned_reply_;  // Set while a planned failover is in progress.
  std::string planned_target_;
};

}  // namespace sixfold::control

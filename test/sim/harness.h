// Runs one history on a simulated cluster. The harness acts as supervisor and operator: it restarts
// daemons, promotes a writer and replaces lost copies. At the end it stops all faults and checks
// that the copies converge. The faults in between come from a Scenario (drawn from a seed) or a
// Case (scripted).
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <vector>

#include "test/sim/sim_cluster.h"

namespace sixfold::sim {

/// The result of one history.
struct Outcome {
  std::string failure;  // Empty if the history passed.
  uint64_t hash = 0;    // The hash of the trace.
  uint64_t commits = 0;
  uint64_t views = 0;
  uint64_t steps = 0;
  uint64_t simulated_ms = 0;
};

/// Owns the world and the cluster of one history. Only one harness may exist at a time.
class Harness {
 public:
  /// Draws the cluster's sizes and intervals from the seed. `adjust` may then change them.
  Harness(uint64_t seed, bool print, const std::function<void(ClusterOptions&)>& adjust = nullptr);
  ~Harness();

  /// Returns the directory that holds the clusters of the process `pid`.
  static std::string RootOf(pid_t pid);

  /// Starts the cluster and calls `script`. Unless the history has failed by then, it stops the
  /// faults and checks that the copies converge. Call it only once.
  Outcome RunHistory(const std::function<void()>& script);

  /// Adds a cluster with the same options to the world. Its harness lives as long as this one, and
  /// is driven with the next three functions.
  Harness& AddCluster();
  /// Starts the cluster and its supervision.
  void Start();
  /// Stops the faults and checks that the copies converge.
  void Finish();
  /// Ends the cluster's processes for good and deletes its files.
  void Delete();

  SimWorld& world() { return world_; }
  SimCluster& cluster() { return *cluster_; }
  /// Runs `callback` after `delay_ns`, independently of any simulated process.
  void RunAfter(uint64_t delay_ns, std::function<void()> callback);
  /// Runs the world until the condition holds. If it does not hold within `limit_ns`, the history
  /// fails with `description`, which should say what did not happen. Returns false if the history
  /// has failed for any reason.
  bool WaitUntil(uint64_t limit_ns, const std::string& description,
                 const std::function<bool()>& condition);

  /// Stops all faults. RunHistory() calls it after the script, which may also call it earlier.
  void EndFaults();
  /// Stops promoting and replacing instances automatically until the faults end.
  void DisableAutoPromotion() { auto_promote_ = false; }
  /// Starts a new instance on the host and has it open the volume for writing.
  SimInstance& Promote(size_t host);

  /// Cuts the host's power, which returns after a random delay. If all AZs share one machine, all
  /// of them lose power.
  void PowerOff(size_t host);
  /// Prevents the host's daemon from being restarted during the next `for_ns`.
  void KeepNodeDown(size_t host, uint64_t for_ns);
  /// Returns the LSN up to which all copies of these hosts hold the log and have verified it for
  /// the current epoch. Returns 0 if one of the daemons is not running.
  Lsn MinDurableLsn(std::initializer_list<size_t> hosts) const;
  /// Returns the lowest epoch that the host's copies have promised, or 0 if its daemon is not
  /// running.
  Epoch MinPromisedEpoch(size_t host) const;
  /// Returns the lowest membership version of the host's copies, or 0 if its daemon is not running.
  uint64_t MinMembershipVersion(size_t host) const;
  /// Returns true if every copy is healthy and has applied and checkpointed the log exactly up to
  /// `lsn`.
  bool AllCopiesAt(Lsn lsn);

 private:
  struct HostPlan {
    bool powered = true;
    uint64_t node_from_ns = 0;  // The earliest time at which the daemon may start.
  };
  /// The number of scrub passes that a daemon had completed when the copies converged.
  struct ScrubCounts {
    uint64_t process = 0;
    uint64_t logs = 0;
    uint64_t rows = 0;
  };

  Harness(SimWorld& world, const ClusterOptions& options, const std::string& root);
  uint64_t MinStatusField(size_t host, const char* field) const;
  void Supervise();
  void SuperviseInstances(size_t host);
  void RestartFailedCopies();
  bool ReplaceLostCopies(size_t host, const SimNode& node);
  void AwaitConvergence();
  bool HasConverged();
  bool ScrubsCompleted();
  void CompareBaseStores(Lsn lsn);
  void CompareArchives();

  std::unique_ptr<SimWorld> own_world_;  // Null in the harness of an added cluster.
  SimWorld& world_;
  std::vector<std::unique_ptr<Harness>> added_;
  std::unique_ptr<SimCluster> cluster_;
  HostPlan plans_[kHosts];
  uint64_t promote_from_ns_ = 0;
  bool auto_promote_ = true;
  ScrubCounts scrub_baselines_[kHosts];
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::sim

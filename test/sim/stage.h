// A simulated cluster and who looks after it: somebody starts, promotes and replaces what is
// missing, and in the end everything must come together. What happens in between is the business of
// a Scenario (faults from a seed) or a Case (a course written down).
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>

#include "test/sim/sim_cluster.h"

namespace sixfold::sim {

struct Outcome {
  std::string failure;  // empty: none
  uint64_t hash = 0;    // of the history
  uint64_t commits = 0;
  uint64_t views = 0;
  uint64_t steps = 0;
  uint64_t simulated_ms = 0;
};

class Stage {
 public:
  /// Sizes and intervals come from the seed; `adjust` may change them.
  Stage(uint64_t seed, bool print, const std::function<void(ClusterOptions&)>& adjust = nullptr);
  ~Stage();

  /// One history: the cluster starts, `course` happens to it, faults end and all comes together.
  Outcome Play(const std::function<void()>& course);

  SimWorld& world() { return world_; }
  SimCluster& cluster() { return *cluster_; }
  /// The world's own doing, whatever became of any process.
  void Later(uint64_t delay_ns, std::function<void()> what);
  /// Lets time pass until the condition holds; false, and a failure of the history, when it does
  /// not within the limit.
  bool Until(uint64_t limit_ns, const std::string& what, const std::function<bool()>& condition);

  /// From here until the end of the faults nobody is promoted, nor replaced, but by the course.
  void PromoteNobody() { promotes_ = false; }
  /// A new instance that is to open the volume.
  SimInstance& Promote(size_t host);

  /// The host comes back by itself. Where all is one machine, everything goes.
  void PowerOff(size_t host);
  /// A daemon that ends is started again, but not before so much time has passed.
  void KeepNodeDown(size_t host, uint64_t for_ns);
  /// Up to where all copies of these hosts hold the log and know it to be of the present epoch;
  /// 0: one does not run.
  Lsn HeldByAllOf(std::initializer_list<size_t> hosts) const;
  /// The lowest epoch that a copy of the host promised, and the lowest number of a membership.
  Epoch PromisedByAllOf(size_t host) const;
  uint64_t MembershipOf(size_t host) const;
  /// All copies serve and hold everything up to there.
  bool AllCopiesAt(Lsn lsn);

 private:
  struct HostPlan {
    bool powered = true;
    uint64_t node_from_ns = 0;  // not started before
  };
  /// What a daemon had looked through when the copies had come together.
  struct Checked {
    uint64_t process = 0;
    uint64_t logs = 0;
    uint64_t rows = 0;
  };

  uint64_t LowestOf(size_t host, const char* field) const;
  void Supervise();
  void SuperviseInstances(size_t host);
  void RestartFailedCopies();
  bool ReplaceLostCopies(size_t host, const SimNode& node);
  void EndFaults();
  void ComeTogether();
  bool Together();
  bool LookedThrough();
  void CompareBases(Lsn lsn);
  void CompareArchives();
  void CheckWindow(const std::string& base_directory);

  SimWorld world_;
  std::unique_ptr<SimCluster> cluster_;
  HostPlan plans_[kHosts];
  uint64_t promote_from_ns_ = 0;
  bool promotes_ = true;
  Checked checked_[kHosts];
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::sim

// Checks a backup against the oracle's record of the history.
//
// Invariants:
// 1. At every moment, each time that a stored head advertises and each snapshot has all its
//    objects. After an object was damaged, this holds again once the backup has had time to notice.
// 2. A restored base store is the oracle's view at the LSN of its recovery point, without the rows
//    of dropped tables.
// 3. The point for a time contains every commit that was acknowledged before that time, and no
//    transaction that was submitted after it. This is checked only while all clocks are right,
//    and by CheckTrueTimes().
#pragma once

#include <map>
#include <string>
#include <vector>

#include "storage/backup/format/backup_objects.h"
#include "test/sim/backup/sim_object_store.h"
#include "test/sim/sim_cluster.h"

namespace sixfold::sim {

class BackupOracle {
 public:
  using RecoveryPoint = storage::backup::RecoveryPoint;

  /// The references must outlive this object.
  BackupOracle(SimCluster& cluster, SimObjectStore& store);

  /// Records that a clock outside the cluster is wrong.
  void RecordWrongClock() { clocks_are_right_ = false; }

  /// Records that an object is damaged, which suspends the checks of the store.
  void RecordDamage() { has_damage_ = awaits_repair_ = true; }
  void ResumeChecks() { awaits_repair_ = false; }
  bool has_damage() const { return has_damage_; }
  /// Returns true if all objects of every advertised time are intact, as far as the backup knows.
  bool AdvertisesOnlyIntactTimes();

  /// Returns the heads that the store holds now.
  std::vector<storage::backup::Head> Heads();
  /// Returns true if a stored head advertises the time of `point`, with that point's objects.
  bool IsAdvertised(const RecoveryPoint& point);
  /// Checks invariant 1, and invariant 3 as far as that needs no restore.
  void CheckStore();
  /// Checks invariant 3 for times between `from_us` and `to_us`, after the clocks were corrected.
  void CheckTrueTimes(int64_t from_us, int64_t to_us);
  /// Returns the true time.
  int64_t now_us() const { return process_.clock().WallMicros(); }
  /// Restores `point` and checks the rows. Returns the error of the restore, which the caller must
  /// judge. It may be called from a job.
  Status RestoreAndCheck(const RecoveryPoint& point, bool is_exact_time);

  /// Returns the number of restores whose rows were checked.
  uint64_t restores() const { return restores_; }

 private:
  /// The progress of the workload at one time.
  struct Sample {
    Lsn acknowledged;
    uint64_t submitted = 0;
  };
  void TakeSample();
  void CheckPoint(const std::string& description, const StatusOr<RecoveryPoint>& point);
  /// Checks that the clock times which the status would list lead to a point.
  void CheckListedTimes(const std::vector<storage::backup::Head>& heads);
  void CheckRows(const RecoveryPoint& point, bool is_exact_time, const ViewRows& view);

  SimCluster& cluster_;
  SimObjectStore& store_;
  SimHost host_{.name = "checks"};
  SimProcess process_;
  std::map<int64_t, Sample> samples_;  // By wall-clock time.
  bool clocks_are_right_ = true;
  bool has_damage_ = false;
  bool awaits_repair_ = false;
  uint64_t restores_ = 0;
  uint64_t next_directory_ = 0;
  TaskLoop::Timer sample_timer_;
  TaskLoop::Timer check_timer_;
};

}  // namespace sixfold::sim

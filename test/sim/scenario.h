// One history: a cluster, clients, faults from the seed; then the faults stop and everything must
// come together.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "test/sim/disaster.h"
#include "test/sim/missing_files.h"
#include "test/sim/shared_memory_faults.h"
#include "test/sim/stage.h"

namespace sixfold::sim {

class Scenario {
 public:
  /// `print`: the history as it happens.
  Scenario(uint64_t seed, bool print);

  Outcome Run();
  SimWorld& world() { return stage_.world(); }

 private:
  enum class Fault {
    kKillNode,
    kEndNodeAtRequest,
    kPowerOfOne,
    kPowerOfAll,
    kCut,
    kBreakConnections,
    kPauseNode,
    kPauseInstance,
    kSlowDisk,
    kWrongClock,
    kSecondCandidate,
    kKillWriter,
    kFullDisk,
    kFailingDisk,
    kAzPlusOne,
    kPowerAmidCommit,
    kRotLog,
    kRotRow,
    kWipedDisk,
    kMisdirected,
    kCount,
  };
  /// From here on disks lose what was written: in histories of seeds from kFirstLosingSeed.
  static constexpr Fault kFirstLosingFault = Fault::kPowerAmidCommit;
  static constexpr uint64_t kFirstLosingSeed = 1'000'001;

  SimCluster& cluster() { return stage_.cluster(); }
  void PlanDisaster(uint64_t seed);
  void Strike();
  void Do(Fault fault);
  void PowerOffAllAmidWrites(size_t waits);
  void CutSome();
  void LoseAzPlusOne(size_t n, size_t copy);
  void PauseFor(SimProcess& process, uint64_t longest_ns);

  Stage stage_;
  SharedMemoryFaults shared_memory_faults_;
  MissingFiles missing_files_;
  std::vector<Fault> faults_;  // of this history
  // Where disks lose what they had. In one place, so that there is always enough left.
  size_t victim_host_ = 0;
  size_t victim_copy_ = 0;
  std::optional<Disaster> disaster_;
};

}  // namespace sixfold::sim

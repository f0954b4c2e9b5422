// A randomized history. Clients run against a simulated cluster while faults drawn from the seed
// are injected. The faults then stop, and all copies must converge.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "test/sim/disaster.h"
#include "test/sim/harness.h"
#include "test/sim/missing_files.h"
#include "test/sim/shared_memory_faults.h"

namespace sixfold::sim {

/// The history of one seed.
class Scenario {
 public:
  /// If `print` is true, the trace is printed as the history runs.
  Scenario(uint64_t seed, bool print);

  /// Runs the history to its end or its first failure. Call it only once.
  Outcome Run();
  SimWorld& world() { return harness_.world(); }

 private:
  enum class Fault {
    kKillNode,
    kCrashNodeAtRequest,
    kPowerOffOneHost,
    kPowerOffAllHosts,
    kCutLinks,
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
    kPowerOffDuringCommit,
    kCorruptLog,
    kCorruptRow,
    kWipedDisk,
    kMisdirected,
    kCount,
  };
  /// This fault and those after it make disks lose written data. Only seeds from kFirstDataLossSeed
  /// on have them.
  static constexpr Fault kFirstDataLossFault = Fault::kPowerOffDuringCommit;
  static constexpr uint64_t kFirstDataLossSeed = 1'000'001;

  SimCluster& cluster() { return harness_.cluster(); }
  void PlanDisaster(uint64_t seed);
  void InjectRandomFault();
  void Inject(Fault fault);
  void PowerOffAllDuringWrites(size_t waits);
  void CutRandomLinks();
  void LoseAzPlusOne(size_t n, size_t copy);
  void PauseFor(SimProcess& process, uint64_t longest_ns);

  Harness harness_;
  SharedMemoryFaults shared_memory_faults_;
  MissingFiles missing_files_;
  std::vector<Fault> faults_;  // The kinds of fault that this history injects.
  // The only copy whose disk loses data, so that enough intact copies always remain.
  size_t victim_host_ = 0;
  size_t victim_copy_ = 0;
  std::optional<Disaster> disaster_;
};

}  // namespace sixfold::sim

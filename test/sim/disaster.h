// The loss of one AZ and one more copy, and the operator who declares those three copies lost.
#pragma once

#include <cstddef>
#include <set>

#include "core/base/random.h"
#include "test/sim/harness.h"

namespace sixfold::sim {

/// Injects the loss of three copies, and acts as the operator who runs `sixfoldctl copy
/// declare-lost`.
class Disaster {
 public:
  /// Both copies of `az_host` are affected, and so is `other_copy` of `other_host`.
  struct Extent {
    size_t az_host = 0;
    size_t other_host = 0;
    size_t other_copy = 0;
  };

  /// The time that the operator needs if the daemons have to wait for an unreachable AZ.
  static constexpr uint64_t kResponseNs = 7 * kSecond;

  /// The disaster must exist as long as the harness's world runs. Its choices are drawn from
  /// `seed`.
  Disaster(Harness& harness, const Extent& extent, uint64_t seed);

  /// Erases the three copies. The AZ's host returns with empty disks after `host_down_ns`.
  void Destroy(uint64_t host_down_ns);
  /// Makes the three copies unreachable. Their data, and a writer in the AZ, stay alive.
  void Isolate();
  /// Ends the isolation.
  void Reconnect();
  /// Schedules a random destruction or isolation, and an operator who responds to it.
  void ScheduleRandomly();

  /// Runs the command once against the daemon of `host`: asks which copies are missing, and
  /// declares them lost if all of them are affected by this disaster.
  void DeclareAt(size_t host);
  /// Runs the command against random daemons whenever the volume is not writable.
  void KeepDeclaring();
  /// Returns true once a daemon has confirmed a declaration.
  bool declared() const { return declared_; }

 private:
  void Send(size_t host, const std::set<CopyId>& lost);
  bool IsSurvivor(CopyId copy) const;
  SimDrives::Mount& other_mount();

  Harness& harness_;
  const Extent extent_;
  SeededRandom random_;
  bool declared_ = false;
};

}  // namespace sixfold::sim

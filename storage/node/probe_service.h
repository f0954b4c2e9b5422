// ProbeService answers the probes of writers and candidates in a cluster of several hosts. It
// grants the writer's lease, remembers when the writer could last commit, and shows that the disks
// of the copies work. docs/internals/failover.md describes how these facts are used.
//
// Invariants
// 1. A lease is granted only to the newest known epoch, and only when the leases
//    of all older epochs have expired or were given up. A daemon that has just started assumes that
//    its previous process granted one.
// 2. A copy counts as writable only if it has completed a durable write within two seconds. An idle
//    copy rewrites its superblock for that purpose, which adds nothing to the log.
//
// Must be used only on the home thread.
#pragma once

#include <array>

#include "storage/node/state/copy_set.h"
#include "storage/node/state/serving_state.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

class ProbeService {
 public:
  /// The references must outlive the service.
  ProbeService(const Clock& clock, CopySet& copies, const ServingState& serving)
      : clock_(clock), copies_(copies), serving_(serving) {}

  ProbeReply Answer(const Probe& probe);
  /// Records an accepted promise. That of a new epoch counts as progress, which gives the candidate
  /// time for its recovery.
  void OnPromise(Epoch epoch);
  /// Records the VDL in a batch. It shows progress while the writer's probes wait behind its log.
  void OnVdl(Lsn vdl);

 private:
  struct DiskActivity {
    uint64_t writes = 0;      // CopyHost::completed_writes() at the last probe.
    uint64_t written_ms = 0;  // A write has completed at this time or later.
  };

  /// Returns true if the lease is granted (invariant 1).
  bool GrantLease(const Probe& probe, uint64_t now_ms);
  /// Returns the time by which a write of the copy is overdue, and starts one if it is due.
  uint64_t ProbeDisk(CopySlot& slot, uint64_t now_ms);
  uint64_t ReadStallMs(uint64_t disk_overdue_ms) const;

  const Clock& clock_;
  CopySet& copies_;
  const ServingState& serving_;
  const uint64_t started_ms_ = clock_.MonotonicMillis();

  Epoch epoch_;  // The newest epoch that was promised.
  Lsn vdl_;
  uint64_t progress_ms_ = started_ms_;
  bool reports_progress_ = false;  // True if the writer's last probe reported no stall.

  Epoch lease_epoch_;
  uint64_t lease_end_ms_ = 0;

  uint64_t probed_ms_ = 0;
  std::array<DiskActivity, 2> disks_;
};

}  // namespace sixfold::storage

// Decides the next step of a cluster that grows from one host to three. These functions are pure.
//
// 1. An AZ moves. Its storage daemon starts on the new host and builds two new copies. The writer
// admits them one at a time (storage/quorum/membership.h).
// 2. The former copies of that AZ are deleted. Then the next AZ moves.
// 3. The readers move to the hosts of their AZs. A writer that has to move fails over first.
#pragma once

#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/storage_status.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

struct GrowthStep {
  enum Action { kMove, kDeleteCopies, kFailOver };

  Action action = kMove;
  Growth next;  // The state to store afterwards.
};

/// Returns the step after `growth`. `cluster` has the present placement, and `writer` is the ID of
/// its writer. No step may begin before CheckCopiesAreAdmitted() succeeds.
GrowthStep NextGrowthStep(Growth growth, const ClusterConfig& cluster, const std::string& writer);

inline constexpr uint64_t kGrowthStepsPerCluster = 5;
uint64_t RemainingGrowthSteps(const Growth& growth);

/// Returns Unavailable unless the copies of these AZs are the six members of the volume, and each
/// has stored the record that says so. No quorum can then need any other copy.
Status CheckCopiesAreAdmitted(const std::vector<messages::StorageStatus>& azs);

}  // namespace sixfold::control

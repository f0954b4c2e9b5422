// Decides what a member of a global cluster does next, from the record and the status of its
// replicator alone. The functions have no state, so after a crash at any point the next sixfoldd
// continues where the previous one stopped.
//
// clang-format off
//   switchover   old primary: stop the writer -> demote ------------------------> follow
//                new primary: promote (waits for the demotion) -> confirm -> elect a writer
//   failover     new primary: promote by force -> confirm -> elect a writer
//                old primary: stop the writer -> follow -> (if diverged: snapshot -> reseed)
//   add          follow, discarding its rows -> activate
//   detach       catch up -> promote by force -> leave
// clang-format on
#pragma once

#include <string>

#include "core/cluster/topology/replicator.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/fleet/global/global_record.h"

namespace sixfold::control {

struct MemberStep {
  enum class Kind {
    kWait,
    kCommand,        // Send `command` to the replicator.
    kConfirm,        // Record that the member is the primary.
    kAbandon,        // Record that the old primary keeps its role.
    kActivate,       // Record that the member has been seeded.
    kSaveDivergent,  // Take a snapshot, and record it.
    kLeave,          // Remove the replicator's settings, and record that.
  };

  Kind kind = Kind::kWait;
  std::string command = {};
};

/// Returns true if partitioned regions have each given an empty global cluster a primary, and the
/// member `key` has lost. It then leaves with its own rows.
bool IsDisplacedFounder(const GlobalRecord& record, const std::string& key);
/// Returns whether the instances of the member `key` elect a writer.
WriterPolicy WriterPolicyOf(const GlobalRecord& record, const std::string& key);
/// Returns the next step of the member `key`, which must be in the record.
MemberStep NextMemberStep(const GlobalRecord& record, const std::string& key,
                          const topology::ReplicatorStatus& status);

}  // namespace sixfold::control

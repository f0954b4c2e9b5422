// Decides whether a switchover or a failover may begin, and records it. The members do the rest
// (member_step.h). The region of the primary records a switchover, so two cannot begin at once. The
// region of the new primary records a failover, so that no other region is needed.
#pragma once

#include <string>

#include "core/control/fleet/global/global_record.h"
#include "core/control/fleet/global/member_reports.h"

namespace sixfold::control {

/// Returns the key of the member with this cluster ID. `region` may be empty if the ID is unique.
StatusOr<std::string> FindMemberKey(const GlobalRecord& record, const std::string& cluster,
                                    const std::string& region);
/// Returns the key of the reachable secondary that has the most commits and can take over.
StatusOr<std::string> ChooseGlobalFailoverTarget(const GlobalRecord& record,
                                                 const MemberReports& reports);

/// Returns FailedPrecondition, with a remedy, unless the member `target` can become the primary.
Status CheckPrimaryChange(const GlobalRecord& record, const MemberReports& reports,
                          const std::string& target, PrimaryChange change);
/// Returns the region that records a change for which CheckPrimaryChange() has succeeded.
const std::string& RegionOfPrimaryChange(const GlobalRecord& record, const std::string& target,
                                         PrimaryChange change);
/// Abandons a switchover with a failover to the old primary. Only the region of the target may do
/// this, and only if the target can no longer be promoted.
void ReturnToPreviousPrimary(PrimaryAssignment& primary, int64_t now_us);
/// Checks the change and makes it in `record`.
Status AssignPrimary(GlobalRecord& record, const MemberReports& reports, const std::string& target,
                     PrimaryChange change, int64_t now_us);

}  // namespace sixfold::control

#include "core/control/fleet/global/member_step.h"

#include <algorithm>

#include "core/cluster/messages/replicator_commands.h"

namespace sixfold::control {
namespace {

using StepKind = MemberStep::Kind;
using topology::ReplicatorStatus;

MemberStep CommandStep(const auto& command) { return {StepKind::kCommand, EncodeCommand(command)}; }

MemberStep PromotionStep(uint64_t generation, bool force) {
  return CommandStep(messages::PromoteMemberCommand{generation, force});
}

MemberStep StepOfPrimary(const PrimaryAssignment& primary, const ReplicatorStatus& status) {
  if (status.state == "primary" && status.generation >= primary.generation)
    return {primary.confirmed ? StepKind::kWait : StepKind::kConfirm};
  if (primary.change == PrimaryChange::kInitial) return {};
  // Without force, a volume that has diverged is never promoted.
  if (primary.change == PrimaryChange::kSwitchover && !primary.confirmed &&
      status.state == "diverged")
    return {StepKind::kAbandon};
  return PromotionStep(primary.generation, primary.change == PrimaryChange::kFailover);
}

MemberStep StepOfLeavingMember(const GlobalRecord& record, const std::string& key,
                               const ReplicatorStatus& status) {
  if (status.state == "primary") return {StepKind::kLeave};
  // A volume that is being seeded has no consistent rows. After a forced removal it never will.
  if (status.state == "seeding")
    return {record.members.at(key).live() ? StepKind::kWait : StepKind::kLeave};
  const uint64_t after = std::max(record.primary.generation, status.generation);
  return PromotionStep(NextGeneration(after, key, PrimaryChange::kFailover), /*force=*/true);
}

MemberStep FollowStep(const PrimaryAssignment& primary, bool discard) {
  return CommandStep(messages::FollowMemberCommand{primary.generation, primary.member, discard});
}

MemberStep StepOfSecondary(const PrimaryAssignment& primary, const std::string& key,
                           const GlobalMember& member, const ReplicatorStatus& status) {
  const bool joining = member.stage == MemberStage::kJoining;
  if (!primary.confirmed) {
    if (primary.change == PrimaryChange::kSwitchover && primary.previous == key) {
      if (status.state != "primary") return {};
      return CommandStep(messages::DemoteMemberCommand{status.generation, primary.member});
    }
    // After a failover, no further commit of the old primary may be applied or accepted.
    if (joining || primary.change != PrimaryChange::kFailover) return {};
  }
  if (status.role == "primary" || status.source != primary.member)
    return FollowStep(primary, joining && status.state == "primary");
  if (status.state == "streaming") return {joining ? StepKind::kActivate : StepKind::kWait};
  if (status.state != "diverged" || !primary.confirmed) return FollowStep(primary, false);
  if (member.divergent.generation != primary.generation ||
      member.divergent.position_lsn != status.position.lsn)
    return {StepKind::kSaveDivergent};
  return CommandStep(messages::ReseedMemberCommand{primary.generation});
}

}  // namespace

bool IsDisplacedFounder(const GlobalRecord& record, const std::string& key) {
  return record.members.at(key).founder && record.primary.founder != key;
}

WriterPolicy WriterPolicyOf(const GlobalRecord& record, const std::string& key) {
  if (IsDisplacedFounder(record, key)) return WriterPolicy::kHold;
  const PrimaryAssignment& primary = record.primary;
  if (primary.member != key) return WriterPolicy::kNoWriter;
  const bool has_role = primary.confirmed || primary.change == PrimaryChange::kInitial;
  return has_role ? WriterPolicy::kElect : WriterPolicy::kHold;
}

MemberStep NextMemberStep(const GlobalRecord& record, const std::string& key,
                          const ReplicatorStatus& status) {
  const GlobalMember& member = record.members.at(key);
  if (status.state == "starting") return {};
  if (member.stage >= MemberStage::kDetaching || IsDisplacedFounder(record, key))
    return StepOfLeavingMember(record, key, status);
  if (record.primary.member == key) return StepOfPrimary(record.primary, status);
  if (record.FindMember(record.primary.member) == nullptr) return {};
  return StepOfSecondary(record.primary, key, member, status);
}

}  // namespace sixfold::control

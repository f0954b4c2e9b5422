#include "core/control/fleet/global/primary_change.h"

#include <algorithm>

namespace sixfold::control {
namespace {

/// Writes pause until the new primary has caught up.
constexpr int64_t kMaxSwitchoverLagUs = 30'000'000;

Status CheckCanTakeOver(const GlobalMember& member, const MemberReport* report) {
  const std::string name = DisplayName(member);
  if (member.stage != MemberStage::kActive)
    return FailedPrecondition("cluster {} is still being {}", name,
                              member.stage == MemberStage::kJoining ? "seeded" : "detached");
  if (report == nullptr) return FailedPrecondition("cluster {} is unreachable", name);
  if (!report->replication || report->replication->state == "seeding" ||
      report->replication->state == "starting")
    return FailedPrecondition("cluster {} cannot take over in the state {}", name, report->state);
  if (!report->has_ready_instance)
    return FailedPrecondition(
        "cluster {} has no instance that is ready; wait until one has started, or add one with "
        "`sixfoldctl instance create`",
        name);
  return OkStatus();
}

Status CheckSwitchover(const GlobalRecord& record, const MemberReports& reports,
                       const std::string& target) {
  constexpr std::string_view kRemedy = "try again later, or use `sixfoldctl global failover`";
  const GlobalMember* const primary = record.FindMember(record.primary.member);
  if (primary == nullptr) return FailedPrecondition("there is no primary; {}", kRemedy);
  if (!record.primary.confirmed)
    return FailedPrecondition("{} is still becoming the primary; {}", DisplayName(*primary),
                              kRemedy);
  if (const std::string state = reports.StateOf(record.primary.member);
      state != "writable" && state != "no-writer")
    return FailedPrecondition("the primary {} is {}; {}", DisplayName(*primary), state, kRemedy);
  const MemberReport& report = *reports.Fresh(target);
  const std::string name = DisplayName(record.members.at(target));
  if (report.state != "streaming" || report.replication->source != record.primary.member)
    return FailedPrecondition("cluster {} is not streaming from the primary (it is {}); {}", name,
                              report.state, kRemedy);
  if (reports.Fresh(record.primary.member)->binary_log && !report.binary_log)
    return FailedPrecondition(
        "the primary has a binary log, which cluster {} would remove from all members. Set the "
        "parameter binlog_format to ROW there and reboot its instances first",
        name);
  if (report.replication->lag_us > kMaxSwitchoverLagUs)
    return FailedPrecondition("cluster {} lags by {} s; {}", name,
                              report.replication->lag_us / 1'000'000, kRemedy);
  return OkStatus();
}

}  // namespace

StatusOr<std::string> FindMemberKey(const GlobalRecord& record, const std::string& cluster,
                                    const std::string& region) {
  std::vector<std::string> keys;
  for (const auto& [key, member] : record.members)
    if (member.live() && member.cluster == cluster && (region.empty() || member.region == region))
      keys.push_back(key);
  if (keys.size() == 1) return keys.front();
  if (keys.empty())
    return NotFound("cluster {} is not a member of global cluster {}", cluster, record.settings.id);
  return InvalidArgument("several regions have a member {}; specify the region", cluster);
}

StatusOr<std::string> ChooseGlobalFailoverTarget(const GlobalRecord& record,
                                                 const MemberReports& reports) {
  std::map<std::pair<uint64_t, uint64_t>, std::string> by_position;
  for (const auto& [key, member] : record.members) {
    const MemberReport* const report = reports.Fresh(key);
    if (key == record.primary.member || !CheckCanTakeOver(member, report).ok() ||
        report->replication->state == "diverged")
      continue;
    const topology::ReplicatorStatus& status = *report->replication;
    // A primary that a switchover has demoted has all commits of its generation.
    by_position[status.role == "primary" || status.state == "demoted"
                    ? std::pair(status.generation, UINT64_MAX)
                    : std::pair(status.position.generation, status.position.lsn)] = key;
  }
  if (!by_position.empty()) return by_position.rbegin()->second;
  return FailedPrecondition(
      "global cluster {} has no secondary that is reachable, seeded and has an instance",
      record.settings.id);
}

Status CheckPrimaryChange(const GlobalRecord& record, const MemberReports& reports,
                          const std::string& target, PrimaryChange change) {
  const GlobalMember* const member = record.FindMember(target);
  if (member == nullptr) return NotFound("the target is not a member of the global cluster");
  // A failover can complete a switchover whose old primary was lost before its demotion.
  const bool completes = change == PrimaryChange::kFailover && !record.primary.confirmed &&
                         record.primary.change == PrimaryChange::kSwitchover;
  if (target == record.primary.member && !completes)
    return FailedPrecondition("cluster {} is already the primary", DisplayName(*member));
  RETURN_IF_ERROR(CheckCanTakeOver(*member, reports.Fresh(target)));
  return change == PrimaryChange::kSwitchover ? CheckSwitchover(record, reports, target)
                                              : OkStatus();
}

const std::string& RegionOfPrimaryChange(const GlobalRecord& record, const std::string& target,
                                         PrimaryChange change) {
  return record.members.at(change == PrimaryChange::kFailover ? target : record.primary.member)
      .region;
}

void ReturnToPreviousPrimary(PrimaryAssignment& primary, int64_t now_us) {
  std::swap(primary.member, primary.previous);
  primary.change = PrimaryChange::kFailover;
  primary.generation = NextGeneration(primary.generation, primary.member, primary.change);
  primary.changed_us = now_us;
}

Status AssignPrimary(GlobalRecord& record, const MemberReports& reports, const std::string& target,
                     PrimaryChange change, int64_t now_us) {
  RETURN_IF_ERROR(CheckPrimaryChange(record, reports, target, change));
  const PrimaryAssignment& old = record.primary;
  const uint64_t after = std::max(old.generation, reports.Fresh(target)->replication->generation);
  record.primary = {.term = old.term,
                    .generation = NextGeneration(after, target, change),
                    .change = change,
                    .member = target,
                    .previous = old.member == target ? old.previous : old.member,
                    .founder = old.founder,
                    .changed_us = now_us};
  if (change == PrimaryChange::kFailover)
    record.members.at(target).stage_generation = record.primary.generation;
  return OkStatus();
}

}  // namespace sixfold::control

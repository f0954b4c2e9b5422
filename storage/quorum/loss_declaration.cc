#include "storage/quorum/loss_declaration.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::storage {

namespace {

std::string JoinCopyIds(const std::set<CopyId>& copies, std::string_view separator = ", ") {
  std::string text;
  for (const CopyId copy : copies) text += fmt::format("{}{}", text.empty() ? "" : separator, copy);
  return text.empty() ? "none" : text;
}

/// Returns the newest membership record among the reports, and those of its members that answered.
LossDeclaration SurveyCopies(std::span<const CopyReport> reports) {
  LossDeclaration found;
  for (const CopyReport& report : reports) {
    if (report.membership.NewerThan(found.membership)) found.membership = report.membership;
  }
  for (const CopyReport& report : reports) {
    // RecoverySession applies the same test to promises.
    if (report.membership_state != MembershipState::kMember ||
        !found.membership.Contains(report.copy))
      continue;
    found.survivors.insert(report.copy);
    if (report.uncertain) found.uncertain.insert(report.copy);
  }
  return found;
}

std::set<CopyId> MissingMembers(const LossDeclaration& found) {
  std::set<CopyId> missing(found.membership.members.begin(), found.membership.members.end());
  missing.insert(found.membership.next.begin(), found.membership.next.end());
  std::erase_if(missing,
                [&](CopyId copy) { return copy == kVacant || found.survivors.contains(copy); });
  return missing;
}

Status CheckRecoveryIsNeededAndSafe(const LossDeclaration& found) {
  if (found.membership.IsWriteQuorum(found.survivors)) {
    return FailedPrecondition(
        "copies {} are reachable and form a write quorum, so no declaration is needed. To rebuild "
        "a lost copy, replace its disk and run: sixfoldctl copy replace AZ MOUNT",
        JoinCopyIds(found.survivors));
  }
  if (!found.membership.IsReadQuorum(found.survivors)) {
    return FailedPrecondition(
        "fewer than {} members of the volume are reachable{} (reachable: {}; missing: {}), so "
        "acknowledged commits could be lost. Bring back one of the missing copies, or restore a "
        "backup",
        kReadQuorum, found.membership.next.empty() ? "" : " on one side of a copy replacement",
        JoinCopyIds(found.survivors), JoinCopyIds(MissingMembers(found)));
  }
  return OkStatus();
}

}  // namespace

StatusOr<LossDeclaration> PlanLossDeclaration(std::span<const CopyReport> reports,
                                              const std::set<CopyId>& lost) {
  LossDeclaration plan = SurveyCopies(reports);
  for (const CopyId copy : lost) {
    if (!plan.survivors.contains(copy)) continue;
    return FailedPrecondition(
        "copy {} is alive and cannot be declared lost. Run `sixfoldctl copy declare-lost` without "
        "ids to see which copies are missing",
        copy);
  }
  const auto is_member = [&](CopyId copy) { return plan.membership.Contains(copy); };
  const bool repeated = plan.membership.vacancies() > 0 && std::ranges::none_of(lost, is_member);
  if (repeated && plan.membership.IsWriteQuorum(plan.survivors)) return plan;

  RETURN_IF_ERROR(CheckRecoveryIsNeededAndSafe(plan));
  if (const std::set<CopyId> missing = MissingMembers(plan); lost != missing) {
    return FailedPrecondition(
        "the missing copies are {}, and exactly these must be named. If they are permanently lost, "
        "run: sixfoldctl copy declare-lost {}",
        JoinCopyIds(missing), JoinCopyIds(missing, " "));
  }
  plan.membership = plan.membership.Without(lost);
  CHECK(plan.membership.IsWriteQuorum(plan.survivors));
  return plan;
}

bool DeclaresLoss(const Membership& reported, const Membership& current) {
  return reported.NewerThan(current) && reported.vacancies() > current.vacancies();
}

}  // namespace sixfold::storage

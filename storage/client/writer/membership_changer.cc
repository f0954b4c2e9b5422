#include "storage/client/writer/membership_changer.h"

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

// A copy is admitted once it is at most this far behind the VDL.
constexpr uint64_t kNewcomerDistanceBytes = 4 << 20;

}  // namespace

bool SeeksAdmission(const Membership& membership, const CopyReport& report) {
  return !membership.Contains(report.copy) &&
         (report.membership_state == MembershipState::kRebuilding ||
          membership.IsVacant(report.place));
}

std::optional<Membership> MembershipChanger::NextRecord(const Membership& current, Lsn vdl) const {
  if (vdl < record_end_) return std::nullopt;
  if (!current.next.empty()) {
    log::Info("the membership change is durable; switching to the new set of copies");
    return *current.Settled();
  }
  if (auto admitting = AdmitNewcomer(current, vdl)) return admitting;
  if (!AnyMemberMissedRecord(current, vdl)) return std::nullopt;
  SIM_MARK("the membership is logged again for a copy that was away");
  return current.WithNextVersion();
}

void MembershipChanger::OnRecordSent(Lsn end) {
  CHECK_GT(end, record_end_);
  record_end_ = end;
  for (const auto& link : links_) {
    for (auto& [id, copy] : link->copies())
      copy.was_sent_membership = copy.state == AckState::kFollowing;
  }
}

/// Returns the first record of a change that admits a copy which has caught up, if there is one.
std::optional<Membership> MembershipChanger::AdmitNewcomer(const Membership& current,
                                                           Lsn vdl) const {
  for (const auto& link : links_) {
    if (link->state() != DaemonLink::State::kReady) continue;
    for (const auto& [id, copy] : link->copies()) {
      const size_t place = copy.report.place;
      if (!copy.report.accepted || !SeeksAdmission(current, copy.report)) continue;
      if (copy.state != AckState::kFollowing || copy.end + kNewcomerDistanceBytes < vdl) continue;
      const auto changed = current.Admitting(place, id);
      if (!changed.ok()) continue;
      if (current.IsVacant(place)) {
        log::Info("copy {} has caught up; it takes the place of a copy declared lost", id);
      } else {
        log::Info("copy {} has been rebuilt; it takes the place of copy {}", id,
                  current.members[place]);
      }
      return *changed;
    }
  }
  return std::nullopt;
}

/// A copy that is rebuilt from a base store skips part of the log, and with it any membership
/// records there. Returns true if a member has caught up and may have missed the newest one.
bool MembershipChanger::AnyMemberMissedRecord(const Membership& current, Lsn vdl) const {
  for (const auto& link : links_) {
    if (link->state() != DaemonLink::State::kReady) continue;
    for (const auto& [id, copy] : link->copies()) {
      const bool caught_up =
          copy.report.accepted && copy.state == AckState::kFollowing && copy.end >= vdl;
      if (caught_up && current.Contains(id) && !copy.was_sent_membership &&
          current.NewerThan(copy.report.membership)) {
        return true;
      }
    }
  }
  return false;
}

}  // namespace sixfold::storage

#include "storage/quorum/append_tracker.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::storage {

namespace {

/// Returns the highest LSN that a write quorum of `members` has acknowledged.
Lsn ReachedByQuorum(const std::vector<CopyId>& members, const std::map<CopyId, Lsn>& acks) {
  std::vector<Lsn> reached;
  reached.reserve(members.size());
  for (CopyId member : members) {
    const auto ack = acks.find(member);
    reached.push_back(member == kVacant || ack == acks.end() ? Lsn() : ack->second);
  }
  const size_t quorum = WriteQuorumOf(members);
  if (reached.size() < quorum) return Lsn();
  std::sort(reached.begin(), reached.end(), std::greater<>());
  return reached[quorum - 1];
}

}  // namespace

AppendTracker::AppendTracker(const Membership& membership, Lsn opened)
    : membership_(membership), vdl_(opened), sent_(opened) {}

void AppendTracker::OnSent(Lsn end) {
  CHECK_GT(end, sent_);
  CHECK_LE(end - vdl_, kMaxAheadBytes);
  sent_ = end;
}

bool AppendTracker::OnAck(CopyId copy, Lsn end) {
  if (end > sent_) return false;  // No copy can hold what was not sent, so the message is corrupt.
  Lsn& ack = acks_[copy];
  if (end <= ack) return false;
  ack = end;
  return Recount();
}

bool AppendTracker::SetMembership(const Membership& membership) {
  CHECK(membership.NewerThan(membership_));
  membership_ = membership;
  return Recount();
}

bool AppendTracker::Recount() {
  Lsn reached = ReachedByQuorum(membership_.members, acks_);
  if (!membership_.next.empty())
    reached = std::min(reached, ReachedByQuorum(membership_.next, acks_));
  if (reached <= vdl_) return false;
  CHECK_LE(reached, sent_);
  vdl_ = reached;
  return true;
}

}  // namespace sixfold::storage

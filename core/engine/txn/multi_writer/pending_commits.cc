#include "core/engine/txn/multi_writer/pending_commits.h"

#include <utility>

#include "core/base/sim_hooks.h"

namespace sixfold::txn {

uint32_t PendingCommits::Add(storage::CommitMarker marker, ReplyCallback done) {
  if (free_slots_.empty()) free_slots_.push_back(slot_count_++);
  const uint32_t slot = free_slots_.back();
  free_slots_.pop_back();
  in_flight_.emplace(marker.call, Commit{marker, slot, std::move(done)});
  return slot;
}

bool PendingCommits::End(const Reply& reply, Completions* completions) {
  auto ended = in_flight_.extract(reply.call);
  if (ended.empty()) return false;
  Complete(std::move(ended.mapped()), reply, completions);
  return true;
}

void PendingCommits::Complete(Commit commit, const Reply& reply, Completions* completions) {
  (reply.code == ReplyCode::kUnknown ? undecided_slots_ : free_slots_).push_back(commit.slot);
  completions->push_back({std::move(commit.done), reply});
}

size_t PendingCommits::ConnectionEnded(uint64_t now_ms) {
  for (auto& [call, commit] : in_flight_) {
    commit.deadline_ms = now_ms + timeout_ms_;
    in_doubt_.push_back(std::move(commit));
  }
  return std::exchange(in_flight_, {}).size();
}

void PendingCommits::DecidedAt(Lsn lsn) {
  for (Commit& commit : in_doubt_) commit.decided_at = commit.decided_at.value_or(lsn);
  for (const uint32_t slot : std::exchange(undecided_slots_, {})) free_slots_.push_back(slot);
}

void PendingCommits::LookUp(uint64_t now_ms, Completions* completions) {
  for (Commit& commit : std::exchange(in_doubt_, {})) {
    const StatusOr<ReplyCode> outcome = ReadOutcome(commit);
    if (!outcome.ok() && now_ms < commit.deadline_ms) {
      in_doubt_.push_back(std::move(commit));
      continue;
    }
    const Reply reply{.code = outcome.value_or(ReplyCode::kUnknown),
                      .state = {.snapshot = commit.decided_at.value_or(Lsn())}};
    Complete(std::move(commit), reply, completions);
  }
}

StatusOr<ReplyCode> PendingCommits::ReadOutcome(const Commit& commit) {
  if (SIM_BROKEN(kCommitOutcomeGuessed)) return ReplyCode::kLocksLost;
  const Lsn applied = reader_.Progress().applied;
  if (!commit.decided_at || applied < *commit.decided_at)
    return Unavailable("the commit is not decided and applied yet");
  ASSIGN_OR_RETURN(const auto view, reader_.OpenView(applied));
  storage::RowView row;
  ASSIGN_OR_RETURN(const bool exists,
                   view->Get(storage::CommitMarker::Key(instance_, commit.slot), &row));
  const storage::CommitMarker stored =
      exists ? storage::CommitMarker::Decode(row.value) : storage::CommitMarker();
  RETURN_IF_ERROR(view->Verify());
  if (stored == commit.marker) {
    SIM_MARK("a lookup finds the commit of a peer");
    return ReplyCode::kOk;
  }
  // A later connection can have used the slot only if another process has taken this one's name.
  if (stored.connection > commit.marker.connection) return ReplyCode::kUnknown;
  SIM_MARK("a lookup does not find the commit of a peer");
  return ReplyCode::kLocksLost;
}

}  // namespace sixfold::txn

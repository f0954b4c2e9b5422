#include "storage/client/writer/pre_vote.h"

#include <algorithm>
#include <set>

namespace sixfold::storage {
namespace {

constexpr uint64_t kVoteValidMs = 1'000;
/// A working writer sends a heartbeat and reports its progress several times within this period.
constexpr uint64_t kRecentlyMs = 250;
/// When a fault of all hosts ends, the writer gets this long to resume before it is replaced.
constexpr uint64_t kWriterHeadStartMs = 500;

}  // namespace

void PreVote::OnReply(const HelloReply& hello, const ProbeReply& reply, uint64_t now_ms) {
  if (hello.copies.empty()) return;
  votes_[hello.az] = {reply, hello.copies.size(), now_ms};
  for (const CopyReport& copy : hello.copies)
    if (copy.membership.NewerThan(membership_)) membership_ = copy.membership;
}

void PreVote::OnReadStall(uint64_t stall_ms, uint64_t now_ms) {
  readable_ms_ = std::max(readable_ms_, now_ms - std::min(now_ms, stall_ms));
}

std::optional<Status> PreVote::Decide(uint64_t now_ms) {
  std::erase_if(votes_,
                [&](const auto& vote) { return now_ms - vote.second.received_ms > kVoteValidMs; });
  const Status verdict = CheckRules(now_ms);
  const bool writer_works = std::ranges::any_of(votes_, [&](const auto& vote) {
    return Objects(vote.second.reply) && vote.second.reply.stalled_ms < kRecentlyMs;
  });
  if (verdict.ok() || writer_works || now_ms - started_ms_ >= kTimeoutMs) return verdict;
  return std::nullopt;
}

bool PreVote::Objects(const ProbeReply& reply) const {
  return reply.stalled_ms < condition_.stall_ms &&
         (reply.epoch > condition_.suspect_epoch || reply.silent_ms < condition_.silence_ms);
}

Status PreVote::CheckRules(uint64_t now_ms) {
  const Status can_commit = CheckCanCommit(now_ms);
  if (!can_commit.ok()) unable_ms_ = now_ms;
  size_t copies = 0;
  bool writer_runs = false;
  for (const auto& [az, vote] : votes_) {
    if (Objects(vote.reply))
      return Aborted("the writer of epoch {} is still working", vote.reply.epoch);
    copies += vote.copies;
    writer_runs |= vote.reply.silent_ms < std::max(condition_.silence_ms, kRecentlyMs);
  }
  if (const size_t quorum = WriteQuorumOf(membership_.members); copies < quorum)
    return Aborted("fewer than {} copies are reachable", quorum);
  if (condition_.is_writer_gone || !writer_runs) return OkStatus();
  RETURN_IF_ERROR(can_commit);
  if (now_ms - unable_ms_ < kWriterHeadStartMs)
    return Aborted("the copies accept writes again, so the writer may resume by itself");
  return OkStatus();
}

Status PreVote::CheckCanCommit(uint64_t now_ms) const {
  std::set<CopyId> writable;
  for (const auto& [az, vote] : votes_)
    writable.insert(vote.reply.writable.begin(), vote.reply.writable.end());
  if (!membership_.IsWriteQuorum(writable)) return Aborted("too few copies accept writes");
  if (now_ms - readable_ms_ > kVoteValidMs) return Aborted("this instance cannot read new commits");
  return OkStatus();
}

}  // namespace sixfold::storage
